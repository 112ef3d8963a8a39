/* SQLite's full-text search stems the words and ranks by BM25. Its index is built in memory for each search. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/affixes.h"
#include "sim/base/console.h"
#include "sim/campaign/text_stream.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/find.h"
#include "sim/cmd/manual_pages.h"
#include "sim/script/script.h"

#include <ctype.h>
#include <sqlite3.h>
#include <stdlib.h>
#include <string.h>

enum entry_kind { ENTRY_FUNCTION, ENTRY_OPTION, ENTRY_SECTION };
enum exactness { NOT_NAMED, NAMED, NAMED_WITH_RECEIVER };
enum { RESULTS_MAX = 6, OPTIONS_MAX = 3, LABEL_BYTES = 320, WORD_BYTES = 64 };

static const double synonym_weight = 0.4;
static const double overview_weight = 0.4;

static const char schema[] =
    "CREATE VIRTUAL TABLE entry USING fts5(title, body, kind UNINDEXED, label UNINDEXED, detail UNINDEXED,"
    " weight UNINDEXED, exactness UNINDEXED, tokenize = porter);"
    "CREATE VIRTUAL TABLE synonym USING fts5(words, tokenize = porter);"
    "CREATE TABLE hit(entry, word, score)";

struct entry {
    const char *title, *body;   /* The searched text. */
    const char *label, *detail; /* The printed text. */
    enum entry_kind kind;
    double weight;
    enum exactness exactness;
};

/* The schema has been created, so a statement can only fail for lack of memory. */
static sqlite3_stmt *prepare(sqlite3 *index, const char *sql)
{
    sqlite3_stmt *statement = NULL;
    if (sqlite3_prepare_v2(index, sql, -1, &statement, NULL) != SQLITE_OK) {
        abort();
    }
    return statement;
}

static void execute(sqlite3_stmt *take_statement)
{
    (void)sqlite3_step(take_statement);
    (void)sqlite3_finalize(take_statement);
}

static bool is_word_byte(char byte)
{
    return isalnum((unsigned char)byte) || byte == '_' || byte == '-';
}

/* --- the index --- */

static void add_entry(sqlite3 *index, struct entry entry)
{
    sqlite3_stmt *insert = prepare(index, "INSERT INTO entry VALUES (?, ?, ?, ?, ?, ?, ?)");
    (void)sqlite3_bind_text(insert, 1, entry.title, -1, SQLITE_STATIC);
    (void)sqlite3_bind_text(insert, 2, entry.body, -1, SQLITE_STATIC);
    (void)sqlite3_bind_int(insert, 3, (int)entry.kind);
    (void)sqlite3_bind_text(insert, 4, entry.label, -1, SQLITE_STATIC);
    (void)sqlite3_bind_text(insert, 5, entry.detail, -1, SQLITE_STATIC);
    (void)sqlite3_bind_double(insert, 6, entry.weight);
    (void)sqlite3_bind_int(insert, 7, (int)entry.exactness);
    execute(insert);
}

/* `topic` is as the user has typed it, such as "isolate", "c:isolate(m)" or "leader:crash". It may be NULL. */
static enum exactness exactness_of(const struct script_api_line *line, const char *topic)
{
    if (!topic) {
        return NOT_NAMED;
    }

    size_t size = strcspn(topic, " ({");
    size_t name_at = size;
    while (name_at > 0 && topic[name_at - 1] != ':' && topic[name_at - 1] != '.') {
        name_at--;
    }
    size_t name_size = size - name_at;
    if (strlen(line->name) != name_size || strncmp(line->name, topic + name_at, name_size) != 0) {
        return NOT_NAMED;
    }

    bool is_written_so = strncmp(line->written, topic, size) == 0 && !is_word_byte(line->written[size]) &&
                         line->written[size] != ':' && line->written[size] != '.';
    if (is_written_so) {
        return NAMED_WITH_RECEIVER;
    }
    return NAMED;
}

