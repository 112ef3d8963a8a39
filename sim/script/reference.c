/* Writes api.def as Markdown lists. A call's options stand below it. Tables that are the value of another option, such as
 * `cluster`, get sections of their own. tests/manual/generate.py divides the lines among the manual's pages. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/reference.h"

#include "sim/base/affixes.h"
#include "sim/base/text.h"
#include "sim/script/needs.h"
#include "sim/script/script.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

enum { NAME_BYTES_MAX = 64, CLASS_BYTES_MAX = 16 };

/* The consecutive options of one table. */
struct group {
    const struct script_api_line *lines;
    uint32_t count;
};

static struct group find_group(const char *name)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api_options(&count);
    struct group group = {0};
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(lines[i].of, name) == 0) {
            group.lines = group.lines ? group.lines : &lines[i];
            assert(&group.lines[group.count] == &lines[i]);
            group.count++;
        }
    }
    return group;
}

/* Whether some option has the type NAME_options. */
bool script_reference_is_table(const char *name)
{
    char type[NAME_BYTES_MAX];
    uint32_t count = 0;
    const struct script_api_line *lines = script_api_options(&count);
    (void)snprintf(type, sizeof type, "%s_options", name);
    for (uint32_t i = 0; i < count; i++) {
        const char *found = strstr(lines[i].type, type);
        if (found && (found == lines[i].type || found[-1] == ' ')) {
            return true;
        }
    }
    return false;
}

/* Returns the type of the options with that name, or NULL unless all have the same. */
static const char *type_of_option(const char *name)
{
    const char *type = NULL;
    uint32_t count = 0;
    const struct script_api_line *lines = script_api_options(&count);
    for (const struct script_api_line *line = lines; line < lines + count; line++) {
        if (strcmp(line->name, name) != 0) {
            continue;
        }
        if (type && strcmp(type, line->type) != 0) {
            return NULL;
        }
        type = line->type;
    }
    return type;
}

void script_reference_describe_table(const char *name, char *out, size_t size)
{
    enum { FIELDS_MAX = 12 };
    const char *type = type_of_option(name);
    uint32_t field_count = 0;
    (void)snprintf(out, size, "a table");

    uint32_t count = 0;
    const struct script_api_line *lines = script_api_options(&count);
    for (const struct script_api_line *line = lines; type && line < lines + count; line++) {
        const char *rest = sim_after_prefix(type, line->of);
        if (rest && strcmp(rest, "_options") == 0) {
            sim_text_append(out, size, "%s%s=", field_count++ == 0 ? ": {" : ", ", line->name);
        }
    }

    if (field_count > FIELDS_MAX) {
        (void)snprintf(out, size, "a table, whose fields faultline help api lists");
    } else if (field_count > 0) {
        sim_text_append(out, size, "}");
    }
}

/* "member", for a call of "a member m". Global functions have no class. */
static void name_class(const struct script_api_line *call, char class[CLASS_BYTES_MAX])
{
    const char *words = strchr(call->of, ' ') ? strchr(call->of, ' ') + 1 : "";
    (void)snprintf(class, CLASS_BYTES_MAX, "%.*s", (int)strcspn(words, " "), words);
}

/* m:disk, of "a member m", takes "member_disk". Most calls take the group of their own name. */
static struct group group_of_call(const struct script_api_line *call)
{
    char name[NAME_BYTES_MAX];
    char class[CLASS_BYTES_MAX];
    name_class(call, class);
    (void)snprintf(name, sizeof name, "%s_%s", class, call->name);
    struct group group = find_group(name);
    bool has_no_arguments = strstr(call->written, "()") != NULL; /* m:delete() is not cli:delete(key, {…}). */
    return group.count > 0 || has_no_arguments || script_reference_is_table(call->name)
               ? group
               : find_group(call->name);
}

const struct script_api_line *script_reference_options(const struct script_api_line *call, uint32_t *count)
{
    struct group group = group_of_call(call);
    *count = group.count;
    return group.lines;
}

/* `true`, `3*s` and `64*KiB` show their type; a bare number, `nil` or a table does not. */
static bool default_shows_type(const struct script_api_line *option)
{
    const char *value = strchr(option->written, '=') + 1;
    if (strcmp(value, " nil") == 0) {
        return false;
    }
    if (strcmp(option->type, "duration") == 0 || strcmp(option->type, "size") == 0) {
        return strchr(value, '*') != NULL;
    }
    return strcmp(option->type, "boolean") == 0 || strcmp(option->type, "string") == 0;
}

