/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/assignment.h"

#include "sim/script/diagnostics/source.h"

#include <string.h>

enum { ASSIGNED_MAX = 16 };

static struct base_bytes line_at(const struct script_place *place)
{
    struct base_bytes rest = base_buffer_view(&place->source->text);
    for (uint32_t line = 1;; line++) {
        const uint8_t *end = memchr(rest.data, '\n', rest.size);
        size_t size = end ? (size_t)(end - rest.data) : rest.size;
        if (line == place->line || !end) {
            return (struct base_bytes){rest.data, size};
        }
        rest = (struct base_bytes){end + 1, rest.size - size - 1};
    }
}

static size_t assigned_at(const struct script_place *place, struct base_bytes out[ASSIGNED_MAX])
{
    struct script_scanner scanner;
    size_t count = 0;
    uint32_t listed = 0; /* Names after `count` that still await their "=". */
    bool follows_comma = false;
    script_scanner_init(&scanner, line_at(place));

    for (struct script_token token; (token = script_scan(&scanner)).kind != SCRIPT_TOKEN_END;) {
        bool is_name = token.kind == SCRIPT_TOKEN_NAME && !script_token_is_keyword(&token);
        bool is_comma = script_token_is(&token, ",");
        if (script_token_is(&token, "=")) {
            count += listed;
        }
        if (!is_comma && !(is_name && follows_comma)) {
            listed = 0;
        }
        if (is_name && count + listed < ASSIGNED_MAX) {
            out[count + listed] = token.text;
            listed++;
        }
        follows_comma = is_comma;
    }
    return count;
}

bool script_reads_assigned(struct base_bytes expression, const struct script_place *place)
{
    struct base_bytes assigned[ASSIGNED_MAX];
    size_t count = assigned_at(place, assigned);
    struct script_scanner scanner;
    script_scanner_init(&scanner, expression);

    for (struct script_token token; (token = script_scan(&scanner)).kind != SCRIPT_TOKEN_END;) {
        for (size_t slot = 0; slot < count && token.kind == SCRIPT_TOKEN_NAME; slot++) {
            if (base_bytes_equal(token.text, assigned[slot])) {
                return true;
            }
        }
    }
    return false;
}
