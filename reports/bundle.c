/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/bundle.h"

#include "reports/bundle_files.h"
#include "reports/db/db_state.h"
#include "reports/origin.h"
#include "sim/base/affixes.h"
#include "sim/base/compare.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text_stream.h"

#include <assert.h>
#include <dirent.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static const char sums_name[] = "SHA256SUMS";

void report_bundle_place(const char *path, char out[REPORT_PATH_MAX])
{
    size_t used = 0;
    while (*path != '\0') {
        size_t size = strcspn(path, "/");
        bool is_up = size == 2 && strncmp(path, "..", 2) == 0;
        if (size > 0 && !(size == 1 && path[0] == '.') && used + size + 2 < REPORT_PATH_MAX) {
            used += (size_t)snprintf(out + used, REPORT_PATH_MAX - used, "%s%.*s", used > 0 ? "/" : "",
                                     (int)size, is_up ? "up" : path);
        }
        path += size + (path[size] == '/');
    }
    (void)snprintf(out + used, REPORT_PATH_MAX - used, "%s", used == 0 ? "." : "");
}

/* --- files --- */

/* Returns false if the path is too long. */
static bool join(const char *folder, const char *name, char out[REPORT_PATH_MAX])
{
    int size = snprintf(out, REPORT_PATH_MAX, "%s/%s", folder, name);
    return size > 0 && size < REPORT_PATH_MAX;
}

/* The caller releases `out`. */
static bool read_file(const char *path, struct base_buffer *out)
{
    FILE *file = fopen(path, "rb");
    size_t got = 1;
    base_buffer_init(out, &sim_memory);
    while (file && got > 0) {
        size_t size = out->size;
        got = fread(base_buffer_extend(out, 1 << 16), 1, 1 << 16, file);
        out->size = size + got;
    }
    bool is_good = file && ferror(file) == 0;
    if (file) {
        (void)fclose(file);
    }
    return is_good;
}

/* As sha256sum writes it: a leading backslash marks a line whose name is escaped. */
static void put_sum(const char *digits, const char *name, FILE *sums)
{
    fprintf(sums, "%s%s  ", strpbrk(name, "\\\n\r") ? "\\" : "", digits);
    for (; *name != '\0'; name++) {
        fputs(strchr("\\\n\r", *name) ? "\\" : "", sums);
        fputc(*name == '\n' ? 'n' : *name == '\r' ? 'r' : *name, sums);
    }
    fputc('\n', sums);
}

static void unescape_sum(char *line)
{
    if (line[0] != '\\') {
        return;
    }
    for (const char *at = line + 1; *at != '\0'; at++) {
        bool is_escape = at[0] == '\\' && at[1] != '\0';
        at += is_escape;
        *line++ = (char)(is_escape && *at == 'n' ? '\n' : is_escape && *at == 'r' ? '\r' : *at);
    }
    *line = '\0';
}

/* Writes a file, its parent folders and its line in SHA256SUMS. */
static bool put_file(const char *to, const char *name, struct base_bytes bytes, FILE *sums)
{
    char path[REPORT_PATH_MAX];
    char digits[REPORT_SHA256_MAX];
    if (!join(to, name, path)) {
        return false;
    }
    for (char *at = path + strlen(to) + 1; *at != '\0'; at++) {
        if (*at == '/') {
            *at = '\0';
            (void)mkdir(path, 0777);
            *at = '/';
        }
    }
    FILE *file = fopen(path, "wb");
    bool is_good = file && (bytes.size == 0 || fwrite(bytes.data, bytes.size, 1, file) == 1);
    is_good = file && fclose(file) == 0 && is_good;
    if (sim_bytes_have_at(bytes, 0, "#!") || sim_bytes_have_at(bytes, 0, "\177ELF")) {
        (void)chmod(path, 0755);
    }
    report_sha256(bytes, digits);
    put_sum(digits, name, sums);
    return is_good;
}

static bool copy_file(const char *path, const char *to, const char *name, FILE *sums)
{
    struct base_buffer text;
    bool is_good = read_file(path, &text) && put_file(to, name, base_buffer_view(&text), sums);
    base_buffer_release(&text);
    return is_good;
}

/* Sorted by name, so that the bundle is reproducible. */
static bool put_results(const char *folder, const char *to, bool (*is_ours)(const char *name), FILE *sums)
{
    char **names = NULL;
    size_t count = 0;
    assert(folder);
    DIR *list = opendir(folder);
    for (const struct dirent *entry = list ? readdir(list) : NULL; entry; entry = readdir(list)) {
        if (is_ours(entry->d_name)) {
            names = campaign_grow(names, count, sizeof names[0]);
            names[count++] = sim_copy_text(entry->d_name);
        }
    }
    if (list) {
        (void)closedir(list);
    }
    bool is_good = count > 0;
    if (is_good) {
        qsort(names, count, sizeof names[0], sim_compare_texts);
    }
    for (size_t i = 0; i < count; i++) {
        char path[REPORT_PATH_MAX];
        is_good = is_good && join(folder, names[i], path) && copy_file(path, to, names[i], sums);
        free(names[i]);
    }
    free(names);
    return is_good;
}

