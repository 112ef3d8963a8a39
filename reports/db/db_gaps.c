/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/db/db_request.h"

#include "reports/db/db_read.h"
#include "reports/db/db_state.h"
#include "sim/campaign/command.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/sharding.h"
#include "sim/campaign/text_stream.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SEEDS_NAMED = 10, SCENARIOS_NAMED = 3 };

/* One shard. `id` is the part whose rows in `range` list the campaign's seeds. */
enum { NAME_BYTES = 32 };

struct part {
    char *id;
    uint64_t shard; /* From 1. */
    uint64_t shards;
    bool is_missing;
    bool needs_repeat; /* With --verify, a seed that ran only once is still missing. */
};

struct range {
    sqlite3_int64 scenario;
    uint64_t first;
    uint64_t last;
    uint64_t start;
    uint64_t stride;
    uint64_t block_size;
};

static bool is_in_shard(const struct part *part, const struct range *range, uint64_t place)
{
    assert(part->shards > 0);
    uint64_t block = campaign_block_of(range->block_size, range->first, range->first + place);
    uint64_t number = range->start % part->shards + block % part->shards * (range->stride % part->shards);
    return number % part->shards == part->shard - 1;
}

/* Counts the seed if `row` finds no run of it, and prints the first few. */
static void note_if_missing(sqlite3_stmt *row, uint64_t seed, uint64_t *count, FILE *out)
{
    (void)sqlite3_reset(row);
    (void)sqlite3_bind_int64(row, 2, (sqlite3_int64)seed);
    if (!report_db_next(row) && (*count)++ < SEEDS_NAMED) {
        fprintf(out, " %" PRIu64, seed);
    }
}

/* Prints the remembered seeds and those of a range that have no run, and returns their number. */
static uint64_t print_missing_seeds(sqlite3 *handle, const struct part *part, const struct range *range,
                                    FILE *out)
{
    sqlite3_stmt *row = report_db_query(handle,
                                        "SELECT 1 FROM run WHERE scenario = ? AND seed = ?"
                                        " AND (NOT ? OR verdict <> 0 OR digest_again <> '')",
                                        range->scenario, 0);
    (void)sqlite3_bind_int(row, 3, part->needs_repeat);
    uint64_t count = 0;

    struct campaign_retries *retries = report_db_read_retries(handle, range->scenario);
    size_t retried_count = 0;
    uint64_t *retried =
        retries ? campaign_retries_of_shard(retries, part->shard - 1, part->shards, &retried_count) : NULL;
    for (size_t slot = 0; slot < retried_count; slot++) {
        note_if_missing(row, retried[slot], &count, out);
    }
    free(retried);
    campaign_retries_free(retries);

    uint64_t size = range->last - range->first + 1;
    for (uint64_t place = 0; place < size; place++) {
        if (is_in_shard(part, range, place)) {
            note_if_missing(row, range->first + place, &count, out);
        }
    }
    (void)sqlite3_finalize(row);
    if (count > SEEDS_NAMED) {
        fprintf(out, " … (%" PRIu64 " in total)", count);
    }
    return count;
}

/* Lists a shard's missing seeds by scenario, for free(); "" if there are none. */
static char *describe_missing(sqlite3 *handle, const struct part *part, struct campaign *campaign)
{
    char *text = NULL;
    size_t size = 0;
    size_t lacking = 0;
    FILE *out = open_memstream(&text, &size);
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(
        handle,
        "SELECT scenario, seed_first, seed_last, start, stride, name,"
        " coalesce((SELECT stride FROM range AS boots WHERE boots.part = range.part"
        " AND boots.place = -1 - range.place AND CAST(stride AS INTEGER) > 0), 1) FROM range"
        " JOIN scenario ON scenario.id = range.scenario"
        " WHERE part = ? AND place >= 0 ORDER BY place",
        -1, &row, NULL);
    (void)sqlite3_bind_text(row, 1, part->id, -1, SQLITE_TRANSIENT);
    while (out && report_db_next(row)) {
        struct range range = {.scenario = sqlite3_column_int64(row, 0),
                              .first = report_db_number(row, 1),
                              .last = report_db_number(row, 2),
                              .start = report_db_number(row, 3),
                              .stride = report_db_number(row, 4),
                              .block_size = report_db_number(row, 6)};
        char *seeds = NULL;
        FILE *list = open_memstream(&seeds, &size);
        if (!list) {
            break;
        }
        bool is_endless = range.last == UINT64_MAX;
        uint64_t count = is_endless ? 1 : print_missing_seeds(handle, part, &range, list);
        (void)fclose(list);
        lacking += count > 0;
        const char *noun = is_endless ? "further seeds" : "seeds";
        for (size_t i = 0; count > 0 && i < campaign->tally_count; i++) {
            if (campaign->tallies[i].scenario->number == range.scenario) {
                campaign->tallies[i].is_incomplete = true;
                noun = campaign->tallies[i].scenario->exhaust ? "trials" : noun;
            }
        }
        if (count > 0 && lacking <= SCENARIOS_NAMED) {
            fprintf(out, "%s%s%s of \"%s\"", lacking == 1 ? ": " : "; ", noun, seeds,
                    (const char *)sqlite3_column_text(row, 5));
        }
        free(seeds);
    }
    (void)sqlite3_finalize(row);
    if (out && lacking > SCENARIOS_NAMED) {
        fprintf(out, "; and of %zu more scenarios", lacking - SCENARIOS_NAMED);
    }
    if (out) {
        (void)fclose(out);
    }
    return text;
}

