/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/preemption.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+.";

struct sim_mark sim_mark_of(const char *path, uint64_t address, uint64_t time_ns)
{
    struct sim_mark mark = {.address = address, .time_ns = time_ns};
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    for (size_t i = 0; name[i] != '\0' && i < sizeof mark.program - 1; i++) {
        mark.program[i] = (char)(strchr(plain, name[i]) ? name[i] : '_');
    }
    return mark;
}

bool sim_marks_add(struct sim_marks *marks, struct sim_mark mark)
{
    for (uint32_t i = 0; i < marks->count; i++) {
        struct sim_mark *old = &marks->items[i];
        if (old->address == mark.address && old->is_long == mark.is_long &&
            strcmp(old->program, mark.program) == 0) {
            bool is_earlier = mark.time_ns < old->time_ns;
            old->time_ns = is_earlier ? mark.time_ns : old->time_ns;
            return is_earlier;
        }
    }
    if (marks->count == SIM_MARK_COUNT_MAX) {
        return false;
    }
    marks->items[marks->count++] = mark;
    return true;
}

void sim_marks_print(const struct sim_marks *marks, char text[SIM_MARKS_TEXT_BYTES])
{
    text[0] = '\0';
    for (uint32_t i = 0; i < marks->count; i++) {
        const struct sim_mark *mark = &marks->items[i];
        size_t size = strlen(text);
        (void)snprintf(text + size, SIM_MARKS_TEXT_BYTES - size, "%s%s:0x%" PRIx64 "@%" PRIu64 "%s",
                       i == 0 ? "" : ",", mark->program, mark->address, mark->time_ns,
                       mark->is_long ? "+" : "");
    }
}

/* Reads `prefix` and a number of at most `length_max` digits, and moves past them. */
static bool take_number(const char **text, const char *prefix, int base, size_t length_max, uint64_t *number)
{
    if (strncmp(*text, prefix, strlen(prefix)) != 0) {
        return false;
    }
    *text += strlen(prefix);
    size_t length = strspn(*text, base == 16 ? "0123456789abcdef" : "0123456789");
    *number = strtoull(*text, NULL, base);
    *text += length;
    return length > 0 && length <= length_max;
}

bool sim_marks_parse(struct sim_marks *marks, const char *text)
{
    marks->count = 0;
    do {
        struct sim_mark mark = {0};
        size_t length = strspn(text, plain);
        if (length == 0 || length >= sizeof mark.program) {
            return false;
        }
        memcpy(mark.program, text, length);
        text += length;
        if (!take_number(&text, ":0x", 16, 12, &mark.address) ||
            !take_number(&text, "@", 10, 19, &mark.time_ns)) {
            return false;
        }
        mark.is_long = *text == '+';
        text += mark.is_long;
        if (!sim_marks_add(marks, mark)) {
            return false;
        }
    } while (*text++ == ',');
    return text[-1] == '\0';
}
