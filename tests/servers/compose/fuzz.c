/* fuzz JOINED FILE…: every mutation of the project in JOINED, or of a Compose file, is read or refused with a place. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test (slow): BUILD/tests/compose_fuzz HERE/joined HERE/rules/compose.yaml HERE/postgres/compose.yaml HERE/containers.yaml HERE/networks.yaml */
#define _GNU_SOURCE
#include "sim/base/random.h"
#include "sim/servers/deployment/compose/compose.h"
#include "tests/harness/law_seed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { TEXT_BYTES = 8192, FILES_MAX = 8, PART_COUNT = 5 };

static const char *const parts[PART_COUNT] = {"compose.yaml", "override.yaml", "parts/common.yaml",
                                              "parts/store.yaml", "parts/.env"};

static void mutate(struct sim_random *random, char text[TEXT_BYTES])
{
    static const char *const pieces[] = {"${A:-", "${",   "}",      "$$",   "$A",      "&a ",         "*a",
                                         "<<: ",  "[",    "]",      "{",    ": ",      ":",           "\n",
                                         "'",     "\"",   "\\",     "~",    "- ",      "!x ",         "\xff",
                                         "/..",   "A=",   ",",      "#",    "\r",      "---",         "",
                                         "null",  "\n  ", "=",      "${A?", "!reset ", "!override ",  " []",
                                         " {}",   " [a]", " {a: }", "0",    "-1",      "99999999999", "/32"};
    size_t at = sim_random_below(random, strlen(text) + 1);
    size_t removed = sim_random_below(random, 3) == 0 ? strcspn(text + at, "\n") : 0;
    const char *piece = pieces[sim_random_below(random, sizeof pieces / sizeof pieces[0])];
    memmove(text + at + strlen(piece), text + at + removed, strlen(text + at + removed) + 1);
    for (size_t i = 0; piece[i] != '\0'; i++) {
        text[at + i] = piece[i];
    }
}

static void write_mutant(struct sim_random *random, const char *path, const char *original, uint64_t count)
{
    char text[TEXT_BYTES];
    (void)snprintf(text, sizeof text, "%s", original);
    while (count-- > 0) {
        mutate(random, text);
    }
    (void)remove(path); /* ext4 flushes a file that is truncated and rewritten. */
    FILE *file = fopen(path, "w");
    if (!file || fputs(text, file) < 0 || fclose(file) != 0) {
        abort();
    }
}

static void read_original(const char *path, char text[TEXT_BYTES / 2])
{
    FILE *file = fopen(path, "r");
    if (!file || fread(text, 1, TEXT_BYTES / 2 - 1, file) == 0) {
        abort();
    }
    (void)fclose(file);
}

int main(int argc, char **argv)
{
    static char originals[FILES_MAX][TEXT_BYTES / 2];
    char folder[] = "/tmp/faultline-compose-XXXXXX";
    static char joined[PART_COUNT][TEXT_BYTES / 2];
    for (int i = 2; i < argc && i < FILES_MAX; i++) {
        read_original(argv[i], originals[i]);
    }
    if (argc < 3 || argc > FILES_MAX || chdir(argv[1]) != 0) {
        return 2;
    }
    for (int i = 0; i < PART_COUNT; i++) {
        read_original(parts[i], joined[i]);
    }
    if (!mkdtemp(folder) || chdir(folder) != 0 || mkdir("parts", 0700) != 0) {
        return 2;
    }
    uint64_t seed_count = getenv("FAULTLINE_DEEP") ? 200000 : 3000;
    uint64_t read_count = 0;
    for (uint64_t seed = law_seed(); seed < law_seed() + seed_count; seed++) {
        struct sim_random random;
        char error[COMPOSE_ERROR_MAX] = "";
        sim_random_init(&random, seed, 0, 0, SIM_FOR_WORLD);
        bool is_joined = seed % 3 != 0;
        uint64_t chosen = sim_random_below(&random, PART_COUNT);
        for (uint64_t i = 0; is_joined && i < PART_COUNT; i++) {
            write_mutant(&random, parts[i], joined[i], i == chosen ? 1 + seed % 2 : 0);
        }
        if (!is_joined) {
            write_mutant(&random, "compose.yaml",
                         originals[2 + sim_random_below(&random, (uint64_t)argc - 2)], 1 + seed % 4);
        }
        write_mutant(&random, ".env", "export A=1\nB=\"x\\n${A}\" # c\nC='y'\n", seed % 5 == 0 ? 2 : 0);
        struct compose_options options = {.path = is_joined ? "compose.yaml:override.yaml" : "compose.yaml",
                                          .variables = json_object()};
        json_t *services = compose_read(&options, error);
        if (services ? json_array_size(services) == 0 : !strstr(error, ".yaml:") && !strstr(error, ".env:")) {
            fprintf(stderr, "seed %llu, in %s: %s\n", (unsigned long long)seed, folder, error);
            return 1;
        }
        read_count += services != NULL;
        json_decref(services);
        json_decref(options.variables);
    }
    printf("read %llu of %llu\n", (unsigned long long)read_count, (unsigned long long)seed_count);
    for (int i = 0; i < PART_COUNT; i++) {
        (void)remove(parts[i]);
    }
    return rmdir("parts") != 0 || remove(".env") != 0 || rmdir(folder) != 0 || read_count < seed_count / 50;
}
