/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/base/console.h"

#include "sim/base/console_filter.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"

#include <limits.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>

/* INT_MAX for a file or a pipe. */
static int columns_of(FILE *out)
{
    struct winsize size = {0};
    if (ioctl(sim_console_descriptor(out), TIOCGWINSZ, &size) != 0 || size.ws_col == 0) {
        return INT_MAX;
    }
    if (size.ws_col < SIM_CONSOLE_COLUMNS_MIN) {
        return SIM_CONSOLE_COLUMNS_MIN;
    }
    return size.ws_col;
}

int sim_console_columns(void)
{
    int columns = columns_of(stdout);
    if (columns > SIM_CONSOLE_COLUMNS_MAX) {
        return SIM_CONSOLE_COLUMNS_MAX;
    }
    return columns;
}

bool sim_console_is_terminal(void)
{
    return columns_of(stdout) != INT_MAX;
}

/* "2.052 s" stays on one line. */
static bool precedes_unit(const char *blank)
{
    return blank[-1] >= '0' && blank[-1] <= '9' && strchr(" ,;.)", blank[1 + strspn(blank + 1, "ms%")]);
}

/* The bytes of the next line, which has at most `room` characters. It does not end at a blank among the first `skipped`. */
static size_t line_size(const char *text, int room, int skipped)
{
    size_t last_blank = 0;
    size_t size = 0;
    for (int column = 0; text[size] != '\0' && text[size] != '\n'; size++) {
        if (text[size] == ' ' && column > skipped && text[size - 1] != ' ' && !precedes_unit(text + size)) {
            last_blank = size;
        }
        if (!sim_encoding_is_continuation(text[size]) && column++ == room) {
            return last_blank > 0 ? last_blank : size;
        }
    }
    return size;
}

size_t sim_console_line_size(const char *text, int width)
{
    size_t size = line_size(text, width, 0);
    return size + strcspn(text + size, " \n");
}

static void print_wrapped(FILE *out, int columns, int column, int indent, const char *text)
{
    if (indent > columns - SIM_CONSOLE_COLUMNS_MIN / 3) {
        indent = columns / 2;
    }

    for (;; column = indent) {
        size_t size = line_size(text, columns - column, indent - column);
        if (columns < columns_of(out)) { /* A long word, such as a link, has room beyond the margin. */
            size += strcspn(text + size, " \n");
        }
        fprintf(out, "%.*s\n", (int)size, text);

        text += size + strspn(text + size, " ");
        if (*text == '\0') {
            return;
        }
        text += *text == '\n';
        fprintf(out, "%*s", indent, "");
    }
}

void sim_console_fill(FILE *out, int column, int indent, const char *text)
{
    print_wrapped(out, sim_console_columns(), column, indent, text);
}

void sim_console_print(FILE *out, int indent, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    size_t capacity = (size_t)vsnprintf(NULL, 0, format, arguments) + 1;
    va_end(arguments);

    char *text = sim_allocate(capacity);
    va_start(arguments, format);
    (void)vsnprintf(text, capacity, format, arguments);
    va_end(arguments);

    print_wrapped(out, columns_of(out), 0, indent, text);
    free(text);
}

/* A row of a table continues under its second column, and prose under its start. */
static int indent_of(const char *line)
{
    size_t margin = strspn(line, " ");
    const char *gap = strstr(line + margin, "  ");
    if (gap) {
        return (int)(sim_encoding_length(line) - sim_encoding_length(gap + strspn(gap, " ")));
    }
    return (int)margin;
}

void sim_console_print_page(FILE *out, const char *text)
{
    char *copy = memcpy(sim_allocate(strlen(text) + 2), text, strlen(text));
    for (char *line = copy; line < copy + strlen(text);) {
        char *end = line + strcspn(line, "\n");
        *end = '\0';

        bool is_too_wide = sim_encoding_length(line) > (size_t)columns_of(out);
        if (is_too_wide && indent_of(line) == 0 && !strchr(".:", end[-1]) && !strchr(" \n", end[1])) {
            *end = ' ';
            continue;
        }
        print_wrapped(out, columns_of(out), 0, indent_of(line), line);
        line = end + 1;
    }
    free(copy);
}
