/* Answers why a read has found an old value, no value, or a key that should be gone, by comparing the reply with the last
 * write that was acknowledged before the read was sent. Only the writes that the journal has are known, so a value is
 * attributed to a write only if its revision or its bytes match. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/diagnosis/journal.h"
#include "sim/world/trace/call_text.h"

enum { RANGE_KEYS_MAX = 2, MISSING_KEYS_MAX = 64 };

/* One key of a read. */
struct reading {
    const struct diagnosis_call *call;
    struct base_bytes key;
    const struct diagnosis_found *found; /* NULL if it was absent. */
};

bool diagnosis_range_has(struct base_bytes key, struct base_bytes range_end, struct base_bytes wanted)
{
    if (range_end.size == 0) {
        return base_bytes_equal(key, wanted);
    }

    bool is_endless = range_end.size == 1 && range_end.data[0] == 0;
    return base_bytes_compare(key, wanted) <= 0 && (is_endless || base_bytes_compare(wanted, range_end) < 0);
}

/* --- the writes of a key --- */

static const struct diagnosis_call *call_of(const struct diagnosis *diagnosis,
                                            const struct diagnosis_write *write)
{
    return &diagnosis->calls.items[write->call - 1];
}

static bool changes(const struct diagnosis_write *write, struct base_bytes key)
{
    return diagnosis_range_has(write->key, write->range_end, key);
}

/* The revision tells which of two concurrent writes is the later one. */
static bool comes_after(const struct diagnosis_call *call, const struct diagnosis_call *other)
{
    bool are_concurrent = call->sent_ns < other->returned_ns && other->sent_ns < call->returned_ns;
    if (are_concurrent && call->revision != other->revision) {
        return call->revision > other->revision;
    }
    return call->returned_ns >= other->returned_ns;
}

/* The last write that was acknowledged by then, of those before `end` in the journal; or NULL. */
static const struct diagnosis_write *last_write(const struct diagnosis *diagnosis, struct base_bytes key,
                                                uint64_t time_ns, const struct diagnosis_write *end)
{
    const struct diagnosis_write *last = NULL;
    for (const struct diagnosis_write *write = diagnosis->writes.items; write < end; write++) {
        const struct diagnosis_call *call = call_of(diagnosis, write);
        if (changes(write, key) && diagnosis_is_acknowledged(call, time_ns) &&
            (!last || comes_after(call, call_of(diagnosis, last)))) {
            last = write;
        }
    }
    return last;
}

static const struct diagnosis_write *end_of_writes(const struct diagnosis *diagnosis)
{
    return diagnosis->writes.items + diagnosis->writes.count;
}

/* The last put that was sent by then and may have written what was found; or NULL. */
static const struct diagnosis_write *find_writer(const struct diagnosis *diagnosis, struct reading reading)
{
    for (uint32_t slot = diagnosis->writes.count; slot-- > 0;) {
        const struct diagnosis_write *write = &diagnosis->writes.items[slot];
        const struct diagnosis_call *call = call_of(diagnosis, write);
        if (write->is_delete || !changes(write, reading.key) || call->sent_ns > reading.call->returned_ns) {
            continue;
        }

        bool can_compare = reading.call->read->has_values && !write->keeps_value;
        bool has_revision = reading.found->revision != 0 && !call->is_unknown;
        bool has_same_value = can_compare && write->value_hash == reading.found->value_hash;
        if (has_revision ? call->revision == reading.found->revision && (has_same_value || !can_compare)
                         : has_same_value) {
            return write;
        }
    }
    return NULL;
}

/* The put that gave the key the lease which this put leaves it with; or NULL. */
static const struct diagnosis_write *attaching_put(const struct diagnosis *diagnosis, struct base_bytes key,
                                                   const struct diagnosis_write *put)
{
    while (put && !put->is_delete && put->keeps_lease) {
        put = last_write(diagnosis, key, call_of(diagnosis, put)->sent_ns, put);
    }
    return put && !put->is_delete && put->lease != 0 ? put : NULL;
}

/* The last call since then that names the key, is no read, and has failed or is still open; or NULL. */
static const struct diagnosis_call *last_failed_write(const struct diagnosis *diagnosis,
                                                      struct reading reading, uint64_t since_ns)
{
    for (const struct diagnosis_call *call = reading.call;
         call-- > diagnosis->calls.items && call->sent_ns >= since_ns;) {
        if (call->may_write && call->origin != DIAGNOSIS_BY_PROGRAM &&
            base_bytes_equal(call->key, reading.key) &&
            !diagnosis_is_acknowledged(call, reading.call->returned_ns)) {
            return call;
        }
    }
    return NULL;
}

