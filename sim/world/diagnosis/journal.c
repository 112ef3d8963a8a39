/* Hands each event to the owner of its fact, and builds the chain that the owners' answers go into. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/diagnosis/journal.h"

#include "sim/base/memory.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct diagnosis *diagnosis_new(struct sim_world *world)
{
    struct diagnosis *diagnosis = sim_allocate(sizeof *diagnosis);
    diagnosis->world = world;
    base_arena_init(&diagnosis->arena, &sim_memory);
    base_map_init(&diagnosis->attempts, &sim_memory);
    return diagnosis;
}

void diagnosis_free(struct diagnosis *diagnosis)
{
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX; member++) {
        free(diagnosis->members[member].states.items);
        free(diagnosis->members[member].disk_waits.items);
        free(diagnosis->members[member].transfers.items);
        free(diagnosis->members[member].unannounced.items);
    }
    free(diagnosis->outages.items);
    free(diagnosis->calls.items);
    free(diagnosis->writes.items);
    free(diagnosis->marks.items);
    free(diagnosis->locks.items);
    base_map_release(&diagnosis->attempts);
    base_arena_release(&diagnosis->arena);
    free(diagnosis);
}

/* --- recording --- */

bool diagnosis_has_room(struct diagnosis *diagnosis, uint32_t count)
{
    diagnosis->is_full |= count >= DIAGNOSIS_RECORDS_MAX;
    return !diagnosis->is_full;
}

const char *diagnosis_copy_text(struct diagnosis *diagnosis, struct base_bytes text)
{
    char *copy = base_arena_alloc(&diagnosis->arena, text.size + 1);
    if (text.size > 0) {
        memcpy(copy, text.data, text.size);
    }
    copy[text.size] = '\0';
    return copy;
}

void diagnosis_add_mark(struct diagnosis *diagnosis, const struct sim_event *event)
{
    if (!diagnosis_has_room(diagnosis, diagnosis->marks.count)) {
        return;
    }

    diagnosis->marks.items = sim_grow(diagnosis->marks.items, &diagnosis->marks.capacity,
                                      diagnosis->marks.count + 1, sizeof *diagnosis->marks.items);
    diagnosis->marks.items[diagnosis->marks.count++] =
        (struct diagnosis_mark){.kind = event->kind,
                                .machine = event->machine,
                                .time_ns = event->time_ns,
                                .fields = {event->fields[0], event->fields[1]}};
}

static bool is_of_member(const struct sim_event *event)
{
    return event->machine >= 1 && event->machine <= SIM_MEMBERS_MAX;
}

/* The only message that gets a mark is a leader's handover. */
static void take_message(struct diagnosis *diagnosis, const struct sim_event *sent)
{
    diagnosis->members[sent->machine].sent_ns = sent->time_ns;
    diagnosis_take_transfer(diagnosis, sent);
    if (sent->fields[1] == RAFT_MSG_TIMEOUT_NOW) {
        diagnosis_add_mark(diagnosis, sent);
    }
}

void diagnosis_take_event(struct diagnosis *diagnosis, const struct sim_event *event, struct sim_cause cause)
{
    const struct sim_recorder *recorder = sim_world_recorder(diagnosis->world);
    enum sim_event_kind kind = event->kind;
    bool is_replaced = kind == SIM_EVENT_ROLE && recorder->has_detailed_roles && recorder->detail_sink;
    if (kind == SIM_EVENT_INVOKE || kind == SIM_EVENT_RETURN) {
        diagnosis_take_call(diagnosis, event, cause);
    } else if (kind == SIM_EVENT_CUT || kind == SIM_EVENT_HEAL || kind == SIM_EVENT_HOLD ||
               kind == SIM_EVENT_RELEASE) {
        diagnosis_take_link(diagnosis, event);
    } else if (kind == SIM_EVENT_EXPIRE || kind == SIM_EVENT_REVOCATION || kind == SIM_EVENT_DISK_LOST) {
        diagnosis_add_mark(diagnosis, event);
    } else if (kind == SIM_EVENT_SEND && is_of_member(event)) {
        take_message(diagnosis, event);
    } else if (kind == SIM_EVENT_DISK_DONE && is_of_member(event)) {
        diagnosis_take_disk(diagnosis, event);
    } else if (is_of_member(event) && !is_replaced) {
        uint32_t line = 0;
        if (cause.step != 0) {
            line = cause.line;
        }
        diagnosis_take_member(diagnosis, event, line);
    }
}