/* An internal name is found only by itself. */
static void add_api_line(sqlite3 *index, const struct script_api_line *line, struct entry entry,
                         const char *topic)
{
    entry.body = entry.detail = line->text;
    entry.weight = 1;
    entry.exactness = exactness_of(line, topic);
    if (entry.exactness != NOT_NAMED || !line->is_internal) {
        add_entry(index, entry);
    }
}

static void add_api(sqlite3 *index, const char *topic)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api(&count);
    for (const struct script_api_line *line = lines; line < lines + count; line++) {
        struct entry entry = {.title = line->written, .label = line->written, .kind = ENTRY_FUNCTION};
        add_api_line(index, line, entry, topic);
    }

    lines = script_api_options(&count);
    for (const struct script_api_line *line = lines; line < lines + count; line++) {
        char label[LABEL_BYTES];
        (void)snprintf(label, sizeof label, "%s { %s }", line->of, line->written);
        add_api_line(index, line, (struct entry){.title = line->name, .label = label, .kind = ENTRY_OPTION},
                     topic);
    }
}

/* Returns the slot of the next heading. */
static size_t add_section(sqlite3 *index, const char *name, const struct cmd_page *page, size_t slot)
{
    const char *title = page->lines[slot].text + strspn(page->lines[slot].text, "# ");
    char anchor[CMD_ANCHOR_BYTES];
    char label[LABEL_BYTES];
    cmd_page_anchor(title, anchor);
    (void)snprintf(label, sizeof label, "faultline help %s#%s", name, anchor);

    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    for (slot++; slot < page->count && page->lines[slot].kind != CMD_PAGE_HEADING; slot++) {
        fprintf(out, "%s\n", page->lines[slot].text);
    }
    char *body = campaign_text_close(&stream);

    /* These pages name nearly every subject, but explain none to a user. */
    struct entry entry = {.title = title, .body = body, .label = label, .kind = ENTRY_SECTION, .weight = 1};
    if (strcmp(name, "reference/commands") == 0 || strcmp(name, "changelog") == 0 ||
        sim_starts_with(name, "internals/")) {
        entry.weight = overview_weight;
    }
    add_entry(index, entry);
    free(body);
    return slot;
}

static void add_page(void *index, const char *name, const struct cmd_page *page)
{
    for (size_t slot = 0; slot < page->count;) {
        if (page->lines[slot].kind == CMD_PAGE_HEADING) {
            slot = add_section(index, name, page, slot);
        } else {
            slot++;
        }
    }
}

static void add_synonyms(sqlite3 *index)
{
    struct cmd_page list;
    if (!cmd_page_read(cmd_find_scenarios("manual/synonyms.txt"), &list)) {
        return;
    }

    for (size_t slot = 0; slot < list.count; slot++) {
        if (list.lines[slot].kind == CMD_PAGE_PROSE) {
            sqlite3_stmt *insert = prepare(index, "INSERT INTO synonym VALUES (?)");
            (void)sqlite3_bind_text(insert, 1, list.lines[slot].text, -1, SQLITE_STATIC);
            execute(insert);
        }
    }
    cmd_page_release(&list);
}

static void fill(sqlite3 *index, const char *topic)
{
    (void)sqlite3_exec(index, "BEGIN", NULL, NULL, NULL);
    add_api(index, topic);
    cmd_pages_visit(add_page, index);
    add_synonyms(index);
    (void)sqlite3_exec(index, "COMMIT", NULL, NULL, NULL);
}

/* --- the search --- */

/* Scores the entries that match the query, which stands for one of the user's words. */
static void add_hits(sqlite3 *index, const char *query, int word, double weight)
{
    sqlite3_stmt *insert = prepare(
        index,
        "INSERT INTO hit SELECT rowid, ?, -bm25(entry, 8, 1) * weight * ? FROM entry WHERE entry MATCH ?");
    (void)sqlite3_bind_int(insert, 1, word);
    (void)sqlite3_bind_double(insert, 2, weight);
    (void)sqlite3_bind_text(insert, 3, query, -1, SQLITE_STATIC);
    execute(insert);
}

