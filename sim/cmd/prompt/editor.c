/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/prompt/editor.h"

#include "sim/base/compare.h"
#include "sim/base/console.h"
#include "sim/base/memory.h"

#include <ctype.h>
#include <errno.h>
#include <histedit.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { HISTORY_LINES = 1000, WORD_BYTES = 64 };

struct cmd_editor {
    EditLine *line;
    History *history;
    FILE *out;       /* `stdout` would escape the terminal's control sequences. */
    locale_t locale; /* The user's, for multibyte characters. A run has "C". */
    char prompt[WORD_BYTES];
    struct cmd_completer completer;
};

struct matches {
    const char *start; /* What has been typed of the name. */
    char **names;
    uint32_t count, capacity;
};

static struct cmd_editor *editor_of(EditLine *line)
{
    void *editor = NULL;
    (void)el_get(line, EL_CLIENTDATA, &editor);
    return editor;
}

static char *prompt_of(EditLine *line)
{
    return editor_of(line)->prompt;
}

/* --- completion --- */

static void add_match(void *list, const char *name)
{
    struct matches *matches = list;
    bool is_match = strncmp(name, matches->start, strlen(matches->start)) == 0;
    for (uint32_t slot = 0; is_match && slot < matches->count; slot++) {
        is_match = strcmp(matches->names[slot], name) != 0;
    }
    for (const char *at = name; is_match && *at != '\0'; at++) {
        is_match = isalnum((unsigned char)*at) || *at == '_';
    }

    if (is_match) {
        matches->names =
            (char **)sim_grow((void *)matches->names, &matches->capacity, matches->count + 1, sizeof(char *));
        matches->names[matches->count++] = sim_copy_text(name);
    }
}

/* Copies the name that ends at `end`, and returns its start. */
static const char *word_before(const char *line, const char *end, char out[WORD_BYTES])
{
    const char *start = end;
    while (start > line && (isalnum((unsigned char)start[-1]) || start[-1] == '_')) {
        start--;
    }
    (void)snprintf(out, WORD_BYTES, "%.*s", (int)(end - start), start);
    return start;
}

static void list_matches(const struct matches *matches, FILE *out)
{
    int column = 0;
    fputc('\n', out);
    for (uint32_t slot = 0; slot < matches->count; slot++) {
        if (column + (int)strlen(matches->names[slot]) >= sim_console_columns()) {
            fputc('\n', out);
            column = 0;
        }
        column += fprintf(out, "%s  ", matches->names[slot]);
    }
    fputc('\n', out);
}

/* Inserts what all matches share, or else lists them. */
static unsigned char offer(EditLine *line, struct matches *matches)
{
    if (matches->count == 0) {
        return CC_ERROR;
    }

    qsort((void *)matches->names, matches->count, sizeof(char *), sim_compare_texts);
    char *first = matches->names[0];
    const char *last = matches->names[matches->count - 1];
    size_t shared = 0;
    while (first[shared] != '\0' && first[shared] == last[shared]) {
        shared++;
    }

    size_t typed = strlen(matches->start);
    if (shared > typed) {
        first[shared] = '\0';
        (void)el_insertstr(line, first + typed);
        return CC_REFRESH;
    }
    list_matches(matches, editor_of(line)->out);
    return CC_REDISPLAY;
}

static unsigned char complete(EditLine *line, int key)
{
    (void)key;
    const LineInfo *info = el_line(line);
    char word[WORD_BYTES];
    const char *start = word_before(info->buffer, info->cursor, word);
    char *before = sim_allocate((size_t)(start - info->buffer) + 1);
    memcpy(before, info->buffer, (size_t)(start - info->buffer));

    struct matches matches = {.start = word};
    const struct cmd_completer completer = editor_of(line)->completer;
    completer.complete(completer.context, before, word[0] != '\0', add_match, &matches);
    free(before);

    unsigned char result = CC_REFRESH;
    if (matches.count == 0 && word[0] == '\0') { /* The tab indents, as in pasted code. */
        (void)el_insertstr(line, "  ");
    } else {
        result = offer(line, &matches);
    }

    for (uint32_t slot = 0; slot < matches.count; slot++) {
        free(matches.names[slot]);
    }
    free((void *)matches.names);
    return result;
}

/* --- the whole --- */

/* Returns the locale to restore. */
static locale_t enter_locale(const struct cmd_editor *editor)
{
    return uselocale(editor->locale); /* With (locale_t)0, this only asks. */
}

struct cmd_editor *cmd_editor_new(struct cmd_completer completer)
{
    struct cmd_editor *editor = sim_allocate(sizeof *editor);
    editor->completer = completer;
    editor->out = fdopen(dup(STDOUT_FILENO), "w");
    editor->locale = newlocale(LC_CTYPE_MASK, "", (locale_t)0);

    locale_t before = enter_locale(editor);
    editor->history = history_init();
    editor->line = editor->out ? el_init("faultline", stdin, editor->out, stderr) : NULL;
    if (!editor->line || !editor->history) {
        (void)uselocale(before);
        cmd_editor_free(editor);
        return NULL;
    }

    HistEvent event;
    (void)history(editor->history, &event, H_SETSIZE, HISTORY_LINES);
    (void)history(editor->history, &event, H_SETUNIQUE, 1);
    (void)el_set(editor->line, EL_CLIENTDATA, editor);
    (void)el_set(editor->line, EL_EDITOR, "emacs");
    (void)el_set(editor->line, EL_SIGNAL, 1);
    (void)el_set(editor->line, EL_PROMPT, prompt_of);
    (void)el_set(editor->line, EL_HIST, history, editor->history);
    (void)el_set(editor->line, EL_ADDFN, "complete", "Complete a name", complete);
    (void)el_set(editor->line, EL_BIND, "^I", "complete", NULL);
    (void)el_set(editor->line, EL_BIND, "^R", "em-inc-search-prev", NULL);
    (void)el_set(editor->line, EL_BIND, "^W", "ed-delete-prev-word", NULL);
    (void)el_source(editor->line, NULL);
    (void)uselocale(before);
    return editor;
}

void cmd_editor_free(struct cmd_editor *editor)
{
    if (!editor) {
        return;
    }

    if (editor->line) {
        el_end(editor->line);
    }
    if (editor->history) {
        history_end(editor->history);
    }
    if (editor->out) {
        (void)fclose(editor->out);
    }
    if (editor->locale) {
        freelocale(editor->locale);
    }
    free(editor);
}

const char *cmd_editor_read(struct cmd_editor *editor, const char *prompt)
{
    (void)snprintf(editor->prompt, sizeof editor->prompt, "%s", prompt);
    locale_t before = enter_locale(editor);
    int count = 0;
    const char *text = el_gets(editor->line, &count);
    int cause = count < 0 ? errno : 0;

    (void)fflush(editor->out);
    (void)uselocale(before);
    errno = cause;
    return text;
}

void cmd_editor_remember(struct cmd_editor *editor, const char *statement)
{
    HistEvent event;
    locale_t before = enter_locale(editor);
    (void)history(editor->history, &event, H_ENTER, statement);
    (void)uselocale(before);
}
