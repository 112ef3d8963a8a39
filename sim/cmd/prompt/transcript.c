/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/cmd/prompt/transcript.h"

#include "sim/base/affixes.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text_stream.h"
#include "sim/script/file.h"
#include "sim/script/prompt/prompt.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FRESH_NAME "typed"
#define FRESH_HEAD "scenario \"" FRESH_NAME "\""

enum { NAME_BYTES = 60, INDENT = 2 };

const char cmd_fresh_scenario[] = FRESH_HEAD " { seeds = 1, run = function(c)\n"
                                             "  c:await_healthy()\n"
                                             "end }\n";

void cmd_transcript_add(struct cmd_transcript *transcript, const char *typed, const char *source,
                        bool has_failed)
{
    transcript->statements = sim_grow(transcript->statements, &transcript->capacity, transcript->count + 1,
                                      sizeof *transcript->statements);
    transcript->statements[transcript->count++] =
        (struct cmd_statement){sim_copy_text(typed), sim_copy_text(source), has_failed};
}

void cmd_transcript_drop_last(struct cmd_transcript *transcript)
{
    assert(transcript->count > 0);
    struct cmd_statement *last = &transcript->statements[--transcript->count];
    free(last->typed);
    free(last->source);
}

bool cmd_transcript_has_failure(const struct cmd_transcript *transcript)
{
    bool has_failed = transcript->has_failed;
    for (uint32_t slot = 0; slot < transcript->count; slot++) {
        has_failed |= transcript->statements[slot].has_failed;
    }
    return has_failed;
}

void cmd_transcript_release(struct cmd_transcript *transcript)
{
    while (transcript->count > 0) {
        cmd_transcript_drop_last(transcript);
    }
    free(transcript->statements);
    free(transcript->saved_path);
}

/* --- the text --- */

/* The file's name, as far as it is plain. */
static void name_after(const char *path, char out[NAME_BYTES])
{
    const char *slash = strrchr(path, '/');
    (void)snprintf(out, NAME_BYTES, "%s", slash ? slash + 1 : path);
    out[strcspn(out, ".")] = '\0';
    for (const char *at = out; *at != '\0'; at++) {
        if (!isalnum((unsigned char)*at) && !strchr("-_ ", *at)) {
            out[0] = '\0';
        }
    }
    if (out[0] == '\0') {
        (void)snprintf(out, NAME_BYTES, FRESH_NAME);
    }
}

/* Indentation would change a string that spans lines. */
static void put_statement(const char *source, int indent, FILE *out)
{
    bool may_indent = !strstr(source, "[[") && !strstr(source, "[=") && !strstr(source, "\\\n");
    fprintf(out, "%*s", indent, "");
    for (const char *at = source; *at != '\0'; at++) {
        fputc(*at, out);
        if (*at == '\n' && may_indent) {
            fprintf(out, "%*s", indent, "");
        }
    }
    fputc('\n', out);
}

static void put_statements(const struct cmd_transcript *transcript, int indent, FILE *out)
{
    bool follows_failure = transcript->has_failed;
    for (uint32_t slot = 0; slot < transcript->count; slot++) {
        if (follows_failure) {
            put_statement("-- The run ends at its first failure, so the rest runs only once that is fixed.",
                          indent, out);
        }
        put_statement(transcript->statements[slot].source, indent, out);
        follows_failure = transcript->statements[slot].has_failed;
    }
}

static void put_comments(const struct cmd_transcript *transcript, int indent, FILE *out)
{
    put_statement("-- Typed after the failure, with locals that no longer exist here:", indent, out);
    for (uint32_t slot = 0; slot < transcript->count; slot++) {
        const char *line = transcript->statements[slot].source;
        while (*line != '\0') {
            size_t length = strcspn(line, "\r\n");
            fprintf(out, "%*s-- %.*s\n", indent, "", (int)length, line);
            line += length + strspn(line + length, "\r\n");
        }
    }
}

