/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/figures.h"

#include <stdio.h>
#include <string.h>

/* The unit follows from the metric's name, or is one of these, or is the singular of what is counted. */
#define BY_NAME NULL
static const char share[] = "%";
static const char times[] = "×";
static const char truth[] = "yes or no";

static const struct figure {
    const char *claim;
    const char *metric;
    const char *label;
    const char *unit;
} figures[] = {
    {"minority.progress", "served", "requests that succeed", share},
    {"minority.progress", "served_share", "requests that succeed", BY_NAME},
    {"minority.disconnect", "noticed_after crash", "its clients notice a crash after", BY_NAME},
    {"minority.disconnect", "noticed_after pause with keepalive",
     "a client with keepalive pings notices a paused member after", BY_NAME},
    {"minority.disconnect", "noticed_after power with keepalive",
     "a client with keepalive pings notices a power loss after", BY_NAME},
    {"minority.disconnect", "disconnected_after", "its clients notice a crash after", BY_NAME},
    {"minority.reads-hidden", "slowest_read", "the slowest read takes", BY_NAME},
    {"minority.load-shift", "load_ratio", "their load grows to", BY_NAME},
    {"leader.elected", "election_time", "a new leader after", BY_NAME},
    {"leader.elected", "terms_used", "the failover takes", "election"},
    {"leader.election-time", "election_time", "a new leader after", BY_NAME},
    {"leader.no-writes", "commit_gap", "commits stop for", BY_NAME},
    {"leader.no-writes", "write_gap", "writes stop for", BY_NAME},
    {"leader.queued", "queued_for", "a write waits", BY_NAME},
    {"leader.uncommitted", "uncommitted_present", "uncommitted but kept", "write"},
    {"leader.uncommitted", "uncommitted_kept", "uncommitted but kept", "write"},
    {"leader.lease-extended", "first_gone_after_promotion", "first expiry after the election", BY_NAME},
    {"leader.lease-extended", "life_after_election", "expiry after the election", BY_NAME},
    {"leader.lease-kept", "lease_margin", "a lease outlives its TTL by at least", BY_NAME},
    {"leader.lease-kept", "lease_life", "time from grant to expiry", BY_NAME},
    {"majority.no-writes", "write_error_after", "a write fails after", BY_NAME},
    {"majority.no-writes", "write_fails_after", "a write fails after", BY_NAME},
    {"majority.recovers", "recovery_time", "service resumes after", BY_NAME},
    {"majority.lease-kept", "lease_margin", "it outlives its TTL by at least", BY_NAME},
    {"majority.lease-kept", "life_after_recovery", "expiry after the recovery", BY_NAME},
    {"majority.disaster", "restored_in", "a restore takes", BY_NAME},
    {"majority.disaster", "restore_time", "a restore takes", BY_NAME},
    {"partition.majority-side", "latency_p99", "99 % of replies within", BY_NAME},
    {"partition.majority-side", "median_latency", "half the replies within", BY_NAME},
    {"partition.minority-side", "step_down_time", "steps down after", BY_NAME},
    {"partition.heal", "caught_up_after", "caught up after", BY_NAME},
    {"partition.heal", "catch_up_time", "caught up after", BY_NAME},
    {"partition.shapes", "longest_gap", "commits stop for at most", BY_NAME},
    {"partition.shapes", "writable_of_2+2", "writable in an even split", "member"},
    {"bootstrap.all", "serving_after", "first write after", BY_NAME},
    {"bootstrap.all", "quorum_to_write", "first write after", BY_NAME},
    {"bootstrap.anew", "second_started_to_first_write", "first write after", BY_NAME},
    {"bootstrap.anew", "restart_to_write", "first write after", BY_NAME},
    {"bootstrap.hazard", "removed_to_exit", "a removed member exits after", BY_NAME},
    {"bootstrap.hazard", "acknowledged_writes_lost", "acknowledged but lost", "write"},
    {"bootstrap.costlier", "costlier", "does repairing cost more?", truth},
    {"bootstrap.costlier", "repair_over_restart", "repair time to restart time", times},
    {"backup.always", "backup_bytes", "size of a backup", BY_NAME},
    {"backup.always", "revisions_lost", "missing from the backup", "revision"},
    {"several.at-once", "recovery_time", "service resumes after", BY_NAME},
    {"disk.slow-leader", "election_time", "a new leader after", BY_NAME},
    {"disk.slow-leader", "replaced_after", "a new leader after", BY_NAME},
    {"disk.slow-follower", "latency_p99_during", "99 % of replies within", BY_NAME},
    {"disk.slow-follower", "median_latency", "half the replies within", BY_NAME},
};

static const struct figure *find(const char *claim, const char *metric)
{
    for (size_t i = 0; i < sizeof figures / sizeof figures[0]; i++) {
        if (strcmp(figures[i].claim, claim) == 0 && strcmp(figures[i].metric, metric) == 0) {
            return &figures[i];
        }
    }
    return NULL;
}

const char *campaign_figure_label(const char *claim, const char *metric, char *out, size_t size)
{
    const struct figure *figure = find(claim, metric);
    (void)snprintf(out, size, "%s", figure ? figure->label : metric);
    for (char *at = out; (at = strchr(at, '_'));) {
        *at = ' ';
    }
    return out;
}

const char *campaign_figure_text(const char *claim, const struct campaign_metric *metric, double value,
                                 char out[CAMPAIGN_VALUE_TEXT_MAX])
{
    const struct figure *figure = metric->declared.has_unit ? NULL : find(claim, metric->name);
    const char *unit = figure ? figure->unit : BY_NAME;
    if (unit == BY_NAME) {
        return campaign_value_text(metric->name, &metric->declared, value, out);
    }
    if (unit == share) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.4g %%", 100 * value);
    } else if (unit == times) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.3g×", value);
    } else if (unit == truth) {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%s", value != 0 ? "yes" : "no");
    } else {
        (void)snprintf(out, CAMPAIGN_VALUE_TEXT_MAX, "%.6g %s%s", value, unit, value == 1 ? "" : "s");
    }
    return out;
}
