/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/ending.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <string.h>

#define ADVANCE_US                                                                                           \
    (60 * CLUSTER_LOG_SECOND) /* An operator who repairs a full database may compact twice in less. */
#define PERSISTENT_US                                                                                        \
    (60 * CLUSTER_LOG_SECOND) /* A client with a wrong certificate usually gives up sooner. */
#define RETRY_GAP_US                                                                                         \
    (300 * CLUSTER_LOG_SECOND) /* The longest backoff after which a client is still retrying. */

/* --- following the events --- */

static void follow_link(struct cluster_ending *ending, const struct cluster_logged *logged)
{
    struct cluster_member_end *state = &ending->states[logged->node];
    uint8_t peer = logged->peer;
    assert(peer != CLUSTER_NO_NODE);
    if (logged->event.kind == CLUSTER_EVENT_PEER_UP) {
        state->missed[peer] = state->mismatch = NULL;
        state->found_us[peer] = ending->seen_us[peer] = logged->time_us;
        state->removed_ids[peer] = 0;
        state->inactive &= ~cluster_node_bit(peer);
        return;
    }
    if (logged->event.kind == CLUSTER_EVENT_PEER_REMOVED) {
        bool is_witness = logged->node != peer && logged->event.peer == ending->logs->nodes[peer].id;
        if (is_witness && ending->removed_us[peer] == 0) {
            ending->removed_us[peer] = logged->time_us;
        }
        state->removed_ids[peer] = logged->event.peer;
        return;
    }

    state->inactive |= logged->event.kind == CLUSTER_EVENT_PEER_DOWN ? cluster_node_bit(peer) : 0;

    /* A prober goes on reporting its old error for a while. */
    bool is_stale = logged->event.kind == CLUSTER_EVENT_PROBE_FAILED && !state->missed[peer] &&
                    state->found_us[peer] != 0 &&
                    logged->until_us < state->found_us[peer] + CLUSTER_PROBE_LAG_US;
    if (!is_stale && (!state->missed[peer] || logged->until_us >= state->missed[peer]->until_us)) {
        state->missed[peer] = logged;
    }
}

/* From etcd 3.5 on, one start has two such lines, and the line on the folder stands between them. */
static void follow_start(struct cluster_member_end *state, const struct cluster_logged *logged)
{
    bool is_same_start =
        state->is_starting && state->start && logged->time_us < state->start->time_us + CLUSTER_LOG_SECOND;
    *state = (struct cluster_member_end){.is_starting = true,
                                         .start = logged,
                                         .has_folder = is_same_start && state->has_folder};
}

/* One exit can log several errors, of which the one with a known cause says most. */
static void follow_error(struct cluster_member_end *state, const struct cluster_logged *logged)
{
    bool is_same_exit = state->error && logged->time_us <= state->error->until_us + CLUSTER_LOG_SECOND;
    if (!is_same_exit || (logged->event.cause && !state->error->event.cause)) {
        state->error = logged;
    }
    state->setback = logged;
}

static void follow_alarm(struct cluster_ending *ending, const struct cluster_logged *logged)
{
    assert(logged->event.number < CLUSTER_ALARM_COUNT);
    struct cluster_alarm_end *alarm = &ending->alarms[logged->event.number];
    if (logged->event.kind == CLUSTER_EVENT_DISARMED) {
        *alarm = (struct cluster_alarm_end){0};
        return;
    }

    if (!alarm->last || logged->until_us >= alarm->last->until_us) {
        alarm->last = logged;
    }
    alarm->compaction = NULL;
    alarm->is_announced |= logged->event.is_announced;
}

/* From 3.6 on, etcd does not log the end of an alarm. But revisions that advance without a refusal show it. */
static void follow_compaction(struct cluster_alarm_end *alarm, const struct cluster_logged *logged)
{
    if (!alarm->last || alarm->is_announced || logged->time_us <= alarm->last->until_us) {
        return;
    }

    const struct cluster_logged *first = alarm->compaction;
    if (!first) {
        alarm->compaction = logged;
    } else if (logged->event.number > first->event.number && logged->time_us >= first->time_us + ADVANCE_US) {
        *alarm = (struct cluster_alarm_end){0};
    }
}

static void find_leader(struct cluster_member_end *state, const struct cluster_logged *logged)
{
    state->is_starting = state->is_fresh = false;
    state->had_leader = true;
    state->led_us = logged->time_us;
    state->leaderless = state->refusal = state->wait = NULL;
}