static bool repeats_cluster_option(const struct script_api_line *option)
{
    static const char prefix[] = "replaces cluster.";
    return strncmp(option->text, prefix, strlen(prefix)) == 0;
}

static void print_text(const struct script_api_line *line, FILE *out)
{
    fprintf(out, ": %s%s\n", line->text, line->is_internal ? " (internal)" : "");
}

static void print_option(const struct script_api_line *option, const char *indent, FILE *out)
{
    const char *value = strchr(option->written, '=') + 1;
    bool has_default = value[0] != '\0' && strcmp(value, " nil") != 0;
    size_t size = has_default ? strlen(option->written) : strcspn(option->written, " ");
    fprintf(out, "%s- `%.*s`", indent, (int)size, option->written);
    if (!default_shows_type(option)) {
        fprintf(out, " (`%s`)", option->type);
    }
    print_text(option, out);
}

static void print_group(struct group group, const char *indent, FILE *out)
{
    uint32_t repeated_count = 0;
    for (uint32_t i = 0; i < group.count; i++) {
        if (!repeats_cluster_option(&group.lines[i])) {
            print_option(&group.lines[i], indent, out);
        }
    }
    for (uint32_t i = 0; i < group.count; i++) {
        if (repeats_cluster_option(&group.lines[i])) {
            bool is_first = repeated_count++ == 0;
            fprintf(out, "%s%s`%s`", is_first ? indent : "", is_first ? "- " : ", ", group.lines[i].name);
        }
    }
    if (repeated_count > 0) {
        fprintf(out, ": as in [`cluster`](#options-of-cluster)\n");
    }
}

/* Shortens a flat table of options, as in "f(x, {a=, b=})", to "{…}", because the list below names them. */
static void print_usage(const char *written, bool has_group, FILE *out)
{
    const char *open = strrchr(written, '{');
    const char *close = open ? strchr(open, '}') : NULL;
    bool is_flat = close && !strchr(close + 1, '}') && isalpha((unsigned char)open[1]) &&
                   open[1 + strspn(open + 1, "abcdefghijklmnopqrstuvwxyz_")] == '=';
    if (has_group && is_flat) {
        fprintf(out, "- `%.*s{…%s`", (int)(open - written), written, close);
    } else {
        fprintf(out, "- `%s`", written);
    }
}

static void print_need(const struct script_api_line *call, FILE *out)
{
    char class[CLASS_BYTES_MAX];
    name_class(call, class);
    const char *offer = script_method_offer(class, call->name);
    if (offer) {
        fprintf(out, " (needs [`%s`](#targets))", offer);
    }
}

/* Capitalize a group name such as "the cluster c". */
static void print_heading(const char *of, FILE *out)
{
    if (of[0] == '\0') {
        fprintf(out, "\n## Everywhere\n\n");
    } else {
        fprintf(out, "\n## %c%s\n\n", of[0] - 'a' + 'A', of + 1);
    }
}

/* Both return the number of options that they printed. */
static uint32_t print_calls(FILE *out)
{
    uint32_t count = 0;
    uint32_t option_count = 0;
    const struct script_api_line *lines = script_api(&count);
    for (uint32_t i = 0; i < count; i++) {
        if (i == 0 || strcmp(lines[i].of, lines[i - 1].of) != 0) {
            print_heading(lines[i].of, out);
        }
        struct group group = group_of_call(&lines[i]);
        print_usage(lines[i].written, group.count > 0, out);
        print_need(&lines[i], out);
        print_text(&lines[i], out);
        print_group(group, "  ", out);
        option_count += group.count;
    }
    return option_count;
}

static uint32_t print_tables(FILE *out)
{
    uint32_t count = 0;
    uint32_t option_count = 0;
    const struct script_api_line *lines = script_api_options(&count);
    for (uint32_t i = 0; i < count;) {
        struct group group = find_group(lines[i].of);
        if (script_reference_is_table(lines[i].of)) {
            fprintf(out, "\n## Options of `%s`\n\n", lines[i].of);
            print_group(group, "", out);
            option_count += group.count;
        }
        i += group.count;
    }
    return option_count;
}

void script_reference(FILE *out)
{
    uint32_t count = 0;
    (void)script_api_options(&count);
    uint32_t printed_count = print_calls(out);
    printed_count += print_tables(out);
    assert(printed_count == count); /* Every group belongs to exactly one call or section. */
    fprintf(out, "\n");
}
