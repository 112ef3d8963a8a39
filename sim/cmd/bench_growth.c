/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/bench_growth.h"

#include "sim/cmd/cmd.h"
#include "sim/cmd/embedded.h"
#include "sim/cmd/pack.h"

#include <assert.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SMALL_RUNS = 3, WORDS_MAX = 24, LINE_BYTES = 256, HISTORY_CLIENTS = 50 };

struct job {
    const char *name;
    const char *unit;
    unsigned size;
    const char *command; /* "#" stands for the size. */
    int status;
    const char *preparation;                  /* NULL, or a command that is not measured. */
    void (*write)(FILE *file, unsigned size); /* NULL, or what writes the file `input`. */
    const char *input;
};

static void write_scenarios(FILE *file, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        fprintf(file,
                "scenario \"number %u\" { strict = true, run = function(c)\n"
                "  c:await_leader()\n"
                "  expect(c:client():put(\"k\", \"%u\"))\n"
                "  expect(c:client():get(\"k\") == \"%u\")\n"
                "end }\n",
                i, i, i);
    }
}

/* Writes and reads of one key alternate. Each takes effect when it is called, and returns after `clients` more calls. */
static void write_operations(FILE *file, unsigned count, unsigned clients)
{
    static const char event[] = "{\"process\":%u,\"type\":\"%s\",\"f\":\"%s\",\"key\":\"k\",\"value\":%u}\n";
    for (unsigned i = 0; i < count + clients; i++) {
        if (i >= clients) {
            unsigned done = i - clients;
            fprintf(file, event, i % clients, "ok", done % 2 ? "read" : "write", done / 2);
        }
        if (i < count) {
            fprintf(file, event, i % clients, "invoke", i % 2 ? "read" : "write", i / 2);
        }
    }
}

static void write_long_history(FILE *file, unsigned count)
{
    write_operations(file, count, HISTORY_CLIENTS);
}

static void write_wide_history(FILE *file, unsigned clients)
{
    write_operations(file, 1000 * clients, clients);
}

#define OUTPUT "output.tar.gz" /* Removed before each run, since `bundle` replaces no file. */
#define ONE(name) " growth.lua --seed 1 --param n=# --scenario " name
#define RUN(name, unit, size)                                                                                \
    {                                                                                                        \
        name, unit, size, .command = "run --jobs 1" ONE(name)                                                \
    }
#define SEEDS "run growth.lua --scenario trivial --jobs 1 --seeds #"

static const struct job jobs[] = {
    RUN("idle", "seconds", 1500),
    RUN("load", "seconds", 60),
    RUN("faults", "seconds", 300),
    RUN("compacted", "seconds", 300),
    RUN("crashes", "crashes", 30),
    RUN("outage", "seconds", 100),
    RUN("members", "members", 5),
    RUN("clients", "clients", 200),
    RUN("tasks", "tasks", 400),
    RUN("awaits", "tasks", 2000),
    RUN("keys", "keys", 3000),
    RUN("ranges", "reads", 2000),
    RUN("values", "bytes", 20000),
    RUN("watches", "watches", 1000),
    RUN("renewals", "leases", 400),
    RUN("expiries", "leases", 2000),
    RUN("locks", "waiters", 200),
    RUN("metrics", "names", 1000),
    RUN("units", "names", 100),
    RUN("loads", "loads", 400),
    {"scenarios", "scenarios", 100, .command = "run many.lua --seeds 1 --jobs 1", .write = write_scenarios,
     .input = "many.lua"},
    {"run", "seeds", 200, .command = SEEDS},
    {"fuzz", "seeds", 4, .command = "fuzz --jobs 1 --seeds #"},
    {"sweep", "points", 50, .command = "sweep growth.lua --jobs 1 --param n=#"},
    {"replay", "seconds", 15, .command = "replay -v" ONE("failure"), .status = CMD_VIOLATED},
    {"replay-html", "seconds", 15, .command = "replay --html run.html" ONE("failure"),
     .status = CMD_VIOLATED},
    {"trace", "seconds", 15, .command = "trace run.trace",
     .preparation = "replay --trace run.trace" ONE("faults")},
    {"explain", "seconds", 10, .command = "explain --jobs 1" ONE("failure"), .status = CMD_VIOLATED},
    {"shrink", "seconds", 10, .command = "shrink --jobs 1 -o short#.lua" ONE("failure"),
     .status = CMD_VIOLATED},
    {"check", "operations", 20000, .command = "check history.json --model kv", .write = write_long_history,
     .input = "history.json"},
    {"check-clients", "clients", 20, .command = "check history.json --model kv", .write = write_wide_history,
     .input = "history.json"},
    {"merge", "runs", 500, .command = "merge part#.db -o merged#.db", .preparation = SEEDS " --db part#.db"},
    {"report", "runs", 500, .command = "report part#.db -o report.html"},
    {"bundle", "points", 50, .command = "bundle figures# -o " OUTPUT,
     .preparation = "sweep growth.lua --jobs 1 --param n=# -o figures#"},
};
enum { JOB_COUNT = sizeof jobs / sizeof jobs[0] };
static_assert((int)JOB_COUNT <= (int)BENCH_GROWTH_ROWS_MAX);

