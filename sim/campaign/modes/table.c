/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/table.h"

#include "sim/campaign/claims.h"
#include "sim/campaign/heading.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/modes/described.h"
#include "sim/campaign/modes/measured.h"
#include "sim/campaign/modes/objectives.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text_stream.h"

#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define NOT_MEASURED "-"
#define MISS_MARK "!"

const char *const campaign_column_heads[CAMPAIGN_COLUMN_COUNT][2] = {
    [CAMPAIGN_COLUMN_GAP] = {"writes stop", "for"},
    [CAMPAIGN_COLUMN_FAILED] = {"requests", "failed"},
    [CAMPAIGN_COLUMN_LOST] = {"writes", "lost"},
    [CAMPAIGN_COLUMN_HOLDERS] = {"lease holders", "that gave up"},
    [CAMPAIGN_COLUMN_RECOVERY] = {"all members", "back after"},
    [CAMPAIGN_COLUMN_CLAIMS] = {"claims", "held"},
    [CAMPAIGN_COLUMN_CONTROLLERS] = {"controllers", "that gave up"},
    [CAMPAIGN_COLUMN_TTL] = {"safe", "TTL"},
};

/* --- cells --- */

__attribute__((format(printf, 2, 3))) static struct campaign_cell cell_of(bool is_bad, const char *format,
                                                                          ...)
{
    struct campaign_cell cell = {.is_bad = is_bad};
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(cell.text, sizeof cell.text, format, arguments);
    va_end(arguments);
    return cell;
}

/* "1.3 s (1.7)", or the median alone if the worst reads the same. */
static struct campaign_cell median_and_worst(struct campaign_measured figure,
                                             struct campaign_amount (*format)(double value))
{
    if (figure.count == 0) {
        return cell_of(false, NOT_MEASURED);
    }

    struct campaign_amount median = format(figure.median);
    struct campaign_amount worst = format(figure.worst);
    if (strcmp(median.text, worst.text) == 0) {
        return cell_of(false, "%s", median.text);
    }
    return cell_of(false, "%s (%.*s)", median.text, (int)strcspn(worst.text, " "), worst.text);
}

static struct campaign_cell gap_cell(const struct campaign_tally *tally)
{
    struct campaign_measured gap = campaign_measured_of(tally, "write_gap");
    if (campaign_measured_of(tally, "writes_not_resumed").worst > 0) {
        return cell_of(true, "over %.0f s", floor(gap.worst));
    }
    if (gap.count > 0 && gap.worst == 0) {
        return cell_of(false, "0 s");
    }
    return median_and_worst(gap, campaign_seconds);
}

static struct campaign_cell failed_cell(const struct campaign_tally *tally)
{
    if (campaign_measured_of(tally, "earlier_failed_share").count > 0) {
        return cell_of(true, "unknown");
    }
    return median_and_worst(campaign_measured_of(tally, "balanced_failed_share"), campaign_percent);
}

/* Zero is claimed only if every run read its writes back. */
static struct campaign_cell lost_cell(const struct campaign_tally *tally)
{
    struct campaign_measured lost = campaign_measured_of(tally, "writes_lost");
    if (lost.worst > lost.median) {
        return cell_of(true, "%.0f (%.0f)", lost.median, lost.worst);
    }
    if (lost.worst > 0) {
        return cell_of(true, "%.0f", lost.worst);
    }
    if (campaign_measured_of(tally, "write_gap").count == 0) {
        return cell_of(false, NOT_MEASURED);
    }

    bool is_certain = lost.count == tally->runs - tally->inapplicable &&
                      !campaign_is_durability_untested(tally) && !campaign_has_data_finding(tally);
    return cell_of(false, "%s", is_certain ? "0" : "unknown");
}

static struct campaign_cell recovery_cell(const struct campaign_tally *tally)
{
    struct campaign_measured missing = campaign_measured_of(tally, "members_not_serving");
    if (missing.positive_count == 0) {
        return median_and_worst(campaign_measured_of(tally, "recovery_time"), campaign_seconds);
    }
    if (missing.positive_count == missing.count) {
        return cell_of(true, "not back");
    }
    return cell_of(true, "not in %zu of %zu", missing.positive_count, missing.count);
}