/* The query gives paths and contents. `folder` is inside the bundle, or NULL for its top. */
static bool put_stored(sqlite3 *db, const char *query, const char *folder, const char *to, FILE *sums)
{
    sqlite3_stmt *row = NULL;
    bool is_good = true;
    (void)sqlite3_prepare_v2(db, query, -1, &row, NULL);
    while (is_good && report_db_next(row)) {
        char place[REPORT_PATH_MAX];
        char name[REPORT_PATH_MAX];
        report_bundle_place((const char *)sqlite3_column_text(row, 0), place);
        struct base_bytes text = {.data = sqlite3_column_blob(row, 1),
                                  .size = (size_t)sqlite3_column_bytes(row, 1)};
        is_good = (!folder || join(folder, place, name)) && put_file(to, folder ? name : place, text, sums);
    }
    (void)sqlite3_finalize(row);
    return is_good;
}

/* `verify` runs in the folder scripts/, where `require` ends its search. So a module from above the sweep's own folder
 * gets a copy there. */
static bool put_outer_modules(sqlite3 *db, const char *to, FILE *sums)
{
    static const char query[] =
        "SELECT replace(module, '.', '/') || '.lua' AS place, text, min(length(file)) FROM script"
        " WHERE module <> '' AND text IS NOT NULL AND file <> place AND file LIKE '%../%'"
        " AND rtrim(substr(file, 1, length(file) - length(place)), './') = ''"
        " AND place NOT IN (SELECT file FROM script) GROUP BY place ORDER BY place";
    return put_stored(db, query, "scripts", to, sums);
}

static bool put_scripts(sqlite3 *db, const char *to, FILE *sums)
{
    static const char scripts[] = "SELECT file, text FROM script WHERE text IS NOT NULL ORDER BY file";
    static const char own[] = "SELECT path, content FROM used_file WHERE kind = 'own' AND content IS NOT NULL"
                              " AND path NOT IN (SELECT file FROM script) ORDER BY path";
    static const char patches[] = "SELECT path, content FROM used_file WHERE kind = 'patch' ORDER BY path";
    return put_stored(db, scripts, "scripts", to, sums) && put_stored(db, own, "scripts", to, sums) &&
           put_outer_modules(db, to, sums) && put_stored(db, patches, NULL, to, sums);
}

/* A run goes on after an accepted finding, so its digest depends on these files. Only a sweep stores them with its runs.
 * Returns the first that cannot be copied, or NULL. */
static const char *put_known_files(const struct report_command *command, const char *to, FILE *sums)
{
    for (size_t at = 1; at < command->count; at++) {
        const char *path = command->words[at];
        char place[REPORT_PATH_MAX];
        char name[REPORT_PATH_MAX];
        report_bundle_place(path, place);
        bool is_file = strcmp(command->words[at - 1], "--known") == 0 && strcmp(path, "shipped") != 0;
        if (is_file && !(join("scripts", place, name) && copy_file(path, to, name, sums))) {
            return path;
        }
    }
    return NULL;
}

static bool put_readme(const struct report_command *commands, size_t count, const char *made,
                       const char *db_path, const char *to, FILE *sums)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    fputs("Faultline results, with the scripts that produced them:\n\n", out);
    for (size_t i = 0; i < count; i++) {
        fputs("    faultline", out);
        for (size_t j = 0; j < commands[i].count; j++) {
            fputc(' ', out);
            campaign_print_quoted(out, commands[i].words[j]);
        }
        fputc('\n', out);
    }
    fputs(
        "\n"
        "results.db (SQLite) holds every run. Tables are CSV; figures are SVG, with their gnuplot scripts.\n"
        "Check the files' integrity:\n\n"
        "    sha256sum -c SHA256SUMS\n\n"
        "Reproduce all runs, or one in twenty. BUNDLE is this folder or its archive. If a command above\n"
        "names a program under test, pass that option too:\n\n"
        "    faultline verify BUNDLE\n"
        "    faultline verify BUNDLE --sample 1/20\n\n"
        "For identical results, ",
        out);
    report_bundle_print_source(db_path, out);
    fprintf(out, "\nProvenance, with the commit of the authors' own clone:\n\n%s\n", made);
    report_bundle_list_files(db_path, out);
    char *text = campaign_text_close(&stream);
    bool is_good = put_file(to, "README", base_bytes_of(text), sums);
    free(text);
    return is_good;
}

