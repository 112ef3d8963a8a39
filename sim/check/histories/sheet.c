/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/sheet.h"

#include "sim/base/csv.h"
#include "sim/check/histories/event.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NAMES_MAX = 64, HEADER_MAX = 4096 };

struct sheet {
    struct sim_csv csv;
    uint32_t line; /* Of the output, which keeps the line numbers of the input. */
    struct base_bytes names[NAMES_MAX];
    uint32_t name_count;
    char *out;
    size_t size;
    size_t capacity;
};

/* --- cells --- */

struct cell {
    struct base_bytes text; /* Without its enclosing quotes; inner quotes are still doubled. */
    bool is_quoted;
    bool is_last;
};

static bool read_cell(struct sheet *sheet, struct cell *cell)
{
    struct sim_csv_cell read;
    if (!sim_csv_read_cell(&sheet->csv, &read)) {
        return false;
    }
    *cell = (struct cell){{(const uint8_t *)read.text, read.size}, read.is_quoted, read.is_last};
    return true;
}

/* --- maps --- */

static void put(struct sheet *sheet, const void *bytes, size_t size)
{
    if (sheet->capacity - sheet->size < size) {
        sheet->capacity = 2 * sheet->capacity + size;
        sheet->out = check_resize(sheet->out, sheet->capacity, 1);
    }
    memcpy(sheet->out + sheet->size, bytes, size);
    for (size_t i = 0; i < size; i++) {
        sheet->line += sheet->out[sheet->size++] == '\n';
    }
}

static void put_quoted(struct sheet *sheet, const struct cell *cell)
{
    put(sheet, "\"", 1);
    for (size_t at = 0; at < cell->text.size; at++) {
        uint8_t c = cell->text.data[at];
        at += cell->is_quoted && c == '"';
        if (c == '"' || c == '\\') {
            put(sheet, "\\", 1);
        }
        put(sheet, &c, 1);
    }
    put(sheet, "\"", 1);
}

static bool is_any(struct base_bytes text, const char *const *words)
{
    for (; *words; words++) {
        size_t at = 0;
        while (at < text.size && (*words)[at] && (text.data[at] | 0x20) == (*words)[at]) {
            at++;
        }
        if (at == text.size && !(*words)[at]) {
            return true;
        }
    }
    return false;
}

/* 12, -3, 0.5 or 1e9. A decimal comma is accepted unless commas separate the cells. */
static bool is_number(const struct sheet *sheet, struct base_bytes text)
{
    size_t points = 0;
    size_t digits = 0;
    for (size_t at = text.size > 0 && text.data[0] == '-'; at < text.size; at++) {
        uint8_t c = text.data[at];
        bool is_point = c == '.' || (c == ',' && sheet->csv.separator != ',');
        points += is_point;
        digits += c >= '0' && c <= '9';
        if (!is_point && !(c >= '0' && c <= '9')) {
            return false;
        }
    }
    return digits > 0 && points <= 1;
}

/* A complete list or map, such as the operands of a compare-and-swap. */
static bool is_data(struct base_bytes text)
{
    struct check_data data = {.bytes = (const char *)text.data, .end = text.size, .line = 1};
    bool is_open = text.size > 0 && strchr("[({", text.data[0]);
    bool is_whole = is_open && check_data_read(&data) != NULL;
    check_data_skip(&data);
    is_whole = is_whole && data.at == data.end;
    check_data_release(&data);
    return is_whole;
}

static void put_cell(struct sheet *sheet, const struct cell *cell)
{
    static const char *const nothing[] = {"null", "nil", "none", "nan", NULL};
    static const char *const yes[] = {"true", NULL};
    static const char *const no[] = {"false", NULL};
    if (cell->text.size == 0 || (!cell->is_quoted && is_any(cell->text, nothing))) {
        put(sheet, "null", 4);
    } else if (is_any(cell->text, yes)) {
        put(sheet, "true", 4);
    } else if (is_any(cell->text, no)) {
        put(sheet, "false", 5);
    } else if (is_number(sheet, cell->text)) {
        size_t from = sheet->size;
        put(sheet, cell->text.data, cell->text.size);
        char *comma = memchr(sheet->out + from, ',', cell->text.size);
        if (comma) {
            *comma = '.';
        }
    } else if (is_data(cell->text)) {
        put(sheet, cell->text.data, cell->text.size);
    } else {
        put_quoted(sheet, cell);
    }
}

/* --- lines --- */

/* Reads the column names at `at`. Returns false if the line is not a header. */
static bool read_header(struct sheet *sheet)
{
    struct cell cell;
    sheet->name_count = 0;
    do {
        if (sheet->name_count == NAMES_MAX || !read_cell(sheet, &cell)) {
            return false;
        }
        sheet->names[sheet->name_count++] = cell.text;
    } while (!cell.is_last);
    return sheet->name_count > 2 && check_event_has_names(sheet->names, sheet->name_count);
}

/* A title and empty lines may precede the header. */
static bool find_header(struct sheet *sheet, uint32_t *header_line)
{
    static const char separators[] = {',', ';', '\t', '|'};
    struct sim_csv line = sheet->csv;
    for (const char *start = line.at; line.at < line.end && line.at - start < HEADER_MAX;
         sim_csv_skip_line(&line)) {
        if (strchr("[{(", *line.at)) {
            return false;
        }
        for (size_t i = 0; i < sizeof separators; i++) {
            sheet->csv = line;
            sheet->csv.separator = separators[i];
            if (read_header(sheet)) {
                *header_line = line.line;
                return true;
            }
        }
    }
    return false;
}

static void align_lines(struct sheet *sheet)
{
    while (sheet->line < sheet->csv.line) {
        put(sheet, "\n", 1);
    }
}

static const char *unfold_row(struct sheet *sheet)
{
    struct cell cell;
    uint32_t count = 0;
    put(sheet, "{", 1);
    do {
        if (!read_cell(sheet, &cell)) {
            return "found an unterminated quote, expected a cell of a table";
        }
        if (count < sheet->name_count && sheet->names[count].size > 0) {
            put_quoted(sheet, &(struct cell){.text = sheet->names[count]});
            put(sheet, ": ", 2);
            put_cell(sheet, &cell);
            put(sheet, ", ", 2);
        } else if (count >= sheet->name_count && cell.text.size > 0) {
            return "found more cells than the table has columns, expected quotes around a cell that contains "
                   "a separator";
        }
        count++;
    } while (!cell.is_last);
    put(sheet, "}", 1);
    return NULL;
}

bool check_sheet_unfold(struct check_file_text *text)
{
    struct sheet sheet = {.line = 1};
    sim_csv_init(&sheet.csv, text->bytes, text->size);
    if (!find_header(&sheet, &text->line)) {
        return true;
    }
    const char *error = NULL;
    bool has_row = false;
    while (!error && sim_csv_find_row(&sheet.csv)) {
        align_lines(&sheet);
        text->line = sheet.csv.line;
        error = unfold_row(&sheet);
        has_row = true;
    }
    align_lines(&sheet);
    if (!has_row) {
        error = "found a table without rows, expected an event or a call in each";
    }
    if (error) {
        (void)snprintf(text->error, sizeof text->error, "%s", error);
        free(sheet.out);
        return false;
    }
    free(text->bytes);
    text->bytes = sheet.out;
    text->size = sheet.size;
    text->line = 0;
    text->is_table = true;
    return true;
}
