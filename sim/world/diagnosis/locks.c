/* Keeps who has asked for each lock of cli:lock or cli:elect, and answers who holds it and how the last holder lost it.
 * A client's key stands from its request until it is deleted or its lease ends. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/world/diagnosis/journal.h"
#include "sim/world/trace/call_text.h"

#include <assert.h>

enum { EXAMINED_LOCKS_MAX = 512 };

/* --- recording --- */

static struct diagnosis_lock *lock_at(const struct diagnosis *diagnosis, uint32_t lock)
{
    assert(lock >= 1 && lock <= diagnosis->locks.count);
    return &diagnosis->locks.items[lock - 1];
}

uint32_t diagnosis_begin_lock(struct diagnosis *diagnosis, uint32_t client, struct base_bytes name,
                              uint32_t line)
{
    if (!diagnosis_has_room(diagnosis, diagnosis->locks.count)) {
        return 0;
    }

    const struct diagnosis_lock lock = {.name = base_arena_copy(&diagnosis->arena, name),
                                        .client = client,
                                        .line = line,
                                        .asked_ns = sim_world_now(diagnosis->world),
                                        .ended_ns = DIAGNOSIS_NEVER};
    diagnosis->locks.items =
        sim_grow(diagnosis->locks.items, &diagnosis->locks.capacity, diagnosis->locks.count + 1, sizeof lock);
    diagnosis->locks.items[diagnosis->locks.count++] = lock;
    return diagnosis->locks.count;
}

void diagnosis_queue_lock(struct diagnosis *diagnosis, uint32_t lock, int64_t lease)
{
    if (lock != 0 && lease != 0) {
        lock_at(diagnosis, lock)->lease = lease;
    }
}

void diagnosis_end_lock(struct diagnosis *diagnosis, uint32_t lock, bool is_taken)
{
    if (lock != 0) {
        lock_at(diagnosis, lock)->ended_ns = sim_world_now(diagnosis->world);
        lock_at(diagnosis, lock)->is_taken = is_taken;
    }
}

/* --- answering --- */

static bool is_below(struct base_bytes key, struct base_bytes name)
{
    return key.size > name.size && key.data[name.size] == '/' &&
           base_bytes_equal((struct base_bytes){key.data, name.size}, name);
}

/* The last acknowledged put or delete of the key that this attempt has in the lock's queue; or NULL. */
static const struct diagnosis_write *last_write_of(const struct diagnosis *diagnosis,
                                                   const struct diagnosis_lock *lock, uint64_t time_ns)
{
    struct base_bytes key = {0};
    const struct diagnosis_write *last = NULL;
    for (uint32_t slot = 0; slot < diagnosis->writes.count && lock->lease != 0; slot++) {
        const struct diagnosis_write *write = &diagnosis->writes.items[slot];
        const struct diagnosis_call *call = &diagnosis->calls.items[write->call - 1];
        if (!diagnosis_is_acknowledged(call, time_ns) || call->sent_ns < lock->asked_ns) {
            continue;
        }

        if (!last && !write->is_delete && write->lease == lock->lease && is_below(write->key, lock->name)) {
            key = write->key;
            last = write;
        } else if (last && diagnosis_range_has(write->key, write->range_end, key)) {
            last = write;
            if (write->is_delete) {
                break;
            }
        }
    }
    return last;
}

static bool has_key(const struct diagnosis *diagnosis, const struct diagnosis_lock *lock, uint64_t time_ns)
{
    const struct diagnosis_write *last = last_write_of(diagnosis, lock, time_ns);
    return last && !last->is_delete &&
           diagnosis_lease_end_ns(diagnosis, lock->lease, time_ns) == DIAGNOSIS_NEVER;
}

static uint32_t add_lock(struct diagnosis_inquiry *inquiry, uint32_t parent, enum diagnosis_kind kind,
                         const struct diagnosis_lock *lock)
{
    struct diagnosis_reason reason = {.kind = kind,
                                      .machine = lock->client,
                                      .line = lock->line,
                                      .lease = lock->lease,
                                      .from_ns = lock->ended_ns,
                                      .to_ns = diagnosis_end(inquiry, lock->ended_ns)};
    if (kind == DIAGNOSIS_LOCK_MISSED || kind == DIAGNOSIS_LOCK_QUEUED) {
        reason.from_ns = lock->asked_ns;
    }

    char name[SIM_CALL_TEXT];
    sim_quoted_text(lock->name, name);
    return diagnosis_add(inquiry, parent, reason, name);
}