static void follow_rejection(struct cluster_member_end *state, const struct cluster_logged *logged)
{
    int64_t gap_us = state->rejection ? logged->time_us - state->rejection->until_us : INT64_MAX;
    if (gap_us > RETRY_GAP_US) {
        state->rejected_since_us = logged->time_us;
        state->rejection_gap_us = 0;
        state->rejection_count = 0;
    } else if (gap_us > state->rejection_gap_us) {
        state->rejection_gap_us = gap_us;
    }
    state->rejection = logged;
    state->rejection_count += logged->count;
}

/* A member without data can be its own first leader only in an empty cluster. */
static void follow_data(struct cluster_ending *ending, const struct cluster_logged *logged)
{
    struct cluster_member_end *state = &ending->states[logged->node];
    enum cluster_event_kind kind = logged->event.kind;
    if (kind == CLUSTER_EVENT_FRESH) {
        bool had_data =
            ending->data_since_us[logged->node] != 0 && ending->logs->nodes[logged->node].former_id == 0;
        state->is_new |= logged->peer == CLUSTER_NO_NODE;
        if (state->is_new && state->has_folder && had_data) {
            state->new_log = logged;
        }
        ending->data_since_us[logged->node] = 0;
        bool is_undone = !state->is_new || (ending->founding && ending->founding->node == logged->node);
        if (is_undone) { /* The cluster was restored, or its founder replaced. */
            ending->founding = NULL;
        }
    }

    if (kind == CLUSTER_EVENT_ELECTED && state->is_new && !state->had_leader &&
        logged->peer == logged->node) {
        ending->founding = logged;
    }
    if (logged->event.shows_work && ending->data_since_us[logged->node] == 0) {
        ending->data_since_us[logged->node] = logged->time_us;
    }
}

static void follow(struct cluster_ending *ending, const struct cluster_logged *logged)
{
    struct cluster_member_end *state = &ending->states[logged->node];
    switch (logged->event.kind) {
    case CLUSTER_EVENT_START:
        follow_start(state, logged);
        break;
    case CLUSTER_EVENT_HAS_FOLDER:
        state->has_folder = true;
        break;
    case CLUSTER_EVENT_FRESH:
        state->is_fresh = state->is_starting = true;
        break;
    case CLUSTER_EVENT_PUBLISHED:
        find_leader(state, logged);
        state->is_stopping = false;
        state->error = state->exit = state->setback = NULL;
        state->published = logged;
        ending->seen_us[logged->node] = logged->time_us;
        break;
    case CLUSTER_EVENT_ELECTED:
        if (state->leaderless && logged->time_us > state->leaderless->time_us + ending->calm_us / 2) {
            state->rejoined_us = logged->time_us;
        }
        find_leader(state, logged);
        ending->election = logged;
        break;
    case CLUSTER_EVENT_STOP:
        state->is_stopping = true;
        break;
    case CLUSTER_EVENT_EXIT:
        state->exit = state->setback = logged;
        break;
    case CLUSTER_EVENT_FATAL:
    case CLUSTER_EVENT_BOOTSTRAP_ERROR:
        follow_error(state, logged);
        break;
    case CLUSTER_EVENT_MISMATCH:
        state->mismatch = logged;
        break;
    case CLUSTER_EVENT_ALARM:
    case CLUSTER_EVENT_DISARMED:
        follow_alarm(ending, logged);
        break;
    case CLUSTER_EVENT_COMPACTED:
        for (enum cluster_alarm alarm = 0; alarm < CLUSTER_ALARM_COUNT; alarm++) {
            follow_compaction(&ending->alarms[alarm], logged);
        }
        break;
    case CLUSTER_EVENT_NO_QUORUM:
        state->wait = state->setback = logged;
        break;
    case CLUSTER_EVENT_NO_LEADER:
        state->refusal = logged->until_us > state->led_us + CLUSTER_LOG_SECOND ? logged : NULL;
        break;
    case CLUSTER_EVENT_LOST_LEADER:
    case CLUSTER_EVENT_CAMPAIGN:
    case CLUSTER_EVENT_STEPPED_DOWN:
        state->leaderless = state->leaderless || state->is_stopping ? state->leaderless : logged;
        break;
    case CLUSTER_EVENT_REJECTED:
        follow_rejection(state, logged);
        break;
    case CLUSTER_EVENT_PEER_DOWN:
    case CLUSTER_EVENT_PROBE_FAILED:
    case CLUSTER_EVENT_PEER_UP:
    case CLUSTER_EVENT_PEER_REMOVED:
        follow_link(ending, logged);
        break;
    case CLUSTER_EVENT_NONE:
    case CLUSTER_EVENT_UNKNOWN_ERROR:
    case CLUSTER_EVENT_SLOW_SYNC:
    case CLUSTER_EVENT_SLOW_REQUEST:
    case CLUSTER_EVENT_LATE_HEARTBEAT:
    case CLUSTER_EVENT_TRANSFER:
    case CLUSTER_EVENT_VOTE_REQUEST:
    case CLUSTER_EVENT_MEMBERSHIP:
        break;
    }
}