/* --- reasons --- */

static uint32_t add_write(struct diagnosis_inquiry *inquiry, uint32_t parent, enum diagnosis_kind kind,
                          struct reading reading, const struct diagnosis_write *write)
{
    const struct diagnosis_call *call = call_of(inquiry->journal, write);
    bool has_returned = diagnosis_is_acknowledged(call, inquiry->chain->time_ns);
    return diagnosis_add(inquiry, parent,
                         (struct diagnosis_reason){.kind = kind,
                                                   .machine = reading.call->member,
                                                   .line = call->line,
                                                   .from_ns =
                                                       has_returned ? call->returned_ns : call->sent_ns,
                                                   .lease = write->lease},
                         call->text);
}

static uint32_t add_key(struct diagnosis_inquiry *inquiry, uint32_t parent, struct diagnosis_reason reason,
                        struct reading reading)
{
    char key[SIM_CALL_TEXT];
    sim_quoted_text(reading.key, key);
    reason.machine = reading.call->member;
    return diagnosis_add(inquiry, parent, reason, key);
}

/* The member has answered without this write. */
static void explain_lack(struct diagnosis_inquiry *inquiry, uint32_t parent, struct reading reading,
                         const struct diagnosis_write *write)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_call *read = reading.call;
    uint32_t reason = add_write(inquiry, parent, DIAGNOSIS_LACKS, reading, write);
    if (reason == 0 || read->member == 0) {
        return;
    }

    const struct diagnosis_period since = {call_of(journal, write)->returned_ns, read->sent_ns};
    uint32_t first = inquiry->chain->count;
    uint32_t writer = call_of(journal, write)->member;
    bool has_other_writer =
        writer != 0 && diagnosis_are_of_different_clusters(journal, writer, read->member, since.from_ns);
    if (has_other_writer) {
        (void)diagnosis_explain_other_cluster(inquiry, reason, writer, read->member, since.from_ns);
    } else {
        (void)diagnosis_explain_lag(inquiry, reason, read->member, since);
    }
    bool is_known = inquiry->chain->count > first && !inquiry->chain->reasons[first].is_aside;
    if (read->is_local && !is_known) {
        (void)diagnosis_add(inquiry, reason,
                            (struct diagnosis_reason){.kind = DIAGNOSIS_LOCAL_READ, .machine = read->member},
                            NULL);
    }

    uint32_t leader = diagnosis_leader_at(journal, read->sent_ns);
    bool is_old_leader = diagnosis_state_at(journal, read->member, read->sent_ns)->role == RAFT_LEADER &&
                         leader != read->member &&
                         !diagnosis_are_of_different_clusters(journal, read->member, leader, read->sent_ns);
    if (!read->is_local && is_old_leader) {
        (void)diagnosis_explain_old_leader(inquiry, reason, read->member, read->sent_ns);
    }
    if (!read->is_local && is_old_leader && diagnosis_options(journal, read->member).read_lease) {
        (void)diagnosis_explain_setting(inquiry, reason, DIAGNOSIS_LEASE_READS, 0);
    }
}

/* --- a key that is absent --- */

/* When a read has last found the key, or else when the put was acknowledged. */
static uint64_t last_seen_ns(struct reading reading, const struct diagnosis_call *put)
{
    for (const struct diagnosis_call *call = reading.call; call-- > put;) {
        bool is_between = call->sent_ns >= put->returned_ns && call->returned_ns <= reading.call->sent_ns;
        for (uint32_t slot = 0; call->read && is_between && !call->is_local && slot < call->read->found_count;
             slot++) {
            if (base_bytes_equal(call->read->found[slot].key, reading.key)) {
                return call->sent_ns;
            }
        }
    }
    return put->returned_ns;
}