static void put_quoted(const char *text, FILE *out)
{
    fputc('"', out);
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0'; at++) {
        if (*at == '"' || *at == '\\') {
            fprintf(out, "\\%c", *at);
        } else if (*at < ' ') {
            fprintf(out, "\\%03d", *at);
        } else {
            fputc(*at, out);
        }
    }
    fputc('"', out);
}

/* Writes what the command line gave the run, so that a plain run of the file needs no option. */
static void put_declaration(const struct cmd_transcript *transcript, FILE *out)
{
    const struct campaign_plan_options *plan = transcript->plan;
    bool is_plain = transcript->is_fresh && plan->seed_first == 1 && plan->param_count == 0 && !plan->strict;
    if (is_plain || script_has_points(transcript->scenario)) {
        return;
    }

    fprintf(out, "regression { seed = %" PRId64, (int64_t)plan->seed_first);
    if (transcript->scenario->number > 0) {
        fprintf(out, ", scenario = %" PRIu32, transcript->scenario->number + 1);
    }
    if (plan->strict) {
        fputs(", strict = true", out);
    }

    const char *lead = ", params = { [";
    for (uint32_t slot = 0; slot < plan->param_count; slot++) {
        fputs(lead, out);
        put_quoted(plan->params[slot].name, out);
        fputs("] = ", out);
        put_quoted(plan->params[slot].value, out);
        lead = ", [";
    }
    if (plan->param_count > 0) {
        fputs(" }", out);
    }
    fputs(" }\n", out);
}

/* A byte order mark and a line with #! must stay at the start. */
static size_t size_of_head(const char *text, size_t size)
{
    size_t head = sim_encoding_mark_size(text, size);
    const char *line_end = memchr(text + head, '\n', size - head);
    if (text[head] == '#' && line_end) {
        return (size_t)(line_end + 1 - text);
    }
    return head;
}

/* Where a scenario's text has the typed statements. */
struct typed_range {
    size_t from, to;
};

static char *text_with(const struct cmd_transcript *transcript, const char *name,
                       void (*put)(const struct cmd_transcript *, int, FILE *), struct typed_range *range)
{
    struct script_text own;
    (void)script_text_of(transcript->file, 0, &own);
    const char *text = (const char *)own.bytes.data;
    assert(transcript->offset > 0 && transcript->offset < own.bytes.size);

    size_t end = transcript->offset;
    while (end > 0 && (text[end - 1] == ' ' || text[end - 1] == '\t')) {
        end--;
    }
    bool begins_line = end > 0 && text[end - 1] == '\n';
    int indent = begins_line ? (int)(transcript->offset - end) : 0;

    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    size_t start = size_of_head(text, own.bytes.size);
    (void)fwrite(text, 1, start, out);
    put_declaration(transcript, out);
    if (transcript->is_fresh) {
        fprintf(out, "scenario \"%s\"", name);
        start = strlen(FRESH_HEAD);
    }
    (void)fwrite(text + start, 1, end - start, out);
    fputs(begins_line ? "" : "\n", out);
    range->from = (size_t)ftell(out);
    put(transcript, text[transcript->offset] == 'e' ? indent + INDENT : indent, out);
    range->to = (size_t)ftell(out);

    size_t rest = begins_line ? end : transcript->offset;
    (void)fwrite(text + rest, 1, own.bytes.size - rest, out);
    return campaign_text_close(&stream);
}

/* After a failure in a loop or an inner function, the prompt has locals that the end of `run` lacks. */
static char *scenario_text(const struct cmd_transcript *transcript, const char *name)
{
    struct typed_range range;
    char *text = text_with(transcript, name, put_statements, &range);
    if (transcript->has_failed && script_prompt_lacks_local(text, range.from, range.to)) {
        free(text);
        text = text_with(transcript, name, put_comments, &range);
    }
    return text;
}

/* --- the file --- */

