/* Checks a workload's history during a run, and reports its anomalies. The class of an anomaly is the rule of its
 * finding.
 *
 * Every check reads the history from its start, and so finds earlier anomalies again. A run continues after a
 * known finding, so `known_classes` ensures that each class is reported once.
 *
 * An early check may have too little to go on; only the last one withholds the verdict for that. A workload that
 * had nothing to check, or whose final reads did not finish, makes the run inconclusive. If the scenario has
 * declared that it exceeds the cluster's fault tolerance, the report lists the gap instead. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/finding.h"
#include "sim/check/generations.h"
#include "sim/check/signature.h"
#include "sim/check/workloads/state.h"

#include <assert.h>
#include <inttypes.h>

enum { PARTIES_MAX = 16 };

static_assert(CHECK_ANOMALY_COUNT <= 64, "known_classes has a bit for each class");

/* Data that a scenario gives up on purpose would look like any anomaly. */
enum check_exemption check_workload_exemption(const struct check *check, enum check_workload workload)
{
    if (!((check->plan.running & ~check->muted) >> check_workload_kinds[workload].checker & 1)) {
        return CHECK_EXEMPT_DISABLED;
    }
    for (uint32_t number = 0; check->options.is_lossy && number < check->member_capacity; number++) {
        if (check->members[number] && check->members[number]->incarnation > 1) {
            return CHECK_EXEMPT_DATA_LOSS;
        }
    }
    bool is_restored = check->generations && check->generations->newest > 0;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        is_restored |= check->clusters[slot]->parent != NULL;
    }
    return is_restored ? CHECK_EXEMPT_NEW_HISTORY : CHECK_EXEMPT_NONE;
}

bool check_workload_is_checked(const struct check_workloads *workloads, enum check_workload workload)
{
    struct check *check = workloads->check;
    uint64_t checker = UINT64_C(1) << check_workload_kinds[workload].checker;
    if (!workloads->all[workload].txns || check->is_violated) {
        return false;
    }
    enum check_exemption exemption = check_workload_exemption(check, workload);
    if (exemption == CHECK_EXEMPT_DATA_LOSS) {
        check_limit(check, CHECK_LIMIT_EVIDENCE, checker,
                    "the scenario permits data loss, so operations after a restart are unchecked");
    } else if (exemption == CHECK_EXEMPT_NEW_HISTORY) {
        check_limit(check, CHECK_LIMIT_EVIDENCE, checker,
                    "a restore or forced restart began a new history, whose operations are unchecked");
    }
    return exemption == CHECK_EXEMPT_NONE;
}

static void keep_lines(struct check_workloads *workloads, const struct workload *workload,
                       const struct check_anomaly *anomaly)
{
    static const char *const outcomes[] = {
        [CHECK_TXN_UNKNOWN] = " (outcome unknown)", [CHECK_TXN_OK] = "", [CHECK_TXN_FAILED] = " (failed)"};
    uint32_t count = anomaly->party_count < PARTIES_MAX ? anomaly->party_count : PARTIES_MAX;
    workloads->lines = check_resize(workloads->lines, 2 * (size_t)PARTIES_MAX, sizeof *workloads->lines);
    workloads->line_count = workloads->lines_taken = 0;
    for (uint32_t i = 0; i < (anomaly->is_cycle ? 2 * count : count); i++) {
        const struct check_party *party = &anomaly->parties[i % count];
        const struct check_party *next = &anomaly->parties[(i % count + 1) % anomaly->party_count];
        struct check_anomaly_line *line = &workloads->lines[workloads->line_count++];
        *line = (struct check_anomaly_line){.call = party->id,
                                            .client = workload->ends[party->slot].client,
                                            .party = i % count + 1,
                                            .is_edge = i >= count};
        if (line->is_edge) {
            (void)snprintf(line->text, sizeof line->text, "T%" PRIu64 " → T%" PRIu64 " (%s): %s", party->id,
                           next->id, party->label, party->reason);
        } else {
            (void)snprintf(line->text, sizeof line->text, "T%" PRIu64 "%s%s: %s%s", party->id,
                           party->member[0] ? " on " : "", party->member, party->steps,
                           outcomes[party->outcome]);
        }
    }
}

static void add_party(struct check_finding *finding, const struct workload *workload,
                      const struct check_party *party)
{
    struct check_witness operation = {.client = workload->ends[party->slot].client,
                                      .member = workload->ends[party->slot].member,
                                      .sent_ns = party->invoked_ns,
                                      .outcome = party->outcome,
                                      .text = party->steps,
                                      .id = party->id,
                                      .edge = party->edge};
    if (party->outcome != CHECK_TXN_UNKNOWN) {
        operation.returned_ns = party->completed_ns;
    }
    if (party->edge != CHECK_EDGE_NONE) {
        operation.label = party->label;
        operation.reason = party->reason;
    }
    check_finding_witness(finding, operation);
}

static void report(struct check_workloads *workloads, enum check_workload kind,
                   const struct check_anomaly *anomaly, uint64_t now)
{
    struct check *check = workloads->check;
    struct workload *workload = &workloads->all[kind];
    bool is_first = !check_first_known(check);
    uint32_t client = anomaly->party_count > 0 ? workload->ends[anomaly->parties[0].slot].client : 0;
    const char *rule = check_anomaly_name(anomaly->kind);
    struct check_finding *finding = check_finding_new(check_workload_kinds[kind].checker, now, client, rule);
    finding->detail = check_finding_text(finding, "%s", anomaly->message + strlen(rule));
    for (uint32_t i = 0; i < anomaly->party_count + anomaly->observer_count; i++) {
        add_party(finding, workload, &anomaly->parties[i]);
    }
    for (uint32_t i = 0; i < anomaly->key_count; i++) {
        check_finding_bytes(finding, "keys", CHECK_OPERAND_TEXT,
                            base_bytes_of(check_finding_text(finding, "%" PRId64, anomaly->keys[i])));
    }
    if (check->damage[0] != '\0') {
        check_finding_note(finding, "%s", check->damage);
    }
    check_report(check, finding);
    workload->known_classes |= UINT64_C(1) << anomaly->kind; /* Otherwise the run ends here. */
    if (check->is_violated || is_first) {
        workloads->violated = workload;
        keep_lines(workloads, workload, anomaly);
    }
}

