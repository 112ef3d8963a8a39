/* Checks a workload's history, and reports its anomalies. A message starts with the class, which so becomes the
 * signature. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/generations.h"
#include "sim/check/signature.h"
#include "sim/check/workloads/state.h"

#include <assert.h>
#include <inttypes.h>

enum { PARTIES_MAX = 16 };

static_assert(CHECK_ANOMALY_COUNT <= 64, "known_classes has a bit for each class");

/* Data that a scenario gives up on purpose would look like any anomaly. */
static const char *why_unchecked(const struct check *check)
{
    for (uint32_t number = 0; check->options.is_lossy && number < check->member_capacity; number++) {
        if (check->members[number] && check->members[number]->incarnation > 1) {
            return "the scenario permits data loss, so operations after a restart are unchecked";
        }
    }
    bool is_restored = check->generations && check->generations->newest > 0;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        is_restored |= check->clusters[slot]->parent != NULL;
    }
    return is_restored ? "a restore or forced restart began a new history, whose operations are unchecked"
                       : NULL;
}

bool check_workload_is_checked(const struct check_workloads *workloads, enum check_workload workload)
{
    struct check *check = workloads->check;
    uint64_t checker = UINT64_C(1) << check_workload_kinds[workload].checker;
    if (!workloads->all[workload].txns || check->is_violated ||
        !(check->plan.running & ~check->muted & checker)) {
        return false;
    }
    if (why_unchecked(check)) {
        check_limit(check, CHECK_LIMIT_EVIDENCE, checker, "%s", why_unchecked(check));
    }
    return !why_unchecked(check);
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
                                            .client = workload->clients[party->slot],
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

static void report(struct check_workloads *workloads, enum check_workload kind,
                   const struct check_anomaly *anomaly, uint64_t now)
{
    struct check *check = workloads->check;
    struct workload *workload = &workloads->all[kind];
    bool is_first = !check_first_known(check);
    uint32_t client = anomaly->party_count > 0 ? workload->clients[anomaly->parties[0].slot] : 0;
    int room = (int)(sizeof check->violation.sentence - sizeof "…; note: " - strlen(check->damage));
    bool is_cut = strlen(anomaly->message) > (size_t)room;
    while (is_cut && anomaly->message[room] != ' ' && room > 0) {
        room--;
    }
    check_violate(check, check_workload_kinds[kind].checker, now, client, "%.*s%s%s%s", room,
                  anomaly->message, is_cut ? "…" : "", check->damage[0] ? "; note: " : "", check->damage);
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
                   "the %s" CHECK_NOTHING_TO_CHECK "%s", check_info(check_workload_kinds[kind].checker)->name,
                   why);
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

void check_operations_end(struct check *check, uint64_t now)
{
    struct check_workloads *workloads = check->workloads;
    if (!workloads || workloads->has_ended) {
        return;
    }
    workloads->has_ended = true;
    for (int i = 0; i < CHECK_WORKLOAD_COUNT; i++) {
        enum check_workload kind = (enum check_workload)i;
        check_workload_check(workloads, kind, now, true);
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

bool check_operations_take_line(struct check *check, struct check_anomaly_line *out)
{
    struct check_workloads *workloads = check->workloads;
    if (!workloads || workloads->lines_taken == workloads->line_count) {
        return false;
    }
    *out = workloads->lines[workloads->lines_taken++];
    return true;
}
