/* Reads every replica after the cluster has recovered.
 *
 * A round asks one member after the other, because a driver may have to make each the leader first. A replica may
 * still be catching up, so the reads of a round enter the history only if they are complete and equal, or if the
 * round began after a grace period. A queue is drained instead, and each of its dequeues is recorded.
 *
 * A healthy member may fail a read now and then. Such reads are repeated, and the member has failed the round only
 * once it answers none. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "sim/check/workloads/state.h"

#include <assert.h>
#include <stdlib.h>

enum { GRACE_ELECTIONS = 10, DEQUEUES_AT_ONCE = 8, STALLS_MAX = 3 };

static uint64_t bit_of(uint32_t member)
{
    return UINT64_C(1) << (member - 1);
}

void check_workload_read_returned(struct check_workloads *workloads, struct workload_call *call,
                                  uint32_t member, enum check_txn_outcome outcome, uint64_t now)
{
    enum check_workload kind = call->function->workload;
    struct workload_reads *reads = &workloads->all[kind].reads;
    reads->has_answered |= outcome == CHECK_TXN_OK;
    reads->has_timed_out |= outcome == CHECK_TXN_UNKNOWN;
    if (kind == CHECK_QUEUES) {
        uint64_t key = (uint64_t)check_workload_steps(workloads, call).at->key;
        if (json_is_null(call->result) && check_table_find(&reads->emptied, key) == CHECK_TABLE_NONE) {
            check_table_add(&reads->emptied, key, 0);
        }
        check_workload_complete(workloads, call, member, outcome, now);
        if (outcome == CHECK_TXN_UNKNOWN && workloads->all[kind].value_count > 0) {
            reads->failed |= bit_of(call->member); /* It may hold a message that will be delivered again. */
        }
    } else if (outcome == CHECK_TXN_OK) {
        struct workload_call *held = check_workload_push(&reads->held);
        *held = *call;
        held->returned_ns = now;
        held->server = member != 0 ? member : call->member;
        call->arguments = call->result = NULL;
    } else {
        *check_workload_push(&reads->unanswered) = *call;
        call->arguments = NULL;
    }
}

static void send_read(const struct check_final_reader *reader, enum check_workload kind, uint32_t member,
                      const json_t *arguments)
{
    char *text = json_dumps(arguments, JSON_COMPACT);
    const struct wire_request request = {.kind = WIRE_OPERATION,
                                         .operation = {base_bytes_of(check_workload_kinds[kind].read),
                                                       base_bytes_of(text)}};
    reader->send(reader->context, 0, member, &request);
    free(text);
}

static void read_member(struct check_workloads *workloads, enum check_workload kind,
                        const struct check_final_reader *reader)
{
    struct workload *workload = &workloads->all[kind];
    const struct workload_kind *own = &check_workload_kinds[kind];
    for (uint32_t first = 0; first < workload->key_count; first += own->keys_per_read) {
        uint32_t left = workload->key_count - first;
        json_t *value = check_workload_read_value(kind, workload->keys + first,
                                                  left < own->keys_per_read ? left : own->keys_per_read);
        json_t *arguments = json_pack("[o,{s:b,s:O*}]", value, "final", 1, "isolation", workload->isolation);
        for (uint32_t i = 0; i < (kind == CHECK_QUEUES ? DEQUEUES_AT_ONCE : 1); i++) {
            send_read(reader, kind, workload->reads.member, arguments);
        }
        json_decref(arguments);
    }
}

/* Does every member that answered have all expected values, and the same contents as the others? */
static bool is_converged(struct check_workloads *workloads, enum check_workload kind, uint64_t members)
{
    const struct workload *workload = &workloads->all[kind];
    uint64_t hashes[RAFT_MEMBERS_MAX + 1] = {0};
    uint32_t counts[RAFT_MEMBERS_MAX + 1] = {0};
    for (uint32_t slot = 0; slot < workload->reads.held.count; slot++) {
        const struct workload_call *call = &workload->reads.held.at[slot];
        struct workload_steps steps = check_workload_steps(workloads, call);
        for (const struct check_step *step = steps.at; step < steps.at + steps.count; step++) {
            for (uint32_t i = 0; i < step->count; i++) {
                uint64_t place = step->offsets ? (uint64_t)step->offsets[i] : kind == CHECK_SETS ? 0 : i;
                uint64_t hash = base_hash_u64(base_hash_u64(0, (uint64_t)step->key), place);
                hashes[call->member] += base_hash_u64(hash, (uint64_t)step->values[i]);
                counts[call->member] += check_workload_expects(workload, step->key, step->values[i]);
            }
        }
    }
    bool is_same = true;
    for (uint32_t member = 1, first = 0; member <= RAFT_MEMBERS_MAX; member++) {
        if (members & bit_of(member)) {
            first = first != 0 ? first : member;
            is_same &= hashes[member] == hashes[first] && counts[member] == workload->value_count;
        }
    }
    return kind == CHECK_QUEUES ? workload->value_count == 0 : is_same;
}

