/* Keeps each member's states, and answers why a member is down, is out of a peer's reach, belongs to another cluster, or
 * lags. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/world/diagnosis/journal.h"
#include "sim/world/inside.h"
#include "sim/world/trace/call_text.h"

#include <assert.h>
#include <string.h>

/* --- recording --- */

static void take_start(struct diagnosis *diagnosis, const struct sim_machine *machine,
                       struct diagnosis_state *state, uint32_t line)
{
    *state = (struct diagnosis_state){.from_ns = state->from_ns,
                                      .has_started = true,
                                      .is_up = true,
                                      .started_ns = state->from_ns,
                                      .started_line = line,
                                      .term = state->term,
                                      .member_id = state->member_id,
                                      .configuration = state->configuration};
    const char *token =
        machine->as_member.boot.token ? machine->as_member.boot.token : machine->options.token;
    state->token = diagnosis_copy_text(diagnosis, base_bytes_of(token));
    if (machine->as_member.boot.has_peers) {
        state->peer_count = machine->as_member.boot.peer_count;
    }
    if (machine->as_member.restore) {
        state->start = DIAGNOSIS_START_RESTORED;
        state->marks_compacted = machine->as_member.restore->mark_compacted;
    } else if (machine->as_member.is_forced) {
        state->start = DIAGNOSIS_START_FORCED;
    }
}

static void take_exit(struct diagnosis *diagnosis, const struct sim_event *exit,
                      struct diagnosis_state *state)
{
    const struct sim_machine *machine = sim_machine_at(diagnosis->world, exit->machine);
    const struct sim_disk_damage *damage = sim_disk_damage(machine->disk);
    state->last_words = diagnosis_copy_text(diagnosis, exit->text);
    state->end = machine->end;
    if (damage->error_count > 0 && damage->error_ns >= state->started_ns) {
        state->disk_error_ns = damage->error_ns;
    }
}

/* Returns false if the event changes no state. */
static bool apply_event(struct diagnosis *diagnosis, const struct sim_event *event, uint32_t line,
                        struct diagnosis_state *state)
{
    enum sim_event_kind kind = event->kind;
    if (kind == SIM_EVENT_START || kind == SIM_EVENT_RESTART) {
        take_start(diagnosis, sim_machine_at(diagnosis->world, event->machine), state, line);
    } else if (kind == SIM_EVENT_CRASH || kind == SIM_EVENT_POWER_OFF || kind == SIM_EVENT_STOPPED) {
        if (kind == SIM_EVENT_STOPPED) {
            take_exit(diagnosis, event, state);
        }
        state->is_up = false;
        state->is_paused = false;
        state->role = RAFT_FOLLOWER;
        state->leader_id = 0;
    } else if (kind == SIM_EVENT_PAUSE || kind == SIM_EVENT_RESUME) {
        state->is_paused = kind == SIM_EVENT_PAUSE;
    } else if (kind == SIM_EVENT_WIPE) {
        state->configuration = NULL;
        state->term = 0;
    } else if (kind == SIM_EVENT_IDENTITY) {
        state->cluster_id = event->fields[0];
        state->member_id = event->fields[1];
    } else if (kind == SIM_EVENT_ROLE && state->is_up) {
        state->role = (enum raft_role)event->fields[0];
        state->term = event->fields[1];
        state->leader_id = event->fields[2];
    } else if (kind == SIM_EVENT_CONFIGURATION) {
        struct raft_conf_state *copy = base_arena_alloc(&diagnosis->arena, sizeof *copy);
        *copy = *sim_world_recorder(diagnosis->world)->configuration;
        state->configuration = copy;
    } else {
        return false;
    }
    return true;
}

void diagnosis_take_member(struct diagnosis *diagnosis, const struct sim_event *event, uint32_t line)
{
    struct diagnosis_member *member = &diagnosis->members[event->machine];
    struct diagnosis_state state = *diagnosis_state_at(diagnosis, event->machine, event->time_ns);
    state.from_ns = event->time_ns;
    if (diagnosis_has_room(diagnosis, member->states.count) && apply_event(diagnosis, event, line, &state)) {
        member->states.items =
            sim_grow(member->states.items, &member->states.capacity, member->states.count + 1, sizeof state);
        member->states.items[member->states.count++] = state;
    }
}

/* --- states --- */

uint32_t diagnosis_member_of(const struct diagnosis *diagnosis, uint64_t id)
{
    uint32_t member = sim_member_of(diagnosis->world, id);
    for (uint32_t added = 1; member == 0 && id != 0 && added <= sim_member_count(diagnosis->world); added++) {
        if (sim_machine_at(diagnosis->world, added)->as_member.member_id == id) {
            member = added;
        }
    }
    return member;
}

