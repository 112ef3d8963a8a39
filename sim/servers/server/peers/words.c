/* Splits a line of plain text into words, which are known by their positions:
 *
 *     42, -1, true        a number or a flag
 *     term=42             the same, with a name
 *     42:SET x 1          a text, whose only child is its leading number
 *     {"term": 42}        JSON, which may have separators inside it */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/peers/formats.h"

#include <ctype.h>
#include <strings.h>

enum { EXAMINED_BYTES = 4 }; /* A payload after the first words may be binary. */

static struct base_bytes after(struct base_bytes bytes, size_t count)
{
    return (struct base_bytes){bytes.data + count, bytes.size - count};
}

static bool is_word(struct base_bytes text, const char *word)
{
    return text.size == strlen(word) && strncasecmp((const char *)text.data, word, text.size) == 0;
}

static void read_word(struct server_values *values, struct base_bytes word, struct server_value *out)
{
    size_t name_size = 0;
    while (name_size < word.size && (isalpha(word.data[name_size]) || word.data[name_size] == '_')) {
        name_size++;
    }
    if (name_size > 0 && name_size + 1 < word.size && word.data[name_size] == '=') {
        out->name = (struct base_bytes){word.data, name_size};
        word = after(word, name_size + 1);
    }

    server_value_set_text(out, word);
    if (is_word(word, "true") || is_word(word, "false")) {
        out->kind = SERVER_VALUE_FLAG;
        out->number = is_word(word, "true");
    }

    size_t digit_count = 0;
    while (digit_count < word.size && isdigit(word.data[digit_count])) {
        digit_count++;
    }
    if (digit_count > 0 && digit_count < word.size && !isalpha(word.data[digit_count])) {
        server_value_set_text(server_value_add(values, out), (struct base_bytes){word.data, digit_count});
    }
}

/* Returns the size of the JSON value at the start of `rest`, or 0 if there is none. */
static size_t read_json(struct server_values *values, struct base_bytes rest, struct server_value *out)
{
    struct server_json_scanner scanner = {0};
    bool is_json = server_json_scan(&scanner, rest) == SERVER_SCAN_COMPLETE &&
                   server_json_read(values, (struct base_bytes){rest.data, scanner.size}, out);
    if (!is_json) {
        return 0;
    }
    return scanner.size;
}

bool server_words_read(struct server_values *values, struct base_bytes line, const char *separators,
                       struct server_value *out)
{
    bool joins_gaps = strchr(separators, '\t') != NULL;
    while (line.size > 0 && isspace(line.data[line.size - 1]) &&
           (joins_gaps || line.data[line.size - 1] != ' ')) {
        line.size--;
    }
    for (size_t at = 0; at < line.size && at < EXAMINED_BYTES; at++) {
        if (!isprint(line.data[at]) && line.data[at] != '\t') {
            return false;
        }
    }

    bool is_separator[UINT8_MAX + 1] = {false};
    for (const char *separator = separators; *separator != '\0'; separator++) {
        is_separator[(uint8_t)*separator] = true;
    }

    out->kind = SERVER_VALUE_WORDS;
    bool may_have_json = true; /* One failure ends the search, which would otherwise be quadratic. */
    for (size_t start = 0, end = 0; start < line.size + !joins_gaps && line.size > 0 && !values->is_full;
         start = end + 1) {
        end = start;
        if (joins_gaps && is_separator[line.data[start]]) {
            continue;
        }

        struct server_value *word = server_value_add(values, out);
        if (may_have_json && server_json_begins(after(line, start))) {
            end += read_json(values, after(line, start), word);
            may_have_json = end > start;
        }
        if (end == start) {
            while (end < line.size && !is_separator[line.data[end]]) {
                end++;
            }
            read_word(values, (struct base_bytes){line.data + start, end - start}, word);
        }
    }
    return true;
}
