/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/init_offers.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/campaign/text_stream.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { BLOCK_INDENT = 2 };

static void remove_span(char *from, const char *to)
{
    memmove(from, to, strlen(to) + 1);
}

/* Returns whether the line opens a block, and so has no statement to keep. */
static bool unwrap_statement(char *line)
{
    char *call = strstr(line, "offers(\"");
    if (!call) {
        return false;
    }

    const char *after_call = strchr(call, ')') + 1;
    if (sim_starts_with(after_call, " and ")) {
        remove_span(call, after_call + strlen(" and "));
        return false;
    }
    if (strcmp(after_call, " then") == 0) {
        return true;
    }

    char *end = strstr(line, " end");
    char *otherwise = strstr(line, " else ");
    assert(end && sim_starts_with(after_call, " then "));
    remove_span(otherwise ? otherwise : end, end + strlen(" end"));
    remove_span(call - strlen("if "), after_call + strlen(" then "));
    return false;
}

void cmd_example_remove_offers(struct cmd_example_file *file)
{
    char *text = memcpy(sim_allocate(file->size + 1), file->data, file->size);
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    bool is_in_block = false;

    for (char *line = text, *line_end; (line_end = strchr(line, '\n')); line = line_end + 1) {
        *line_end = '\0';
        const char *statement = line + strspn(line, " ");
        if (is_in_block && strcmp(statement, "end") == 0) {
            is_in_block = false;
        } else if (is_in_block) {
            fprintf(out, "%s\n", line + BLOCK_INDENT);
        } else if (!sim_starts_with(statement, "if not offers(")) {
            is_in_block = unwrap_statement(line);
            if (!is_in_block) {
                fprintf(out, "%s\n", line);
            }
        }
    }
    free(text);
    free(file->data);

    char *plain = campaign_text_close(&stream);
    assert(!is_in_block);
    assert(!strstr(plain, "offers("));
    file->data = (uint8_t *)plain;
    file->size = strlen(plain);
}
