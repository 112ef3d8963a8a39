/* reader_fuzz FILE…: every mutation of a manifest is read, or refused with a place. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test (slow): BUILD/tests/kubernetes_reader_fuzz HERE/reader.yaml HERE/cases/sound.yaml */
#define _GNU_SOURCE
#include "sim/base/random.h"
#include "sim/servers/deployment/kubernetes/kubernetes.h"
#include "tests/harness/law_seed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TEXT_BYTES = 16384, FILES_MAX = 8 };

static void replace(char *at, size_t size, const char *piece)
{
    memmove(at + strlen(piece), at + size, strlen(at + size) + 1);
    for (size_t i = 0; piece[i] != '\0'; i++) {
        at[i] = piece[i];
    }
}

/* Most changes of the syntax stop at the parser, so half of the mutations replace a whole value instead. */
static void mutate(struct sim_random *random, char text[TEXT_BYTES])
{
    static const char *const pieces[] = {"$(",   ")",    "$$",  "&a ", "*a",    "<<: ", "[",     "]",
                                         "{",    "{{",   ": ",  "\n",  "'",     "\"",   "\\",    "- ",
                                         "!x ",  "\xff", "/..", ",",   "#",     "\r",   "\n---", "",
                                         "\n  ", "=",    "%",   "\t",  "!!str "};
    static const char *const values[] = {"null",        "[]",          "{}",        "[a]",  "[null]",
                                         "[[]]",        "{a: }",       "[{}]",      "0",    "-1",
                                         "70",          "99999999999", "1e999",     "''",   "true",
                                         "x",           "/",           "..",        "data", "100%",
                                         "'$(POD)'",    "peer",        "'é'",       "1Ei",  "Service",
                                         "StatefulSet", "List",        "2147483647"};
    char *at = text + sim_random_below(random, strlen(text) + 1);
    uint64_t kind = sim_random_below(random, 6);
    if (kind < 3) {
        const char *piece = pieces[sim_random_below(random, sizeof pieces / sizeof pieces[0])];
        replace(at, kind == 0 ? strcspn(at, "\n") : 0, piece);
    } else if ((at = strstr(at, ": "))) {
        const char *value = values[sim_random_below(random, sizeof values / sizeof values[0])];
        at += 2;
        size_t size = 0;
        for (int depth = 0; at[size] != '\0' && at[size] != '\n' && (depth > 0 || !strchr(",]}", at[size]));
             size++) {
            depth += (at[size] == '[' || at[size] == '{') - (at[size] == ']' || at[size] == '}');
        }
        replace(at, size, value);
    }
}

static void write_mutant(struct sim_random *random, const char *original, uint64_t count)
{
    char text[TEXT_BYTES];
    (void)snprintf(text, sizeof text, "%s", original);
    while (count-- > 0) {
        mutate(random, text);
    }
    (void)remove("mutant.yaml"); /* ext4 flushes a file that is truncated and rewritten. */
    FILE *file = fopen("mutant.yaml", "w");
    if (!file || fputs(text, file) < 0 || fclose(file) != 0) {
        abort();
    }
}

/* What the run relies on. */
static bool is_complete(const json_t *containers)
{
    for (size_t i = 0; i < json_array_size(containers); i++) {
        json_t *container = json_array_get(containers, i);
        const json_t *mounts = json_object_get(container, "mounts");
        const char *text;
        int line = 0;
        if (json_unpack(container, "{s:s, s:s, s:{s:i}, s:{s:{s:s}, s:[], s:[]}, s:{}, s:{}, s:[]}", "name",
                        &text, "image", &text, "lines", "image", &line, "pod", "set", "policy", &text,
                        "services", "init_containers", "environment", "probes", "mounts") != 0 ||
            line == 0) {
            return false;
        }
        for (size_t slot = 0; slot < json_array_size(mounts); slot++) {
            if (json_unpack(json_array_get(mounts, slot), "{s:s, s:s, s:s}", "type", &text, "lifetime", &text,
                            "target", &text) != 0) {
                return false;
            }
        }
    }
    return json_array_size(containers) > 0;
}

static bool has_line(const char *error)
{
    static const char name[] = "mutant.yaml:";
    return strncmp(error, name, strlen(name)) == 0 && strspn(error + strlen(name), "0123456789") > 0;
}

int main(int argc, char **argv)
{
    static char originals[FILES_MAX][TEXT_BYTES / 2];
    char folder[] = "/tmp/faultline-kubernetes-XXXXXX";
    for (int i = 1; i < argc && i < FILES_MAX; i++) {
        FILE *file = fopen(argv[i], "r");
        if (!file || fread(originals[i], 1, sizeof originals[i] - 1, file) == 0) {
            abort();
        }
        (void)fclose(file);
    }
    if (argc < 2 || argc > FILES_MAX || !mkdtemp(folder) || chdir(folder) != 0) {
        return 2;
    }
    uint64_t seed_count = getenv("FAULTLINE_DEEP") ? 100000 : 2000;
    uint64_t read_count = 0;
    for (uint64_t seed = law_seed(); seed < law_seed() + seed_count; seed++) {
        struct sim_random random;
        char error[COMPOSE_ERROR_MAX] = "";
        sim_random_init(&random, seed, 0, 0, SIM_FOR_WORLD);
        write_mutant(&random, originals[1 + sim_random_below(&random, (uint64_t)argc - 1)], 1 + seed % 3);
        bool is_manifest = seed % 10 != 0 || kubernetes_is_manifest("mutant.yaml");
        json_t *containers = kubernetes_read(&(struct compose_options){.path = "mutant.yaml"}, "etcd", error);
        if (containers ? !is_manifest || !is_complete(containers) : !has_line(error)) {
            fprintf(stderr, "seed %llu, in %s: %s\n", (unsigned long long)seed, folder, error);
            return 1;
        }
        read_count += containers != NULL;
        json_decref(containers);
    }
    printf("read %llu of %llu\n", (unsigned long long)read_count, (unsigned long long)seed_count);
    return remove("mutant.yaml") != 0 || rmdir(folder) != 0 || read_count < seed_count / 50;
}
