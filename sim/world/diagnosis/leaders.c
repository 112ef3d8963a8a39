/* Answers why there is no leader, an old one or a new one, from the roles that members have shown. A driver's
 * server may hide its leader from us, so there it never says that a member knows none. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/diagnosis/journal.h"
#include "sim/world/inside.h"

/* --- roles --- */

static bool shows_followers(const struct diagnosis *diagnosis)
{
    const struct sim_world *world = diagnosis->world;
    if (sim_world_can(world, SIM_CAN_PROCESSES)) {
        return !world->target->hooks && sim_world_can(world, SIM_CAN_RAFT_MESSAGES);
    }
    return sim_world_can(world, SIM_CAN_MODEL) || sim_world_can(world, SIM_CAN_STATE);
}

static bool lead_alike(const struct diagnosis_state *a, const struct diagnosis_state *b)
{
    return a->role == b->role && a->term == b->term;
}

static bool follow_alike(const struct diagnosis_state *a, const struct diagnosis_state *b)
{
    return a->is_up == b->is_up && a->leader_id == b->leader_id &&
           (a->role == RAFT_LEADER) == (b->role == RAFT_LEADER);
}

static struct diagnosis_period leadership_of(const struct diagnosis *diagnosis, uint32_t leader,
                                             uint64_t time_ns)
{
    return diagnosis_period_of(diagnosis, leader, time_ns, lead_alike);
}

/* With a member other than 0, only the leaders of that member's cluster count. */
static uint32_t newest_leader(const struct diagnosis *diagnosis, uint32_t of_member, uint64_t time_ns)
{
    uint32_t leader = 0;
    const struct diagnosis_state *newest = NULL;
    for (uint32_t member = 1; member <= sim_member_count(diagnosis->world); member++) {
        const struct diagnosis_state *state = diagnosis_state_at(diagnosis, member, time_ns);
        if (state->role != RAFT_LEADER ||
            (of_member != 0 && diagnosis_are_of_different_clusters(diagnosis, of_member, member, time_ns))) {
            continue;
        }

        bool is_newer = !newest || state->term > newest->term;
        if (newest && (state->cluster_id != newest->cluster_id || state->term == newest->term)) {
            is_newer = leadership_of(diagnosis, member, time_ns).from_ns >
                       leadership_of(diagnosis, leader, time_ns).from_ns;
        }
        if (is_newer) {
            leader = member;
            newest = state;
        }
    }
    return leader;
}

uint32_t diagnosis_leader_at(const struct diagnosis *diagnosis, uint64_t time_ns)
{
    return newest_leader(diagnosis, 0, time_ns);
}

const struct diagnosis_state *diagnosis_last_election(const struct diagnosis *diagnosis,
                                                      struct diagnosis_period period, uint32_t *winner,
                                                      uint32_t *count)
{
    const struct diagnosis_state *last = NULL;
    *count = 0;
    for (uint32_t member = 1; member <= sim_member_count(diagnosis->world); member++) {
        const struct diagnosis_member *own = &diagnosis->members[member];
        for (uint32_t slot = 1; slot < own->states.count; slot++) {
            const struct diagnosis_state *state = &own->states.items[slot];
            bool has_won = state->role == RAFT_LEADER && !lead_alike(state, state - 1);
            if (!has_won || state->from_ns < period.from_ns || state->from_ns > period.to_ns) {
                continue;
            }

            ++*count;
            if (!last || state->from_ns > last->from_ns) {
                last = state;
                *winner = member;
            }
        }
    }
    return last;
}

/* Returns the first state of the period in which a member of the leader's cluster campaigns for a higher term, or NULL. */
static const struct diagnosis_state *first_campaign(const struct diagnosis *diagnosis,
                                                    const struct diagnosis_state *leader,
                                                    struct diagnosis_period period, uint32_t *candidate)
{
    const struct diagnosis_state *first = NULL;
    for (uint32_t member = 1; member <= sim_member_count(diagnosis->world); member++) {
        const struct diagnosis_member *own = &diagnosis->members[member];
        for (const struct diagnosis_state *state = own->states.items;
             state < own->states.items + own->states.count; state++) {
            bool is_within = period.from_ns <= state->from_ns && state->from_ns <= period.to_ns;
            if (state->role == RAFT_CANDIDATE && state->cluster_id == leader->cluster_id &&
                state->term > leader->term && is_within && (!first || state->from_ns < first->from_ns)) {
                first = state;
                *candidate = member;
            }
        }
    }
    return first;
}

