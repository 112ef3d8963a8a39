/* A model founds a second cluster, and knows whether that has replaced the first. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/split.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>

#define MOVED_NS (50 * SECOND)

static struct ending_holders holders;

/* Returns the cluster as seen through its leader, which is its first member. */
static struct ending_identity found(uint64_t id, uint32_t epoch, uint64_t recovered_ns)
{
    uint32_t size = law_between(3, 6);
    uint32_t leader = holders.member_count + 1;
    for (uint32_t member = leader; member < leader + size; member++) {
        holders.members[member] = (struct ending_holder){.cluster = {id, epoch, member, size},
                                                         .recovered_ns = recovered_ns,
                                                         .is_alive = true,
                                                         .started_empty = law_coin(),
                                                         .was_seen_leading = member == leader,
                                                         .is_current = true};
    }
    holders.member_count += size;
    return holders.members[leader].cluster;
}

static void lose_data(struct ending_holder *holder)
{
    enum { WIPED, BOOTS_EMPTY, REMOVED, WAYS } way = law_below(WAYS);
    holder->is_wiped = way == WIPED;
    holder->is_alive = holder->is_booting = holder->started_empty = way == BOOTS_EMPTY;
    holder->has_left = way == REMOVED;
}

/* The member crashes, and may be restarting on its data. */
static void interrupt(struct ending_holder *holder)
{
    holder->started_empty = false;
    holder->is_alive = holder->is_booting = law_coin();
}

Test(ending_split, only_a_recovery_or_the_loss_of_a_majority_replaces_a_cluster)
{
    while (law_next()) {
        enum { RESTORED, FORCED, REBUILT, RIVAL, STORIES } story = law_below(STORIES);
        holders.member_count = 0;
        struct ending_identity former = found(1, 0, story <= FORCED ? law_below(2) * SECOND : 0);
        struct ending_identity later =
            found(story == FORCED ? 1 : 2, story == FORCED, story <= FORCED ? 2 * SECOND : 0);
        holders.members[holders.member_count].recovered_ns = 0; /* It joined afterwards. */
        uint32_t intact_count = former.voter_count / 2 + (story != REBUILT);
        for (uint32_t member = 2; member <= former.voter_count; member++) {
            if (member > intact_count) {
                lose_data(&holders.members[member]);
            } else if (law_coin()) {
                interrupt(&holders.members[member]);
            }
        }

        struct ending_client client = {0};
        LAW_IS(ENDING_MOVED_ON, ending_move_of(&holders, client, former, 0));
        client.cluster = former;
        LAW_IS(ENDING_STAYED, ending_move_of(&holders, client, holders.members[2].cluster, SECOND));
        LAW_IS(story == RIVAL ? ENDING_MOVED_TO_RIVAL : ENDING_MOVED_ON,
               ending_move_of(&holders, client, later, SECOND));

        /* There is no way back, except for a request that was already in flight. */
        client = (struct ending_client){later, MOVED_NS};
        LAW_IS(ENDING_MOVED_TO_RIVAL, ending_move_of(&holders, client, former, MOVED_NS));
        LAW_IS(story == RIVAL ? ENDING_MOVED_TO_RIVAL : ENDING_LATE_REPLY,
               ending_move_of(&holders, client, former, MOVED_NS - 1));

        struct ending_identity split[2];
        const uint32_t endpoints[] = {former.member, later.member + 1};
        LAW_IS(story == RIVAL, ending_find_split(&holders, split));
        LAW_IS(story == RIVAL ? endpoints[1] : 0, ending_find_rival_endpoint(&holders, former, endpoints, 2));
        LAW_IS(story == RIVAL ? endpoints[0] : 0, ending_find_rival_endpoint(&holders, later, endpoints, 2));
    }
}

Test(ending_split, a_rival_needs_a_leader_and_a_live_endpoint)
{
    while (law_next()) {
        enum { REACHABLE, ENDPOINT_DOWN, LEADER_DOWN, DEPOSED, STORIES } story = law_below(STORIES);
        holders.member_count = 0;
        struct ending_identity own = found(1, 0, 0);
        struct ending_identity rival = found(2, 0, 0);
        uint32_t endpoint = rival.member + 1;
        holders.members[endpoint].is_alive = story != ENDPOINT_DOWN;
        holders.members[rival.member].was_seen_leading = story != DEPOSED;
        if (story == LEADER_DOWN) {
            interrupt(&holders.members[rival.member]);
        }

        struct ending_identity split[2];
        LAW_IS(story == REACHABLE ? endpoint : 0, ending_find_rival_endpoint(&holders, own, &endpoint, 1));
        LAW_IS(story <= ENDPOINT_DOWN, ending_find_split(&holders, split));
        if (story <= ENDPOINT_DOWN) {
            LAW_IS(own.member, split[0].member);
            LAW_IS(rival.member, split[1].member);
        }
    }
}

Test(ending_split, two_leaders_are_rivals_if_both_belong)
{
    while (law_next()) {
        enum { TWO, THREE, FOLLOWS, OUTDATED, REMOVED, FORCED, STORIES } story = law_below(STORIES);
        holders.member_count = 0;
        (void)found(1, 0, 0);
        holders.members[2].was_seen_leading = story != FOLLOWS;
        holders.members[3].was_seen_leading = story == THREE;
        struct ending_holder *either = &holders.members[law_between(1, 2)];
        either->is_current = story != OUTDATED;
        either->may_be_removed = story == REMOVED;
        either->cluster.epoch = story == FORCED;

        uint32_t rivals[2] = {0};
        LAW_IS(story <= THREE, ending_find_rival_leaders(&holders, rivals));
        LAW_IS(story <= THREE ? 2 : 0, rivals[1]);
    }
}