/* The first failed request of the client in that time; or NULL. */
static const struct diagnosis_call *first_failure(const struct diagnosis *diagnosis, uint32_t client,
                                                  struct diagnosis_period period)
{
    const struct diagnosis_call *first = NULL;
    for (uint32_t slot = diagnosis->calls.count; slot-- > 0;) {
        const struct diagnosis_call *call = &diagnosis->calls.items[slot];
        bool is_within = period.from_ns <= call->sent_ns && call->sent_ns < period.to_ns;
        if (call->client == client && call->origin == DIAGNOSIS_BY_SCRIPT && is_within &&
            !diagnosis_is_acknowledged(call, period.to_ns)) {
            first = call;
        }
    }
    return first;
}

/* The earliest other attempt whose key is still there. */
static bool explain_holder(struct diagnosis_inquiry *inquiry, uint32_t parent,
                           const struct diagnosis_lock *waiter, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    for (const struct diagnosis_lock *lock = journal->locks.items;
         lock < journal->locks.items + journal->locks.count; lock++) {
        bool is_rival =
            lock != waiter && lock->lease != waiter->lease && base_bytes_equal(lock->name, waiter->name);
        bool is_holder = lock->is_taken && lock->ended_ns <= time_ns;
        if (!is_rival || (!is_holder && lock > waiter) || !has_key(journal, lock, time_ns)) {
            continue;
        }

        uint32_t reason =
            add_lock(inquiry, parent, is_holder ? DIAGNOSIS_LOCK_HELD : DIAGNOSIS_LOCK_QUEUED, lock);
        if (reason == 0) {
            return true;
        }

        const struct diagnosis_call *failed =
            first_failure(journal, lock->client, (struct diagnosis_period){lock->asked_ns, time_ns});
        if (failed && failed->may_write) { /* The delete that was to release the lock may have failed. */
            (void)diagnosis_explain_failure(inquiry, reason, failed, time_ns);
        }
        (void)diagnosis_explain_lease_life(inquiry, reason, lock->lease, 0, time_ns);

        uint32_t first = inquiry->chain->count;
        (void)diagnosis_explain_faults(inquiry, reason, lock->client, SIM_HINDERS_CPU, SIM_DEGREE_BLOCKS,
                                       (struct diagnosis_period){time_ns, time_ns});
        diagnosis_mark_asides(inquiry, reason, first);
        return true;
    }
    return false;
}

/* No later write has touched the key of this put, and its lease has not ended. */
static bool still_stands(const struct diagnosis *diagnosis, const struct diagnosis_write *put,
                         uint64_t time_ns)
{
    const struct diagnosis_write *end = diagnosis->writes.items + diagnosis->writes.count;
    for (const struct diagnosis_write *write = put + 1; write < end; write++) {
        bool is_sent = diagnosis->calls.items[write->call - 1].sent_ns <= time_ns;
        if (is_sent && diagnosis_range_has(write->key, write->range_end, put->key)) {
            return false;
        }
    }
    return put->lease == 0 || diagnosis_lease_end_ns(diagnosis, put->lease, time_ns) == DIAGNOSIS_NEVER;
}

/* A client waits for every older key below the lock's name, whichever client put it. */
static bool explain_foreign_key(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                const struct diagnosis_lock *waiter, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    for (uint32_t slot = 0; slot < journal->writes.count; slot++) {
        const struct diagnosis_write *write = &journal->writes.items[slot];
        const struct diagnosis_call *call = &journal->calls.items[write->call - 1];
        bool is_older = !write->is_delete && diagnosis_is_acknowledged(call, waiter->asked_ns);
        if (is_older && write->lease != waiter->lease && is_below(write->key, waiter->name) &&
            still_stands(journal, write, time_ns)) {
            const struct diagnosis_reason reason = {.kind = DIAGNOSIS_LOCK_BLOCKED,
                                                    .line = call->line,
                                                    .from_ns = call->returned_ns};
            char key[SIM_CALL_TEXT];
            sim_quoted_text(write->key, key);
            (void)diagnosis_add(inquiry, parent, reason, key);
            return true;
        }
    }
    return false;
}

