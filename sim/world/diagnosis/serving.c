/* The one list of the states in which a member cannot serve. Each state says which services it prevents, and has a
 * function that gives its reason if the member is in it. The list goes from the gravest state to the mildest.
 *
 * Two states need records of their own:
 *
 * - A member accepts no client until it has announced itself through the log. No event shows that, but it never goes
 *   back within an incarnation. So one look at the member, when a client fails to reach it, covers the time since its start.
 * - A real server's message about a snapshot only begins the transfer. The evidence that the snapshot has arrived is the
 *   member's acknowledgement of its last entry. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/world/diagnosis/journal.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"

/* --- recording --- */

void diagnosis_take_transfer(struct diagnosis *diagnosis, const struct sim_event *sent)
{
    const struct raft_message *message = sim_world_recorder(diagnosis->world)->message;
    bool is_to_member = sent->fields[0] >= 1 && sent->fields[0] <= SIM_MEMBERS_MAX;
    if (sent->fields[1] == RAFT_MSG_SNAP && is_to_member && message->snapshot) {
        struct diagnosis_member *receiver = &diagnosis->members[sent->fields[0]];
        if (diagnosis_has_room(diagnosis, receiver->transfers.count)) {
            receiver->transfers.items =
                sim_grow(receiver->transfers.items, &receiver->transfers.capacity,
                         receiver->transfers.count + 1, sizeof *receiver->transfers.items);
            receiver->transfers.items[receiver->transfers.count++] =
                (struct diagnosis_transfer){{sent->time_ns, DIAGNOSIS_NEVER},
                                            sent->machine,
                                            message->snapshot->index};
        }
    } else if (sent->fields[1] == RAFT_MSG_APP_RESP && !message->reject) {
        struct diagnosis_member *own = &diagnosis->members[sent->machine];
        for (uint32_t slot = 0; slot < own->transfers.count; slot++) {
            struct diagnosis_transfer *transfer = &own->transfers.items[slot];
            if (transfer->period.to_ns == DIAGNOSIS_NEVER && transfer->index <= message->index) {
                transfer->period.to_ns = sent->time_ns;
            }
        }
    }
}

static bool is_unannounced_now(const struct diagnosis *diagnosis, uint32_t member)
{
    if (!sim_world_can(diagnosis->world, SIM_CAN_ETCD)) {
        return false;
    }

    struct sim_member_view view;
    sim_member_view(diagnosis->world, member, false, &view);
    return view.alive && !view.ready;
}

void diagnosis_note_announcement(struct diagnosis *diagnosis, uint32_t member)
{
    struct diagnosis_member *own = &diagnosis->members[member];
    if (!is_unannounced_now(diagnosis, member) || !diagnosis_has_room(diagnosis, own->unannounced.count)) {
        return;
    }

    uint64_t now_ns = sim_world_now(diagnosis->world);
    uint64_t started_ns = diagnosis_state_at(diagnosis, member, now_ns)->started_ns;
    if (own->unannounced.count == 0 ||
        own->unannounced.items[own->unannounced.count - 1].from_ns != started_ns) {
        own->unannounced.items = sim_grow(own->unannounced.items, &own->unannounced.capacity,
                                          ++own->unannounced.count, sizeof *own->unannounced.items);
    }
    own->unannounced.items[own->unannounced.count - 1] = (struct diagnosis_period){started_ns, now_ns};
}

/* --- the states --- */

static bool explain_paused(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                           uint64_t time_ns)
{
    if (!diagnosis_state_at(inquiry->journal, member, time_ns)->is_paused) {
        return false;
    }

    (void)diagnosis_explain_faults(inquiry, parent, member, SIM_HINDERS_CPU, SIM_DEGREE_BLOCKS,
                                   (struct diagnosis_period){time_ns, time_ns});
    return true;
}

static const struct sim_fault_entry *find_pending_stop(const struct diagnosis *diagnosis, uint32_t member,
                                                       uint64_t time_ns)
{
    const struct diagnosis_state *state = diagnosis_state_at(diagnosis, member, time_ns);
    if (!state->is_up) {
        return NULL;
    }
    return diagnosis_find_stop(diagnosis, member, (struct diagnosis_period){state->started_ns, time_ns});
}

bool diagnosis_is_stopping(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns)
{
    return find_pending_stop(diagnosis, member, time_ns) != NULL;
}

static bool explain_stopping(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                             uint64_t time_ns)
{
    const struct sim_fault_entry *stop = find_pending_stop(inquiry->journal, member, time_ns);
    if (!stop) {
        return false;
    }

    uint64_t exit_ns = diagnosis_run_of(inquiry->journal, member, time_ns).to_ns;
    (void)diagnosis_add(inquiry, parent,
                        (struct diagnosis_reason){.kind = DIAGNOSIS_STOPPING,
                                                  .machine = member,
                                                  .line = stop->line,
                                                  .from_ns = stop->from_ns,
                                                  .to_ns = diagnosis_end(inquiry, exit_ns)},
                        NULL);
    return true;
}

