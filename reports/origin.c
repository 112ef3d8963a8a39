/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* memmem */
#include "reports/origin.h"

#include "core/base/hash.h"
#include "core/base/sha256.h"
#include "reports/db/db_used_files.h"
#include "reports/json_values.h"
#include "reports/report.h"
#include "reports/text.h"
#include "sim/base/bulk_hash.h"
#include "sim/script/comparison/comparison.h"
#include "sim/script/script.h"
#include "sim/world/target/target.h"

#include <fcntl.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static const char unknown_commit[REPORT_COMMIT_SIZE] = "unknown\n";
static const char *commit = unknown_commit;
static const char *changes;

void report_origin_commit(const char bytes[REPORT_COMMIT_SIZE])
{
    commit = bytes;
}

void report_origin_changes(const char bytes[REPORT_CHANGES_SIZE])
{
    changes = bytes;
}

/* --- this program --- */

static void erase_stamp(uint8_t *data, size_t size, const char *stamp, size_t stamp_size)
{
    void *found = stamp && size > 0 ? memmem(data, size, stamp, stamp_size) : NULL;
    if (found) {
        memset(found, 0, stamp_size);
    }
}

/* Excludes the commit and its changes: identical source gives identical results under any commit. */
static uint64_t hash_without_commit(uint8_t *data, size_t size)
{
    erase_stamp(data, size, changes, REPORT_CHANGES_SIZE);
    erase_stamp(data, size, commit, REPORT_COMMIT_SIZE);
    uint64_t hash = base_hash_bytes(0, base_bytes_of(FAULTLINE_VERSION " " FAULTLINE_BUILD));
    return sim_bulk_hash(hash, (struct base_bytes){.data = data, .size = size});
}

const char *report_program(void)
{
    static char digits[17];
    if (digits[0] == '\0') {
        struct stat facts = {.st_size = 0};
        int file = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
        bool is_open = file >= 0 && fstat(file, &facts) == 0;
        size_t size = is_open ? (size_t)facts.st_size : 0;
        void *data = size > 0 ? mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE, file, 0) : MAP_FAILED;
        bool is_mapped = data != MAP_FAILED;
        (void)snprintf(digits, sizeof digits, "%016" PRIx64, hash_without_commit(data, is_mapped ? size : 0));
        if (is_mapped) {
            (void)munmap(data, size);
        }
        if (file >= 0) {
            (void)close(file);
        }
    }
    return digits;
}

/* Splits "1f2e… clean"; `id` is "" if the commit is unknown. */
static void split_commit(char id[REPORT_COMMIT_SIZE], char tree[REPORT_COMMIT_SIZE])
{
    char text[REPORT_COMMIT_SIZE + 1];
    (void)snprintf(text, sizeof text, "%.*s", (int)strcspn(commit, "\n"), commit);
    char *space = strchr(text, ' ');
    (void)snprintf(tree, REPORT_COMMIT_SIZE, "%s", space ? space + 1 : "unknown");
    (void)snprintf(id, REPORT_COMMIT_SIZE, "%.*s", space ? (int)(space - text) : 0, text);
}

uint64_t report_variant_of_file(const char *path, const char *sha256)
{
    return base_hash_bytes(base_hash_bytes(0, base_bytes_of(path)), base_bytes_of(sha256));
}

/* sim/cmd/commit.cmake describes the text, in which the changed files come first. */
uint64_t report_variant(void)
{
    if (!changes) {
        return 0;
    }
    char *text = strndup(changes, REPORT_CHANGES_SIZE);
    if (!text) {
        abort(); /* Out of memory. */
    }

    uint64_t variant = 0;
    char sha256[REPORT_SHA256_MAX];
    char path[1024];
    int used = 0;
    const char *rest = text + strcspn(text, "\n");
    while (sscanf(rest, " " REPORT_FILE_CHANGED " %64s %1023[^\n]%n", sha256, path, &used) == 2) {
        variant += report_variant_of_file(path, sha256);
        rest += used;
    }
    free(text);
    return variant;
}

void report_variant_print(FILE *out, uint64_t variant)
{
    if (variant != 0) {
        fprintf(out, ", variant %016" PRIx64, variant);
    }
}