/* The stored options of a shard, with a results file of its own. Returns false if its command does not take them all, as
 * with `test`, which derives its options from a program. `name` must outlive the command. */
static bool load_command(sqlite3 *handle, const struct part *part, char name[NAME_BYTES],
                         struct campaign_command *out)
{
    bool is_known = true;
    sqlite3_stmt *row = NULL;
    *out = (struct campaign_command){.name = name};
    (void)sqlite3_prepare_v2(handle, "SELECT option, value FROM asked WHERE part = ? ORDER BY place", -1,
                             &row, NULL);
    (void)sqlite3_bind_text(row, 1, part->id, -1, SQLITE_TRANSIENT);
    while (report_db_next(row)) {
        char *word = report_db_text(row, 0);
        char *value = report_db_text(row, 1);
        const struct campaign_option *option = campaign_option_named(word);
        if (strcmp(word, "command") == 0) {
            (void)snprintf(name, NAME_BYTES, "%s", value);
        } else if (option || word[0] == '\0') {
            campaign_command_add_word(out, option, value);
        } else {
            is_known = false;
        }
        free(word);
        free(value);
    }
    (void)sqlite3_finalize(row);

    campaign_command_remove(out, OPTION_SHARD);
    if (part->shards > 1) {
        campaign_command_add_format(out, OPTION_SHARD, "%" PRIu64 "/%" PRIu64, part->shard, part->shards);
    }
    campaign_command_add_format(out, OPTION_DB, "again-%" PRIu64 ".db", part->shard);
    return is_known && !campaign_command_misfit(out, name);
}

/* `command` may be NULL. Returns the sentence, for free(). */
static char *describe_gap(const struct part *part, const char *seeds, const struct campaign_command *command,
                          const char *program)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    if (part->shards > 1) {
        fprintf(out, "shard %" PRIu64 " of %" PRIu64, part->shard, part->shards);
    } else {
        fprintf(out, "the campaign");
    }
    fprintf(out, "%s%s; run it again", part->is_missing ? " is missing" : " did not finish", seeds);

    if (command) {
        fputs(": ", out);
        campaign_print_quoted(out, program);
        fprintf(out, " %s", command->name);
        campaign_command_print_words(out, command);
    }
    return campaign_text_close(&stream);
}

static void append(char ***texts, size_t *count, char *text)
{
    *texts = campaign_grow(*texts, *count, sizeof **texts);
    (*texts)[(*count)++] = text;
}

static void add_gap(sqlite3 *handle, struct campaign *campaign, const struct part *part, const char *seeds)
{
    char name[NAME_BYTES] = "";
    struct campaign_command command;
    const struct campaign_command *usable = load_command(handle, part, name, &command) ? &command : NULL;
    append(&campaign->gaps, &campaign->gap_count, describe_gap(part, seeds, usable, "faultline"));
    append(&campaign->console_gaps, &campaign->console_gap_count,
           describe_gap(part, seeds, usable, campaign_program_word()));
    campaign_command_release(&command);
}

/* The unfinished shards. Absent shards count only in a merged file. */
static const char parts[] =
    "WITH RECURSIVE number(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM number WHERE n <"
    " (SELECT max(shards) FROM part)),"
    " whole AS (SELECT campaign, shards, min(id) AS id FROM part GROUP BY campaign, shards)"
    " SELECT coalesce(part.id, whole.id), n, whole.shards, part.id IS NULL,"
    " EXISTS (SELECT 1 FROM asked WHERE asked.part = whole.id AND option = '--verify')"
    " FROM whole JOIN number ON n <= whole.shards"
    " LEFT JOIN part ON part.campaign = whole.campaign AND part.shards = whole.shards AND part.shard = n"
    " WHERE coalesce(part.state, '') NOT IN ('done', 'late') AND (part.id IS NOT NULL OR"
    " EXISTS (SELECT 1 FROM about WHERE name = 'merged')) ORDER BY whole.campaign, n";

static bool lacks_shards(sqlite3 *handle)
{
    static const char query[] =
        "SELECT 1 FROM part GROUP BY campaign, shards HAVING count(DISTINCT shard) < shards";
    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(handle, query, -1, &row, NULL);
    bool has_any = report_db_next(row);
    (void)sqlite3_finalize(row);
    return has_any;
}

void report_db_find_gaps(sqlite3 *handle, struct campaign *campaign)
{
    bool is_shard = lacks_shards(handle);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        campaign->tallies[i].is_shard = is_shard;
    }

    sqlite3_stmt *row = NULL;
    (void)sqlite3_prepare_v2(handle, parts, -1, &row, NULL);
    while (report_db_next(row)) {
        struct part part = {.id = report_db_text(row, 0),
                            .shard = report_db_number(row, 1),
                            .shards = report_db_number(row, 2),
                            .is_missing = sqlite3_column_int(row, 3) != 0,
                            .needs_repeat = sqlite3_column_int(row, 4) != 0};
        char *seeds = describe_missing(handle, &part, campaign);
        if (seeds && seeds[0] != '\0') {
            add_gap(handle, campaign, &part, seeds);
        }
        free(seeds);
        free(part.id);
    }
    (void)sqlite3_finalize(row);
}
