/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/script/print.h"

#include "sim/base/console.h"
#include "sim/campaign/timeline/row_kind.h"

#include <inttypes.h>
#include <string.h>

enum { MILLISECOND_NS = 1000000, LINE_COLUMNS = 5, LEVEL_COLUMNS = 2, MEMBER_COLUMNS = 2, LEAD_BYTES = 120 };

/* The statement under which effects are being printed. */
struct context {
    uint32_t line;
    int depth;
};

bool campaign_rows_are_view(const struct campaign_event *rows, size_t count)
{
    for (size_t slot = 0; slot < count; slot++) {
        if (rows[slot].kind == CAMPAIGN_ROW_STATEMENT) {
            return true;
        }
    }
    return false;
}

static void print_row(const struct campaign_event *row, const char *line, int indent, FILE *out)
{
    uint64_t time_ms = row->time_ns / MILLISECOND_NS;
    char lead[LEAD_BYTES];
    int columns = snprintf(lead, sizeof lead, "%c %6" PRIu64 ".%03" PRIu64 "s %s %*s",
                           row->is_marked ? '>' : ' ', time_ms / 1000, time_ms % 1000, line, indent, "");

    if (row->machine == 0) {
        (void)sim_console_print(out, columns + LEVEL_COLUMNS, "%s%s", lead, row->text);
    } else {
        (void)sim_console_print(out, columns + LEVEL_COLUMNS, "%s%-*s %s", lead, MEMBER_COLUMNS,
                                campaign_row_name(row), row->text);
    }
}

/* An effect of another statement than the one above it has that statement's line, in parentheses. */
static void print_with_line(const struct campaign_event *row, struct context *context, FILE *out)
{
    char number[16] = "";
    int indent = LEVEL_COLUMNS * (context->depth + 1);
    if (row->kind == CAMPAIGN_ROW_STATEMENT) {
        *context = (struct context){row->line, row->depth};
        indent = LEVEL_COLUMNS * row->depth;
        if (row->line != 0) {
            (void)snprintf(number, sizeof number, "%" PRIu32 " ", row->line);
        }
    } else if (row->kind == CAMPAIGN_ROW_STATE) {
        indent = 0;
    } else if (row->line != 0 && row->line != context->line) {
        (void)snprintf(number, sizeof number, "(%" PRIu32 ")", row->line);
    }

    char line[sizeof number + LINE_COLUMNS];
    (void)snprintf(line, sizeof line, "%*s", LINE_COLUMNS, number);
    print_row(row, line, indent, out);
}

void campaign_view_print(const struct campaign_event *rows, size_t count, FILE *out)
{
    struct context context = {0};
    fprintf(out, "  %11s %s\n", "time", "line");
    for (const struct campaign_event *row = rows; row < rows + count; row++) {
        if (!row->is_restated) {
            print_with_line(row, &context, out);
        }
    }
}

void campaign_view_print_effects(const struct campaign_event *rows, size_t count, uint32_t typed_line,
                                 FILE *out)
{
    for (const struct campaign_event *row = rows; row < rows + count; row++) {
        if (row->kind != CAMPAIGN_ROW_STATEMENT || row->line != typed_line) {
            print_row(row, "", 0, out);
        }
    }
}
