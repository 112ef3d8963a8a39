/* A model builds converged clusters on any kind of target, and then gives one of them a flaw or an exemption. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/stall.h"
#include "tests/world/ending/law.h"

#include <assert.h>
#include <criterion/criterion.h>

enum { APPLIED = 100 };

static struct ending_clusters clusters;
static struct ending_census *const census = &clusters.census;
static const struct ending_cluster *const first = &clusters.views[0];

/* The truth about a cluster. Member n has the id n. */
struct model {
    struct raft_conf_state configuration;
    uint64_t members;
    uint32_t size;
    struct ending_member *leader, *follower;
};

static void add_id(struct raft_id_set *set, raft_id id)
{
    set->ids[set->count++] = id;
}

static struct ending_member *add_follower(uint64_t cluster_id, const struct raft_conf_state *configuration)
{
    uint32_t number = ++census->member_count;
    census->members[number] =
        (struct ending_member){.id = number,
                               .cluster_id = cluster_id,
                               .configuration = {.state = configuration, .applied = APPLIED},
                               .is_alive = true,
                               .follows_leader = !census->shows_logs,
                               .applied = APPLIED,
                               .commit = APPLIED,
                               .last_index = APPLIED};
    return &census->members[number];
}

static void set_leading(struct ending_member *member, bool leads)
{
    member->was_seen_leading = leads;
    member->has_leader_role = leads && census->shows_roles;
    member->names_itself_leader = leads;
}

static void set_log(struct ending_member *member, raft_index index)
{
    member->configuration.applied = member->applied = member->commit = member->last_index = index;
}

static void add_cluster(struct model *model, uint64_t id)
{
    struct ending_member *members = &census->members[census->member_count + 1];
    *model = (struct model){.size = law_between(3, 7)};
    assert(model->size >= 3);
    for (uint32_t slot = 0; slot < model->size; slot++) {
        add_id(&model->configuration.voters, add_follower(id, &model->configuration)->id);
        model->members |= ending_bit(census->member_count);
    }

    uint32_t leader = law_below(model->size);
    model->leader = &members[leader];
    model->follower = &members[(leader + law_between(1, model->size - 1)) % model->size];
    set_leading(model->leader, true);
}

static void begin(struct model *model)
{
    census->member_count = 0;
    census->shows_logs = law_coin();
    census->shows_roles = law_coin();
    census->stops_removed_members = law_coin();
    census->runs_servers = law_coin();
    add_cluster(model, 1);
}

/* The leader stays. */
static void crash_all_but(struct model *model, uint32_t live_count)
{
    while ((uint32_t)__builtin_popcountll(model->members) > live_count) {
        raft_id id = model->configuration.voters.ids[law_below(model->size)];
        if (id != model->leader->id) {
            census->members[id].is_alive = false;
            census->members[id].is_booting = law_coin();
            model->members &= ~ending_bit(id);
        }
    }
}

static void expect_converged(uint64_t members)
{
    LAW_IS(members, ending_converged_members(&clusters));
    LAW_IS(NULL, ending_find_lagging(&clusters, true));
    LAW_IS(first, ending_find_lagging(&clusters, false));
    LAW_IS(first, ending_find_writable(&clusters));
    LAW_IS(false, ending_is_starting(&clusters));
}

static void expect_stalled(enum ending_stall_cause cause)
{
    LAW_IS(0, ending_converged_members(&clusters));
    LAW_IS(first, ending_find_lagging(&clusters, true));
    LAW_IS(cause, ending_stall_cause_of(first, (struct ending_stall){.has_written = true,
                                                                     .is_write_answered = true}));
}

Test(ending_convergence, exactly_a_majority_of_both_halves_must_serve)
{
    while (law_next()) {
        enum {
            MAJORITY,
            JOINT_MAJORITY,
            MINORITY,
            OUTGOING_MINORITY,
            NO_VOTERS,
            STORIES
        } story = law_below(STORIES);
        struct model model;
        begin(&model);
        crash_all_but(&model, model.size / 2 + (story != MINORITY));
        if (story == JOINT_MAJORITY || story == OUTGOING_MINORITY) {
            add_id(&model.configuration.voters_outgoing, model.leader->id);
        }
        if (story == OUTGOING_MINORITY) {
            add_id(&model.configuration.voters_outgoing, 99);
        } else if (story == NO_VOTERS) {
            model.configuration.voters.count = 0;
        }

        ending_group(&clusters);
        if (story <= JOINT_MAJORITY) {
            expect_converged(model.members);
            LAW_IS(model.size / 2 + 1, first->live_voter_count);
        } else {
            LAW_IS(0, ending_converged_members(&clusters));
            LAW_IS(NULL, ending_find_lagging(&clusters, law_coin()));
            LAW_IS(NULL, ending_find_writable(&clusters));
            LAW_IS(false, ending_is_starting(&clusters));
        }

        /* Entries that are yet to be applied may change the voters. */
        census->members[first->newest].commit++;
        LAW_IS(story > JOINT_MAJORITY, ending_is_starting(&clusters));
    }
}