/* No correct server deletes a key with a lease that it no longer has, so this is an aside. */
static bool explain_former_lease(struct diagnosis_inquiry *inquiry, uint32_t parent, struct reading reading,
                                 const struct diagnosis_write *put)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_period vanished = {last_seen_ns(reading, call_of(journal, put)),
                                              reading.call->returned_ns};
    for (const struct diagnosis_write *earlier = put; earlier-- > journal->writes.items;) {
        if (earlier->lease == 0 || earlier->lease == put->lease || !changes(earlier, reading.key)) {
            continue;
        }
        uint64_t end_ns = diagnosis_lease_end_ns(journal, earlier->lease, vanished.to_ns);
        if (end_ns == DIAGNOSIS_NEVER || end_ns < vanished.from_ns) {
            continue;
        }

        uint32_t reason = add_key(inquiry, parent,
                                  (struct diagnosis_reason){.kind = DIAGNOSIS_FORMER_LEASE,
                                                            .lease = earlier->lease,
                                                            .from_ns = vanished.from_ns,
                                                            .to_ns = vanished.to_ns},
                                  reading);
        return reason == 0 || diagnosis_explain_lease_end(inquiry, reason, earlier->lease, vanished.to_ns);
    }
    return false;
}

/* A delete that was in flight during the read, or whose outcome is unknown; or NULL. */
static const struct diagnosis_call *find_open_delete(const struct diagnosis *diagnosis,
                                                     struct reading reading, const struct diagnosis_call *put)
{
    for (uint32_t slot = diagnosis->writes.count; slot-- > 0;) {
        const struct diagnosis_write *write = &diagnosis->writes.items[slot];
        const struct diagnosis_call *call = call_of(diagnosis, write);
        bool may_follow = call->returned_ns > put->sent_ns &&
                          (call->origin != DIAGNOSIS_BY_PROGRAM || call->sent_ns >= put->sent_ns);
        bool is_earlier = !call->is_unknown && call->revision != 0 && call->revision <= put->revision;
        if (write->is_delete && changes(write, reading.key) && may_follow && !is_earlier &&
            call->sent_ns <= reading.call->returned_ns) {
            return call;
        }
    }
    return NULL;
}

static void explain_vanished(struct diagnosis_inquiry *inquiry, uint32_t parent, struct reading reading,
                             const struct diagnosis_write *put)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_call *call = call_of(journal, put);
    const struct diagnosis_period since = {call->returned_ns, reading.call->returned_ns};
    const struct diagnosis_write *attached = attaching_put(journal, reading.key, put);
    if (attached && diagnosis_lease_end_ns(journal, attached->lease, since.to_ns) != DIAGNOSIS_NEVER) {
        uint32_t reason =
            add_key(inquiry, parent,
                    (struct diagnosis_reason){.kind = DIAGNOSIS_ATTACHED,
                                              .lease = attached->lease,
                                              .line = call_of(journal, attached)->line,
                                              .from_ns = call_of(journal, attached)->returned_ns},
                    reading);
        if (reason != 0) {
            (void)diagnosis_explain_lease_end(inquiry, reason, attached->lease, since.to_ns);
        }
        return;
    }

    if (diagnosis_explain_by_request(inquiry, parent, find_open_delete(journal, reading, call))) {
        return;
    }
    uint32_t reason = add_write(inquiry, parent, DIAGNOSIS_NOT_DELETED, reading, put);
    uint32_t member = reading.call->member;
    if (reason == 0 || explain_former_lease(inquiry, reason, reading, put) || member == 0 ||
        diagnosis_explain_restore(inquiry, reason, member, since)) {
        return;
    }

    uint32_t first = inquiry->chain->count;
    if (attached) { /* A driver's server does not show that it ends a lease too early. */
        (void)diagnosis_explain_lease_life(inquiry, reason, attached->lease, 0, since.to_ns);
    }
    for (uint32_t other = 1; other <= sim_member_count(journal->world); other++) {
        (void)diagnosis_explain_faults(inquiry, reason, other, SIM_HINDERS_DATA, SIM_DEGREE_DEGRADES, since);
    }
    if (inquiry->chain->count == first) {
        (void)diagnosis_explain_lag(inquiry, reason, member, since);
    }
    diagnosis_mark_asides(inquiry, reason, first);
}

static bool explain_absent(struct diagnosis_inquiry *inquiry, uint32_t parent, struct reading reading)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_write *last =
        last_write(journal, reading.key, reading.call->sent_ns, end_of_writes(journal));
    const struct diagnosis_call *call = last ? call_of(journal, last) : NULL;
    bool is_behind =
        last && !last->is_delete && reading.call->revision != 0 && reading.call->revision < call->revision;
    if (is_behind) {
        explain_lack(inquiry, parent, reading, last);
        return true;
    }

    uint32_t reason =
        add_key(inquiry, parent,
                (struct diagnosis_reason){.kind = DIAGNOSIS_ABSENT, .from_ns = reading.call->returned_ns},
                reading);
    if (reason == 0) {
        return true;
    }

    if (last && !last->is_delete) {
        explain_vanished(inquiry, reason, reading, last);
        return true;
    }
    if (last) {
        (void)diagnosis_explain_by_request(inquiry, reason, call);
    }
    const struct diagnosis_call *failed = last_failed_write(journal, reading, last ? call->sent_ns : 0);
    if (failed) {
        (void)diagnosis_explain_failure(inquiry, reason, failed, reading.call->returned_ns);
    } else if (!last) {
        (void)add_key(inquiry, reason,
                      (struct diagnosis_reason){.kind = DIAGNOSIS_NEVER_PUT,
                                                .from_ns = reading.call->sent_ns},
                      reading);
    }
    return true;
}