struct cluster_ending *cluster_ending_new(const struct cluster_logs *logs)
{
    struct cluster_ending *ending = sim_allocate(sizeof *ending);
    ending->logs = logs;
    ending->calm_us = cluster_logs_calm_us(logs);
    for (const struct cluster_node *node = logs->nodes; node < logs->nodes + logs->node_count; node++) {
        ending->last_us = node->last_us > ending->last_us ? node->last_us : ending->last_us;
    }

    for (const struct cluster_logged *logged = logs->events; logged < logs->events + logs->event_count;
         logged++) {
        if (!logs->nodes[logged->node].is_unjudged) {
            follow_data(ending, logged);
            follow(ending, logged);
        }
    }
    return ending;
}

/* --- what holds at the end --- */

/* `logged` may be NULL. etcd repeats such a line while its cause lasts. */
static bool lasts(const struct cluster_ending *ending, const struct cluster_logged *logged, int64_t period_us)
{
    return logged && logged->until_us + period_us > ending->logs->nodes[logged->node].last_us;
}

/* From etcd 3.5 on, a stream survives a short partition, so only the probers notice that, and no member logs its end. But the
 * side that was cut off then finds a leader again. */
static bool has_rejoined(const struct cluster_ending *ending, uint32_t node,
                         const struct cluster_logged *miss)
{
    const struct cluster_member_end *state = &ending->states[node];
    return !state->leaderless && state->rejoined_us != 0 &&
           state->rejoined_us + CLUSTER_PROBE_LAG_US > miss->until_us;
}

/* The member's log may have been saved before the peer came back, so the
 * end of the latest log counts. */
const struct cluster_logged *cluster_ending_miss(const struct cluster_ending *ending, uint32_t node,
                                                 uint32_t peer)
{
    const struct cluster_member_end *state = &ending->states[node];
    const struct cluster_logged *miss = state->missed[peer];
    if (!miss || miss->event.peer == state->removed_ids[peer] || ending->seen_us[peer] > miss->until_us) {
        return NULL;
    }

    bool is_probe = miss->event.kind == CLUSTER_EVENT_PROBE_FAILED;
    bool is_over = miss->until_us + (is_probe ? ending->calm_us : CLUSTER_PROBE_LAG_US) <= ending->last_us;
    bool is_silence = !(state->inactive & cluster_node_bit(peer)) && !miss->event.is_refused &&
                      !miss->event.is_about_certificate;
    bool has_healed = is_silence && (has_rejoined(ending, node, miss) || has_rejoined(ending, peer, miss));
    return is_over || has_healed ? NULL : miss;
}

/* A start or a stop takes a moment without a leader. */
const struct cluster_logged *cluster_ending_lack_of_leader(const struct cluster_ending *ending, uint32_t node)
{
    const struct cluster_member_end *state = &ending->states[node];
    const struct cluster_logged *since = state->leaderless;
    int64_t last_us = ending->logs->nodes[node].last_us;
    if (lasts(ending, state->wait, ending->calm_us)) {
        return state->wait;
    }
    if (state->is_stopping && !state->is_starting) {
        return NULL;
    }

    bool is_long = since && (since->count > 1 || last_us > since->time_us + ending->calm_us / 3);
    bool is_outdated =
        ending->election && ending->election->time_us >= last_us && ending->election->node != node;
    if (since && (is_long || (!state->is_starting && !is_outdated))) {
        return since;
    }
    return !state->is_starting && lasts(ending, state->refusal, ending->calm_us) ? state->refusal : NULL;
}

/* Before 3.5, a line does not say whether a client or
 * a peer was rejected. */
const struct cluster_logged *cluster_ending_certificate(const struct cluster_ending *ending, uint32_t node)
{
    const struct cluster_member_end *state = &ending->states[node];
    bool misses_peer = false;
    for (uint32_t peer = 0; peer < ending->logs->node_count; peer++) {
        const struct cluster_logged *miss = cluster_ending_miss(ending, node, peer);
        if (miss && miss->event.is_about_certificate) {
            return miss;
        }
        misses_peer |= miss != NULL;
    }

    /* Two rejections may be two mistakes. The next one of a series is not due before its longest gap has passed. */
    const struct cluster_logged *rejection = state->rejection;
    bool is_persistent =
        state->rejection_count > 2 && rejection->until_us > state->rejected_since_us + PERSISTENT_US;
    if (is_persistent && lasts(ending, rejection, ending->calm_us + state->rejection_gap_us)) {
        return rejection;
    }

    if (!lasts(ending, rejection, ending->calm_us) || rejection->count < 2) {
        return NULL;
    }
    bool is_whole_log =
        !state->had_leader && rejection->time_us < ending->logs->nodes[node].first_us + ending->calm_us;
    bool may_be_peer = rejection->event.number != CLUSTER_ENDPOINT_CLIENT && (misses_peer || is_whole_log);
    bool is_peer =
        rejection->event.number == CLUSTER_ENDPOINT_PEER && ending->seen_us[node] <= rejection->until_us;
    return is_peer || may_be_peer ? rejection : NULL;
}

