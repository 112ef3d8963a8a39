/* The table in Markdown, padded so that it also reads well on a terminal. Only the page has figures and notes. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/systems/systems.h"

#include "reports/text.h"
#include "sim/base/encoding.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/text_stream.h"

#include <stdlib.h>
#include <string.h>

enum { LABEL_WIDTH_MAX = 80, CELL_WIDTH_MAX = 28 }; /* A longer text shifts only its own line. */

/* Escaped texts, line by line. */
struct grid {
    char **texts;
    size_t count;
    size_t *widths;
    size_t column_count;
};

static void add(struct grid *grid, const char *text, const char *emphasis)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    fputs(emphasis, out);
    report_text_markdown(out, text);
    fputs(emphasis, out);
    char *escaped = campaign_text_close(&stream);
    size_t column = grid->count % grid->column_count;
    size_t width = sim_encoding_length(escaped);
    if (width > grid->widths[column] && width <= (column == 0 ? LABEL_WIDTH_MAX : CELL_WIDTH_MAX)) {
        grid->widths[column] = width;
    }
    grid->texts = campaign_grow(grid->texts, grid->count, sizeof escaped);
    grid->texts[grid->count++] = escaped;
}

static void fill(struct grid *grid, const struct report_systems *systems)
{
    add(grid, "", "");
    for (size_t i = 0; i < systems->column_count; i++) {
        add(grid, systems->columns[i].title, "");
    }
    for (size_t i = 0; i < systems->row_count; i++) {
        const struct report_row *row = &systems->rows[i];
        if (i > 0 && strcmp(row->section, systems->rows[i - 1].section) != 0) {
            add(grid, row->section, "**");
            for (size_t j = 0; j < systems->column_count; j++) {
                add(grid, "", "");
            }
        }
        add(grid, row->label, "");
        for (size_t j = 0; j < systems->column_count; j++) {
            add(grid, row->cells[j].text ? row->cells[j].text : "–", "");
        }
    }
}

static void write_rule(const struct grid *grid, FILE *out)
{
    for (size_t i = 0; i < grid->column_count; i++) {
        fputc('|', out);
        for (size_t j = 0; j < grid->widths[i] + 2; j++) {
            fputc('-', out);
        }
    }
    fputs("|\n", out);
}

void report_systems_markdown(const struct report_systems *systems, FILE *out)
{
    struct grid grid = {.column_count = systems->column_count + 1};
    grid.widths = sim_allocate(grid.column_count * sizeof *grid.widths);
    fill(&grid, systems);
    for (size_t i = 0; i < grid.count; i++) {
        int padding = (int)grid.widths[i % grid.column_count] - (int)sim_encoding_length(grid.texts[i]);
        fprintf(out, "| %s%*s ", grid.texts[i], padding > 0 ? padding : 0, "");
        if ((i + 1) % grid.column_count == 0) {
            fputs("|\n", out);
        }
        if (i + 1 == grid.column_count) {
            write_rule(&grid, out);
        }
        free(grid.texts[i]);
    }
    free(grid.texts);
    free(grid.widths);
}