/* --- why a leader has lost its role --- */

/* The election timeout before this time, in which a follower has heard nothing if it campaigns then. */
static struct diagnosis_period silence_before(const struct diagnosis *diagnosis, uint64_t time_ns)
{
    uint64_t election_ns = diagnosis_options(diagnosis, 0).election_ns;
    return (struct diagnosis_period){time_ns > election_ns ? time_ns - election_ns : 0, time_ns};
}

static void explain_campaign(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t leader,
                             uint32_t candidate, const struct diagnosis_state *campaign)
{
    const struct diagnosis *journal = inquiry->journal;
    uint32_t reason = diagnosis_add(inquiry, parent,
                                    (struct diagnosis_reason){.kind = DIAGNOSIS_CAMPAIGNED,
                                                              .machine = candidate,
                                                              .from_ns = campaign->from_ns,
                                                              .number = campaign->term},
                                    NULL);
    if (reason == 0) {
        return;
    }

    const struct diagnosis_period silence = silence_before(journal, campaign->from_ns);
    uint64_t middle_ns = silence.from_ns + (silence.to_ns - silence.from_ns) / 2;
    if (!diagnosis_explain_unavailable(inquiry, reason, candidate, leader, silence.to_ns) &&
        !diagnosis_explain_stuck(inquiry, reason, leader, middle_ns) &&
        !diagnosis_explain_unavailable(inquiry, reason, leader, candidate, middle_ns)) {
        (void)diagnosis_explain_slowness(inquiry, reason, diagnosis_bit(leader) | diagnosis_bit(candidate), 0,
                                         silence);
    }
    if (!diagnosis_options(journal, candidate).pre_vote && diagnosis_obeys_options(journal, candidate)) {
        (void)diagnosis_explain_setting(inquiry, reason, DIAGNOSIS_NO_PRE_VOTE, 0);
    }
}

/* The leader was elected at `elected_ns`, and has stepped down or has a rival by `time_ns`. */
static bool explain_deposition(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t leader,
                               uint64_t elected_ns, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_period led = leadership_of(journal, leader, elected_ns);
    uint64_t ended_ns = led.to_ns < time_ns ? led.to_ns : time_ns;
    uint32_t candidate = 0;
    const struct diagnosis_state *campaign =
        first_campaign(journal, diagnosis_state_at(journal, leader, elected_ns),
                       (struct diagnosis_period){elected_ns, ended_ns}, &candidate);

    const struct diagnosis_period last = silence_before(journal, ended_ns);
    for (uint32_t slot = journal->calls.count; slot-- > 0;) {
        const struct diagnosis_call *call = &journal->calls.items[slot];
        if (call->kind == WIRE_MOVE_LEADER && call->sent_ns <= ended_ns && call->returned_ns >= ended_ns) {
            return diagnosis_explain_by_request(inquiry, parent, call);
        }
    }
    if (diagnosis_explain_faults(inquiry, parent, leader, SIM_HINDERS_PROCESS, SIM_DEGREE_BLOCKS,
                                 (struct diagnosis_period){ended_ns, ended_ns})) {
        return true;
    }

    struct diagnosis_inquiry patient = *inquiry;
    patient.short_ns = (last.to_ns - last.from_ns) / 2;
    uint64_t silent_ns = campaign ? campaign->from_ns : ended_ns;
    const uint64_t moments[] = {ended_ns, silent_ns,
                                silent_ns - (silent_ns > patient.short_ns ? patient.short_ns : 0)};
    for (size_t slot = 0; slot < sizeof moments / sizeof moments[0]; slot++) {
        bool is_leading = moments[slot] >= elected_ns;
        if (is_leading && (diagnosis_explain_stuck(&patient, parent, leader, moments[slot]) ||
                           diagnosis_explain_quorum(&patient, parent, leader, moments[slot]))) {
            return true;
        }
    }

    const struct diagnosis_call *removal =
        diagnosis_last_request(journal, WIRE_MEMBER_REMOVE, leader,
                               (struct diagnosis_period){elected_ns, time_ns});
    if (diagnosis_explain_by_request(inquiry, parent, removal)) {
        return true;
    }
    if (diagnosis_explain_faults(inquiry, parent, leader, SIM_HINDERS_PROCESS, SIM_DEGREE_BLOCKS,
                                 (struct diagnosis_period){silent_ns, ended_ns})) {
        return true;
    }
    if (campaign && candidate != leader) {
        explain_campaign(&patient, parent, leader, candidate, campaign);
        return true;
    }
    return diagnosis_explain_slowness(inquiry, parent, diagnosis_voters(journal, leader, ended_ns), 0, last);
}

