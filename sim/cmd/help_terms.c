/* Defines a term for a user who has met it on the console. The checkers' table and the manual own the definitions: the
 * glossary has the common terms, and a rarer one is in a table with the same header, on the page of its subject.
 * Only a whole term matches, in any case; help_search.c finds related text. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/console.h"
#include "sim/base/text.h"
#include "sim/check/check.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/manual_pages.h"

#include <string.h>
#include <strings.h>

enum { TERM_BYTES = 128, ROW_BYTES = 1024 };

static void print_definition(const char *heading, const char *term, const char *definition)
{
    printf("%s:\n  %s\n", heading, term);
    (void)sim_console_print(stdout, 6, "      %s", definition);
}

static int print_checker(const char *term)
{
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        const struct check_info *info = check_info((enum check_judge)checker);
        if (strcasecmp(info->name, term) == 0) {
            print_definition("checker", info->name, info->promise);
            return 1;
        }
    }
    return 0;
}

/* A row's first cell may list several terms, as in "final reads, final write". */
static bool lists_term(const char *cell, const char *term)
{
    while (*cell != '\0') {
        size_t size = strcspn(cell, ",");
        if (size == strlen(term) && strncasecmp(cell, term, size) == 0) {
            return true;
        }
        cell += size;
        cell += strspn(cell, ", ");
    }
    return false;
}

/* The row is "| TERMS | DEFINITION |". Returns whether it defines the term, and then has printed it. */
static bool print_row_if_defining(const char *markdown, const char *term)
{
    char row[ROW_BYTES];
    (void)cmd_page_without_links(markdown, row, sizeof row);
    char *middle = strstr(row, " | ");
    if (!middle) {
        return false;
    }

    *middle = '\0';
    const char *terms = row + strspn(row, "| ");
    if (!lists_term(terms, term)) {
        return false;
    }

    char *definition = middle + strlen(" | ");
    char *end = strstr(definition, " |");
    if (end) {
        *end = '\0';
    }
    print_definition("term", terms, definition);
    return true;
}

struct lookup {
    char term[TERM_BYTES];
    int count; /* The number of printed definitions. */
};

static void print_entries_of_page(void *context, const char *, const struct cmd_page *page)
{
    struct lookup *lookup = context;
    bool is_in_table = false;
    for (const struct cmd_page_line *line = page->lines; line < page->lines + page->count; line++) {
        if (strcmp(line->text, "| Term | Meaning |") == 0) {
            is_in_table = true;
        } else if (line->kind == CMD_PAGE_BLANK) {
            is_in_table = false;
        } else if (is_in_table && print_row_if_defining(line->text, lookup->term)) {
            lookup->count++;
        }
    }
}

int cmd_help_print_definitions(const struct cmd_line *line)
{
    struct lookup lookup = {};
    for (uint32_t slot = 0; slot < line->word_count; slot++) {
        sim_text_append_item(lookup.term, sizeof lookup.term, " ", "%s", line->words[slot]);
    }

    lookup.count = print_checker(lookup.term);
    cmd_pages_visit(print_entries_of_page, &lookup);

    size_t size = strlen(lookup.term);
    bool may_be_plural = size > 1 && lookup.term[size - 1] == 's';
    if (lookup.count == 0 && may_be_plural) {
        lookup.term[size - 1] = '\0';
        cmd_pages_visit(print_entries_of_page, &lookup);
    }
    return lookup.count;
}