const struct diagnosis_state *diagnosis_state_at(const struct diagnosis *diagnosis, uint32_t member,
                                                 uint64_t time_ns)
{
    static const struct diagnosis_state unstarted = {0};
    assert(member >= 1 && member <= SIM_MEMBERS_MAX);
    const struct diagnosis_member *own = &diagnosis->members[member];
    for (uint32_t slot = own->states.count; slot-- > 0;) {
        if (own->states.items[slot].from_ns <= time_ns) {
            return &own->states.items[slot];
        }
    }
    return &unstarted;
}

struct diagnosis_period
diagnosis_period_of(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns,
                    bool (*are_alike)(const struct diagnosis_state *a, const struct diagnosis_state *b))
{
    const struct diagnosis_member *own = &diagnosis->members[member];
    const struct diagnosis_state *state = diagnosis_state_at(diagnosis, member, time_ns);
    assert(state->has_started);

    const struct diagnosis_state *first = state;
    while (first > own->states.items && are_alike(first - 1, state)) {
        first--;
    }
    for (const struct diagnosis_state *next = state + 1; next < own->states.items + own->states.count;
         next++) {
        if (!are_alike(next, state)) {
            return (struct diagnosis_period){first->from_ns, next->from_ns};
        }
    }
    return (struct diagnosis_period){first->from_ns, DIAGNOSIS_NEVER};
}

/* --- a member that does not work --- */

static bool are_equally_up(const struct diagnosis_state *a, const struct diagnosis_state *b)
{
    return a->is_up == b->is_up && a->started_ns == b->started_ns;
}

struct diagnosis_period diagnosis_run_of(const struct diagnosis *diagnosis, uint32_t member, uint64_t time_ns)
{
    return diagnosis_period_of(diagnosis, member, time_ns, are_equally_up);
}

static bool explain_disk_loss(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                              struct diagnosis_period period)
{
    for (uint32_t slot = inquiry->journal->marks.count; slot-- > 0;) {
        const struct diagnosis_mark *mark = &inquiry->journal->marks.items[slot];
        if (mark->kind != SIM_EVENT_DISK_LOST || mark->machine != member || mark->time_ns > period.to_ns ||
            mark->time_ns < period.from_ns) {
            continue;
        }

        uint32_t loss = diagnosis_add(inquiry, parent,
                                      (struct diagnosis_reason){.kind = DIAGNOSIS_DISK_LOSS,
                                                                .machine = member,
                                                                .from_ns = mark->time_ns},
                                      NULL);
        if (loss != 0) {
            (void)diagnosis_explain_faults(inquiry, loss, member, SIM_HINDERS_PROCESS, SIM_DEGREE_BLOCKS,
                                           (struct diagnosis_period){mark->time_ns, mark->time_ns});
        }
        return true;
    }
    return false;
}

/* The start of the incarnation before the one that began then, or 0. */
static uint64_t previous_start_ns(const struct diagnosis *diagnosis, uint32_t member, uint64_t started_ns)
{
    if (started_ns == 0) {
        return 0;
    }
    return diagnosis_state_at(diagnosis, member, started_ns - 1)->started_ns;
}

static bool explain_removed(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                            uint64_t exited_ns)
{
    const struct diagnosis_state *state = diagnosis_state_at(inquiry->journal, member, exited_ns);
    const struct diagnosis_call *removal =
        diagnosis_last_request(inquiry->journal, WIRE_MEMBER_REMOVE, member,
                               (struct diagnosis_period){0, exited_ns});
    if (removal && diagnosis_is_acknowledged(removal, state->started_ns)) {
        parent = diagnosis_add(inquiry, parent,
                               (struct diagnosis_reason){.kind = DIAGNOSIS_STARTED_AGAIN,
                                                         .machine = member,
                                                         .line = state->started_line,
                                                         .from_ns = state->started_ns},
                               NULL);
    }
    return parent == 0 || diagnosis_explain_by_request(inquiry, parent, removal);
}

/* Answers only if the member has named the class of its cause, and the journal has such a fact. */
static bool explain_named_cause(struct diagnosis_inquiry *inquiry, uint32_t exit, uint32_t member,
                                uint64_t exited_ns)
{
    const struct diagnosis_state *state = diagnosis_state_at(inquiry->journal, member, exited_ns);
    if (state->end == MEMBER_END_REMOVED) {
        return explain_removed(inquiry, exit, member, exited_ns);
    }
    if (state->end == MEMBER_END_RESTORE && state->start == DIAGNOSIS_START_RESTORED) {
        (void)diagnosis_add(inquiry, exit,
                            (struct diagnosis_reason){.kind = DIAGNOSIS_UNRESTORED,
                                                      .machine = member,
                                                      .line = state->started_line,
                                                      .from_ns = state->started_ns},
                            NULL);
        return true;
    }
    return state->end == MEMBER_END_DISK &&
           diagnosis_explain_disk_error(inquiry, exit, member, state->disk_error_ns);
}