Test(ending_convergence, one_flawed_follower_stalls_the_cluster_if_the_target_shows_the_flaw)
{
    while (law_next()) {
        enum { BEHIND, LACKS_COMMITS, DETACHED, UNAPPLIED, UNCOMMITTED, STORIES } story = law_below(STORIES);
        struct model model;
        begin(&model);
        bool is_visible = true;
        if (story == BEHIND) {
            set_log(model.follower, APPLIED - 1);
        } else if (story == DETACHED) {
            model.follower->follows_leader = false;
            census->members[model.size].follows_leader &= law_coin(); /* The first one is named. */
            is_visible = !census->shows_logs;
        } else if (story >= UNAPPLIED) {
            model.follower->last_index++;
            model.follower->commit += story == UNAPPLIED;
            is_visible = census->shows_logs;
        }

        ending_group(&clusters);
        clusters.views[0].behind = story == LACKS_COMMITS ? model.follower->id : 0;
        LAW_IS(APPLIED - (story == BEHIND), clusters.applied);
        if (!is_visible) {
            expect_converged(model.members);
            continue;
        }
        expect_stalled(story == DETACHED ? ENDING_STALL_DETACHED : ENDING_STALL_BEHIND);
        if (story < UNAPPLIED) {
            LAW_IS(model.follower->id, ending_stall_member(first));
        }
    }
}

Test(ending_convergence, a_missing_leader_is_the_cause_unless_roles_are_unknown)
{
    while (law_next()) {
        struct model model;
        begin(&model);
        set_leading(model.leader, false);
        model.leader->names_itself_leader = census->shows_roles && law_coin(); /* Its role overrules that. */

        ending_group(&clusters);
        expect_stalled(ENDING_STALL_NO_LEADER);
        LAW_IS(NULL, ending_find_writable(&clusters));

        struct ending_stall stall = {.has_unknown_roles = true, .has_written = law_coin()};
        LAW_IS(stall.has_written ? ENDING_STALL_NO_CHANGE : ENDING_STALL_NO_WRITE,
               ending_stall_cause_of(first, stall));
    }
}

Test(ending_convergence, a_member_outside_the_configuration_counts_unless_it_was_left_behind)
{
    while (law_next()) {
        enum {
            REMOVED,
            MAYBE_REMOVED,
            FORCED_OUT,
            LEADS_DESPITE_REMOVAL,
            UNAWARE,
            STORIES
        } story = law_below(STORIES);
        struct model model;
        begin(&model);
        struct ending_member *outsider = add_follower(1, &model.configuration);
        set_log(outsider, APPLIED - 5);
        outsider->is_removed = story == REMOVED;
        outsider->may_be_removed = story == MAYBE_REMOVED || story == LEADS_DESPITE_REMOVAL;
        set_leading(outsider, story == LEADS_DESPITE_REMOVAL);
        model.leader->epoch = story == FORCED_OUT;

        /* None of these members of a later epoch can supersede the outsider. */
        enum { DOWN, FOREIGN, EMPTY, BYSTANDERS } kind = law_below(BYSTANDERS);
        static const struct raft_conf_state empty;
        struct ending_member *bystander =
            add_follower(kind == FOREIGN ? 2 : 1, kind == EMPTY ? &empty : &model.configuration);
        bystander->epoch = 1;
        bystander->is_alive = kind != DOWN;
        bystander->is_removed = true;

        ending_group(&clusters);
        if (story <= FORCED_OUT) {
            expect_converged(model.members);
        } else if (census->stops_removed_members) {
            expect_stalled(ENDING_STALL_STRANGER);
            LAW_IS(outsider->id, first->stranger);
        } else {
            expect_converged(model.members | (census->runs_servers ? 0 : ending_bit(outsider->id)));
        }
    }
}

Test(ending_convergence, each_cluster_converges_by_itself)
{
    enum { CLUSTERS_MAX = 7 };
    while (law_next()) {
        struct model models[CLUSTERS_MAX];
        uint32_t count = law_between(2, CLUSTERS_MAX);
        begin(&models[0]);
        uint64_t all = models[0].members;
        for (uint32_t slot = 1; slot < count; slot++) {
            add_cluster(&models[slot], slot + 1);
            all |= models[slot].members;
        }
        ending_group(&clusters);
        expect_converged(all);

        uint32_t flawed = law_below(count);
        set_log(models[flawed].follower, APPLIED - 1);
        ending_group(&clusters);
        LAW_IS(count, clusters.count);
        LAW_IS(models[flawed].members, ending_live_members(&clusters.views[flawed]));
        LAW_IS(&clusters.views[flawed], ending_find_lagging(&clusters, law_coin()));
        LAW_IS(all & ~models[flawed].members, ending_converged_members(&clusters));
    }
}