/* The word is in quotes, so that it is no operator. */
static void search_word(sqlite3 *index, const char *word, int number)
{
    add_hits(index, word, number, 1);

    sqlite3_stmt *groups =
        prepare(index, "SELECT replace(words, ' ', ' OR ') FROM synonym WHERE synonym MATCH ?");
    (void)sqlite3_bind_text(groups, 1, word, -1, SQLITE_STATIC);
    while (sqlite3_step(groups) == SQLITE_ROW) {
        add_hits(index, (const char *)sqlite3_column_text(groups, 0), number, synonym_weight);
    }
    (void)sqlite3_finalize(groups);

    /* The user may have typed only the start of a word. */
    char prefix[WORD_BYTES + 1];
    (void)snprintf(prefix, sizeof prefix, "%s*", word);
    if (strlen(word) >= strlen("\"four\"")) {
        add_hits(index, prefix, number, synonym_weight);
    }
}

static void search_all(sqlite3 *index, const struct cmd_line *line)
{
    int word_count = 0;
    for (uint32_t slot = 0; slot < line->word_count; slot++) {
        const char *at = line->words[slot];
        while (*at != '\0') {
            int length = 0;
            while (is_word_byte(at[length])) {
                length++;
            }
            if (length == 0) {
                at++;
                continue;
            }

            char word[WORD_BYTES];
            if (snprintf(word, sizeof word, "\"%.*s\"", length, at) < (int)sizeof word) {
                search_word(index, word, word_count++);
            }
            at += length;
        }
    }
}

/* An exact name comes first. Then an entry with more of the words ranks higher. BM25 gives nearly 0 to a word such as "the", which thus does not count.
 * Returns how many were printed. */
static int print_best(sqlite3 *index, enum entry_kind kind, int limit, const char *heading)
{
    sqlite3_stmt *rows =
        prepare(index, "SELECT label, detail FROM entry LEFT JOIN (SELECT entry AS id, sum(best) * max(1, "
                       "sum(best > 0.1)) AS total FROM"
                       " (SELECT entry, max(score) AS best FROM hit GROUP BY entry, word) GROUP BY entry)"
                       " ON id = entry.rowid WHERE kind = ? AND (id IS NOT NULL OR exactness > 0)"
                       " ORDER BY exactness DESC, total DESC, entry.rowid LIMIT ?");
    (void)sqlite3_bind_int(rows, 1, (int)kind);
    (void)sqlite3_bind_int(rows, 2, limit);

    int count = 0;
    for (; sqlite3_step(rows) == SQLITE_ROW; count++) {
        if (count == 0) {
            puts(heading);
        }
        printf("  %s\n", sqlite3_column_text(rows, 0));
        if (kind != ENTRY_SECTION) {
            sim_console_print(stdout, 6, "      %s", sqlite3_column_text(rows, 1));
        }
    }
    (void)sqlite3_finalize(rows);
    return count;
}

int cmd_help_search(const struct cmd_line *line)
{
    sqlite3 *index = NULL;
    if (sqlite3_open(":memory:", &index) != SQLITE_OK ||
        sqlite3_exec(index, schema, NULL, NULL, NULL) != SQLITE_OK) {
        fprintf(stderr, "faultline help: cannot search, since that needs SQLite with FTS5: %s\n",
                sqlite3_errmsg(index));
        (void)sqlite3_close(index);
        return CMD_WRONG;
    }

    fill(index, line->word_count == 1 ? line->words[0] : NULL);
    search_all(index, line);
    int count = print_best(index, ENTRY_FUNCTION, RESULTS_MAX, "functions:");
    if (line->word_count == 1 && cmd_faults_print_entry(line->words[0], stdout)) {
        count++;
    }
    count += cmd_help_print_definitions(line);
    count += print_best(index, ENTRY_OPTION, OPTIONS_MAX, "options:");
    count += print_best(index, ENTRY_SECTION, RESULTS_MAX, "sections of the manual:");
    (void)sqlite3_close(index);

    if (count == 0) {
        fprintf(stderr, "faultline help: found %s, expected a command, a page, or a word of the manual\n",
                line->words[0]);
        return CMD_WRONG;
    }
    return CMD_HELD;
}