/* For free(); NULL if the folder does not exist. */
static char *folder_of(const char *path)
{
    char *copy = sim_copy_text(path);
    char *folder = realpath(dirname(copy), NULL);
    free(copy);
    return folder;
}

/* A scenario finds its modules and tables beside itself. */
static bool finds_its_files(const struct cmd_transcript *transcript, const char *path)
{
    const struct script_sources *sources = script_file_sources(transcript->file);
    bool has_others = sources->table_count > 0;
    for (uint32_t slot = 0; slot < sources->count; slot++) {
        has_others |= sources->items[slot].module && !sources->items[slot].is_typed;
    }

    char *own = folder_of(transcript->scenario->file);
    char *new = folder_of(path);
    bool is_beside = !own || !new || strcmp(own, new) == 0;
    if (has_others && !is_beside) {
        printf("save: the scenario requires files in %s, so save it there\n", own);
    }
    free(own);
    free(new);
    return !has_others || is_beside;
}

/* The whole file can exceed a limit that no single statement meets, such as Lua's 200 locals. */
static bool compiles(const char *text, const char *path)
{
    char error[SCRIPT_TEXT_MAX];
    bool is_good = script_prompt_compiles(text, path, error);
    if (!is_good) {
        printf("save: %s\n", error);
    }
    return is_good;
}

/* Leaves errno set if it fails. */
static bool write_new(const char *path, const char *text)
{
    FILE *file = fopen(path, "wx");
    if (!file) {
        return false;
    }

    bool is_written = fputs(text, file) >= 0 && fflush(file) == 0 && fsync(fileno(file)) == 0;
    int error = errno;
    is_written &= fclose(file) == 0;
    if (!is_written) {
        (void)unlink(path);
        errno = error;
    }
    return is_written;
}

/* The earlier version stays until the new one is whole. */
static bool replace(const char *path, const char *text)
{
    char partial[PATH_MAX];
    (void)snprintf(partial, sizeof partial, "%s.%ld.partial", path, (long)getpid());
    if (!write_new(partial, text)) {
        return false;
    }

    bool is_replaced = rename(partial, path) == 0;
    int error = errno;
    (void)unlink(partial);
    errno = error;
    return is_replaced;
}

static bool write_file(struct cmd_transcript *transcript, const char *path, const char *text)
{
    bool is_own = transcript->saved_path && strcmp(transcript->saved_path, path) == 0;
    bool (*write_text)(const char *, const char *) = write_new;
    if (is_own) {
        write_text = replace;
    }
    if (!write_text(path, text)) {
        printf("save: %s: %s\n", path,
               errno == EEXIST ? "the file exists; choose another name" : strerror(errno));
        return false;
    }

    if (!is_own) {
        free(transcript->saved_path);
        transcript->saved_path = sim_copy_text(path);
    }
    return true;
}

bool cmd_transcript_save(struct cmd_transcript *transcript, const char *path)
{
    if (!sim_ends_with(path, ".lua")) {
        printf("save: found \"%s\", expected the name of a file that ends with .lua\n", path);
        return false;
    }
    if (transcript->offset == 0) {
        puts("save: the script has not ended at the last line of a run function in its own file, so there is "
             "no "
             "place for further statements");
        return false;
    }
    if (!finds_its_files(transcript, path)) {
        return false;
    }

    char name[NAME_BYTES];
    name_after(path, name);
    char *text = scenario_text(transcript, name);
    bool is_saved = compiles(text, path) && write_file(transcript, path, text);
    free(text);
    if (!is_saved) {
        return false;
    }

    struct script_scenario saved = *transcript->scenario;
    saved.file = path;
    saved.name = transcript->is_fresh ? name : saved.name;
    printf("%s: written; replay it with\n  ", path);
    campaign_print_replay(stdout, transcript->plan, &saved, transcript->plan->seed_first);
    fputc('\n', stdout);
    return true;
}