bool diagnosis_explain_succession(struct diagnosis_inquiry *inquiry, uint32_t parent, uint64_t elected_ns)
{
    uint32_t previous = 0;
    uint32_t count = 0;
    const struct diagnosis_state *before =
        diagnosis_last_election(inquiry->journal, (struct diagnosis_period){0, elected_ns - (elected_ns > 0)},
                                &previous, &count);
    if (!before || before->from_ns == elected_ns) {
        return false;
    }

    struct diagnosis_reason former = {.kind = DIAGNOSIS_REPLACED,
                                      .machine = previous,
                                      .from_ns = before->from_ns,
                                      .number = before->term};
    uint32_t winner = 0;
    (void)diagnosis_last_election(inquiry->journal, (struct diagnosis_period){elected_ns, elected_ns},
                                  &winner, &count);
    if (diagnosis_are_of_different_clusters(inquiry->journal, previous, winner, elected_ns) &&
        leadership_of(inquiry->journal, previous, before->from_ns).to_ns > elected_ns) {
        return false; /* Each leads a cluster of its own. */
    }

    const uint64_t receiver = winner;
    const struct diagnosis_mark *handover = diagnosis_last_mark(inquiry->journal, SIM_EVENT_SEND, &receiver,
                                                                silence_before(inquiry->journal, elected_ns));
    bool is_handed_over = handover && handover->machine == previous && handover->time_ns >= before->from_ns;
    if (is_handed_over) {
        former.kind = DIAGNOSIS_HANDED_OVER;
        former.peer = winner;
        former.from_ns = handover->time_ns;
    }

    uint32_t reason = diagnosis_add(inquiry, parent, former, NULL);
    bool is_known = reason == 0 || explain_deposition(inquiry, reason, previous, before->from_ns, elected_ns);
    return diagnosis_keep_if_explained(inquiry, reason, is_known || is_handed_over);
}

bool diagnosis_explain_election(struct diagnosis_inquiry *inquiry, uint32_t parent,
                                struct diagnosis_period period)
{
    uint32_t winner = 0;
    uint32_t count = 0;
    const struct diagnosis_state *won = diagnosis_last_election(inquiry->journal, period, &winner, &count);
    if (!won) {
        return false;
    }

    uint32_t reason = diagnosis_add(inquiry, parent,
                                    (struct diagnosis_reason){.kind = DIAGNOSIS_ELECTED,
                                                              .machine = winner,
                                                              .from_ns = won->from_ns,
                                                              .number = won->term},
                                    NULL);
    if (reason != 0) {
        (void)diagnosis_explain_succession(inquiry, reason, won->from_ns);
    }
    return true;
}

/* --- no leader --- */

static uint32_t add_leader(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t leader,
                           uint64_t time_ns)
{
    const struct diagnosis_period led = leadership_of(inquiry->journal, leader, time_ns);
    struct diagnosis_reason reason = {.kind = DIAGNOSIS_LEADS,
                                      .machine = leader,
                                      .from_ns = led.from_ns,
                                      .to_ns = diagnosis_end(inquiry, led.to_ns),
                                      .number = diagnosis_state_at(inquiry->journal, leader, time_ns)->term};
    reason.is_past = reason.to_ns != DIAGNOSIS_LASTS;
    return diagnosis_add(inquiry, parent, reason, NULL);
}

/* Returns 0 if the members' election timeouts differ, or are unknown. */
static uint64_t common_election_ns(const struct diagnosis *diagnosis)
{
    uint64_t election_ns = diagnosis_options(diagnosis, 1).election_ns;
    for (uint32_t member = 1; member <= sim_member_count(diagnosis->world); member++) {
        if (!diagnosis_obeys_options(diagnosis, member) ||
            diagnosis_options(diagnosis, member).election_ns != election_ns) {
            return 0;
        }
    }
    return election_ns;
}