static bool was_unannounced(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns)
{
    const struct diagnosis_member *own = &diagnosis->members[member];
    for (uint32_t slot = 0; slot < own->unannounced.count; slot++) {
        if (own->unannounced.items[slot].from_ns <= time_ns &&
            time_ns <= own->unannounced.items[slot].to_ns) {
            return true;
        }
    }

    bool is_same_incarnation = diagnosis_run_of(diagnosis, member, time_ns).to_ns == DIAGNOSIS_NEVER;
    return is_same_incarnation && is_unannounced_now(diagnosis, member);
}

/* Faultline sees a real server's announcement only at its next probe. So the reason stands only with a cause. */
static bool explain_unannounced(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                uint64_t time_ns)
{
    if (!was_unannounced(inquiry->journal, member, time_ns)) {
        return false;
    }

    const struct diagnosis_period since = {diagnosis_state_at(inquiry->journal, member, time_ns)->started_ns,
                                           time_ns};
    uint32_t reason = diagnosis_add(inquiry, parent,
                                    (struct diagnosis_reason){.kind = DIAGNOSIS_UNANNOUNCED,
                                                              .machine = member,
                                                              .from_ns = since.from_ns,
                                                              .is_past = time_ns < inquiry->chain->time_ns},
                                    NULL);
    bool is_known =
        reason == 0 || diagnosis_explain_unable(inquiry, reason, member, DIAGNOSIS_FOR_QUORUM, time_ns);
    return diagnosis_keep_if_explained(inquiry, reason, is_known);
}

static bool explain_snapshot(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                             uint64_t time_ns)
{
    const struct diagnosis_member *own = &inquiry->journal->members[member];
    struct diagnosis_reason need = {.kind = DIAGNOSIS_NEEDS_SNAPSHOT,
                                    .machine = member,
                                    .is_past = time_ns < inquiry->chain->time_ns};
    for (uint32_t slot = 0; slot < own->transfers.count; slot++) {
        const struct diagnosis_transfer *transfer = &own->transfers.items[slot];
        if (transfer->period.from_ns > time_ns || time_ns >= transfer->period.to_ns) {
            continue;
        }

        if (need.count++ == 0) {
            need.from_ns = transfer->period.from_ns;
        }
        need.peer = transfer->leader;
    }
    if (need.count == 0) {
        return false;
    }

    uint32_t reason = diagnosis_add(inquiry, parent, need, NULL);
    if (reason != 0 && !diagnosis_explain_cut(inquiry, reason, need.peer, member, time_ns)) {
        (void)diagnosis_explain_slowness(inquiry, reason, diagnosis_bit(member) | diagnosis_bit(need.peer), 0,
                                         (struct diagnosis_period){need.from_ns, time_ns});
    }
    return true;
}

/* --- the list --- */

enum {
    FOR_CLIENTS = DIAGNOSIS_FOR_CONNECTION | DIAGNOSIS_FOR_LOCAL | DIAGNOSIS_FOR_QUORUM,
    FOR_ALL = DIAGNOSIS_FOR_PEERS | DIAGNOSIS_FOR_LOG | FOR_CLIENTS
};

static const struct {
    bool (*explain)(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member, uint64_t time_ns);
    uint32_t prevented; /* Bits of enum diagnosis_service. */
} states[] = {
    {diagnosis_explain_unstarted, FOR_ALL},
    {diagnosis_explain_down, FOR_ALL},
    {explain_paused, FOR_ALL},
    {explain_stopping, FOR_CLIENTS},
    {diagnosis_explain_disk_wait, FOR_ALL},
    {explain_unannounced, DIAGNOSIS_FOR_CONNECTION},
    {diagnosis_explain_unled, DIAGNOSIS_FOR_QUORUM},
    {explain_snapshot, DIAGNOSIS_FOR_QUORUM | DIAGNOSIS_FOR_LOG},
};

bool diagnosis_explain_unable(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                              enum diagnosis_service service, uint64_t time_ns)
{
    for (size_t slot = 0; slot < sizeof states / sizeof states[0]; slot++) {
        if ((states[slot].prevented & service) != 0 &&
            states[slot].explain(inquiry, parent, member, time_ns)) {
            return true;
        }
    }
    return false;
}

bool diagnosis_explain_stuck(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                             uint64_t time_ns)
{
    return diagnosis_explain_unable(inquiry, parent, member, DIAGNOSIS_FOR_PEERS, time_ns);
}

bool diagnosis_is_stuck(const struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns)
{
    const struct diagnosis_state *state = diagnosis_state_at(inquiry->journal, member, time_ns);
    return !state->is_up || state->is_paused || diagnosis_is_blocked_by_disk(inquiry, member, time_ns);
}