/* --- a key that is there --- */

static bool explain_detachment(struct diagnosis_inquiry *inquiry, uint32_t parent, struct reading reading,
                               const struct diagnosis_write *put)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_write *detaching = put;
    for (const struct diagnosis_write *earlier = put; earlier && !earlier->is_delete;
         earlier = last_write(journal, reading.key, call_of(journal, earlier)->sent_ns, earlier)) {
        if (earlier->lease != 0 && earlier->lease != put->lease && !detaching->keeps_lease) {
            struct diagnosis_write shown = *detaching;
            shown.lease = earlier->lease;
            (void)add_write(inquiry, parent, DIAGNOSIS_DETACHED, reading, &shown);
            return true;
        }
        if (!earlier->keeps_lease) {
            detaching = earlier;
        }
    }
    return false;
}

static bool is_outdated(const struct diagnosis *diagnosis, struct reading reading,
                        const struct diagnosis_write *writer, const struct diagnosis_write *last)
{
    if (!last || writer == last) {
        return false;
    }

    const struct diagnosis_call *call = call_of(diagnosis, last);
    if (writer && call_of(diagnosis, writer)->sent_ns >= call->returned_ns) {
        return false; /* After a restore, a later write has a lower revision. */
    }
    if (reading.found->revision != 0 && call->revision != 0) {
        return reading.found->revision < call->revision;
    }
    return writer && diagnosis_is_acknowledged(call_of(diagnosis, writer), call->sent_ns);
}

static bool explain_present(struct diagnosis_inquiry *inquiry, uint32_t parent, struct reading reading)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_call *read = reading.call;
    const struct diagnosis_write *last =
        last_write(journal, reading.key, read->sent_ns, end_of_writes(journal));
    const struct diagnosis_write *writer = find_writer(journal, reading);
    if (is_outdated(journal, reading, writer, last)) {
        explain_lack(inquiry, parent, reading, last);
        return true;
    }
    if (!writer) {
        return false;
    }

    uint32_t reason = add_write(inquiry, parent, DIAGNOSIS_PRESENT, reading, writer);
    if (reason == 0) {
        return true;
    }

    const struct diagnosis_call *put = call_of(journal, writer);
    const struct diagnosis_call *failed = last_failed_write(journal, reading, put->sent_ns);
    if (failed) { /* The failed write may be the put itself, which has taken effect anyway. */
        (void)diagnosis_explain_failure(inquiry, reason, failed, read->returned_ns);
    }

    (void)diagnosis_explain_unlocked_write(inquiry, reason, put);

    const struct diagnosis_write *attached = attaching_put(journal, reading.key, writer);
    if (attached) {
        (void)diagnosis_explain_lease_life(inquiry, reason, attached->lease, read->member, read->sent_ns);
    } else {
        (void)explain_detachment(inquiry, reason, reading, writer);
    }
    return true;
}

/* --- a read --- */

static const struct diagnosis_found *find_key(const struct diagnosis_read *read, struct base_bytes key)
{
    for (uint32_t slot = 0; slot < read->found_count; slot++) {
        if (base_bytes_equal(read->found[slot].key, key)) {
            return &read->found[slot];
        }
    }
    return NULL;
}

/* Explains the last key that was put and is missing, or else those that are old or have a lease. A key that a client has
 * deleted is seldom what a read of a range was about, so it counts only as the last resort. */