/* Commands report their progress and the files that they write on standard error. */
static int run_silently(int count, char **words)
{
    int errors = dup(STDERR_FILENO);
    int nowhere = open("/dev/null", O_WRONLY);
    (void)dup2(nowhere, STDERR_FILENO);
    int status = cmd_pack_run(".", count, words, true);
    (void)dup2(errors, STDERR_FILENO);
    (void)close(errors);
    (void)close(nowhere);
    return status;
}

static bool run_command(const char *command, unsigned size, int expected)
{
    char line[LINE_BYTES];
    size_t length = 0;
    for (const char *at = command; *at; at++) {
        length += (size_t)(*at == '#' ? snprintf(line + length, sizeof line - length, "%u", size)
                                      : snprintf(line + length, sizeof line - length, "%c", *at));
        assert(length < sizeof line);
    }

    char *words[WORDS_MAX];
    int count = 0;
    char *rest = NULL;
    for (char *word = strtok_r(line, " ", &rest); word; word = strtok_r(NULL, " ", &rest)) {
        assert(count < WORDS_MAX);
        words[count++] = word;
    }
    int status = run_silently(count, words);
    if (status != expected) {
        fprintf(stderr, "faultline bench: growth: %s, with # = %u: found exit status %d, expected %d\n",
                command, size, status, expected);
    }
    return status == expected;
}

static bool write_input(const char *name, void (*write)(FILE *, unsigned), unsigned size)
{
    FILE *file = fopen(name, "w");
    if (file) {
        write(file, size);
    }
    bool is_written = file && !ferror(file);
    if (!file || fclose(file) != 0 || !is_written) {
        perror(name);
        return false;
    }
    return true;
}

static void write_jobs(FILE *file, unsigned size)
{
    const struct base_bytes text = cmd_embedded("bench/growth.lua");
    (void)size;
    (void)fwrite(text.data, 1, text.size, file);
}

/* Gives the mean CPU time of `runs` runs. */
static bool measure(const struct job *job, unsigned size, unsigned runs, double *cpu_s)
{
    bool is_good = (!job->write || write_input(job->input, job->write, size)) &&
                   (!job->preparation || run_command(job->preparation, size, CMD_HELD));
    double before_s = cmd_pack_cpu_s();
    for (unsigned run = 0; run < runs && is_good; run++) {
        (void)unlink(OUTPUT);
        is_good = run_command(job->command, size, job->status);
    }
    *cpu_s = (cmd_pack_cpu_s() - before_s) / runs;
    return is_good;
}

static int compare_ratios(const void *a, const void *b)
{
    const struct bench_growth_row *left = a;
    const struct bench_growth_row *right = b;
    double difference = right->large_s / right->small_s - left->large_s / left->small_s;
    return difference != 0 ? (difference > 0) - (difference < 0) : strcmp(left->name, right->name);
}

size_t cmd_bench_growth(struct bench_growth_row rows[BENCH_GROWTH_ROWS_MAX])
{
    char folder[CMD_PATH_MAX];
    if (!cmd_pack_folder(folder)) {
        perror("faultline bench: temporary folder");
        return 0;
    }

    bool is_good = chdir(folder) == 0 && write_input("growth.lua", write_jobs, 0);
    for (size_t i = 0; i < JOB_COUNT && is_good; i++) {
        const struct job *job = &jobs[i];
        rows[i] = (struct bench_growth_row){.name = job->name, .unit = job->unit, .size = job->size};
        is_good = measure(job, job->size, SMALL_RUNS, &rows[i].small_s) &&
                  measure(job, BENCH_GROWTH_FACTOR * job->size, 1, &rows[i].large_s);
    }
    cmd_pack_remove(folder);
    if (!is_good) {
        return 0;
    }
    qsort(rows, JOB_COUNT, sizeof *rows, compare_ratios);
    return JOB_COUNT;
}