static bool explain_unelected(struct diagnosis_inquiry *inquiry, uint32_t parent, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    uint32_t previous = 0;
    uint32_t count = 0;
    const struct diagnosis_state *before =
        diagnosis_last_election(journal, (struct diagnosis_period){0, time_ns}, &previous, &count);
    struct diagnosis_reason unelected = {.kind = DIAGNOSIS_UNELECTED,
                                         .to_ns = time_ns,
                                         .is_past = time_ns < inquiry->chain->time_ns,
                                         .span_ns = common_election_ns(journal)};
    if (before) {
        unelected.from_ns = leadership_of(journal, previous, before->from_ns).to_ns;
        unelected.machine = previous;
    }
    if (unelected.from_ns > time_ns) {
        return false;
    }

    uint32_t reason = diagnosis_add(inquiry, parent, unelected, NULL);
    if (reason != 0 && before) {
        (void)explain_deposition(inquiry, reason, previous, before->from_ns, time_ns);
    }
    if (reason != 0) {
        (void)diagnosis_explain_slowness(inquiry, reason, diagnosis_voters(journal, 0, time_ns), 0,
                                         (struct diagnosis_period){time_ns, time_ns});
    }
    return true;
}

/* The member works and could reach the leader, but has not heard from it. */
static bool explain_unheard(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                            uint32_t leader, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_state *state = diagnosis_state_at(journal, member, time_ns);
    const struct diagnosis_period unled = {
        diagnosis_period_of(journal, member, time_ns, follow_alike).from_ns, time_ns};
    const struct diagnosis_call *removal =
        diagnosis_last_request(journal, WIRE_MEMBER_REMOVE, member, (struct diagnosis_period){0, time_ns});
    if (diagnosis_explain_by_request(inquiry, parent, removal) ||
        diagnosis_explain_cut(inquiry, parent, leader, member, unled.from_ns) ||
        diagnosis_explain_election(inquiry, parent, unled)) {
        return true;
    }

    bool is_known =
        diagnosis_explain_slowness(inquiry, parent, diagnosis_bit(member) | diagnosis_bit(leader), 0, unled);
    if (state->started_ns == unled.from_ns) {
        uint32_t first = inquiry->chain->count;
        is_known = true;
        (void)diagnosis_add_start(inquiry, parent, member, time_ns);
        diagnosis_mark_asides(inquiry, parent, first);
    }
    return is_known;
}

bool diagnosis_explain_no_leader(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                 uint64_t time_ns)
{
    uint32_t leader = diagnosis_leader_at(inquiry->journal, time_ns);
    if (diagnosis_explain_quorum(inquiry, parent, member, time_ns)) {
        return true;
    }
    if (leader == 0) {
        return shows_followers(inquiry->journal) && explain_unelected(inquiry, parent, time_ns);
    }
    if (member == 0 || member == leader) {
        return false;
    }
    if (diagnosis_is_available(inquiry, member, leader, time_ns)) {
        return explain_unheard(inquiry, parent, member, leader, time_ns);
    }

    uint32_t reason = add_leader(inquiry, parent, leader, time_ns);
    return reason == 0 || diagnosis_explain_unavailable(inquiry, reason, member, leader, time_ns);
}

static bool explain_follower(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                             uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    uint32_t leader = diagnosis_member_of(journal, diagnosis_state_at(journal, member, time_ns)->leader_id);
    const struct diagnosis_period period = diagnosis_period_of(journal, member, time_ns, follow_alike);
    struct diagnosis_reason reason = {.kind = DIAGNOSIS_FOLLOWS,
                                      .machine = member,
                                      .peer = leader,
                                      .from_ns = period.from_ns,
                                      .to_ns = diagnosis_end(inquiry, period.to_ns)};
    if (diagnosis_state_at(journal, member, time_ns)->leader_id == 0) {
        reason.kind = DIAGNOSIS_NO_LEADER;
        uint32_t number = diagnosis_add(inquiry, parent, reason, NULL);
        if (number != 0) {
            (void)diagnosis_explain_no_leader(inquiry, number, member, time_ns);
        }
        return true;
    }
    if (leader == 0 || leader == member) {
        return false;
    }

    uint32_t number = diagnosis_add(inquiry, parent, reason, NULL);
    return diagnosis_keep_if_explained(inquiry, number,
                                       number == 0 ||
                                           diagnosis_explain_unavailable(inquiry, number, member, leader,
                                                                         time_ns) ||
                                           diagnosis_explain_quorum(inquiry, number, leader, time_ns));
}

