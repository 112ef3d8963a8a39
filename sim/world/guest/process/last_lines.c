/* Runtimes indent the frames of a stack trace, but differ in where they put the error. Python prints it last. Go, Rust
 * and Java print it first, with a word such as "panic" or "exception". So the error is the first unindented line with
 * a fatal word, or else the last with a word for an error, or else the last unindented line. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/process/last_lines.h"

#include "sim/base/error_line.h"

#include <stdbool.h>
#include <string.h>

enum { TRACE_LINES = 60 }; /* Earlier lines are taken for a log, whose errors the process has survived. */

/* "IndexError:" is one word, and no word of sim_line_severity. */
static enum sim_severity severity_of(const char *line)
{
    enum sim_severity severity = sim_line_severity((const uint8_t *)line, strlen(line));
    bool names_class = strstr(line, "Error") || strstr(line, "Exception");
    return names_class && severity < SIM_LINE_ERROR ? SIM_LINE_ERROR : severity;
}

static bool is_frame(const char *line)
{
    return line[0] == ' ' || line[0] == '\t';
}

static uint32_t find_error(const char *const *lines, uint32_t count)
{
    uint32_t found = count - 1;
    bool has_word = false;
    for (uint32_t slot = 0; slot < count; slot++) {
        if (is_frame(lines[slot])) {
            continue;
        }
        enum sim_severity severity = severity_of(lines[slot]);
        if (severity == SIM_LINE_FATAL) {
            return slot;
        }
        if (severity == SIM_LINE_ERROR || !has_word) {
            found = slot;
            has_word = severity == SIM_LINE_ERROR;
        }
    }
    return found;
}

void guest_last_lines_select(struct guest_last_lines *all)
{
    const char *lines[TRACE_LINES];
    uint32_t count = 0;
    for (char *line = all->text; *line != '\0';) {
        size_t size = strcspn(line, "\r\n");
        char *next = line + size + (line[size] != '\0');
        line[size] = '\0';
        if (size > 0 && count == TRACE_LINES) {
            memmove(lines, lines + 1, --count * sizeof lines[0]);
        }
        if (size > 0) {
            lines[count++] = line;
        }
        line = next;
    }

    all->count = 0;
    all->error = NULL;
    if (count == 0) {
        return;
    }
    uint32_t error = find_error(lines, count);
    uint32_t first = count > GUEST_LAST_LINES ? count - GUEST_LAST_LINES : 0;
    for (uint32_t slot = error < first ? error : first; slot < count && all->count < GUEST_LAST_LINES;
         slot++) {
        all->lines[all->count++] = lines[slot];
    }
    all->error = lines[error];
}
