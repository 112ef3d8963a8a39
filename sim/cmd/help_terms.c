/* Defines a term for a user who has met it on the console. The checkers' table and the manual's glossary own the
 * definitions, so this file has none. Only a whole term matches, in any case; help_search.c finds related text. */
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

static int print_glossary_entry(const char *term)
{
    struct cmd_page page;
    const char *path = cmd_help_find_page("concepts");
    if (!path || !cmd_page_read(path, &page)) {
        return 0;
    }

    int count = 0;
    size_t row_number = 0;
    bool is_in_glossary = false;
    for (size_t slot = 0; slot < page.count; slot++) {
        const struct cmd_page_line *line = &page.lines[slot];
        if (line->kind == CMD_PAGE_HEADING) {
            is_in_glossary = strcmp(line->text, "## Glossary") == 0;
        }
        if (!is_in_glossary || line->kind != CMD_PAGE_ROW) {
            continue;
        }

        bool is_header = row_number++ == 0;
        if (!is_header && print_row_if_defining(line->text, term)) {
            count++;
        }
    }
    cmd_page_release(&page);
    return count;
}

int cmd_help_print_definitions(const struct cmd_line *line)
{
    char term[TERM_BYTES] = "";
    for (uint32_t slot = 0; slot < line->word_count; slot++) {
        sim_text_append_item(term, sizeof term, " ", "%s", line->words[slot]);
    }

    int count = print_checker(term);
    count += print_glossary_entry(term);

    size_t size = strlen(term);
    bool may_be_plural = size > 1 && term[size - 1] == 's';
    if (count == 0 && may_be_plural) {
        term[size - 1] = '\0';
        count = print_glossary_entry(term);
    }
    return count;
}
