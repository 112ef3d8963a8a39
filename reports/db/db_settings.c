/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_settings.h"

#include "core/base/sha256.h"
#include "reports/db/db_state.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/run_options.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* --- hashes --- */

static bool hash_file(struct base_sha256 *sha, const char *path)
{
    struct stat facts;
    uint8_t block[16384];
    size_t size;
    FILE *file = stat(path, &facts) == 0 && S_ISREG(facts.st_mode) ? fopen(path, "rb") : NULL;
    if (!file) {
        return false;
    }
    while ((size = fread(block, 1, sizeof block, file)) > 0) {
        base_sha256_put(sha, (struct base_bytes){.data = block, .size = size});
    }
    (void)fclose(file);
    return true;
}

/* Other files that a command names may be its logs, which change with every run. */
static bool is_code(const char *path)
{
    static const char *const extensions[] = {".py", ".js",  ".mjs", ".ts", ".jar", ".java", ".dll", ".rb",
                                             ".pl", ".lua", ".sh",  ".so", ".go",  ".exs",  ".wasm"};
    const char *dot = strrchr(path, '.');
    for (size_t i = 0; dot && i < sizeof extensions / sizeof extensions[0]; i++) {
        if (strcmp(dot, extensions[i]) == 0) {
            return true;
        }
    }
    return access(path, X_OK) == 0;
}

/* Splitting at quotes finds paths with spaces; splitting at spaces too finds the others. */
static void hash_command(struct base_sha256 *sha, const char *command)
{
    static const char *const separators[] = {"'\"", "'\" \t\n;|&"};
    base_sha256_put(sha, base_bytes_of(command));
    for (size_t i = 0; i < sizeof separators / sizeof separators[0]; i++) {
        char *copy = sim_copy_text(command);
        char *rest = NULL;
        for (char *word = strtok_r(copy, separators[i], &rest); word;
             word = strtok_r(NULL, separators[i], &rest)) {
            if (is_code(word)) {
                (void)hash_file(sha, word);
            }
        }
        free(copy);
    }
}

void report_setting_sha256(const struct report_word *word, char out[REPORT_SHA256_MAX])
{
    const struct campaign_option *option = campaign_run_option_named(word->option);
    struct base_sha256 sha;
    uint8_t digest[BASE_SHA256_SIZE];
    out[0] = '\0';
    if (!option || !(option->flags & OPTION_IS_HASHED)) {
        return;
    }
    base_sha256_init(&sha);
    if (strncmp(word->value, "exec:", 5) == 0) {
        hash_command(&sha, word->value + 5);
    } else if (!hash_file(&sha, word->value)) {
        return;
    }
    base_sha256_end(&sha, digest);
    for (size_t i = 0; i < sizeof digest; i++) {
        (void)snprintf(out + 2 * i, 3, "%02x", digest[i]);
    }
}

/* --- writing --- */

void report_db_put_settings(struct report_db *db, const struct campaign_plan *plan,
                            const struct report_words *words)
{
    sqlite3_stmt *row = report_db_prepare(db, "INSERT OR REPLACE INTO setting VALUES(?,?,?,?,?)");
    uint64_t place = 0;
    for (size_t i = 0; i < words->count; i++) {
        const struct report_word *word = &words->items[i];
        char sha256[REPORT_SHA256_MAX];
        if (strcmp(word->option, "--param") != 0 && !campaign_run_option_named(word->option)) {
            continue;
        }
        report_setting_sha256(word, sha256);
        report_db_bind_number(row, 2, place++);
        report_db_bind_text(row, 3, word->option);
        report_db_bind_text(row, 4, word->value);
        report_db_bind_text(row, 5, sha256[0] != '\0' ? sha256 : NULL);
        for (size_t unit = 0; unit < plan->unit_count; unit++) {
            (void)sqlite3_bind_int64(row, 1, report_db_scenario(db, plan->units[unit].scenario));
            report_db_step(db, row);
        }
    }
    (void)sqlite3_finalize(row);
}

/* --- reading --- */

/* Reads rows of (option, value) into `plan`, and finalises the statement. */
static void read_rows(sqlite3_stmt *row, struct campaign_plan_options *plan, bool with_params)
{
    struct script_param *params = NULL;
    while (report_db_next(row)) {
        char name[64];
        report_db_copy(row, 0, name, sizeof name);
        const struct campaign_option *option = campaign_run_option_named(name);
        char *value = report_db_text(row, 1);
        char *equals = strchr(value, '=');
        if (with_params && equals && strcmp(name, "--param") == 0) {
            *equals = '\0';
            params = campaign_grow(params, plan->param_count, sizeof *params);
            params[plan->param_count++] = (struct script_param){.name = value, .value = equals + 1};
            plan->params = params;
        } else if (!option || campaign_run_option_value(option, plan, option->capacity - 1)) {
            free(value);
        } else {
            (void)campaign_run_option_add(option, plan, value);
        }
    }
    (void)sqlite3_finalize(row);
}

void report_db_load_settings(sqlite3 *handle, const struct campaign *campaign,
                             struct campaign_plan_options *plan)
{
    static const char shared[] =
        "SELECT option, value FROM asked GROUP BY option, value"
        " HAVING count(DISTINCT part) = (SELECT count(*) FROM part) ORDER BY min(place)";
    static const char own[] = "SELECT option, value FROM setting WHERE scenario = ? ORDER BY place";
    read_rows(report_db_query(handle, shared, 0, 0), plan, false);
    if (!report_db_has_row(handle, "SELECT 1 FROM setting")) {
        return;
    }
    struct campaign_plan_options *all = sim_allocate(campaign->tally_count * sizeof *all);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct script_scenario *scenario = campaign->tallies[i].scenario;
        all[i] = (struct campaign_plan_options){.paths = &scenario->file,
                                                .path_count = 1,
                                                .scenarios = {scenario->name}};
        read_rows(report_db_query(handle, own, scenario->number, 0), &all[i], true);
    }
    plan->by_scenario = all;
    plan->by_scenario_count = campaign->tally_count;
}

static void free_const(const void *memory)
{
    free((void *)(uintptr_t)memory);
}

static void release_options(const struct campaign_plan_options *plan)
{
    for (enum campaign_option_id id = 0; id < OPTION_COUNT; id++) {
        const struct campaign_option *option = campaign_option(id);
        for (size_t i = 0; i < option->capacity; i++) {
            free_const(campaign_run_option_value(option, plan, i));
        }
    }
}

void report_db_release_settings(struct campaign_plan_options *plan)
{
    for (size_t i = 0; i < plan->by_scenario_count; i++) {
        const struct campaign_plan_options *own = &plan->by_scenario[i];
        for (uint32_t j = 0; j < own->param_count; j++) {
            free_const(own->params[j].name);
        }
        free_const(own->params);
        release_options(own);
    }
    free_const(plan->by_scenario);
    release_options(plan);
}
