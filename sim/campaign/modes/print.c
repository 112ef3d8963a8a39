/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/print.h"

#include "sim/base/console.h"
#include "sim/base/encoding.h"
#include "sim/campaign/modes/answer.h"
#include "sim/campaign/modes/table.h"

#include <string.h>

enum { TITLE_COLUMNS_MIN = 22, GUTTER = 2, INDENT = 2, HEAD_LINES = 2 };

int campaign_columns_of(const char *text)
{
    return (int)sim_encoding_length(text);
}

/* The columns that stand side by side, and where each starts. */
struct block {
    enum campaign_column columns[CAMPAIGN_COLUMN_COUNT];
    int starts[CAMPAIGN_COLUMN_COUNT];
    size_t count;
    int gutter;
};

static int width_of(const struct campaign_table *table, enum campaign_column column)
{
    int width = 0;
    for (size_t line = 0; line < HEAD_LINES + table->row_count; line++) {
        int own = campaign_columns_of(line < HEAD_LINES ? campaign_column_heads[column][line]
                                                        : table->rows[line - HEAD_LINES].cells[column].text);
        width = own > width ? own : width;
    }
    return width;
}

/* Takes as many columns from `*next` on as the console has room for. The titles get the room that the figures leave. */
static struct block lay_out(const struct campaign_table *table, enum campaign_column *next, int gutter)
{
    int line_width = sim_console_columns();
    int room = line_width;
    if (line_width < SIM_CONSOLE_COLUMNS_MAX) { /* Otherwise every title would need a line of its own. */
        room -= TITLE_COLUMNS_MIN;
    }

    struct block block = {.gutter = gutter};
    int used = 0;
    for (; *next < CAMPAIGN_COLUMN_COUNT; ++*next) {
        /* A line has no room for all columns of a described cluster. The HTML report has this one too. */
        bool is_left_out = table->is_described && *next == CAMPAIGN_COLUMN_FAILED;
        if (!table->has_column[*next] || is_left_out) {
            continue;
        }

        int width = gutter + width_of(table, *next);
        if (block.count > 0 && used + width > room) {
            break;
        }
        block.columns[block.count] = *next;
        block.starts[block.count++] = used + gutter;
        used += width;
    }

    int title_width = 0;
    for (size_t i = 0; i < table->row_count; i++) {
        int own = INDENT * table->rows[i].is_indented + campaign_columns_of(table->rows[i].title);
        title_width = own > title_width && own + used <= line_width ? own : title_width;
    }
    for (size_t slot = 0; slot < block.count; slot++) {
        block.starts[slot] += title_width;
    }
    return block;
}

/* One table with narrow gutters reads better than two. */
static int choose_gutter(const struct campaign_table *table)
{
    for (int gutter = GUTTER; gutter > 0; gutter--) {
        enum campaign_column next = 0;
        (void)lay_out(table, &next, gutter);
        if (next == CAMPAIGN_COLUMN_COUNT) {
            return gutter;
        }
    }
    return GUTTER;
}

/* A title that is too long gets a line of its own. */
static void print_row(FILE *out, const struct campaign_row *row, const struct block *block)
{
    int indent = INDENT * row->is_indented;
    int used = indent + campaign_columns_of(row->title);
    if (used + block->gutter > block->starts[0]) {
        campaign_print_wrapped(out, row->title, indent);
        used = 0;
    } else {
        fprintf(out, "%*s%s", indent, "", row->title);
    }

    for (size_t slot = 0; slot < block->count; slot++) {
        const char *text = row->cells[block->columns[slot]].text;
        if (text[0] != '\0') {
            used += fprintf(out, "%*s%s", block->starts[slot] - used, "", text);
        }
    }
    fputc('\n', out);
}

static void print_block(FILE *out, const struct campaign_table *table, struct block block)
{
    for (size_t line = 0; line < HEAD_LINES; line++) {
        int used = 0;
        for (size_t slot = 0; slot < block.count; slot++) {
            used += fprintf(out, "%*s%s", block.starts[slot] - used, "",
                            campaign_column_heads[block.columns[slot]][line]);
        }
        fputc('\n', out);
    }
    for (size_t i = 0; i < table->row_count; i++) {
        print_row(out, &table->rows[i], &block);
    }
}

void campaign_table_print(FILE *out, const struct campaign *campaign)
{
    if (campaign_print_diagnosis(out, campaign)) {
        return;
    }

    struct campaign_table table;
    campaign_table_init(&table, campaign);

    campaign_answer_print(out, campaign);
    campaign_print_wrapped(out, table.caption, 0);
    fputc('\n', out);
    for (enum campaign_column next = 0; next < CAMPAIGN_COLUMN_COUNT;) {
        print_block(out, &table, lay_out(&table, &next, choose_gutter(&table)));
        fputc('\n', out);
    }
    for (size_t i = 0; i < table.note_count; i++) {
        campaign_print_wrapped(out, table.notes[i], 0);
    }
    campaign_table_release(&table);
}

bool campaign_table_print_missed(FILE *out, const struct campaign *campaign)
{
    if (sim_console_columns() == SIM_CONSOLE_COLUMNS_MAX || !campaign_answer_print_missed(out, campaign)) {
        return false;
    }

    struct campaign_table table;
    enum campaign_column first = 0;
    campaign_table_init(&table, campaign);
    print_block(out, &table, lay_out(&table, &first, GUTTER));
    for (size_t i = table.first_doubt; i < table.note_count; i++) {
        campaign_print_wrapped(out, table.notes[i], 0);
    }
    (void)sim_console_print(
        out, 0, "Median (worst) of runs. --html FILE has the inputs, assumptions and all columns.");
    campaign_table_release(&table);
    return true;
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