static bool explain_range(struct diagnosis_inquiry *inquiry, uint32_t parent,
                          const struct diagnosis_call *call)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_read *read = call->read;
    uint32_t missing_count = 0;
    for (uint32_t slot = journal->writes.count; read->is_whole && slot-- > 0;) {
        const struct diagnosis_write *write = &journal->writes.items[slot];
        if (write->is_delete || !diagnosis_is_acknowledged(call_of(journal, write), call->sent_ns) ||
            !diagnosis_range_has(read->key, read->range_end, write->key) || find_key(read, write->key)) {
            continue;
        }

        if (++missing_count > MISSING_KEYS_MAX) {
            break;
        }
        if (inquiry->is_last_resort ||
            !last_write(journal, write->key, call->sent_ns, end_of_writes(journal))->is_delete) {
            return explain_absent(inquiry, parent, (struct reading){call, write->key, NULL});
        }
    }

    uint32_t count = 0;
    for (uint32_t slot = 0; slot < read->found_count && count < RANGE_KEYS_MAX; slot++) {
        const struct reading reading = {call, read->found[slot].key, &read->found[slot]};
        const struct diagnosis_write *last =
            last_write(journal, reading.key, call->sent_ns, end_of_writes(journal));
        if (reading.found->lease != 0 || is_outdated(journal, reading, find_writer(journal, reading), last)) {
            count += explain_present(inquiry, parent, reading);
        }
    }
    return count > 0;
}

/* The comparison has seen what the last write left, unless the key's lease has ended since. */
static bool explain_comparison(struct diagnosis_inquiry *inquiry, uint32_t parent,
                               const struct diagnosis_call *call)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct reading reading = {call, call->key, NULL};
    const struct diagnosis_write *last =
        last_write(journal, call->key, call->sent_ns, end_of_writes(journal));
    if (!last) {
        return false;
    }

    uint32_t reason = add_write(inquiry, parent, DIAGNOSIS_LAST_WRITE, reading, last);
    const struct diagnosis_write *attached = attaching_put(journal, call->key, last);
    const struct diagnosis_call *failed =
        last_failed_write(journal, reading, call_of(journal, last)->sent_ns);
    if (reason != 0 && failed) {
        (void)diagnosis_explain_failure(inquiry, reason, failed, call->returned_ns);
    }
    if (reason != 0 && attached) {
        (void)diagnosis_explain_lease(inquiry, reason, attached->lease, call->returned_ns);
    }
    return true;
}

bool diagnosis_explain_unchanged(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                 const struct diagnosis_call *watch, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_write *last = NULL;
    for (const struct diagnosis_write *write = journal->writes.items; write < end_of_writes(journal);
         write++) {
        if (diagnosis_range_has(watch->read->key, watch->read->range_end, write->key) &&
            diagnosis_is_acknowledged(call_of(journal, write), time_ns)) {
            last = write;
        }
    }
    if (journal->lacks_calls) {
        return false;
    }

    const struct reading reading = {watch, last ? last->key : watch->key, NULL};
    const struct diagnosis_call *failed =
        last_failed_write(journal, reading, last ? call_of(journal, last)->sent_ns : 0);
    if (failed) {
        return diagnosis_explain_failure(inquiry, parent, failed, time_ns);
    }
    if (!last && watch->read->range_end.size == 0) {
        const struct diagnosis_reason unwritten = {.kind = DIAGNOSIS_NEVER_PUT, .from_ns = time_ns};
        (void)add_key(inquiry, parent, unwritten, reading);
        return true;
    }
    if (!last || (watch->asked_revision > 0 && call_of(journal, last)->revision >= watch->asked_revision)) {
        return false;
    }

    uint32_t reason = add_write(inquiry, parent, DIAGNOSIS_UNCHANGED, reading, last);
    const struct diagnosis_write *attached = attaching_put(journal, last->key, last);
    if (reason != 0 && attached) {
        (void)diagnosis_explain_lease_life(inquiry, reason, attached->lease, watch->member, time_ns);
    } else if (reason != 0 && !last->is_delete) {
        (void)explain_detachment(inquiry, reason, reading, last);
    }
    return true;
}

bool diagnosis_explain_read(struct diagnosis_inquiry *inquiry, uint32_t parent,
                            const struct diagnosis_call *call)
{
    if (inquiry->journal->lacks_calls || call->origin == DIAGNOSIS_BY_WATCHER) {
        return false;
    }
    if (call->has_failed_comparison) {
        return explain_comparison(inquiry, parent, call);
    }
    if (!call->read) {
        return false;
    }
    if (call->read->range_end.size > 0) {
        return explain_range(inquiry, parent, call);
    }

    const struct reading reading = {call, call->read->key, find_key(call->read, call->read->key)};
    if (reading.found) {
        return explain_present(inquiry, parent, reading);
    }
    return call->read->is_whole && explain_absent(inquiry, parent, reading);
}