/* A member that starts without data must reach its peers. */
static bool explain_cut_at_bootstrap(struct diagnosis_inquiry *inquiry, uint32_t exit, uint32_t member,
                                     uint64_t exited_ns)
{
    if (diagnosis_state_at(inquiry->journal, member, exited_ns)->end != MEMBER_END_BOOTSTRAP) {
        return false;
    }

    for (uint32_t peer = 1; peer <= sim_member_count(inquiry->journal->world); peer++) {
        if (peer != member && diagnosis_explain_cut(inquiry, exit, peer, member, exited_ns)) {
            return true;
        }
    }
    return false;
}

/* Only the member's words can say which of these facts has made it exit, so they are asides. */
static void explain_exit(struct diagnosis_inquiry *inquiry, uint32_t exit, uint32_t member,
                         uint64_t exited_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_state *state = diagnosis_state_at(journal, member, exited_ns);
    const struct diagnosis_period life = {0, exited_ns};
    uint32_t first = inquiry->chain->count;

    const struct diagnosis_period since_last_life = {previous_start_ns(journal, member, state->started_ns),
                                                     exited_ns};
    bool is_known =
        diagnosis_explain_by_request(inquiry, exit,
                                     diagnosis_last_request(journal, WIRE_MEMBER_REMOVE, member, life));
    is_known |= diagnosis_explain_restore(inquiry, exit, member, since_last_life) ||
                diagnosis_explain_damage(inquiry, exit, member, life);
    is_known |= diagnosis_explain_disk_error(inquiry, exit, member, state->disk_error_ns);
    is_known |= explain_cut_at_bootstrap(inquiry, exit, member, exited_ns);
    if (!is_known && !explain_disk_loss(inquiry, exit, member, since_last_life)) {
        (void)diagnosis_explain_faults(inquiry, exit, member, SIM_HINDERS_PROCESS, SIM_DEGREE_DEGRADES,
                                       (struct diagnosis_period){exited_ns, exited_ns});
        if (state->started_line != 0) {
            (void)diagnosis_add_start(inquiry, exit, member, exited_ns);
        }
    }
    diagnosis_mark_asides(inquiry, exit, first);
}

const struct diagnosis_call *diagnosis_find_addition(const struct diagnosis *diagnosis, uint32_t member,
                                                     uint64_t time_ns)
{
    for (uint32_t slot = diagnosis->calls.count; slot-- > 0;) {
        const struct diagnosis_call *call = &diagnosis->calls.items[slot];
        if (call->added_member == member && diagnosis_is_acknowledged(call, time_ns)) {
            return call;
        }
    }
    return NULL;
}

bool diagnosis_explain_unstarted(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                 uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    if (diagnosis_state_at(journal, member, time_ns)->has_started) {
        return false;
    }

    uint64_t started_ns = DIAGNOSIS_NEVER;
    for (uint32_t slot = journal->members[member].states.count; slot-- > 0;) {
        if (journal->members[member].states.items[slot].has_started) {
            started_ns = journal->members[member].states.items[slot].from_ns;
        }
    }

    struct diagnosis_reason reason = {.kind = DIAGNOSIS_NOT_STARTED,
                                      .machine = member,
                                      .to_ns = diagnosis_end(inquiry, started_ns)};
    const struct diagnosis_call *addition = diagnosis_find_addition(journal, member, time_ns);
    if (addition) {
        reason.kind = DIAGNOSIS_ONLY_ADDED;
        reason.line = addition->line;
        reason.from_ns = addition->returned_ns;
    }
    (void)diagnosis_add(inquiry, parent, reason, NULL);
    return true;
}