bool diagnosis_explain_unled(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                             uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    if (diagnosis_state_at(journal, member, time_ns)->role == RAFT_LEADER) {
        return diagnosis_explain_quorum(inquiry, parent, member, time_ns);
    }
    if (shows_followers(journal)) {
        return explain_follower(inquiry, parent, member, time_ns);
    }

    uint32_t leader = diagnosis_leader_at(journal, time_ns);
    if (diagnosis_explain_quorum(inquiry, parent, member, time_ns)) {
        return true;
    }
    if (leader != 0 && !diagnosis_is_available(inquiry, member, leader, time_ns)) {
        uint32_t reason = add_leader(inquiry, parent, leader, time_ns);
        return reason == 0 || diagnosis_explain_unavailable(inquiry, reason, member, leader, time_ns);
    }
    return false;
}

/* --- an old leader --- */

bool diagnosis_explain_old_leader(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                  uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    const struct diagnosis_state *state = diagnosis_state_at(journal, member, time_ns);
    uint32_t newest = newest_leader(journal, member, time_ns);
    if (state->role != RAFT_LEADER || sim_world_can(journal->world, SIM_CAN_SEVERAL_LEADERS)) {
        return false;
    }

    struct diagnosis_reason still = {.kind = DIAGNOSIS_STILL_LEADS,
                                     .machine = member,
                                     .from_ns = time_ns,
                                     .is_past = time_ns < inquiry->chain->time_ns,
                                     .number = state->term};
    if (newest != member) {
        still.peer = newest;
        still.other_number = diagnosis_state_at(journal, newest, time_ns)->term;
    }
    uint32_t reason = diagnosis_add(inquiry, parent, still, NULL);
    if (reason == 0) {
        return true;
    }

    bool is_known = diagnosis_explain_stuck(inquiry, reason, member, time_ns);
    if (newest != member) {
        is_known |= diagnosis_explain_cut(inquiry, reason, member, newest, time_ns);
    } else if (!is_known) {
        is_known = diagnosis_explain_quorum(inquiry, reason, member, time_ns);
    }
    if (!is_known && newest == member) {
        return diagnosis_keep_if_explained(inquiry, reason, false);
    }

    const struct diagnosis_period before = silence_before(journal, time_ns);
    if (!is_known) {
        (void)diagnosis_explain_stuck(inquiry, reason, member,
                                      leadership_of(journal, newest, time_ns).from_ns);
    }
    (void)diagnosis_explain_slowness(inquiry, reason, diagnosis_bit(member), 0, before);
    if (!diagnosis_options(journal, member).check_quorum &&
        !sim_world_can(journal->world, SIM_CAN_PROCESSES)) {
        (void)diagnosis_explain_setting(inquiry, reason, DIAGNOSIS_NO_CHECK_QUORUM, 0);
    }
    return true;
}

/* --- a write that was to fail --- */

