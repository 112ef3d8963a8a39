/* A model plays a healed cluster tick by tick, and knows when the wait for it must end. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/final_write.h"
#include "sim/world/ending/rules/waiting.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>

enum { BOUND = 10, BOUND_MAX = 50, NEVER = 1000 };

/* The ticks at which the cluster reaches each stage. */
struct model {
    uint64_t started, elected, converged;
    uint64_t stuck;   /* The slowest member advances until then. */
    uint64_t deposed; /* A second leader gives way. */
    bool refuses_writes, has_begun_reads;
};

struct end {
    enum ending_step step;
    uint64_t tick;
    uint32_t write_count;
    bool may_stall;
};

static struct end play(struct model model)
{
    struct ending_bound bound = {.length_ns = BOUND, .end_ns = BOUND, .end_max_ns = BOUND_MAX};
    struct end end = {0};
    for (; end.tick < NEVER; end.tick++) {
        bool is_answered = end.write_count > 0 && !model.refuses_writes;
        struct ending_look look = {
            .is_starting = end.tick < model.started,
            .is_write_due = !is_answered,
            .is_write_first = end.write_count == 0,
            .is_writable = end.tick >= model.elected,
            .is_lagging = !is_answered || end.tick < model.converged,
            .is_progressing = end.tick < model.stuck,
            .has_rival_leaders = end.tick < model.deposed,
            .has_begun_reads = model.has_begun_reads,
        };

        end.step = ending_next_step(look, bound, end.tick);
        end.may_stall |= ending_may_stall(look, bound, end.tick);
        end.write_count += end.step == ENDING_SEND_WRITE;
        if (end.step == ENDING_EXTEND) {
            bound.end_ns = end.tick + BOUND;
        } else if (end.step == ENDING_ADVANCE || end.step == ENDING_GIVE_UP) {
            break;
        }
    }
    return end;
}

Test(ending_waiting, a_cluster_has_one_bound_for_each_stage)
{
    while (law_next()) {
        bool is_late = law_coin();
        uint64_t tick = law_reaching(BOUND + 1, is_late);
        uint64_t waited = is_late ? BOUND : tick;

        struct end end = play((struct model){.converged = tick});
        LAW_IS(is_late ? ENDING_GIVE_UP : ENDING_ADVANCE, end.step);
        LAW_IS(waited, end.tick);
        LAW_IS(tick > BOUND / 2, end.may_stall);

        end = play((struct model){.elected = tick});
        LAW_IS(is_late ? ENDING_GIVE_UP : ENDING_ADVANCE, end.step);
        LAW_IS(!is_late, end.write_count);

        /* The run goes on without a member that never starts, and with a rival that stays. Other rules report them. */
        end = play((struct model){.started = tick});
        LAW_IS(ENDING_ADVANCE, end.step);
        LAW_IS(waited + 1, end.tick);

        bool has_begun_reads = law_coin();
        end = play((struct model){.deposed = tick, .has_begun_reads = has_begun_reads});
        LAW_IS(ENDING_ADVANCE, end.step);
        LAW_IS(has_begun_reads ? 1 : waited, end.tick);

        end = play((struct model){.elected = waited - 1, .refuses_writes = true});
        LAW_IS(ENDING_GIVE_UP, end.step);
        LAW_IS(BOUND - waited + 1, end.write_count);
    }
}

Test(ending_waiting, progress_restarts_the_bound_up_to_its_maximum)
{
    while (law_next()) {
        uint64_t last_advance = law_between(1, 2 * BOUND_MAX);
        struct end end = play((struct model){.converged = NEVER, .stuck = last_advance + 1});

        LAW_IS(ENDING_GIVE_UP, end.step);
        LAW_IS(last_advance + BOUND < BOUND_MAX ? last_advance + BOUND : BOUND_MAX - 1, end.tick);
    }
}

Test(ending_waiting, a_reconfigured_cluster_must_answer_twice)
{
    while (law_next()) {
        enum { STATIC, RECONFIGURED, DEPLOYED, STORIES } story = law_below(STORIES);
        enum { ETCD, BUILT_IN, DRIVER, TARGETS } target = law_below(TARGETS);
        struct ending_write_reply reply = {.is_reconfigured = story != STATIC,
                                           .is_deployment = story == DEPLOYED,
                                           .speaks_etcd = target != DRIVER,
                                           .runs_servers = target != BUILT_IN};

        for (uint32_t owed = story == RECONFIGURED ? 2 : 1; owed > 0;) {
            enum { SUCCESS, UNKNOWN, TIMEOUT, REJECTION, ANSWERS } answer = law_below(ANSWERS);
            static const enum base_status statuses[] = {BASE_OK, BASE_OK, BASE_TIMEOUT, BASE_INVALID};
            reply.status = statuses[answer];
            reply.is_unknown = answer == UNKNOWN;
            owed -= answer == SUCCESS;

            struct ending_write_outcome outcome = ending_write_outcome_of(reply);
            LAW_IS(answer == SUCCESS, outcome.has_succeeded);
            LAW_IS(owed == 0 ? ENDING_WRITE_ANSWERED : ENDING_WRITE_DUE, outcome.state);
            LAW_IS(target == ETCD && answer == REJECTION && !reply.has_written, outcome.needs_credentials);
            reply.has_written |= answer == SUCCESS;
        }
    }
}

Test(ending_waiting, consecutive_seeds_write_through_each_suspect_or_else_each_voter)
{
    while (law_next()) {
        uint64_t voters = law_between(1, 255) << 56;
        uint64_t suspects = law_between(0, UINT64_MAX - 1);
        uint64_t due = (voters & suspects) != 0 ? voters & suspects : voters;
        uint64_t seed = law_below(1000);

        uint64_t chosen = 0;
        for (int turn = 0; turn < __builtin_popcountll(due); turn++) {
            chosen |= ending_bit(ending_choose_writer(voters, suspects, seed + turn));
        }
        LAW_IS(due, chosen);
        LAW_IS(0, ending_choose_writer(0, suspects, seed));
    }
}