bool diagnosis_explain_down(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                            uint64_t time_ns)
{
    const struct diagnosis_state *state = diagnosis_state_at(inquiry->journal, member, time_ns);
    if (!state->has_started || state->is_up) {
        return false;
    }

    const struct diagnosis_period down = diagnosis_run_of(inquiry->journal, member, time_ns);
    const struct diagnosis_period moment = {down.from_ns, down.from_ns};
    bool has_own_words = state->last_words && state->end != MEMBER_END_STOPPED;
    if (!has_own_words &&
        diagnosis_explain_faults(inquiry, parent, member, SIM_HINDERS_PROCESS, SIM_DEGREE_BLOCKS, moment)) {
        return true;
    }

    struct diagnosis_reason reason = {.kind = DIAGNOSIS_DOWN,
                                      .machine = member,
                                      .from_ns = down.from_ns,
                                      .to_ns = diagnosis_end(inquiry, down.to_ns)};
    if (state->last_words) {
        reason.kind = DIAGNOSIS_EXITED;
    }
    uint32_t exit = diagnosis_add(inquiry, parent, reason, state->last_words);
    if (exit != 0 && state->last_words && !explain_named_cause(inquiry, exit, member, down.from_ns)) {
        explain_exit(inquiry, exit, member, down.from_ns);
    }
    return true;
}

/* --- a member and its peers --- */

uint32_t diagnosis_add_start(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                             uint64_t time_ns)
{
    const struct diagnosis_state *state = diagnosis_state_at(inquiry->journal, member, time_ns);
    assert(state->has_started);
    return diagnosis_add(inquiry, parent,
                         (struct diagnosis_reason){.kind = DIAGNOSIS_STARTED,
                                                   .machine = member,
                                                   .line = state->started_line,
                                                   .from_ns = state->started_ns,
                                                   .number = state->start},
                         NULL);
}

bool diagnosis_are_of_different_clusters(const struct diagnosis *diagnosis, uint32_t member, uint32_t peer,
                                         uint64_t time_ns)
{
    uint64_t own = diagnosis_state_at(diagnosis, member, time_ns)->cluster_id;
    uint64_t other = diagnosis_state_at(diagnosis, peer, time_ns)->cluster_id;
    return own != 0 && other != 0 && own != other;
}

bool diagnosis_is_available(const struct diagnosis_inquiry *inquiry, uint32_t member, uint32_t peer,
                            uint64_t time_ns)
{
    return !diagnosis_is_stuck(inquiry, peer, time_ns) &&
           !diagnosis_is_cut(inquiry->journal, member, peer, time_ns) &&
           !diagnosis_are_of_different_clusters(inquiry->journal, member, peer, time_ns);
}

/* The first state with the cluster id that the member has at this time. A later start reads that id from the disk. */
static const struct diagnosis_state *founding_state(const struct diagnosis *diagnosis, uint32_t member,
                                                    uint64_t time_ns)
{
    uint64_t cluster_id = diagnosis_state_at(diagnosis, member, time_ns)->cluster_id;
    const struct diagnosis_state *state = diagnosis->members[member].states.items;
    assert(cluster_id != 0);
    while (state->cluster_id != cluster_id) {
        state++;
    }
    return state;
}

static uint32_t add_start_with_token(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                     enum diagnosis_kind kind, uint32_t member,
                                     const struct diagnosis_state *state)
{
    const struct diagnosis_reason reason = {.kind = kind,
                                            .machine = member,
                                            .line = state->started_line,
                                            .from_ns = state->started_ns};
    char token[SIM_CALL_TEXT];
    sim_quoted_text(base_bytes_of(state->token), token);
    return diagnosis_add(inquiry, parent, reason, token);
}

static void add_token(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member, uint64_t time_ns)
{
    const struct diagnosis_state *first = founding_state(inquiry->journal, member, time_ns);
    const struct diagnosis_state *last = diagnosis_state_at(inquiry->journal, member, time_ns);
    uint32_t reason = add_start_with_token(inquiry, parent, DIAGNOSIS_TOKEN, member, first);
    if (reason != 0 && strcmp(first->token, last->token) != 0) {
        (void)add_start_with_token(inquiry, reason, DIAGNOSIS_KEPT_ID, member, last);
    }
}

static void add_peers(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member, uint64_t time_ns)
{
    const struct diagnosis_state *first = founding_state(inquiry->journal, member, time_ns);
    (void)diagnosis_add(inquiry, parent,
                        (struct diagnosis_reason){.kind = DIAGNOSIS_PEERS,
                                                  .machine = member,
                                                  .line = first->started_line,
                                                  .from_ns = first->started_ns,
                                                  .count = first->peer_count},
                        NULL);
}