Test(ending_convergence, only_a_newer_configuration_of_the_same_cluster_gives_a_latent_quorum)
{
    while (law_next()) {
        enum { NEWER, SAME_AGE, FOREIGN, STORIES } story = law_below(STORIES);
        struct model model;
        begin(&model);
        crash_all_but(&model, 1);
        struct raft_conf_state alone = {.voters = {1, {model.leader->id}}};
        model.follower->configuration.state = &alone;
        model.follower->configuration.applied += story != SAME_AGE;
        model.follower->cluster_id += story == FOREIGN;

        ending_group(&clusters);
        LAW_IS(story == NEWER, ending_has_latent_quorum(census, first));
    }
}

Test(ending_convergence, a_serving_cluster_awaits_the_members_of_its_configuration)
{
    while (law_next()) {
        enum {
            AWAITED,
            NOT_ADDED,
            REMOVED,
            MAYBE_REMOVED,
            CRASHED,
            LEADERLESS,
            STORIES
        } story = law_below(STORIES);
        struct model model;
        begin(&model);
        struct ending_member *joiner = add_follower(law_below(2), NULL);
        if (story != NOT_ADDED) {
            add_id(law_coin() ? &model.configuration.voters : &model.configuration.learners, joiner->id);
        }
        joiner->id = law_coin() ? joiner->id : RAFT_NONE;
        joiner->is_booting = true;
        joiner->is_alive = story != CRASHED;
        joiner->is_removed = story == REMOVED;
        joiner->may_be_removed = story == MAYBE_REMOVED;
        set_leading(model.leader, story != LEADERLESS);

        ending_group(&clusters);
        LAW_IS(1, clusters.count);
        LAW_IS(story != CRASHED, ending_is_starting(&clusters));
        LAW_IS(story == AWAITED ? ending_bit(model.size + 1) : 0, ending_unfinished_starts(census, first));
    }
}

Test(ending_convergence, futile_elections_are_no_progress)
{
    while (law_next()) {
        enum {
            CATCHING_UP,
            LOADING_SNAPSHOT,
            WRITING,
            STUCK,
            IDLE,
            ELECTING,
            STORIES
        } story = law_below(STORIES);
        bool has_laggard = story <= LOADING_SNAPSHOT || story == STUCK;
        struct ending_cluster cluster = {.applied_low = APPLIED - has_laggard, .applied_high = APPLIED};
        struct ending_movement movement = {.has_advanced =
                                               story == CATCHING_UP || story == WRITING || story == ELECTING};
        movement.has_written = story == WRITING || (story != ELECTING && law_coin());
        movement.is_slowest_receiving = story == LOADING_SNAPSHOT || (story != STUCK && law_coin());

        LAW_IS(story <= WRITING, ending_is_progressing(&cluster, movement));
    }
}

Test(ending_convergence, a_stall_without_another_verdict_leaves_the_final_reads_missing)
{
    while (law_next()) {
        enum { PLAIN, TRIAL_WROTE, TRIAL_FAILED, NO_READS, VIOLATED, STORIES } story = law_below(STORIES);
        struct ending_stall stall = {.needs_final_reads = story != NO_READS,
                                     .is_trial = story == TRIAL_WROTE || story == TRIAL_FAILED};
        stall.has_written = stall.is_trial ? story == TRIAL_WROTE : law_coin();

        LAW_IS(story <= TRIAL_WROTE, ending_stall_prevents_verdict(stall, story == VIOLATED));
    }
}

Test(ending_convergence, a_restart_cannot_undo_a_change_of_membership)
{
    while (law_next()) {
        enum {
            LATER_ADDITION,
            REPLAYING,
            FORGOT_ADDITION,
            FORGOT_SWAP,
            FORGOT_JOINT,
            FORGOT_REMOVAL,
            STORIES
        } story = law_below(STORIES);
        struct raft_conf_state former = {.voters = {3, {1, 2, 3}}};
        struct raft_conf_state present = former;
        present.voters.count -= story == FORGOT_ADDITION;
        present.voters.ids[2] += story == FORGOT_SWAP;
        if (story == FORGOT_JOINT) {
            add_id(&former.voters_outgoing, 1);
        }
        bool is_ahead = story == LATER_ADDITION || story == FORGOT_REMOVAL;
        if (is_ahead) {
            add_id(&present.voters, 4);
        }

        /* Both configurations have the first of these, and neither has the second. */
        const raft_id removed[] = {1, 9, 4};
        struct ending_restart restart = {.present = {.state = &present,
                                                     .applied = law_reaching(APPLIED + 1, is_ahead)},
                                         .former = {.state = &former, .applied = APPLIED},
                                         .removed = removed,
                                         .removed_count = story == FORGOT_REMOVAL ? 3 : 2};
        struct sim_applied_configuration newest = ending_newest_configuration(&restart);
        LAW_IS(story == LATER_ADDITION ? &present : &former, newest.state);
        LAW_IS(story >= FORGOT_ADDITION, newest.is_forgotten);

        restart.present.state = NULL;
        LAW_IS(&former, ending_newest_configuration(&restart).state);
    }
}
