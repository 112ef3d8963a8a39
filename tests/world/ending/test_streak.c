/* A model fails the requests of a client, and knows whether anything but the cluster explains that. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/member_set.h"
#include "sim/world/ending/rules/streak.h"
#include "sim/world/faults/hindrance.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>

#define START_NS (1000 * SECOND)

Test(ending_streak, three_failures_over_thirty_undisturbed_units_are_a_finding)
{
    while (law_next()) {
        enum {
            REPEATED,
            ONE_LONG_CALL,
            TOO_SHORT,
            TOO_FEW,
            ELECTION,
            OUTAGE,
            FAULT,
            NEVER_VALID,
            NEVER_HEALTHY,
            STORIES
        } story = law_below(STORIES);
        struct ending_failed_call call = {.status = BASE_NO_LEADER,
                                          .began_ns = START_NS,
                                          .unit_ns = law_between(SECOND, 3 * SECOND)};
        call.data_allowance_ns = law_below(2) * SECOND;
        call.has_opaque_errors = story == NEVER_VALID || law_coin();
        uint64_t end_ns =
            START_NS + law_reaching(30 * call.unit_ns + call.data_allowance_ns, story != TOO_SHORT);

        /* An earlier streak has ended in the same term. */
        struct ending_streak streak = {.term = 1,
                                       .has_succeeded = call.has_opaque_errors && story != NEVER_VALID};
        struct ending_fault_free fault_free = {0};
        raft_term term = story == NEVER_HEALTHY ? 0 : 1;
        if (story != ONE_LONG_CALL) {
            for (int count = story == TOO_FEW ? 1 : 2; count > 0; count--) {
                LAW_IS(false, ending_streak_extend(&streak, call, term, fault_free, START_NS + MS));
            }
            call.began_ns = end_ns - MS;
        }

        term += story == ELECTION;
        if (story == OUTAGE) {
            LAW_IS(false, ending_streak_extend(&streak, call, 0, fault_free, end_ns));
        } else if (story == FAULT) {
            ending_fault_free_add(&fault_free, START_NS + 2 * SECOND, START_NS + 3 * SECOND, end_ns);
        }
        LAW_IS(story <= ONE_LONG_CALL, ending_streak_extend(&streak, call, term, fault_free, end_ns));
    }
}

Test(ending_streak, connections_back_off_as_long_as_the_fault_lasted_up_to_two_minutes)
{
    while (law_next()) {
        enum { SHORT_FAULT, LONG_FAULT, CONNECTED, IN_FORCE, STORIES } story = law_below(STORIES);
        uint64_t length_ns = law_reaching(120 * SECOND, story == LONG_FAULT);
        const uint64_t backoffs_ns[STORIES] = {[SHORT_FAULT] = length_ns, [LONG_FAULT] = 120 * SECOND};
        bool is_after = law_coin();
        struct ending_failed_call call = {.status =
                                              story == CONNECTED ? BASE_TOO_MANY_REQUESTS : BASE_UNAVAILABLE,
                                          .began_ns = START_NS + backoffs_ns[story] - !is_after,
                                          .unit_ns = SECOND};
        uint64_t now_ns = call.began_ns + 30 * SECOND;

        struct ending_fault_free fault_free = {0};
        const struct sim_hindrance fault = {.from_ns = START_NS - length_ns,
                                            .to_ns = story == IN_FORCE ? UINT64_MAX : START_NS,
                                            .degree = SIM_DEGREE_BLOCKS};
        ending_fault_free_add(&fault_free, fault.to_ns,
                              sim_hindrance_effect_end_ns(&fault, SIM_BACKOFF_CLIENT), now_ns);
        ending_fault_free_add(&fault_free, 2 * SECOND, 3 * SECOND, now_ns);
        struct ending_streak streak = {0};
        LAW_IS(is_after && story != IN_FORCE, ending_streak_extend(&streak, call, 1, fault_free, now_ns));
    }
}

Test(ending_streak, silence_counts_only_for_a_patient_client_that_was_served)
{
    static const enum base_status refusals[] = {BASE_TOO_MANY_REQUESTS,   BASE_NO_LEADER,
                                                BASE_NOT_LEADER,          BASE_LEADER_CHANGED,
                                                BASE_PROPOSAL_DROPPED,    BASE_STOPPED,
                                                BASE_TIMEOUT_LEADER_FAIL, BASE_TIMEOUT_CONNECTION_LOST};
    static const enum base_status answers[] = {BASE_KEY_NOT_FOUND, BASE_COMPACTED, BASE_NO_SPACE,
                                               BASE_CANCELED};
    while (law_next()) {
        enum { PATIENT, HASTY, NEVER_SERVED, CLIENTS } client = law_below(CLIENTS);
        struct ending_failed_call call = {.began_ns = START_NS,
                                          .was_client_served = client != NEVER_SERVED,
                                          .unit_ns = SECOND};
        uint64_t now_ns = START_NS + law_reaching(2 * SECOND, client != HASTY);

        call.status = LAW_ONE_OF(refusals);
        LAW_IS(true, ending_streak_counts(call, now_ns));
        call.status = LAW_ONE_OF(answers);
        LAW_IS(false, ending_streak_counts(call, now_ns));
        call.status = BASE_UNAVAILABLE;
        LAW_IS(client != NEVER_SERVED, ending_streak_counts(call, now_ns));
        call.status = BASE_TIMEOUT;
        LAW_IS(client == PATIENT, ending_streak_counts(call, now_ns));
    }
}

Test(ending_streak, a_whole_cluster_must_serve_through_its_voters)
{
    while (law_next()) {
        enum { AT_LEADER, FORWARDED, REDIRECTED, VOTER_DOWN, AT_LEARNER, STORIES } story = law_below(STORIES);
        uint32_t size = law_between(2, 7);
        struct ending_access_path path = {.leader = law_between(1, size),
                                          .running_voters = ending_bit(size + 1) - 1,
                                          .voter_count = size + (story == VOTER_DOWN)};
        path.does_each_forward = law_coin();
        path.endpoints = ending_bit(path.leader) | (story == AT_LEARNER ? ending_bit(size + 1) : 0);
        if (story == FORWARDED || story == REDIRECTED) {
            path.does_each_forward = story == FORWARDED;
            path.endpoints ^= path.running_voters;
        }

        LAW_IS(story <= FORWARDED, ending_must_serve(path));
    }
}
