/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/error_line.h"

#include <stdbool.h>

static const struct {
    const char *word;
    enum sim_severity severity;
} words[] = {
    {"fatal", SIM_LINE_FATAL},         {"panic", SIM_LINE_FATAL},     {"panicked", SIM_LINE_FATAL},
    {"unrecoverable", SIM_LINE_FATAL}, {"assertion", SIM_LINE_FATAL}, {"ftl", SIM_LINE_FATAL},
    {"error", SIM_LINE_ERROR},         {"err", SIM_LINE_ERROR},       {"exception", SIM_LINE_ERROR},
    {"corrupt", SIM_LINE_ERROR},       {"corrupted", SIM_LINE_ERROR}, {"failed", SIM_LINE_FAILURE},
    {"cannot", SIM_LINE_FAILURE},      {"unable", SIM_LINE_FAILURE},
};

enum { SHORTEST_WORD = 3 };

/* A name such as "total_error_replies" or "--fatal-warnings" is one word. */
static bool is_in_word(uint8_t byte)
{
    return ((byte | 0x20) >= 'a' && (byte | 0x20) <= 'z') || (byte >= '0' && byte <= '9') || byte == '_' ||
           byte == '-';
}

static bool is_word(const uint8_t *text, size_t size, const char *word)
{
    size_t i = 0;
    while (i < size && word[i] != '\0' && (text[i] | 0x20) == word[i]) {
        i++;
    }
    return i == size && word[i] == '\0';
}

enum sim_severity sim_line_severity(const uint8_t *line, size_t size)
{
    enum sim_severity severity = SIM_LINE_PLAIN;
    for (size_t start = 0, end = 0; start < size; start = ++end) {
        while (end < size && is_in_word(line[end])) {
            end++;
        }
        bool may_be_listed = end - start >= SHORTEST_WORD && line[start] > '9';
        for (size_t i = 0; may_be_listed && i < sizeof words / sizeof words[0]; i++) {
            if (words[i].word[0] == (line[start] | 0x20) && words[i].severity > severity &&
                is_word(line + start, end - start, words[i].word)) {
                severity = words[i].severity;
            }
        }
    }
    return severity;
}

bool sim_line_has_fatal_prefix(const uint8_t *line, size_t size)
{
    enum { DATE_DIGITS = 4, DATE_WITH_YEAR_DIGITS = 8 };
    if (size == 0 || line[0] != 'F') {
        return false;
    }

    size_t end = 1;
    while (end < size && line[end] >= '0' && line[end] <= '9') {
        end++;
    }
    bool has_date = end - 1 == DATE_DIGITS || end - 1 == DATE_WITH_YEAR_DIGITS;
    return has_date && end + 3 < size && line[end] == ' ' && line[end + 3] == ':';
}

bool sim_line_is_fatal(const uint8_t *line, size_t size)
{
    return sim_line_has_fatal_prefix(line, size) || sim_line_severity(line, size) == SIM_LINE_FATAL;
}
