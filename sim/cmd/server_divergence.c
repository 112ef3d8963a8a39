/* Locates a server's nondeterminism: the first system call at which two runs of a seed differ, and
 * instructions in its programs that the emulation cannot intercept. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/server_checks.h"

#include "sim/base/memory.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/cmd/file.h"
#include "sim/servers/server/server.h"

#include <stdio.h>
#include <stdlib.h>

struct comparison {
    uint64_t *digests; /* Of the first run, by call. */
    uint32_t count, capacity;
    uint32_t matched;
    bool is_second;
    bool has_diverged;
    char line[200];
};

static void on_call(void *context, const char *machine, uint64_t time_ns, const char *name, uint64_t digest)
{
    struct comparison *runs = context;
    if (!runs->is_second) {
        runs->digests = sim_grow(runs->digests, &runs->capacity, runs->count + 1, sizeof digest);
        runs->digests[runs->count++] = digest;
    } else if (!runs->has_diverged &&
               (runs->matched == runs->count || runs->digests[runs->matched++] != digest)) {
        runs->has_diverged = true;
        printf("       they diverge on %s at %.6f s, at the system call %s\n       last output: %s\n",
               machine, (double)time_ns / 1e9, name, runs->line);
    }
}

static void on_log(void *context, const char *machine, const char *line)
{
    struct comparison *runs = context;
    (void)snprintf(runs->line, sizeof runs->line, "%s | %s", machine, line);
}

static void ignore(void *context, const char *request)
{
    (void)context;
    (void)request;
}

/* A byte search, so data can match too. Returns whether it found any. */
static bool print_instructions(const char *path)
{
    static const char *const names[] = {"rdrand", "rdseed", "rdpid"};
    bool is_found[3] = {false};
    size_t size = 0;
    uint8_t *bytes = cmd_file_read(path, "\177ELF", &size);
    for (size_t i = 1; bytes && i + 2 < size; i++) {
        if (bytes[i] == 0x0f && bytes[i + 1] == 0xc7 && bytes[i + 2] >= 0xf0) {
            is_found[bytes[i + 2] < 0xf8 ? 0 : bytes[i - 1] == 0xf3 ? 2 : 1] = true;
        }
    }
    free(bytes);
    for (size_t i = 0; i < 3; i++) {
        if (is_found[i]) {
            printf("       possible source of nondeterminism: the instruction %s in %s\n", names[i], path);
        }
    }
    return is_found[0] || is_found[1] || is_found[2];
}

void cmd_server_explain_divergence(const struct script_file *file, uint32_t number, uint64_t seed)
{
    const struct sim_target *target = script_file_target(file);
    struct comparison runs = {0};
    const struct server_observer observer = {.context = &runs,
                                             .log = on_log,
                                             .unsupported = ignore,
                                             .call = on_call};
    struct script_worlds *worlds = NULL;
    server_observe(target, &observer);
    for (int i = 0; i < 2; i++) {
        struct script_outcome outcome = {0};
        runs.is_second = i == 1;
        campaign_watch_begin();
        script_run(file, number, &(struct script_run_options){.seed = seed, .steps = &campaign_worker_steps},
                   &worlds, &outcome);
        campaign_watch_end();
        script_outcome_release(&outcome);
    }
    script_worlds_free(worlds);
    server_observe(target, NULL);
    free(runs.digests);
    bool is_named = false;
    for (uint32_t i = 0; server_program(target, i); i++) {
        is_named |= print_instructions(server_program(target, i));
    }
    printf("       %s sources of nondeterminism: rdrand or rdseed in a library, the processor number from\n"
           "       cpuid on a host that cannot trap it, or a mounted host file that changes\n",
           is_named ? "other" : "possible");
}