void report_origin_print(FILE *out)
{
    char id[REPORT_COMMIT_SIZE];
    char tree[REPORT_COMMIT_SIZE];
    split_commit(id, tree);
    fprintf(out, "faultline %s, ", report_version());
    if (id[0] == '\0') {
        fputs("commit unknown: built outside of git", out);
    } else {
        fprintf(out, "commit %s (%s)", id, tree);
    }
    report_variant_print(out, report_variant());
    fprintf(out, ", %s, %s", report_build(), FAULTLINE_OPTIONS);
}

/* --- a campaign --- */

void report_sha256(struct base_bytes bytes, char out[REPORT_SHA256_MAX])
{
    struct base_sha256 sha;
    uint8_t digest[BASE_SHA256_SIZE];
    base_sha256_init(&sha);
    base_sha256_put(&sha, bytes);
    base_sha256_end(&sha, digest);
    for (size_t i = 0; i < sizeof digest; i++) {
        (void)snprintf(out + 2 * i, 3, "%02x", digest[i]);
    }
}

/* Omits the shard options, so that all shards record the same command. */
static json_t *command_of(const struct report_words *words)
{
    json_t *all = json_pack("[s]", "faultline");
    for (size_t i = 0; i < words->count; i++) {
        const struct report_word *word = &words->items[i];
        bool is_part = strcmp(word->option, "--shard") == 0 || strcmp(word->option, "--costs") == 0;
        bool is_option = word->option[0] == '-';
        if (!is_part && is_option) {
            json_array_append_new(all, json_string(word->option));
        }
        if (!is_part && report_option_has_value(word->option)) {
            json_array_append_new(all, report_json_text(word->value));
        }
    }
    return all;
}

static json_t *seeds_of(const struct report_words *words)
{
    for (size_t i = 0; i < words->count; i++) {
        if (strcmp(words->items[i].option, "--seeds") == 0 || strcmp(words->items[i].option, "--seed") == 0) {
            return json_string(words->items[i].value);
        }
    }
    return json_string("each scenario's own");
}

static json_t *scripts_of(const struct campaign_plan *plan)
{
    json_t *all = json_object();
    for (size_t i = 0; i < plan->file_count; i++) {
        struct script_text text;
        for (uint32_t j = 0; script_text_of(plan->files[i], j, &text); j++) {
            char digits[REPORT_SHA256_MAX];
            char *path = report_text_clean(text.path);
            report_sha256(text.bytes, digits);
            json_object_set_new(all, path, json_string(digits));
            free(path);
        }
    }
    return all;
}

static void add_snapshots(json_t *origin, const struct campaign_plan *plan)
{
    json_t *all = json_object();
    for (size_t i = 0; i < plan->file_count; i++) {
        const struct script_snapshot *snapshot;
        for (uint32_t j = 0; (snapshot = script_snapshot_of(plan->files[i], j)); j++) {
            char *path = report_text_clean(snapshot->path);
            json_object_set_new(all, path, json_string(snapshot->checksum));
            free(path);
        }
    }

    if (json_object_size(all) > 0) {
        json_object_set(origin, "snapshots", all);
    }
    json_decref(all);
}

char *report_origin_new(const struct campaign_plan *plan, const struct report_words *words)
{
    char id[REPORT_COMMIT_SIZE];
    char tree[REPORT_COMMIT_SIZE];
    split_commit(id, tree);
    json_t *all = json_object();
    json_object_set_new(all, "faultline", json_string(report_version()));
    json_object_set_new(all, "commit", id[0] == '\0' ? json_null() : json_string(id));
    json_object_set_new(all, "tree", json_string(tree));
    json_object_set_new(all, "compiler", json_string(report_build()));
    json_object_set_new(all, "options", json_string(FAULTLINE_OPTIONS));
    json_object_set_new(all, "command", command_of(words));
    json_object_set_new(all, "seeds", seeds_of(words));
    const char *server = plan->file_count > 0 ? script_file_target(plan->files[0])->identity : NULL;
    if (server) {
        json_object_set_new(all, "server", report_json_text(server));
    }
    const struct script_comparison *comparison =
        server ? script_file_target(plan->files[0])->choices.comparison : NULL;
    if (comparison) {
        json_object_set_new(all, "base", report_json_text(comparison->targets[SCRIPT_BASE]->identity));
    }
    json_object_set_new(all, "scripts", scripts_of(plan));
    add_snapshots(all, plan);
    char *text = json_dumps(all, JSON_SORT_KEYS | JSON_COMPACT);
    json_decref(all);
    if (!text) {
        abort(); /* Out of memory. */
    }
    return text;
}