/* The member that has taken this attempt's key, or 0. */
static uint32_t member_of_lock(const struct diagnosis *diagnosis, const struct diagnosis_lock *lock)
{
    const struct diagnosis_write *write = last_write_of(diagnosis, lock, lock->ended_ns);
    if (!write) {
        return 0;
    }
    return diagnosis->calls.items[write->call - 1].member;
}

/* The attempt that had got the lock before this one did; or NULL. */
static const struct diagnosis_lock *find_last_holder(const struct diagnosis *diagnosis,
                                                     const struct diagnosis_lock *taker)
{
    const struct diagnosis_lock *last = NULL;
    for (const struct diagnosis_lock *lock = diagnosis->locks.items;
         lock < diagnosis->locks.items + diagnosis->locks.count; lock++) {
        if (lock != taker && lock->is_taken && lock->ended_ns <= taker->ended_ns &&
            base_bytes_equal(lock->name, taker->name) && (!last || lock->ended_ns >= last->ended_ns)) {
            last = lock;
        }
    }
    return last;
}

static void explain_last_holder(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                const struct diagnosis_lock *taker)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_lock *last = find_last_holder(journal, taker);
    if (!last) {
        return;
    }

    /* The reply to a release may arrive after the next holder's. */
    const struct diagnosis_write *write = last_write_of(journal, last, inquiry->chain->time_ns);
    if (write && write->is_delete && journal->calls.items[write->call - 1].sent_ns <= taker->ended_ns &&
        diagnosis_lease_end_ns(journal, last->lease, journal->calls.items[write->call - 1].sent_ns) ==
            DIAGNOSIS_NEVER) {
        const struct diagnosis_call *call = &journal->calls.items[write->call - 1];
        (void)diagnosis_add(inquiry, parent,
                            (struct diagnosis_reason){.kind = DIAGNOSIS_LOCK_RELEASED,
                                                      .machine = last->client,
                                                      .peer = call->client,
                                                      .line = call->line,
                                                      .from_ns = call->returned_ns},
                            NULL);
        return;
    }

    uint32_t reason =
        add_lock(inquiry, parent, last->lease == taker->lease ? DIAGNOSIS_LOCK_SHARED : DIAGNOSIS_LOCK_LOST,
                 last);
    const struct diagnosis_period since = {last->ended_ns, taker->ended_ns};
    if (reason == 0 || last->lease == taker->lease ||
        diagnosis_explain_lease_end(inquiry, reason, last->lease, taker->ended_ns)) {
        return;
    }

    uint32_t own_member = member_of_lock(journal, taker);
    uint32_t other_member = member_of_lock(journal, last);
    if (own_member != 0 && other_member != 0 &&
        diagnosis_explain_other_cluster(inquiry, reason, own_member, other_member, taker->ended_ns)) {
        return;
    }
    for (uint32_t member = 1; member <= sim_member_count(journal->world); member++) {
        if (diagnosis_explain_restore(inquiry, reason, member, since)) {
            return;
        }
    }
}

bool diagnosis_explain_lock(struct diagnosis_inquiry *inquiry, const struct diagnosis_lock *lock)
{
    const struct diagnosis *journal = inquiry->journal;
    uint64_t time_ns = lock->ended_ns < inquiry->chain->time_ns ? lock->ended_ns : inquiry->chain->time_ns;
    if (journal->lacks_calls) {
        return false;
    }

    if (lock->is_taken && lock->ended_ns <= time_ns) {
        uint32_t reason = add_lock(inquiry, 0, DIAGNOSIS_LOCK_TAKEN, lock);
        if (reason != 0) {
            explain_last_holder(inquiry, reason, lock);
        }
        return true;
    }

    uint32_t reason = add_lock(inquiry, 0, DIAGNOSIS_LOCK_MISSED, lock);
    const struct diagnosis_call *failed =
        first_failure(journal, lock->client, (struct diagnosis_period){lock->asked_ns, time_ns});
    if (reason == 0 || (failed && diagnosis_explain_failure(inquiry, reason, failed, time_ns))) {
        return true;
    }
    if (!explain_holder(inquiry, reason, lock, time_ns) && lock->lease != 0 &&
        !explain_foreign_key(inquiry, reason, lock, time_ns)) {
        (void)diagnosis_explain_lease_end(inquiry, reason, lock->lease, time_ns);
    }
    return true;
}