void campaign_table_figures(const struct campaign_tally *tally,
                            struct campaign_cell cells[CAMPAIGN_COLUMN_COUNT])
{
    cells[CAMPAIGN_COLUMN_GAP] = gap_cell(tally);
    cells[CAMPAIGN_COLUMN_FAILED] = failed_cell(tally);
    cells[CAMPAIGN_COLUMN_LOST] = lost_cell(tally);
    cells[CAMPAIGN_COLUMN_HOLDERS] =
        median_and_worst(campaign_measured_of(tally, "holders_gave_up_share"), campaign_percent);
    cells[CAMPAIGN_COLUMN_RECOVERY] = recovery_cell(tally);
}

static struct campaign_cell claims_cell(const struct campaign_claims *claims,
                                        const struct campaign_mode *mode)
{
    size_t held = 0;
    size_t applicable = 0;
    for (size_t i = 0; i < claims->count; i++) {
        enum campaign_verdict verdict = claims->rows[i].verdict;
        if (campaign_mode_of_claim(claims->rows[i].id) == mode && verdict != CAMPAIGN_VERDICT_NOT_FIT) {
            applicable++;
            held += verdict == CAMPAIGN_VERDICT_HELD || verdict == CAMPAIGN_VERDICT_MATCHES;
        }
    }
    return applicable == 0 ? cell_of(false, NOT_MEASURED)
                           : cell_of(held < applicable, "%zu of %zu", held, applicable);
}

static struct campaign_cell ttl_cell(const struct campaign_tally *tally)
{
    struct campaign_measured ttl = campaign_measured_of(tally, "surviving_ttl_time");
    if (campaign_measured_of(tally, "ttls_all_lost").worst > 0) {
        return cell_of(false, "none");
    }
    return ttl.count == 0 ? cell_of(false, NOT_MEASURED) : cell_of(false, "%.0f s", ttl.worst);
}

static void mark_misses(struct campaign_row *row)
{
    for (const struct campaign_objective *objective = campaign_objectives;
         objective < campaign_objectives + CAMPAIGN_OBJECTIVE_COUNT; objective++) {
        if (objective->column != CAMPAIGN_COLUMN_COUNT &&
            campaign_objective_is_missed(row->tally, objective)) {
            struct campaign_cell *cell = &row->cells[objective->column];
            *cell = cell_of(true, "%s " MISS_MARK, cell->text);
            row->has_mark = true;
        }
    }
}

/* --- rows --- */

static void add_row(struct campaign_table *table, struct campaign_row row)
{
    if (row.tally) {
        campaign_table_figures(row.tally, row.cells);
        row.cells[CAMPAIGN_COLUMN_CONTROLLERS] =
            median_and_worst(campaign_measured_of(row.tally, "controllers_lost_share"), campaign_percent);
        row.cells[CAMPAIGN_COLUMN_TTL] = ttl_cell(row.tally);
    }
    if (row.tally && campaign_is_described(row.tally)) {
        table->has_column[CAMPAIGN_COLUMN_CONTROLLERS] = true;
        table->has_column[CAMPAIGN_COLUMN_TTL] = true;
        table->is_described = true;
        mark_misses(&row);
    }
    if (row.mode->id == SIM_MODE_NONE && !row.cells[CAMPAIGN_COLUMN_RECOVERY].is_bad) {
        row.cells[CAMPAIGN_COLUMN_RECOVERY] = cell_of(false, NOT_MEASURED);
    }
    table->rows = campaign_grow(table->rows, table->row_count, sizeof row);
    table->rows[table->row_count++] = row;
}

static int compare_titles(const void *a, const void *b)
{
    const struct campaign_row *first = a;
    const struct campaign_row *second = b;
    int order = strcmp(first->title, second->title);
    return order != 0 ? order : (first->tally > second->tally) - (first->tally < second->tally);
}

/* Rows that name their own faults need no head. They are sorted, so that each role has its faults in one order. Returns
 * false, and adds nothing, unless each of the mode's scenarios has a title. */
