/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/script/diagnostics/run_warnings.h"

#include "sim/script/run/run.h"
#include "sim/script/state.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

enum { WARNINGS_MAX = 256 };

/* Without a lock, since a worker may be killed at any time. Two workers may add the same line. */
struct warnings {
    atomic_uint count;
    char lines[WARNINGS_MAX][SCRIPT_TEXT_MAX];
    atomic_bool is_urgent[WARNINGS_MAX];
};

static struct warnings *shared;
static pid_t collector;               /* A worker's standard error does not reach the user. */
static bool is_printed[WARNINGS_MAX]; /* Only the collector prints. */

static size_t line_count(void)
{
    unsigned count = atomic_load(&shared->count);
    return count < WARNINGS_MAX ? count : WARNINGS_MAX;
}

static int compare_lines(const void *a, const void *b)
{
    return strcmp(a, b);
}

static void print_all(void)
{
    for (size_t i = 0; i < line_count(); i++) {
        if (is_printed[i]) {
            shared->lines[i][0] = '\0';
        }
    }
    qsort(shared->lines, line_count(), sizeof shared->lines[0], compare_lines);
    for (size_t i = 0; i < line_count(); i++) {
        if (i == 0 || strcmp(shared->lines[i], shared->lines[i - 1]) != 0) {
            (void)fputs(shared->lines[i], stderr);
        }
    }
}

void script_warnings_collect(void)
{
    if (shared) {
        return;
    }
    void *memory = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory != MAP_FAILED) {
        shared = memory;
        collector = getpid();
        (void)atexit(print_all);
    }
}

void script_warn(lua_State *lua, const char *text)
{
    /* A method that is spawned directly has no line of its own, so its task's first one stands in. */
    const struct script_run *run = script_state_of(lua)->run;
    struct script_place place = run && run->current ? run->current->place : (struct script_place){0};
    (void)script_where(lua, &place, NULL);
    script_warn_at(&place, text);
}

static void add_line(const char *line, bool is_urgent)
{
    for (size_t i = 0; i < line_count(); i++) {
        if (strcmp(shared->lines[i], line) == 0) {
            return;
        }
    }
    unsigned slot = atomic_fetch_add(&shared->count, 1);
    if (slot < WARNINGS_MAX) {
        memcpy(shared->lines[slot], line, strlen(line) + 1);
        atomic_store(&shared->is_urgent[slot], is_urgent);
    }
}

void script_warn_at(const struct script_place *place, const char *text)
{
    if (!shared || line_count() == WARNINGS_MAX || !place->source) {
        return;
    }
    char line[SCRIPT_TEXT_MAX];
    (void)snprintf(line, sizeof line, "%.700s:%u: warning: %.250s\n", place->source->path,
                   (unsigned)place->line, text);
    add_line(line, false);
}

void script_warn_command(const char *text)
{
    if (shared && line_count() < WARNINGS_MAX) {
        char line[SCRIPT_TEXT_MAX];
        (void)snprintf(line, sizeof line, "faultline: warning: %.250s\n", text);
        add_line(line, false);
    }
}

void script_warn_at_once(const char *text)
{
    char line[SCRIPT_TEXT_MAX];
    (void)snprintf(line, sizeof line, "faultline: warning: %.250s\n", text);
    if (shared && line_count() < WARNINGS_MAX) {
        add_line(line, true);
        script_warnings_print_urgent();
    }
}

void script_warnings_print_urgent(void)
{
    if (!shared || getpid() != collector) {
        return;
    }
    for (size_t i = 0; i < line_count(); i++) {
        if (is_printed[i] || !atomic_load(&shared->is_urgent[i])) {
            continue;
        }

        bool is_repeated = false;
        for (size_t other = 0; other < line_count(); other++) {
            is_repeated |= is_printed[other] && strcmp(shared->lines[other], shared->lines[i]) == 0;
        }
        (void)fputs(is_repeated ? "" : shared->lines[i], stderr);
        is_printed[i] = true;
    }
}
