/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/experiment/csv.h"

#include "sim/base/csv.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { TITLE_LINES_MAX = 50, NUMBER_BYTES_MAX = 64 };

/* Choose the most frequent separator in the line. */
static char separator_of(const char *line)
{
    static const char known[] = ",;\t";
    size_t most = 0;
    char found = ' ';
    for (const char *mark = known; *mark != '\0'; mark++) {
        size_t count = 0;
        for (const char *at = line; *at != '\0' && *at != '\n'; at++) {
            count += *at == *mark;
        }
        if (count > most) {
            most = count;
            found = *mark;
        }
    }
    return found;
}

static struct sim_csv position_of(const struct script_csv *csv)
{
    return (struct sim_csv){csv->at, csv->end, csv->next_line, csv->separator};
}

static void move_to(struct script_csv *csv, const struct sim_csv *position)
{
    csv->at += position->at - csv->at;
    csv->next_line = position->line;
    csv->separator = position->separator;
}

void script_csv_init(struct script_csv *csv, char *text)
{
    struct sim_csv start;
    sim_csv_init(&start, text, strlen(text));
    *csv = (struct script_csv){.at = text + (start.at - text), .end = start.end, .next_line = 1};
}

/* Skips comment lines too. */
static bool find_row(struct sim_csv *position)
{
    while (sim_csv_find_row(position)) {
        if (position->at[strspn(position->at, " \t\r")] != '#') {
            return true;
        }
        sim_csv_skip_line(position);
    }
    return false;
}

static bool has_cell(struct sim_csv row, const char *name)
{
    struct sim_csv_cell cell = {0};
    while (!cell.is_last && sim_csv_read_cell(&row, &cell)) {
        if (cell.size == strlen(name) && strncasecmp(cell.text, name, cell.size) == 0) {
            return true;
        }
    }
    return false;
}

static bool starts_table(struct sim_csv row, const char *const *names, size_t name_count)
{
    for (size_t i = 0; i < name_count; i++) {
        if (!has_cell(row, names[i])) {
            return false;
        }
    }
    struct sim_csv_cell cell;
    return sim_csv_read_cell(&row, &cell) && !cell.is_last &&
           (name_count > 0 ||
            (strspn(cell.text, "+-.0123456789") > 0 && strspn(cell.text, "+-.,0123456789eE") >= cell.size));
}

static bool seek_with(struct script_csv *csv, const char *separators, const char *const *names,
                      size_t name_count)
{
    struct sim_csv line = position_of(csv);
    for (int tried = 0; tried < TITLE_LINES_MAX && find_row(&line); tried++, sim_csv_skip_line(&line)) {
        for (const char *separator = separators; *separator != '\0'; separator++) {
            struct sim_csv row = line;
            row.separator = *separator;
            if (starts_table(row, names, name_count)) {
                move_to(csv, &row);
                return true;
            }
        }
    }
    return false;
}

void script_csv_seek(struct script_csv *csv, const char *const *names, size_t name_count)
{
    /* The comma may be a decimal mark, and any title has blanks, so these two are tried last. */
    if (!seek_with(csv, ";\t|,", names, name_count)) {
        (void)seek_with(csv, " ", names, name_count);
    }
}

/* Undouble the quotes and terminate the cell in place. */
static char *terminate(char *text, const struct sim_csv_cell *cell)
{
    char *to = text;
    for (size_t at = 0; at < cell->size; at++) {
        at += cell->is_quoted && text[at] == '"';
        *to++ = text[at];
    }
    *to = '\0';
    return text;
}

bool script_csv_next(struct script_csv *csv)
{
    struct sim_csv position = position_of(csv);
    if (!find_row(&position)) {
        return false;
    }
    if (position.separator == '\0') {
        position.separator = separator_of(position.at);
    }
    csv->count = 0;
    csv->line = position.line;
    for (struct sim_csv_cell cell = {0}; !cell.is_last;) {
        if (csv->count == SCRIPT_COLUMNS_MAX) {
            csv->error = "the row exceeds the limit of 1000 columns";
            return false;
        }
        if (!sim_csv_read_cell(&position, &cell)) {
            csv->error = "a quote is never closed";
            return false;
        }
        csv->cells[csv->count++] = terminate(csv->at + (cell.text - csv->at), &cell);
    }
    move_to(csv, &position);
    return true;
}

double script_csv_number(const char *cell)
{
    char *end = NULL;
    double number = strtod(cell, &end);
    return end != cell && end[strspn(end, " \t\r")] == '\0' ? number : (double)NAN;
}

/* Parse with the given marks. NAN unless the digits are grouped in threes or not at all. */
static double number_with(const char *cell, char group, char point)
{
    char plain[NUMBER_BYTES_MAX];
    size_t size = 0;
    const char *digits = cell + strspn(cell, "+-");
    size_t leading = strspn(digits, "0123456789");
    bool may_group = leading >= 1 && leading <= 3 && digits[0] != '0';
    for (const char *at = cell; *at != '\0'; at++) {
        /* The further bytes of a no-break space, plain or narrow. */
        size_t space = strncmp(at, "\u00a0", 2) == 0 ? 1 : strncmp(at, "\u202f", 3) == 0 ? 2 : 0;
        at += space;
        bool is_group = space > 0 || *at == group || *at == ' ' || *at == '\'';
        if (size + 1 == sizeof plain || (is_group && (!may_group || strspn(at + 1, "0123456789") != 3))) {
            return (double)NAN;
        }
        may_group = may_group && *at != point;
        if (!is_group) {
            plain[size++] = (char)(*at == point ? '.' : *at);
        }
    }
    plain[size] = '\0';
    return script_csv_number(plain);
}

double script_csv_local_number(struct script_csv *csv, const char *cell)
{
    double plain = script_csv_number(cell);
    double with_point = isnan(plain) ? number_with(cell, ',', '.') : plain;
    double with_comma = number_with(cell, '.', ',');
    if (isnan(with_comma) || with_comma == with_point) {
        return with_point;
    }
    if (isnan(with_point)) {
        csv->has_decimal_comma = true;
        return with_comma;
    }
    if (!isnan(plain)) {
        return csv->has_decimal_comma ? (double)NAN : plain;
    }
    return csv->has_decimal_comma || csv->separator == ';' ? with_comma : (double)NAN;
}