/* --- a lock that was lost --- */

/* The holder's own client had deleted its key, or revoked its lease, by then. */
static bool is_released(const struct diagnosis *diagnosis, const struct diagnosis_lock *lock,
                        uint64_t time_ns)
{
    const struct diagnosis_write *write = last_write_of(diagnosis, lock, time_ns);
    if (write && write->is_delete) {
        return diagnosis->calls.items[write->call - 1].client == lock->client;
    }

    /* The next holder may hear of a release before the client that has asked for it does. */
    for (uint32_t slot = diagnosis->calls.count; slot-- > 0;) {
        const struct diagnosis_call *call = &diagnosis->calls.items[slot];
        if (call->sent_ns < lock->ended_ns) {
            break;
        }

        bool is_release =
            (call->kind == WIRE_LEASE_REVOKE && call->lease == lock->lease) ||
            (write && call->may_write && base_bytes_equal(call->key, write->key) && call->is_delete);
        if (is_release && call->client == lock->client && call->sent_ns <= time_ns) {
            return true;
        }
    }
    return false;
}

bool diagnosis_explain_lost_lock(struct diagnosis_inquiry *inquiry, const struct diagnosis_lock *named)
{
    const struct diagnosis *journal = inquiry->journal;
    uint64_t time_ns = inquiry->chain->time_ns;
    const struct diagnosis_lock *lapsed = NULL;
    uint32_t examined_count = 0;
    for (uint32_t slot = journal->locks.count;
         !journal->lacks_calls && slot-- > 0 && examined_count < EXAMINED_LOCKS_MAX;) {
        const struct diagnosis_lock *lock = &journal->locks.items[slot];
        if (!lock->is_taken || lock->ended_ns > time_ns ||
            (named && !base_bytes_equal(lock->name, named->name))) {
            continue;
        }

        examined_count++;
        const struct diagnosis_lock *last = find_last_holder(journal, lock);
        if (last && !is_released(journal, last, lock->ended_ns)) {
            return diagnosis_explain_lock(inquiry, lock);
        }
        if (!lapsed && !is_released(journal, lock, time_ns) &&
            diagnosis_lease_end_ns(journal, lock->lease, time_ns) != DIAGNOSIS_NEVER) {
            lapsed = lock;
        }
    }

    uint32_t reason = lapsed ? add_lock(inquiry, 0, DIAGNOSIS_LOCK_LAPSED, lapsed) : 0;
    return reason != 0 && diagnosis_explain_lease_end(inquiry, reason, lapsed->lease, time_ns);
}

bool diagnosis_explain_unlocked_write(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                      const struct diagnosis_call *write)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_lock *own = NULL;
    for (const struct diagnosis_lock *lock = journal->locks.items;
         lock < journal->locks.items + journal->locks.count; lock++) {
        if (lock->client == write->client && lock->is_taken && lock->ended_ns <= write->sent_ns) {
            own = lock;
        }
    }

    uint64_t time_ns = write->sent_ns;
    if (diagnosis_is_acknowledged(write, inquiry->chain->time_ns)) {
        time_ns = write->returned_ns;
    }
    if (!own || is_released(journal, own, time_ns) ||
        diagnosis_lease_end_ns(journal, own->lease, time_ns) == DIAGNOSIS_NEVER) {
        return false;
    }

    uint32_t reason = add_lock(inquiry, parent, DIAGNOSIS_LOCK_OUTLIVED, own);
    return reason == 0 || diagnosis_explain_lease_end(inquiry, reason, own->lease, time_ns);
}