bool diagnosis_explain_commit(struct diagnosis_inquiry *inquiry, const struct diagnosis_call *write)
{
    const struct diagnosis *journal = inquiry->journal;
    uint64_t time_ns = inquiry->chain->time_ns;
    if (write->member == 0 || write->returned_ns != time_ns || !shows_followers(journal)) {
        return false;
    }

    const struct diagnosis_state *state = diagnosis_state_at(journal, write->member, time_ns);
    uint32_t leader =
        state->role == RAFT_LEADER ? write->member : diagnosis_member_of(journal, state->leader_id);
    if (leader == 0 || diagnosis_state_at(journal, leader, time_ns)->role != RAFT_LEADER) {
        return false;
    }

    uint64_t voters = diagnosis_voters(journal, leader, time_ns);
    uint64_t available = diagnosis_available_voters(inquiry, leader, time_ns);
    uint64_t missing = 0;
    for (uint32_t member = 1; member <= sim_member_count(journal->world); member++) {
        bool has_started = diagnosis_state_at(journal, member, time_ns)->has_started;
        if (has_started && !diagnosis_is_available(inquiry, leader, member, time_ns)) {
            missing |= diagnosis_bit(member);
        }
    }
    if (missing == 0 || voters == 0) {
        return false;
    }

    uint32_t written =
        diagnosis_add(inquiry, 0, (struct diagnosis_reason){.kind = DIAGNOSIS_WRITTEN, .peer = write->member},
                      write->text);
    uint32_t leads = written != 0 ? add_leader(inquiry, written, leader, time_ns) : 0;
    if (leads == 0) {
        return true;
    }

    inquiry->chain->reasons[leads - 1].count = (uint32_t)__builtin_popcountll(available);
    inquiry->chain->reasons[leads - 1].total = (uint32_t)__builtin_popcountll(voters);
    (void)diagnosis_explain_restore(inquiry, leads, leader, (struct diagnosis_period){0, time_ns});
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX; member++) {
        if ((missing & voters & diagnosis_bit(member)) != 0) {
            (void)diagnosis_explain_unavailable(inquiry, leads, leader, member, time_ns);
        }
    }
    return true;
}

/* --- the role that a script has read --- */

/* c:leader() returns nothing while a member has a higher term than the leader. */
static bool explain_rival(struct diagnosis_inquiry *inquiry, uint32_t leader, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    uint32_t candidate = 0;
    const struct diagnosis_state *campaign =
        first_campaign(journal, diagnosis_state_at(journal, leader, time_ns),
                       (struct diagnosis_period){leadership_of(journal, leader, time_ns).from_ns, time_ns},
                       &candidate);
    if (campaign) {
        explain_campaign(inquiry, 0, leader, candidate, campaign);
    }
    return campaign != NULL;
}

static void explain_sound_leader(struct diagnosis_inquiry *inquiry, uint32_t leader, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    uint32_t reason = add_leader(inquiry, 0, leader, time_ns);
    if (reason == 0) {
        return;
    }

    if (shows_followers(journal) && time_ns == inquiry->chain->time_ns) {
        struct diagnosis_reason *leads = &inquiry->chain->reasons[reason - 1];
        leads->count = (uint32_t)__builtin_popcountll(diagnosis_available_voters(inquiry, leader, time_ns));
        leads->total = (uint32_t)__builtin_popcountll(diagnosis_voters(journal, leader, time_ns));
    }
    if (!diagnosis_explain_succession(inquiry, reason, leadership_of(journal, leader, time_ns).from_ns)) {
        (void)diagnosis_explain_slowness(inquiry, reason, diagnosis_voters(journal, leader, time_ns), 0,
                                         silence_before(journal, time_ns));
    }
}

void diagnosis_explain_role(struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    uint32_t leader = diagnosis_leader_at(journal, time_ns);
    if (member != 0 && diagnosis_explain_old_leader(inquiry, 0, member, time_ns)) {
        return;
    }
    if (member != 0 && member != leader &&
        (diagnosis_explain_unable(inquiry, 0, member, DIAGNOSIS_FOR_QUORUM, time_ns) ||
         (leader != 0 && diagnosis_explain_other_cluster(inquiry, 0, member, leader, time_ns)))) {
        return;
    }

    if (leader == 0) {
        (void)diagnosis_explain_no_leader(inquiry, 0, 0, time_ns);
        return;
    }
    if ((member == 0 && explain_rival(inquiry, leader, time_ns)) ||
        diagnosis_explain_old_leader(inquiry, 0, leader, time_ns)) {
        (void)diagnosis_explain_quorum(inquiry, 0, 0, time_ns); /* Why no other member has taken over. */
    } else {
        explain_sound_leader(inquiry, leader, time_ns);
    }
}

void diagnosis_explain_term(struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns)
{
    const struct diagnosis *journal = inquiry->journal;
    uint32_t leader = newest_leader(journal, member, time_ns);
    const struct diagnosis_state *own = diagnosis_state_at(journal, member, time_ns);
    if (leader != 0 && own->is_up && own->term == diagnosis_state_at(journal, leader, time_ns)->term) {
        explain_sound_leader(inquiry, leader, time_ns);
    } else {
        diagnosis_explain_role(inquiry, member, time_ns);
    }
}
