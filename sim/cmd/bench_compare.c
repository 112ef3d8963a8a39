/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/cmd/bench_compare.h"

#include "sim/base/compare.h"
#include "sim/cmd/cmd.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { FIGURES_MAX = 8, OURS = 0, THEIRS = 1 };

struct figure {
    char name[64];
    char unit[32];
    double values[2][CMD_PAIRS_MAX];
    uint32_t counts[2];
};

struct figures {
    struct figure all[FIGURES_MAX];
    uint32_t count;
};

static void take_line(struct figures *figures, const char *line, int whose)
{
    struct figure read = {0};
    double value = 0;
    if (sscanf(line, "{\"name\":\"%63[^\"]\",\"value\":%lf,\"unit\":\"%31[^\"]\"", read.name, &value,
               read.unit) != 3) {
        return;
    }
    uint32_t at = 0;
    while (at < figures->count && strcmp(figures->all[at].name, read.name) != 0) {
        at++;
    }
    if (at == FIGURES_MAX) {
        return;
    }
    if (at == figures->count) {
        figures->all[figures->count++] = read;
    }
    struct figure *figure = &figures->all[at];
    if (figure->counts[whose] < CMD_PAIRS_MAX) {
        figure->values[whose][figure->counts[whose]++] = value;
    }
}

/* Returns false if the program failed. */
static bool measure(const char *program, const char *bench, struct figures *figures, int whose)
{
    int ends[2];
    if (pipe(ends) != 0) {
        return false;
    }
    (void)fflush(stdout);
    pid_t pid = fork();
    if (pid == 0) {
        (void)dup2(ends[1], STDOUT_FILENO);
        (void)close(ends[0]);
        (void)close(ends[1]);
        (void)execlp(program, program, "bench", bench, "--json", (char *)NULL);
        _exit(CMD_UNJUDGED);
    }
    (void)close(ends[1]);
    FILE *lines = fdopen(ends[0], "r");
    char line[256];
    while (lines && fgets(line, sizeof line, lines)) {
        take_line(figures, line, whose);
    }
    if (lines) {
        (void)fclose(lines);
    }
    int status = 0;
    return pid > 0 && waitpid(pid, &status, 0) == pid && status == 0;
}

/* Higher is better for a rate; lower is better for time and memory. */
static bool is_pace(const char *unit)
{
    return strstr(unit, "/s") || strstr(unit, "/CPU");
}

static void print(const struct cmd_against *against, struct figure *figure)
{
    double better[CMD_PAIRS_MAX];
    uint32_t count =
        figure->counts[OURS] < figure->counts[THEIRS] ? figure->counts[OURS] : figure->counts[THEIRS];
    for (uint32_t i = 0; i < count; i++) {
        double ratio = figure->values[OURS][i] / figure->values[THEIRS][i];
        better[i] = is_pace(figure->unit) ? ratio : 1 / ratio;
    }
    qsort(better, count, sizeof better[0], sim_compare_doubles);
    qsort(figure->values[OURS], figure->counts[OURS], sizeof(double), sim_compare_doubles);
    double value = figure->values[OURS][figure->counts[OURS] / 2];
    if (against->is_json) {
        printf(
            "{\"name\":\"%s\",\"value\":%.6g,\"unit\":\"%s\",\"better\":%.4g,\"least\":%.4g,\"most\":%.4g}\n",
            figure->name, value, figure->unit, better[count / 2], better[0], better[count - 1]);
    } else {
        printf("%-26s %12.6g %-16s %6.2f x better (%.2f to %.2f)\n", figure->name, value, figure->unit,
               better[count / 2], better[0], better[count - 1]);
    }
}

int cmd_against_run(const struct cmd_against *against, const char *bench)
{
    struct figures figures = {0};
    for (uint32_t pair = 0; pair < against->pairs; pair++) {
        if (!measure("/proc/self/exe", bench, &figures, OURS)) {
            fprintf(stderr, "faultline bench: %s: not measured: the benchmark failed\n", bench);
            return CMD_UNJUDGED;
        }
        if (!measure(against->program, bench, &figures, THEIRS)) {
            fprintf(stderr, "faultline bench: %s: no results from %s, which may lack this benchmark\n", bench,
                    against->program);
            return CMD_UNJUDGED;
        }
    }
    for (uint32_t i = 0; i < figures.count; i++) {
        if (figures.all[i].counts[OURS] > 0 && figures.all[i].counts[THEIRS] > 0) {
            print(against, &figures.all[i]);
        }
    }
    (void)fflush(stdout);
    return CMD_HELD;
}