static bool add_titled_rows(struct campaign_table *table, const struct campaign *campaign,
                            const struct campaign_claims *claims, const struct campaign_mode *mode)
{
    size_t slot = 0;
    size_t count = 0;
    for (const struct campaign_tally *tally; (tally = campaign_mode_next(campaign, mode, &slot)); count++) {
        if (!campaign_row_title(tally)) {
            return false;
        }
    }
    if (count == 0) {
        return false;
    }

    slot = 0;
    for (const struct campaign_tally *tally; (tally = campaign_mode_next(campaign, mode, &slot));) {
        add_row(table,
                (struct campaign_row){.mode = mode, .tally = tally, .title = campaign_row_title(tally)});
    }
    struct campaign_row *first = &table->rows[table->row_count - count];
    qsort(first, count, sizeof *first, compare_titles);
    first->cells[CAMPAIGN_COLUMN_CLAIMS] = claims_cell(claims, mode);
    return true;
}

static void add_mode(struct campaign_table *table, const struct campaign *campaign,
                     const struct campaign_claims *claims, const struct campaign_mode *mode)
{
    if (add_titled_rows(table, campaign, claims, mode)) {
        return;
    }

    size_t slot = 0;
    const struct campaign_tally *first = campaign_mode_next(campaign, mode, &slot);
    bool has_several = first && (campaign_mode_next(campaign, mode, &slot) || mode->id == SIM_MODE_SITE);

    struct campaign_row head = {.mode = mode, .tally = has_several ? NULL : first, .title = mode->title};
    head.cells[CAMPAIGN_COLUMN_CLAIMS] = claims_cell(claims, mode);
    add_row(table, head);

    slot = 0;
    for (const struct campaign_tally *tally;
         has_several && (tally = campaign_mode_next(campaign, mode, &slot));) {
        add_row(table, (struct campaign_row){.mode = mode,
                                             .tally = tally,
                                             .title = tally->scenario->name,
                                             .is_indented = true});
    }
}

/* --- the caption and the notes --- */

/* Over all rows: `least` and `worst` of the metric, and as `count` the number of rows that have it. */
static struct campaign_measured range_of(const struct campaign_table *table, const char *metric)
{
    struct campaign_measured range = {.least = INFINITY};
    for (size_t i = 0; i < table->row_count; i++) {
        if (table->rows[i].tally && campaign_tally_metric(table->rows[i].tally, metric)) {
            struct campaign_measured own = campaign_measured_of(table->rows[i].tally, metric);
            range.count++;
            range.least = fmin(range.least, own.least);
            range.worst = fmax(range.worst, own.worst);
        }
    }
    return range;
}

static void print_run_count(FILE *out, const struct campaign_table *table)
{
    size_t fewest = SIZE_MAX;
    size_t most = 0;
    for (size_t i = 0; i < table->row_count; i++) {
        size_t count =
            table->rows[i].tally ? campaign_measured_of(table->rows[i].tally, "write_gap").count : 0;
        fewest = count > 0 && count < fewest ? count : fewest;
        most = count > most ? count : most;
    }

    if (most == 1) {
        fputs("; one run each", out);
    } else if (most > fewest) {
        fprintf(out, "; median (worst) of %zu to %zu runs", fewest, most);
    } else if (most > 0) {
        fprintf(out, "; median (worst) of %zu runs", most);
    }
}

static char *caption_of(const struct campaign_table *table, const struct campaign *campaign)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    char heading[CAMPAIGN_HEADING_BYTES];
    campaign_heading_of_all(campaign, heading);
    fputs(heading[0] != '\0' ? heading : "the cluster", out);

    struct campaign_measured members = range_of(table, "members_measured");
    if (members.least == members.worst) {
        fprintf(out, ", %.0f member%s", members.worst, members.worst == 1 ? "" : "s");
    } else if (members.count > 0) {
        fprintf(out, ", %.0f to %.0f members", members.least, members.worst);
    }

    struct campaign_measured local = range_of(table, "controllers_local");
    if (local.count > 0) {
        fprintf(out, "; API servers use %s", local.worst > 0 ? "their local member" : "all members");
    }

    struct campaign_measured length = range_of(table, "fault_time");
    if (length.count > 0 && length.worst - length.least < 0.05) {
        fprintf(out, "; each fault lasts %g s", round(10 * length.worst) / 10);
    } else if (length.count > 0) {
        fprintf(out, "; faults last %g to %g s", round(10 * length.least) / 10,
                round(10 * length.worst) / 10);
    }

    print_run_count(out, table);
    bool has_mark = false;
    for (size_t i = 0; i < table->row_count; i++) {
        has_mark |= table->rows[i].has_mark;
    }
    fputs(has_mark ? "; " MISS_MARK " marks a missed objective" : "", out);
    return campaign_text_close(&text);
}