void diagnosis_take_detail(struct diagnosis *diagnosis, const struct sim_event *event)
{
    enum sim_event_kind kind = event->kind;
    if (kind == SIM_EVENT_LEASE_GIVEN_UP || kind == SIM_EVENT_COMPACTED || kind == SIM_EVENT_ALARM) {
        diagnosis_add_mark(diagnosis, event);
    } else if (kind == SIM_EVENT_ROLE && is_of_member(event)) {
        diagnosis_take_member(diagnosis, event, 0);
    }
}

/* --- answering --- */

const struct diagnosis_mark *diagnosis_last_mark(const struct diagnosis *diagnosis, enum sim_event_kind kind,
                                                 const uint64_t *field, struct diagnosis_period period)
{
    for (uint32_t slot = diagnosis->marks.count; slot-- > 0;) {
        const struct diagnosis_mark *mark = &diagnosis->marks.items[slot];
        bool is_within = period.from_ns <= mark->time_ns && mark->time_ns <= period.to_ns;
        if (mark->kind == kind && is_within && (!field || mark->fields[0] == *field)) {
            return mark;
        }
    }
    return NULL;
}

uint64_t diagnosis_end(const struct diagnosis_inquiry *inquiry, uint64_t to_ns)
{
    if (to_ns > inquiry->chain->time_ns) {
        return DIAGNOSIS_LASTS;
    }
    return to_ns;
}

struct sim_cluster_options diagnosis_options(const struct diagnosis *diagnosis, uint32_t member)
{
    struct sim_cluster_options options = sim_world_options(diagnosis->world)->cluster;
    if (member != 0) {
        sim_member_options(diagnosis->world, member, &options);
    }
    return options;
}

bool diagnosis_obeys_options(const struct diagnosis *diagnosis, uint32_t member)
{
    const struct sim_target *target = sim_world_options(diagnosis->world)->target;
    bool is_overridden = target->deployment || target->cluster_defaults || target->has_own_arguments ||
                         diagnosis_options(diagnosis, member).arguments[0] != '\0';
    return sim_target_can(target, SIM_CAN_ETCD) && !is_overridden;
}

static bool is_same_reason(const struct diagnosis_reason *a, const struct diagnosis_reason *b)
{
    bool is_count = a->kind == DIAGNOSIS_TOO_FEW_UP || a->kind == DIAGNOSIS_NO_QUORUM;
    bool is_repeated_fault = a->kind == DIAGNOSIS_FAULT && a->line != 0 && a->line == b->line &&
                             a->from_ns == a->to_ns && b->from_ns == b->to_ns;
    bool has_same_time =
        a->from_ns == b->from_ns || (is_count && a->members == b->members) || is_repeated_fault;
    return a->kind == b->kind && a->machine == b->machine && a->peer == b->peer && has_same_time &&
           a->number == b->number && a->lease == b->lease && strcmp(a->quote, b->quote) == 0;
}

uint32_t diagnosis_add(struct diagnosis_inquiry *inquiry, uint32_t parent, struct diagnosis_reason reason,
                       const char *quote)
{
    struct diagnosis_chain *chain = inquiry->chain;
    assert(parent <= chain->count);
    assert(reason.from_ns <= chain->time_ns);

    reason.parent = parent;
    if (quote) {
        (void)snprintf(reason.quote, sizeof reason.quote, "%s", quote);
    }
    for (uint32_t slot = 0; slot < chain->count; slot++) {
        if (is_same_reason(&chain->reasons[slot], &reason)) {
            return 0;
        }
    }
    if (chain->count == DIAGNOSIS_REASONS_MAX) {
        return 0;
    }

    chain->reasons[chain->count++] = reason;
    return chain->count;
}

bool diagnosis_keep_if_explained(struct diagnosis_inquiry *inquiry, uint32_t reason, bool is_explained)
{
    if (reason == 0 || is_explained) {
        return true;
    }

    assert(reason <= inquiry->chain->count);
    inquiry->chain->count = reason - 1;
    return false;
}

void diagnosis_mark_asides(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t first)
{
    for (uint32_t slot = first; slot < inquiry->chain->count; slot++) {
        inquiry->chain->reasons[slot].is_aside |= inquiry->chain->reasons[slot].parent == parent;
    }
}