const struct cluster_logged *cluster_ending_mismatch(const struct cluster_ending *ending, uint32_t node)
{
    const struct cluster_logged *mismatch = ending->states[node].mismatch;
    return lasts(ending, mismatch, ending->calm_us) ? mismatch : NULL;
}

/* An excerpt or a filtered log may lack the line with which a member begins to serve. Other work then counts, once the
 * member would have logged a failure to publish itself. */
static bool has_served(const struct cluster_ending *ending, uint32_t node)
{
    const struct cluster_member_end *state = &ending->states[node];
    const struct cluster_node *own = &ending->logs->nodes[node];
    if (state->is_stopping) {
        return false;
    }
    if (state->setback) {
        return own->worked_us > state->setback->until_us + ending->calm_us;
    }
    if (state->new_log) {
        return own->worked_us > state->new_log->time_us + ending->calm_us;
    }
    if (state->published) {
        return true;
    }
    if (state->start) {
        bool has_worked = state->had_leader || own->worked_us > state->start->time_us + ending->calm_us;
        return has_worked && own->last_us > state->start->time_us + ending->calm_us;
    }
    return own->worked_us != 0;
}

/* Whether the others have removed the member since its last start, or a later log continues it under a new id or name. */
static bool is_retired(const struct cluster_ending *ending, uint32_t node)
{
    const struct cluster_logs *logs = ending->logs;
    const struct cluster_node *own = &logs->nodes[node];
    const struct cluster_member_end *state = &ending->states[node];
    bool is_removed = ending->removed_us[node] != 0;
    if (is_removed &&
        (!state->start || state->published || state->start->time_us < ending->removed_us[node])) {
        return true;
    }

    bool has_ended = is_removed || !has_served(ending, node);
    for (const struct cluster_node *other = logs->nodes; has_ended && other < logs->nodes + logs->node_count;
         other++) {
        bool is_same = strcmp(other->name, own->name) == 0 || (own->id != 0 && other->id == own->id);
        if (is_same && other->file && other->first_us > own->last_us) {
            return true;
        }
    }
    return false;
}

bool cluster_ending_has_timeouts(const struct cluster_ending *ending, uint32_t node)
{
    const struct cluster_node *own = &ending->logs->nodes[node];
    const struct cluster_logged *start = ending->states[node].start;
    bool has_restarted = start && start->time_us > own->timed_out_us;
    return own->timed_out_us != 0 && own->timed_out_us >= own->worked_us && !has_restarted;
}

enum cluster_standing cluster_ending_standing(const struct cluster_ending *ending, uint32_t node)
{
    const struct cluster_member_end *state = &ending->states[node];
    const struct cluster_node *own = &ending->logs->nodes[node];
    if (!own->file || own->is_unjudged) {
        return CLUSTER_UNSEEN;
    }
    if (is_retired(ending, node)) {
        return CLUSTER_RETIRED;
    }

    bool is_leaderless = cluster_ending_lack_of_leader(ending, node) != NULL;
    if (has_served(ending, node)) {
        if (is_leaderless) {
            return CLUSTER_LEADERLESS;
        }
        return cluster_ending_has_timeouts(ending, node) ? CLUSTER_UNPROVEN : CLUSTER_SERVING;
    }

    bool was_saved_early = ending->seen_us[node] > own->last_us + 2 * CLUSTER_LOG_SECOND;
    if (was_saved_early) {
        return CLUSTER_UNPROVEN;
    }

    bool has_failed = state->error && (state->is_starting || lasts(ending, state->error, ending->calm_us));
    if (has_failed || state->is_stopping || state->exit) {
        return CLUSTER_DOWN;
    }
    if (is_leaderless) {
        return CLUSTER_LEADERLESS;
    }

    /* A log that goes on long after a start, without a complaint, may have been filtered. */
    bool ends_in_start =
        state->is_starting && (state->setback || lasts(ending, state->start, ending->calm_us));
    return ends_in_start ? CLUSTER_DOWN : CLUSTER_UNPROVEN;
}
