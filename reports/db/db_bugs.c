/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/db/db_read.h"
#include "reports/db/db_state.h"
#include "reports/json_values.h"
#include "sim/script/catalogue/catalogue.h"

#include <stdio.h>
#include <stdlib.h>

static void put_bug(struct report_db *db, sqlite3_int64 scenario, size_t place,
                    const struct script_listed_bug *bug)
{
    json_t *claims = json_array();
    for (size_t i = 0; i < bug->claim_count; i++) {
        json_array_append_new(claims, report_json_text(bug->claims[i]));
    }
    json_t *object =
        json_pack("{sososososo}", "id", report_json_text(bug->id), "title", report_json_text(bug->title),
                  "fix", report_json_text(bug->fix), "link", report_json_text(bug->link), "breaks", claims);
    char *encoded = json_dumps(object, JSON_COMPACT);
    char numbers[2][24];
    (void)snprintf(numbers[0], sizeof numbers[0], "%lld", scenario);
    (void)snprintf(numbers[1], sizeof numbers[1], "%zu", place);
    report_db_put(db, "INSERT OR IGNORE INTO word VALUES(?,'bug',?,?)", numbers[0], numbers[1], encoded,
                  NULL);
    free(encoded);
    json_decref(object);
}

void report_db_put_bugs(struct report_db *db, const struct campaign_plan *plan)
{
    for (size_t i = 0; i < plan->unit_count; i++) {
        const struct script_scenario *scenario = plan->units[i].scenario;
        const struct script_bugs *bugs = script_catalogue_bugs(script_file_target(plan->units[i].file));
        if (!bugs || !scenario->claims || !scenario->claims[0]) {
            continue;
        }
        for (size_t j = 0; j < bugs->count; j++) {
            put_bug(db, report_db_scenario(db, scenario), j, &bugs->items[j]);
        }
    }
}

static void add_bug(struct script_bugs *bugs, json_t *object)
{
    const char *id = NULL;
    const char *title = NULL;
    const char *fix = NULL;
    const char *link = NULL;
    json_t *claims = NULL;
    if (json_unpack(object, "{ssssssssso}", "id", &id, "title", &title, "fix", &fix, "link", &link, "breaks",
                    &claims) != 0) {
        return;
    }
    struct script_listed_bug *bug = script_bugs_add(bugs, id, title, fix, link);
    for (size_t i = 0; i < json_array_size(claims); i++) {
        const char *claim = json_string_value(json_array_get(claims, i));
        if (claim) {
            script_bug_add_claim(bug, claim);
        }
    }
}

void report_db_read_bugs(sqlite3 *handle, struct script_bugs *bugs)
{
    sqlite3_stmt *row =
        report_db_query(handle,
                        "SELECT word FROM word WHERE kind = 'bug' GROUP BY word ORDER BY min(place), word", 0,
                        0);
    while (report_db_next(row)) {
        char *encoded = report_db_text(row, 0);
        json_t *object = json_loads(encoded, 0, NULL);
        add_bug(bugs, object);
        json_decref(object);
        free(encoded);
    }
    (void)sqlite3_finalize(row);
}