bool report_bundle_fill(const char *path, const char *folder, const char *to,
                        bool (*is_ours)(const char *name), char error[REPORT_TEXT_MAX])
{
    const char *unread = folder ? folder : path;
    char sums_path[REPORT_PATH_MAX];
    sqlite3 *db = NULL;
    size_t count = 0;
    struct report_command *commands = report_commands_of(path, &count, error);
    if (!commands || !report_db_open_for_reading(path, &db, error)) {
        report_commands_free(commands, count);
        return false;
    }

    const struct report_command *last = &commands[count - 1];
    const char *refusal = NULL;
    if (report_db_has_row(db, "SELECT 1 FROM setting WHERE option = '--native'")) {
        refusal = "found native runs, which verify could not repeat";
    } else if (!folder && !report_command_is_fuzz(last)) {
        refusal = "found a sweep's results file, expected the folder of its -o";
    }
    if (refusal) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%.300s: %s", unread, refusal);
        (void)sqlite3_close(db);
        report_commands_free(commands, count);
        return false;
    }
    FILE *sums = join(to, sums_name, sums_path) ? fopen(sums_path, "wb") : NULL;
    char *made = report_db_made(db);
    json_t *pretty = json_loads(made, 0, NULL);
    char *lines = json_dumps(pretty, JSON_SORT_KEYS | JSON_INDENT(1));
    bool is_good = sums && put_readme(commands, count, lines ? lines : made, path, to, sums) &&
                   put_scripts(db, to, sums);
    (void)sqlite3_close(db); /* Closing checkpoints the WAL before the file is copied. */
    if (is_good && report_command_is_fuzz(last)) {
        const char *missing = put_known_files(last, to, sums);
        unread = missing ? missing : unread;
        is_good = !missing && copy_file(path, to, "results.db", sums);
    } else {
        is_good = is_good && put_results(folder, to, is_ours, sums);
    }
    is_good = sums && fclose(sums) == 0 && is_good;
    if (!is_good) {
        (void)snprintf(error, REPORT_TEXT_MAX, "cannot read %.200s or cannot write %.200s", unread, to);
    }
    json_decref(pretty);
    free(lines);
    free(made);
    report_commands_free(commands, count);
    return is_good;
}

bool report_bundle_is_whole(const char *folder, char error[REPORT_TEXT_MAX])
{
    char path[REPORT_PATH_MAX] = "";
    char line[REPORT_PATH_MAX + REPORT_SHA256_MAX];
    (void)join(folder, sums_name, path);
    FILE *sums = fopen(path, "rb");
    bool is_good = sums != NULL;
    if (!is_good) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%.400s: found no %s, expected a bundle", folder, sums_name);
    }
    while (is_good && fgets(line, sizeof line, sums)) {
        char digits[REPORT_SHA256_MAX];
        struct base_buffer text;
        line[strcspn(line, "\r\n")] = '\0';
        unescape_sum(line);
        const char *name = strlen(line) > REPORT_SHA256_MAX + 1 ? line + REPORT_SHA256_MAX + 1 : "";
        bool exists = name[0] != '\0' && join(folder, name, path) && read_file(path, &text);
        if (exists) {
            report_sha256(base_buffer_view(&text), digits);
            base_buffer_release(&text);
        }
        if (!exists || strncmp(line, digits, REPORT_SHA256_MAX - 1) != 0) {
            (void)snprintf(error, REPORT_TEXT_MAX, "%.400s: %s", name[0] == '\0' ? sums_name : name,
                           exists ? "does not match its checksum" : "cannot be read");
            is_good = false;
        }
    }
    if (sums) {
        (void)fclose(sums);
    }
    return is_good;
}

/* Does each row of `again` repeat that of `earlier`, followed by a last column time_s? */
static bool adds_only_times(struct base_bytes earlier, struct base_bytes again)
{
    static const char column[] = ",time_s\n";
    size_t at = 0;
    bool is_head = true;
    bool is_quoted = false;
    for (size_t i = 0; i < earlier.size; i++, at++) {
        is_quoted ^= earlier.data[i] == '"';
        if (earlier.data[i] == '\n' && !is_quoted) {
            size_t size = is_head ? strlen(column) : strlen(",");
            if (again.size - at < size || memcmp(again.data + at, column, size) != 0) {
                return false;
            }
            while (at < again.size && again.data[at] != '\n') {
                at++;
            }
            is_head = false;
        }
        if (at == again.size || again.data[at] != earlier.data[i]) {
            return false;
        }
    }
    return at == again.size;
}

bool report_bundle_is_same(const char *earlier, const char *again)
{
    struct base_buffer texts[2];
    bool is_first = read_file(earlier, &texts[0]);
    bool is_second = read_file(again, &texts[1]);
    struct base_bytes old = base_buffer_view(&texts[0]);
    struct base_bytes new = base_buffer_view(&texts[1]);
    bool is_same = is_first && is_second && (base_bytes_equal(old, new) || adds_only_times(old, new));
    base_buffer_release(&texts[0]);
    base_buffer_release(&texts[1]);
    return is_same;
}
