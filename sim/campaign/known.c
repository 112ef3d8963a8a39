/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/known.h"

#include "sim/base/affixes.h"
#include "sim/base/encoding.h"
#include "sim/base/text_file.h"
#include "sim/base/utf8.h"
#include "sim/campaign/memory.h"
#include "sim/check/finding/broken_rule.h"
#include "sim/check/rule_names.h"
#include "sim/check/signature.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { BYTES_MAX = 1 << 20 };

/* Returns the text, for free(); or NULL, and sets `why`. */
static char *read_text(const char *path, const char **why)
{
    struct stat facts;
    /* A user's file of that name keeps its meaning. */
    if (strcmp(path, CHECK_KNOWN_SHIPPED) == 0 && (stat(path, &facts) != 0 || S_ISDIR(facts.st_mode))) {
        return sim_copy_text(CHECK_KNOWN_SHIPPED);
    }
    return sim_read_text(path, BYTES_MAX, why);
}

static char *trim(char *line)
{
    line += sim_encoding_mark_size(line, strlen(line));
    line += strspn(line, " \t");
    for (size_t size = strlen(line); size > 0 && strchr(" \t", line[size - 1]); size--) {
        line[size - 1] = '\0';
    }
    return line;
}

static bool names_checker(const char *line)
{
    for (int i = 0; i < CHECK_COUNT; i++) {
        const char *name = check_info((enum check_judge)i)->name;
        if (strncmp(line, name, strlen(name)) == 0 && line[strlen(name)] == ':') {
            return true;
        }
    }
    return line[0] == '*';
}

static void release_scope(struct check_scope *scope)
{
    free(scope->scenario);
    free(scope->file);
    free(scope->server);
    free(scope->cause);
    free(scope->path);
}

/* Returns the field that a scope such as "[file:" sets, or NULL. */
static char **field_of(const char *line, struct check_scope *scope)
{
    const struct {
        const char *opening;
        char **field;
    } kinds[] = {{"[scenario:", &scope->scenario},
                 {"[file:", &scope->file},
                 {"[server:", &scope->server},
                 {"[cause:", &scope->cause}};
    for (size_t slot = 0; slot < sizeof kinds / sizeof kinds[0]; slot++) {
        if (sim_starts_with(line, kinds[slot].opening)) {
            return kinds[slot].field;
        }
    }
    return NULL;
}

/* Takes "[scenario: PATTERN]" and the like off the start of the line. Returns NULL, or what was expected. */
static const char *read_scope(char **line, struct check_scope *scope)
{
    while (**line == '[') {
        char *end = strchr(*line, ']');
        char **field = field_of(*line, scope);
        if (!end || !field || *field) {
            return "[scenario: NAME], [file: NAME], [server: NAME VERSION] or [cause: RULE], each at most "
                   "once";
        }
        *end = '\0';
        *field = sim_copy_text(trim(strchr(*line, ':') + 1));
        *line = trim(end + 1);
        if (**field == '\0') {
            return "a name after the colon of each scope";
        }
    }

    bool names_rule = scope->cause && strcmp(scope->cause, CHECK_NO_CAUSE) != 0;
    if (names_rule && !check_is_rule(scope->cause)) {
        return "a cause that is " CHECK_NO_CAUSE " or a rule's name (see faultline help raft-rules)";
    }
    return NULL;
}

/* Returns NULL, or what was expected. */
static const char *add_entry(struct check_known *known, char *line, const char *path, unsigned number)
{
    struct check_scope scope = {.path = sim_copy_text(path), .line = number};
    const char *expected = read_scope(&line, &scope);
    bool names_rule = scope.cause && strcmp(scope.cause, CHECK_NO_CAUSE) != 0;
    if (!expected && !names_checker(line) && strcmp(line, CHECK_KNOWN_SHIPPED) != 0) {
        expected = "a signature such as \"lease: lease ended early\"";
    } else if (!expected && !names_rule && !check_pattern_has_text(line) &&
               !(scope.scenario && check_pattern_has_text(scope.scenario)) &&
               !(scope.file && check_pattern_has_text(scope.file))) {
        expected = "a pattern with some text, because this one would accept every finding";
    }
    if (expected) {
        release_scope(&scope);
        return expected;
    }
    known->patterns = campaign_grow(known->patterns, known->count, sizeof known->patterns[0]);
    known->scopes = campaign_grow(known->scopes, known->count, sizeof scope);
    known->scopes[known->count] = scope;
    known->patterns[known->count++] = sim_copy_text(line);
    return NULL;
}

static bool add_file(const char *path, struct check_known *out, char *error, size_t size)
{
    const char *why = NULL;
    char *text = read_text(path, &why);
    bool is_good = !why;
    if (why) {
        (void)snprintf(error, size, "%s: %s", path, why);
    }
    char *next = text;
    for (unsigned number = 1; is_good && *next != '\0'; number++) {
        char *line = next;
        char shown[80];
        next += strcspn(next, "\n");
        if (*next != '\0') {
            *next++ = '\0';
        }
        line = trim(line);
        (void)check_utf8_print(shown, sizeof shown, (const unsigned char *)line, strlen(line));
        const char *expected = line[0] != '\0' && line[0] != '#' ? add_entry(out, line, path, number) : NULL;
        if (expected) {
            (void)snprintf(error, size, "%s:%u: found \"%s\", expected %s", path, number, shown, expected);
            is_good = false;
        }
    }
    free(text);
    return is_good;
}

bool campaign_known_read(const char *const *paths, struct check_known *out, char *error, size_t size)
{
    *out = (struct check_known){0};
    for (size_t slot = 0; paths[slot]; slot++) {
        if (!add_file(paths[slot], out, error, size)) {
            campaign_known_release(out);
            return false;
        }
    }
    return true;
}

bool campaign_known_paths_add(struct campaign_known_paths *paths, const char *path)
{
    for (size_t slot = 0; slot < CAMPAIGN_KNOWN_FILES_MAX; slot++) {
        if (!paths->items[slot] || strcmp(paths->items[slot], path) == 0) {
            paths->items[slot] = path;
            return true;
        }
    }
    return false;
}

void campaign_known_release(struct check_known *known)
{
    for (size_t i = 0; i < known->count; i++) {
        free(known->patterns[i]);
        release_scope(&known->scopes[i]);
    }
    free(known->patterns);
    free(known->scopes);
    *known = (struct check_known){0};
}