static void add_note(struct campaign_table *table, char *take_note)
{
    table->notes = campaign_grow(table->notes, table->note_count, sizeof *table->notes);
    table->notes[table->note_count++] = take_note;
}

static void add_client_gap(struct campaign_table *table)
{
    double longest = range_of(table, "client_gap").worst;
    for (size_t i = 0; i < table->row_count && longest > 0; i++) {
        const struct campaign_row *row = &table->rows[i];
        if (row->tally && campaign_measured_of(row->tally, "client_gap").worst == longest) {
            struct campaign_text_stream text;
            bool has_ended = campaign_measured_of(row->tally, "members_not_serving").worst == 0;
            fprintf(campaign_text_open(&text),
                    "In \"%s\", one client could not write for %s%s; some clients use only one member.",
                    row->title, has_ended ? "" : "at least ", campaign_seconds(longest).text);
            add_note(table, campaign_text_close(&text));
            return;
        }
    }
}

static void add_repeated_stops(struct campaign_table *table)
{
    size_t count = 0;
    const char *title = NULL;
    for (size_t i = 0; i < table->row_count; i++) {
        if (table->rows[i].tally && campaign_measured_of(table->rows[i].tally, "write_stops").median > 1) {
            title = table->rows[i].title;
            count++;
        }
    }
    if (count == 0) {
        return;
    }

    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    if (count == 1) {
        fprintf(out, "%s: Writes stopped several times; the table has the longest stop.", title);
    } else {
        fprintf(out, "Writes stopped several times in %zu rows; the table has the longest stops.", count);
    }
    add_note(table, campaign_text_close(&text));
}

static void add_earlier_failures(struct campaign_table *table)
{
    struct campaign_measured share = range_of(table, "earlier_failed_share");
    if (share.count == 0) {
        return;
    }

    struct campaign_text_stream text;
    fprintf(campaign_text_open(&text),
            "In %zu row%s, up to %s of the requests already failed before the fault, so the fault's share is "
            "unknown.",
            share.count, share.count == 1 ? "" : "s", campaign_percent(share.worst).text);
    add_note(table, campaign_text_close(&text));
}

static void add_slow_failover(struct campaign_table *table, const struct campaign *campaign,
                              const struct campaign_row *row)
{
    const struct campaign_metric *ratio = campaign_tally_metric(row->tally, "slow_failover_ratio");
    if (!ratio || ratio->point_count == 0) {
        return;
    }

    const struct campaign_point *worst = ratio->points;
    for (const struct campaign_point *point = worst; point < ratio->points + ratio->point_count; point++) {
        if (point->value > worst->value) {
            worst = point;
        }
    }

    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    fprintf(out,
            "%s: In %zu of %" PRIu64
            " run%s, the failover took up to %.0f times the election time. Replay it with\n",
            row->title, ratio->count, row->tally->runs, row->tally->runs == 1 ? "" : "s",
            floor(worst->value));
    campaign_print_replay(out, &campaign->options->plan, row->tally->scenario, worst->seed);
    add_note(table, campaign_text_close(&text));
}

/* The first row with the worst share, or NULL if no controller gave up. Without a quorum, all must. */
static const struct campaign_row *worst_for_controllers(const struct campaign_table *table)
{
    const struct campaign_row *worst = NULL;
    double worst_share = 0;
    for (const struct campaign_row *row = table->rows; row < table->rows + table->row_count; row++) {
        double share = row->tally ? campaign_measured_of(row->tally, "controllers_lost_share").worst : 0;
        if (share > worst_share && !campaign_row_lacks_quorum(row->tally)) {
            worst = row;
            worst_share = share;
        }
    }
    return worst;
}

