/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/experiment/csv.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* What stands between the cells of a line: what there is most of. */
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

void script_csv_init(struct script_csv *csv, char *text)
{
    bool has_mark = strncmp(text, "\xef\xbb\xbf", 3) == 0; /* Of UTF-8. */
    *csv = (struct script_csv){.at = text + (has_mark ? 3 : 0), .next_line = 1};
}

/* Lines without cells. */
static void skip_remarks(struct script_csv *csv)
{
    while (*csv->at != '\0') {
        const char *first = csv->at + strspn(csv->at, " \t\r");
        if (*first != '#' && *first != '\n') {
            return;
        }
        csv->at = strchr(csv->at, '\n');
        csv->at = csv->at ? csv->at + 1 : strchr(first, '\0');
        csv->next_line++;
    }
}

/* One cell, its quotes taken off in place; answers what stood behind it. */
static char read_cell(struct script_csv *csv)
{
    char *from = csv->at;
    from += csv->separator == ' ' ? strspn(from, " \t") : 0;
    char *cell = from;
    char *to = from;
    bool is_quoted = *from == '"';
    csv->cells[csv->count] = cell;
    csv->count += csv->count + 1 < SCRIPT_COLUMNS_MAX;
    from += is_quoted;
    for (; *from != '\0'; from++) {
        if (is_quoted && *from == '"') {
            if (from[1] != '"') {
                is_quoted = false;
                continue;
            }
            from++;
        } else if (!is_quoted && (*from == csv->separator || *from == '\n')) {
            break;
        }
        csv->next_line += *from == '\n';
        *to++ = *from;
    }
    char behind = *from;
    from += behind != '\0';
    while (to > cell && (to[-1] == ' ' || to[-1] == '\r')) {
        to--;
    }
    *to = '\0';
    csv->at = from;
    return behind;
}

bool script_csv_next(struct script_csv *csv)
{
    skip_remarks(csv);
    if (*csv->at == '\0') {
        return false;
    }
    csv->separator = csv->separator == '\0' ? separator_of(csv->at) : csv->separator;
    csv->count = 0;
    csv->line = csv->next_line;
    char behind = csv->separator;
    while (behind == csv->separator) {
        behind = read_cell(csv);
    }
    csv->next_line += behind == '\n';
    return true;
}

double script_csv_number(const char *cell)
{
    char *end = NULL;
    double number = strtod(cell, &end);
    return end != cell && end[strspn(end, " \t\r")] == '\0' ? number : (double)NAN;
}
