/* fuzz FILE…: every mutation of a Compose file, also taken as its .env, is read or refused with a place. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/base/random.h"
#include "sim/compose/compose.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TEXT_BYTES = 8192, FILES_MAX = 8 };

static void mutate(struct sim_random *random, char text[TEXT_BYTES])
{
    static const char *const pieces[] = {"${A:-", "${", "}",   "$$",  "$A",   "&a ",  "*a", "<<: ",
                                         "[",     "]",  "{",   ": ",  ":",    "\n",   "'",  "\"",
                                         "\\",    "~",  "- ",  "!x ", "\xff", "/..",  "A=", ",",
                                         "#",     "\r", "---", "",    "null", "\n  ", "=",  "${A?"};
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
    FILE *file = fopen(path, "w");
    if (!file || fputs(text, file) < 0 || fclose(file) != 0) {
        abort();
    }
}

int main(int argc, char **argv)
{
    static char originals[FILES_MAX][TEXT_BYTES / 2];
    char folder[] = "/tmp/faultline-compose-XXXXXX";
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
    uint64_t seed_count = getenv("FAULTLINE_DEEP") ? 200000 : 3000;
    uint64_t read_count = 0;
    for (uint64_t seed = 1; seed <= seed_count; seed++) {
        struct sim_random random;
        char error[COMPOSE_ERROR_MAX] = "";
        sim_random_init(&random, seed, 0, 0, SIM_FOR_WORLD);
        write_mutant(&random, "compose.yaml", originals[1 + seed % (uint64_t)(argc - 1)], 1 + seed % 4);
        write_mutant(&random, ".env", "export A=1\nB=\"x\\n${A}\" # c\nC='y'\n", seed % 5 == 0 ? 2 : 0);
        struct compose_options options = {.path = "compose.yaml", .variables = json_object()};
        json_t *services = compose_read(&options, error);
        if (services ? json_array_size(services) == 0
                     : !strstr(error, "compose.yaml:") && !strstr(error, ".env:")) {
            fprintf(stderr, "seed %llu, in %s: %s\n", (unsigned long long)seed, folder, error);
            return 1;
        }
        read_count += services != NULL;
        json_decref(services);
        json_decref(options.variables);
    }
    printf("read %llu of %llu\n", (unsigned long long)read_count, (unsigned long long)seed_count);
    return remove("compose.yaml") != 0 || remove(".env") != 0 || rmdir(folder) != 0 ||
           read_count < seed_count / 50;
}
