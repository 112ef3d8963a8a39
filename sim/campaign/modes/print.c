/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/print.h"

#include "sim/campaign/modes/table.h"

#include <string.h>

enum { LINE_COLUMNS = 100, GUTTER = 2, INDENT = 2 };

int campaign_columns_of(const char *text)
{
    int count = 0;
    for (const char *at = text; *at != '\0'; at++) {
        count += ((unsigned char)*at & 0xc0) != 0x80; /* Not the continuation of a UTF-8 character. */
    }
    return count;
}

/* Sets where each column starts. The titles get the room that the figures leave. */
static void lay_out(const struct campaign_table *table, int starts[CAMPAIGN_COLUMN_COUNT])
{
    int used = 0;
    for (size_t column = 0; column < table->column_count; column++) {
        int width = campaign_columns_of(campaign_column_heads[column][0]);
        for (size_t i = 0; i < table->row_count; i++) {
            int own = campaign_columns_of(table->rows[i].cells[column].text);
            width = own > width ? own : width;
        }
        starts[column] = used + GUTTER;
        used += GUTTER + width;
    }

    int title_width = 0;
    for (size_t i = 0; i < table->row_count; i++) {
        int own = INDENT * table->rows[i].is_indented + campaign_columns_of(table->rows[i].title);
        title_width = own > title_width && own + used <= LINE_COLUMNS ? own : title_width;
    }
    for (size_t column = 0; column < table->column_count; column++) {
        starts[column] += title_width;
    }
}

/* A title that is too long gets a line of its own. */
static void print_row(FILE *out, const struct campaign_row *row, const int *starts, size_t column_count)
{
    int indent = INDENT * row->is_indented;
    int used = indent + campaign_columns_of(row->title);
    if (used + GUTTER > starts[0]) {
        campaign_print_wrapped(out, row->title, indent);
        used = 0;
    } else {
        fprintf(out, "%*s%s", indent, "", row->title);
    }

    for (size_t column = 0; column < column_count; column++) {
        if (row->cells[column].text[0] != '\0') {
            used += fprintf(out, "%*s%s", starts[column] - used, "", row->cells[column].text);
        }
    }
    fputc('\n', out);
}

void campaign_table_print(FILE *out, const struct campaign *campaign)
{
    struct campaign_table table;
    int starts[CAMPAIGN_COLUMN_COUNT] = {0};
    campaign_table_init(&table, campaign);
    lay_out(&table, starts);

    campaign_print_wrapped(out, table.caption, 0);
    fputc('\n', out);
    for (size_t line = 0; line < 2; line++) {
        int used = 0;
        for (size_t column = 0; column < table.column_count; column++) {
            used += fprintf(out, "%*s%s", starts[column] - used, "", campaign_column_heads[column][line]);
        }
        fputc('\n', out);
    }
    for (size_t i = 0; i < table.row_count; i++) {
        print_row(out, &table.rows[i], starts, table.column_count);
    }

    fputc('\n', out);
    for (size_t i = 0; i < table.note_count; i++) {
        campaign_print_wrapped(out, table.notes[i], 0);
    }
    campaign_table_release(&table);
}

void campaign_figures_print(FILE *out, int indent, const struct campaign_tally *tally)
{
    struct campaign_cell cells[CAMPAIGN_COLUMN_COUNT];
    campaign_table_figures(tally, cells);

    fprintf(out, "%*s%-28s %s\n", indent, "", "measured", "median (worst)");
    for (size_t column = 0; column < CAMPAIGN_COLUMN_CLAIMS; column++) {
        const char *const *head = campaign_column_heads[column];
        fprintf(out, "%*s%s %-*s %s\n", indent, "", head[0], 27 - campaign_columns_of(head[0]), head[1],
                cells[column].text);
    }
}

void campaign_modes_print(FILE *out, const struct campaign *campaign, const struct campaign_claims *claims,
                          void (*print_claim)(const void *context, size_t slot), const void *context)
{
    bool has_groups = false;
    for (const struct campaign_mode *mode = campaign_modes; mode < campaign_modes + CAMPAIGN_MODE_COUNT;
         mode++) {
        if (!campaign_mode_is_covered(campaign, mode)) {
            continue;
        }
        has_groups = true;
        fprintf(out, "\n%s\n", mode->title);
        for (size_t i = 0; i < claims->count; i++) {
            if (campaign_mode_of_claim(claims->rows[i].id) == mode) {
                print_claim(context, i);
            }
        }
    }
    const char *title = has_groups ? "\nOther claims\n" : "";
    for (size_t i = 0; i < claims->count; i++) {
        if (!campaign_mode_of_claim(claims->rows[i].id)) {
            fputs(title, out);
            title = "";
            print_claim(context, i);
        }
    }
    fputs(has_groups ? "\n" : "", out);
}