/* The cluster id is a hash of the list of peers. Two lists differ if their lengths do, or if each has only its owner. */
static bool explain_peer_lists(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                               uint32_t peer, uint64_t time_ns)
{
    uint32_t own_count = founding_state(inquiry->journal, member, time_ns)->peer_count;
    uint32_t other_count = founding_state(inquiry->journal, peer, time_ns)->peer_count;
    uint32_t usual_count = diagnosis_options(inquiry->journal, 0).members;
    bool is_one_alone = own_count == 1 || other_count == 1;
    if (!is_one_alone &&
        (own_count != 0 ? own_count : usual_count) == (other_count != 0 ? other_count : usual_count)) {
        return false;
    }

    if (own_count != 0) {
        add_peers(inquiry, parent, member, time_ns);
    }
    if (other_count != 0) {
        add_peers(inquiry, parent, peer, time_ns);
    }
    return true;
}

bool diagnosis_explain_other_cluster(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                     uint32_t peer, uint64_t time_ns)
{
    if (!diagnosis_are_of_different_clusters(inquiry->journal, member, peer, time_ns)) {
        return false;
    }

    uint32_t reason = diagnosis_add(
        inquiry, parent,
        (struct diagnosis_reason){.kind = DIAGNOSIS_OTHER_CLUSTER, .machine = member, .peer = peer}, NULL);
    const struct diagnosis_period life = {0, time_ns};
    if (reason == 0 || diagnosis_explain_restore(inquiry, reason, member, life) ||
        diagnosis_explain_restore(inquiry, reason, peer, life)) {
        return true;
    }

    const char *own_token = founding_state(inquiry->journal, member, time_ns)->token;
    const char *other_token = founding_state(inquiry->journal, peer, time_ns)->token;
    if (strcmp(own_token, other_token) != 0) {
        add_token(inquiry, reason, member, time_ns);
        add_token(inquiry, reason, peer, time_ns);
        return true;
    }

    if (explain_peer_lists(inquiry, reason, member, peer, time_ns)) {
        return true;
    }

    uint32_t later = member;
    if (diagnosis_state_at(inquiry->journal, peer, time_ns)->started_ns >
        diagnosis_state_at(inquiry->journal, member, time_ns)->started_ns) {
        later = peer;
    }
    (void)diagnosis_explain_faults(inquiry, reason, later, SIM_HINDERS_DATA, SIM_DEGREE_BLOCKS, life);
    (void)diagnosis_add_start(inquiry, reason, later, time_ns);
    return true;
}

bool diagnosis_explain_unavailable(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                   uint32_t peer, uint64_t time_ns)
{
    return diagnosis_explain_stuck(inquiry, parent, peer, time_ns) ||
           diagnosis_explain_cut(inquiry, parent, member, peer, time_ns) ||
           diagnosis_explain_other_cluster(inquiry, parent, member, peer, time_ns);
}

bool diagnosis_explain_lag_at(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                              uint64_t time_ns)
{
    uint32_t leader = diagnosis_leader_at(inquiry->journal, time_ns);
    if (diagnosis_explain_stuck(inquiry, parent, member, time_ns)) {
        return true;
    }
    if (leader != 0 && leader != member) {
        return diagnosis_explain_cut(inquiry, parent, leader, member, time_ns) ||
               diagnosis_explain_other_cluster(inquiry, parent, leader, member, time_ns) ||
               diagnosis_explain_by_request(inquiry, parent,
                                            diagnosis_last_request(inquiry->journal, WIRE_MEMBER_REMOVE,
                                                                   member,
                                                                   (struct diagnosis_period){0, time_ns})) ||
               diagnosis_explain_unable(inquiry, parent, member, DIAGNOSIS_FOR_LOG, time_ns);
    }
    return diagnosis_explain_quorum(inquiry, parent, member, time_ns);
}

bool diagnosis_explain_lag(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                           struct diagnosis_period period)
{
    if (diagnosis_explain_restore(inquiry, parent, member, period)) {
        return true;
    }

    /* A member that was cut off for only a part of the time must have missed the commit for another reason. */
    bool is_damaged =
        diagnosis_explain_faults(inquiry, parent, member, SIM_HINDERS_DATA, SIM_DEGREE_DEGRADES, period);
    uint32_t first = inquiry->chain->count;
    bool was_hindered = diagnosis_explain_lag_at(inquiry, parent, member, period.from_ns);
    if (diagnosis_explain_lag_at(inquiry, parent, member, period.to_ns) || was_hindered) {
        if (!was_hindered && !is_damaged && period.from_ns < period.to_ns) {
            diagnosis_mark_asides(inquiry, parent, first);
        }
        return true;
    }

    uint64_t members = diagnosis_bit(member);
    uint32_t leader = diagnosis_leader_at(inquiry->journal, period.to_ns);
    if (leader != 0) {
        members |= diagnosis_bit(leader);
    }
    return is_damaged || diagnosis_explain_slowness(inquiry, parent, members, 0, period);
}
