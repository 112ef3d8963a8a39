/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/measured.h"

#include "sim/campaign/findings.h"
#include "sim/campaign/verdicts/reasons.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define ROW_METRIC "row: "

struct campaign_measured campaign_measured_of(const struct campaign_tally *tally, const char *name)
{
    const struct campaign_metric *metric = campaign_tally_metric(tally, name);
    if (!metric || metric->count == 0) {
        return (struct campaign_measured){0};
    }
    struct campaign_quantiles all;
    campaign_metric_quantiles(metric, &all);
    struct campaign_measured figure = {.count = metric->count,
                                       .least = all.min,
                                       .median = all.median,
                                       .worst = all.max};
    for (size_t i = 0; i < metric->count; i++) {
        figure.positive_count += metric->values[i] > 0;
    }
    return figure;
}

/* Clients sample a few times per second, so more digits would be noise. */
struct campaign_amount campaign_seconds(double value)
{
    struct campaign_amount amount;
    (void)snprintf(amount.text, sizeof amount.text, "%.*f s", fabs(value) < 0.095 && value != 0 ? 2 : 1,
                   value);
    return amount;
}

struct campaign_amount campaign_percent(double share)
{
    struct campaign_amount amount;
    bool is_near_end = (share > 0 && share < 0.01) || (share > 0.99 && share < 1);
    (void)snprintf(amount.text, sizeof amount.text, "%.*f %%", is_near_end ? 1 : 0, 100 * share);
    return amount;
}

bool campaign_is_durability_untested(const struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->limit_count; i++) {
        const struct check_limit *limit = &tally->limits[i].limit;
        uint64_t reads = CHECK_BIT(DURABILITY) | CHECK_BIT(EXPECT);
        if (limit->kind != CHECK_LIMIT_NOTE && limit->kind != CHECK_LIMIT_EXIT &&
            (limit->checkers & reads) == reads) {
            return true;
        }
    }
    return tally->unused_input != NULL;
}

void campaign_print_doubtful_runs(FILE *out, const struct campaign_tally *tally)
{
    uint64_t other_count = campaign_measured_of(tally, "faults_of_other_mode").positive_count;
    const char *other_text = "had a failure other than the one that this row names";
    if (campaign_measured_of(tally, "faults_took_quorum").positive_count >= other_count) {
        other_text = "lost the quorum, as when a majority fails";
    }

    const struct {
        uint64_t count;
        const char *text;
    } kinds[] = {{tally->violated + tally->shown, "violated a guarantee"},
                 {tally->known, "met a known bug"},
                 {campaign_is_untested(tally) ? tally->held : 0, "left the subject not tested"},
                 {tally->unjudged + tally->wrong + tally->parted, "could not be judged"},
                 {campaign_measured_of(tally, "faults_missing").positive_count, "had no fault"},
                 {other_count, other_text},
                 {campaign_measured_of(tally, "faults_lasting").positive_count,
                  "ended with the fault still in effect"}};
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        if (kinds[i].count > 0) {
            fprintf(out, "%" PRIu64 " of %" PRIu64 " run%s %s. ", kinds[i].count, tally->runs,
                    tally->runs == 1 ? "" : "s", kinds[i].text);
        }
    }
}

bool campaign_has_data_finding(const struct campaign_tally *tally)
{
    const uint64_t unrelated = CHECK_BIT(PROGRESS) | CHECK_BIT(EXPECT) | CHECK_BIT(LEASE);
    for (size_t i = 0; i < tally->finding_count; i++) {
        if (!(unrelated >> tally->findings[i].record->checker & 1)) {
            return true;
        }
    }
    return tally->shown > 0;
}

static bool is_row_metric(const char *name)
{
    return strncmp(name, ROW_METRIC, strlen(ROW_METRIC)) == 0;
}

const char *campaign_row_title(const struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->metric_count; i++) {
        if (is_row_metric(tally->metrics[i].name)) {
            return tally->metrics[i].name + strlen(ROW_METRIC);
        }
    }
    return NULL;
}

bool campaign_is_further_fault(const struct campaign_tally *tally)
{
    return campaign_tally_metric(tally, "is_further_fault") != NULL;
}

bool campaign_has_measurement(const struct campaign_tally *tally)
{
    return campaign_tally_metric(tally, "faults_missing") != NULL; /* It is recorded last. */
}

bool campaign_is_measured_metric(const char *name)
{
    static const char *const names[] = {"balanced_failed_share",
                                        "client_gap",
                                        "controllers_deadline_time",
                                        "controllers_local",
                                        "controllers_lost_share",
                                        "controllers_on_failed_share",
                                        "holders_ping",
                                        "earlier_failed_share",
                                        "fault_time",
                                        "faults_lasting",
                                        "faults_missing",
                                        "faults_of_other_mode",
                                        "faults_took_quorum",
                                        "holders_gave_up_share",
                                        "is_further_fault",
                                        "lease_overrun_time",
                                        "lease_ttl_time",
                                        "leases_ended_early",
                                        "leases_not_expired",
                                        "members_measured",
                                        "members_not_serving",
                                        "pinned_failed_share",
                                        "quorum_lost",
                                        "read_gap",
                                        "reads_not_resumed",
                                        "recovery_time",
                                        "renewed_leases_lost",
                                        "repaired_read_gap",
                                        "repaired_write_gap",
                                        "slow_failover_ratio",
                                        "surviving_ttl_time",
                                        "ttls_all_lost",
                                        "write_gap",
                                        "write_stops",
                                        "writes_lost",
                                        "writes_not_resumed"};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (strcmp(names[i], name) == 0) {
            return true;
        }
    }
    return is_row_metric(name);
}