static void withhold_verdict(struct check_workloads *workloads, enum check_workload kind, const char *why)
{
    struct check *check = workloads->check;
    (void)snprintf(workloads->inconclusive, sizeof workloads->inconclusive,
                   "the %s checker had nothing to check: %s",
                   check_info(check_workload_kinds[kind].checker)->name, why);
    check->inconclusive = workloads->inconclusive;
}

void check_workload_check(struct check_workloads *workloads, enum check_workload kind, uint64_t now,
                          bool is_last)
{
    struct check *check = workloads->check;
    struct workload *workload = &workloads->all[kind];
    uint64_t checker = UINT64_C(1) << check_workload_kinds[kind].checker;
    workload->checked_count = workload->completed_count;
    if (!check_workload_is_checked(workloads, kind)) {
        return;
    }
    struct check_anomalies found = check_txns_check(workload->txns, &workload->options);
    for (uint32_t i = 0; i < found.count && !check->is_violated; i++) {
        if (!found.all[i].is_allowed && !(workload->known_classes >> found.all[i].kind & 1)) {
            report(workloads, kind, &found.all[i], now);
        }
    }
    bool is_undecided =
        found.verdict == CHECK_TXN_NOT_JUDGED && found.evidence_count > 0; /* A search ran out. */
    if (found.verdict != CHECK_TXN_MALFORMED && !is_undecided) {
        uint32_t count = found.ok_count + found.failed_count;
        check_ledger_settle(check, CHECK_ACCOUNT_WORKLOADS, CHECK_EXEMPT_NONE,
                            count - workload->settled_count);
        workload->settled_count = count;
    }
    if (is_last && !check->inconclusive &&
        (found.verdict == CHECK_TXN_NOT_JUDGED || found.verdict == CHECK_TXN_MALFORMED)) {
        if (check->options.is_exceeded && found.verdict == CHECK_TXN_NOT_JUDGED) {
            check_limit(check, CHECK_LIMIT_EVIDENCE, checker, "%s", found.why);
        } else {
            withhold_verdict(workloads, kind, found.why);
        }
    } else if (is_last && found.why[0] != '\0') {
        check_limit(check, CHECK_LIMIT_EVIDENCE, checker, "%s", found.why);
    }
    if (is_last && found.is_exhausted && workload->known_classes != 0) {
        check_limit(check, CHECK_LIMIT_EVIDENCE, checker,
                    "the search for cycles besides the known ones ran out");
    }
    check_anomalies_release(&found);
}

/* No later operation will show whether a message that a queue has skipped is lost. */
static void check_whole(struct check_workloads *workloads, enum check_workload kind, uint64_t now,
                        bool is_last)
{
    struct workload *workload = &workloads->all[kind];
    workload->options.is_growing = false;
    workload->passed_count = workload->completed_count;
    check_workload_check(workloads, kind, now, is_last);
}

void check_operations_last_pass(struct check *check)
{
    for (int kind = 0; check->workloads && kind < CHECK_WORKLOAD_COUNT; kind++) {
        const struct workload *workload = &check->workloads->all[kind];
        if (workload->passed_count != workload->completed_count) {
            check_whole(check->workloads, (enum check_workload)kind, workload->completed_ns, false);
        }
    }
}

void check_operations_end(struct check *check, uint64_t now)
{
    struct check_workloads *workloads = check->workloads;
    if (!workloads || workloads->has_ended) {
        return;
    }
    workloads->has_ended = true;
    for (int i = 0; i < CHECK_WORKLOAD_COUNT; i++) {
        enum check_workload kind = (enum check_workload)i;
        check_whole(workloads, kind, now, true);
        if (workloads->all[kind].reads.is_over || workloads->all[kind].key_count == 0 ||
            !check_workload_is_checked(workloads, kind)) {
            continue;
        }
        if (check->options.is_exceeded) {
            check_limit(check, CHECK_LIMIT_EVIDENCE, UINT64_C(1) << check_workload_kinds[kind].checker,
                        "the scenario's tolerance waives the final reads");
        } else if (!check->inconclusive) {
            check->inconclusive = "the final reads were impossible, so lost writes are unchecked";
        }
    }
}

void check_operations_require_one_history(struct check *check)
{
    for (int i = 0; check->workloads && i < CHECK_WORKLOAD_COUNT && !check->inconclusive; i++) {
        enum check_workload kind = (enum check_workload)i;
        if (check->workloads->all[kind].txns &&
            check_workload_exemption(check, kind) == CHECK_EXEMPT_NEW_HISTORY) {
            check->inconclusive =
                "a workload's checker cannot follow a restore or forced restart; test that with "
                "keys, or turn the checker off";
        }
    }
}

bool check_operations_take_line(struct check *check, struct check_anomaly_line *out)
{
    struct check_workloads *workloads = check->workloads;
    if (!workloads || workloads->lines_taken == workloads->line_count) {
        return false;
    }
    *out = workloads->lines[workloads->lines_taken++];
    return true;
}