/* The reads are recorded as concurrent, which orders them less than they were. */
static void record_round(struct check_workloads *workloads, enum check_workload kind, uint64_t now)
{
    struct workload_reads *reads = &workloads->all[kind].reads;
    for (uint32_t slot = 0; slot < reads->held.count; slot++) {
        check_workload_begin(workloads, &reads->held.at[slot], true);
    }
    for (uint32_t slot = 0; slot < reads->held.count; slot++) {
        const struct workload_call *call = &reads->held.at[slot];
        check_workload_complete(workloads, call, call->server, CHECK_TXN_OK, call->returned_ns);
        if (call->server != call->member && (slot == 0 || call[-1].member != call->member)) {
            check_limit(workloads->check, CHECK_LIMIT_EVIDENCE,
                        UINT64_C(1) << check_workload_kinds[kind].checker,
                        "the replica on m%u was not read, because another member answered its final reads",
                        (unsigned)call->member);
        }
    }
    workloads->all[kind].options.is_consumed = kind == CHECK_QUEUES && reads->failed == 0;
    reads->is_over = true;
    check_workload_check(workloads, kind, now, false);
}

static void end_round(struct check_workloads *workloads, enum check_workload kind, uint64_t now,
                      const struct check_final_reader *reader)
{
    struct check *check = workloads->check;
    struct workload_reads *reads = &workloads->all[kind].reads;
    uint64_t grace_ns = GRACE_ELECTIONS * check->extremes.election_ns;
    grace_ns = grace_ns < reader->limit_ns / 2 ? grace_ns : reader->limit_ns / 2;
    bool is_due = reads->round_ns - reads->began_ns >= grace_ns;
    bool is_good = is_converged(workloads, kind, reader->members & ~reads->failed);
    bool is_late = is_due && now - reads->began_ns > reader->limit_ns;
    bool is_whole = reads->failed == 0;
    if (is_late || (is_whole && (is_good || is_due)) || (!is_good && is_due && kind != CHECK_QUEUES)) {
        record_round(workloads, kind, now);
    }
    if (reads->is_over && !is_whole && !check->inconclusive) {
        (void)snprintf(workloads->inconclusive, sizeof workloads->inconclusive,
                       "m%d did not answer the final reads of the %s, so its replica is unchecked",
                       __builtin_ctzll(reads->failed) + 1, check_workload_kinds[kind].name);
        check->inconclusive = workloads->inconclusive;
    }
    check_workload_drop_calls(&reads->held);
}

/* Sends the next batch to the current member. Returns false if it has been read, or has failed. */
static bool continue_member(struct check_workloads *workloads, enum check_workload kind, uint64_t now,
                            const struct check_final_reader *reader)
{
    struct workload *workload = &workloads->all[kind];
    struct workload_reads *reads = &workload->reads;
    struct workload_calls unanswered = reads->unanswered;
    bool is_done = kind == CHECK_QUEUES ? reads->emptied.count == workload->key_count : unanswered.count == 0;
    reads->stalls = reads->has_answered ? 0 : reads->stalls + 1;
    bool is_silent = reads->stalls == STALLS_MAX || (reads->stalls > 0 && reads->has_timed_out);
    bool is_late = now - reads->began_ns > reader->limit_ns;
    reads->unanswered = (struct workload_calls){0};
    reads->has_answered = reads->has_timed_out = false;
    if (!is_done && (is_silent || is_late)) {
        reads->failed |= bit_of(reads->member);
        is_done = true;
    }
    if (!is_done && kind == CHECK_QUEUES) {
        read_member(workloads, kind, reader);
    }
    for (uint32_t slot = 0; !is_done && slot < unanswered.count; slot++) {
        send_read(reader, kind, reads->member, unanswered.at[slot].arguments);
    }
    check_workload_drop_calls(&unanswered);
    return !is_done;
}

/* Returns false once the workload has been read. */
static bool continue_reads(struct check_workloads *workloads, enum check_workload kind, uint64_t now,
                           const struct check_final_reader *reader, bool may_begin_round)
{
    struct workload *workload = &workloads->all[kind];
    struct workload_reads *reads = &workload->reads;
    if (!reads->has_begun) {
        reads->has_begun = true;
        reads->began_ns = now;
    }
    if (reads->member == 0 && !may_begin_round) {
        return true;
    }
    if (reads->member == 0) {
        reads->round_ns = now;
        reads->failed = 0;
    }
    if (reads->member != 0 && continue_member(workloads, kind, now, reader)) {
        return true;
    }
    do {
        reads->member++;
    } while (reads->member <= RAFT_MEMBERS_MAX && !(reader->members & bit_of(reads->member)));
    reads->stalls = 0;
    check_table_reset(&reads->emptied);
    if (reads->member <= RAFT_MEMBERS_MAX) {
        read_member(workloads, kind, reader);
        return true;
    }
    reads->member = 0;
    end_round(workloads, kind, now, reader);
    return !reads->is_over;
}

bool check_operations_read(struct check *check, uint64_t now, const struct check_final_reader *reader,
                           bool may_begin_round)
{
    struct check_workloads *workloads = check->workloads;
    for (int i = 0; workloads && reader->members != 0 && i < CHECK_WORKLOAD_COUNT; i++) {
        enum check_workload kind = (enum check_workload)i;
        const struct workload *workload = &workloads->all[kind];
        if (workload->key_count > 0 && !workload->reads.is_over &&
            check_workload_is_checked(workloads, kind) &&
            continue_reads(workloads, kind, now, reader, may_begin_round)) {
            return true;
        }
    }
    return false;
}