static void add_controllers(struct campaign_table *table)
{
    struct campaign_measured deadline = range_of(table, "controllers_deadline_time");
    if (deadline.count == 0) {
        return;
    }

    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    bool is_local = range_of(table, "controllers_local").worst > 0;
    fprintf(
        out,
        "Controllers give up their leadership after %g s without a renewal, as they must without a quorum.",
        deadline.worst);
    if (range_of(table, "controllers_on_failed_share").worst > 0) {
        fputs(" Those on a dead machine are lost with it, and are not counted.", out);
    }
    if (worst_for_controllers(table) && is_local) {
        fputs(" With a quorum, some gave up because their own member was down, cut off or without a leader "
              "for that long; "
              "try a longer renew deadline.",
              out);
    } else if (worst_for_controllers(table)) {
        fputs(" With a quorum, some gave up because their API server kept using a silent or leaderless "
              "member; try a longer "
              "renew deadline, or only local members.",
              out);
    }
    add_note(table, campaign_text_close(&text));
}

static void add_holders(struct campaign_table *table)
{
    bool is_alarming = false;
    for (const struct campaign_row *row = table->rows; row < table->rows + table->row_count; row++) {
        is_alarming |= row->tally && campaign_measured_of(row->tally, "holders_gave_up_share").worst > 0;
        is_alarming |= row->tally && campaign_measured_of(row->tally, "ttls_all_lost").worst > 0;
    }
    if (!is_alarming || range_of(table, "holders_ping").count == 0) {
        return;
    }

    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    fputs("Lease holders give up after a TTL without a renewal; the safe TTL is the shortest that all kept.",
          out);
    bool is_local = range_of(table, "controllers_local").worst > 0;
    bool has_safe_ttl =
        range_of(table, "ttls_all_lost").count > 0 && range_of(table, "ttls_all_lost").worst == 0;
    if (!is_local && !has_safe_ttl && range_of(table, "holders_ping").worst == 0) {
        fputs(" Without pings, a holder waits for a dead machine for ever, so no TTL is safe; try "
              "load.keepalive.",
              out);
    } else {
        fputs(" A TTL must outlast the time for which the holder's member does not serve.", out);
    }
    add_note(table, campaign_text_close(&text));
}

static void add_doubts(struct campaign_table *table, const struct campaign_row *row)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    size_t lead_size = (size_t)fprintf(out, "%s: ", row->title);

    const struct campaign_tally *tally = row->tally;
    campaign_print_doubtful_runs(out, tally);
    campaign_print_described(out, tally);
    if (campaign_measured_of(tally, "writes_lost").worst > 0) {
        fputs("Acknowledged writes were lost. ", out);
    }
    if (campaign_measured_of(tally, "leases_ended_early").worst > 0 ||
        campaign_measured_of(tally, "lease_overrun_time").least < 0) {
        fputs("The server ended a lease early. ", out);
    }
    if (tally->needs) {
        fprintf(out, "Not measured: %s. ", tally->needs);
    }

    char *note = campaign_text_close(&text);
    if (strlen(note) == lead_size) {
        free(note);
        return;
    }
    note[strlen(note) - 1] = '\0';
    add_note(table, note);
}

void campaign_table_init(struct campaign_table *table, const struct campaign *campaign)
{
    struct campaign_claims claims;
    campaign_claims_init(&claims, campaign);
    *table = (struct campaign_table){.has_column[CAMPAIGN_COLUMN_CLAIMS] = claims.count > 0};
    for (size_t column = 0; column < CAMPAIGN_COLUMN_CLAIMS; column++) {
        table->has_column[column] = true;
    }
    for (size_t i = 0; i < CAMPAIGN_MODE_COUNT; i++) {
        if (campaign_mode_is_covered(campaign, &campaign_modes[i])) {
            add_mode(table, campaign, &claims, &campaign_modes[i]);
        }
    }
    campaign_claims_release(&claims);

    table->caption = caption_of(table, campaign);
    add_controllers(table);
    add_holders(table);
    add_client_gap(table);
    add_repeated_stops(table);
    add_earlier_failures(table);
    for (size_t i = 0; i < table->row_count; i++) {
        if (table->rows[i].tally) {
            add_doubts(table, &table->rows[i]);
            add_slow_failover(table, campaign, &table->rows[i]);
        }
    }
}

void campaign_table_release(struct campaign_table *table)
{
    for (size_t i = 0; i < table->note_count; i++) {
        free(table->notes[i]);
    }
    free(table->notes);
    free(table->rows);
    free(table->caption);
}
