/* A model gives a member or an application one known history. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/fate.h"
#include "sim/world/ending/rules/grace.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>

enum life {
    SERVING,
    KILLED,
    STOPPED,
    REMOVED_CORE,
    PANICKED, /* The final healing does not restart this one, or the rest. */
    REFUSED,
    WIPED,
    VOLATILE,
    NEVER_STARTED,
    REMOVED_SERVER,
    LEFT,
    LIVES
};

static struct ending_fate fate_of(enum life life)
{
    struct ending_fate fate = {.has_started = life != NEVER_STARTED};
    fate.runs_servers = life == REMOVED_SERVER || life == VOLATILE || (life != REMOVED_CORE && law_coin());
    fate.has_driver = life == VOLATILE || (fate.runs_servers && law_coin());
    fate.survives_crashes = fate.has_driver ? life != VOLATILE : law_coin();

    fate.is_alive = life == SERVING;
    fate.is_wiped = life == WIPED;
    fate.is_removed = life == REMOVED_CORE || life == REMOVED_SERVER;

    if (life == STOPPED) {
        fate.end = MEMBER_END_STOPPED;
    } else if (life == LEFT) {
        fate.end = MEMBER_END_REMOVED;
    } else if (life == REFUSED) {
        fate.end = law_coin() ? MEMBER_END_BOOTSTRAP : MEMBER_END_OPTIONS;
    } else if (life != PANICKED) { /* For a live member, these describe an earlier process. */
        fate.was_killed = true;
        fate.end =
            life != VOLATILE && !fate.is_removed && law_coin() ? MEMBER_END_BOOTSTRAP : MEMBER_END_OTHER;
    }
    return fate;
}

enum touch { PEERS, DISCOVERY, SRV, NAME, URL, HOLD, UNTOUCHED, TOUCHES };

static struct ending_start start_of(enum touch touch)
{
    return (struct ending_start){.is_first = law_coin(),
                                 .has_own_peers = touch == PEERS,
                                 .has_own_discovery = touch == DISCOVERY,
                                 .has_own_srv = touch == SRV,
                                 .has_own_name = touch == NAME,
                                 .has_own_url = touch == URL,
                                 .is_held = touch == HOLD};
}

Test(ending_fate, healing_restarts_the_victims_of_faults_that_still_have_their_data)
{
    while (law_next()) {
        enum life life = law_below(LIVES);
        struct ending_fate fate = fate_of(life);

        LAW_IS(life >= KILLED && life < PANICKED, ending_comes_back(&fate));
        LAW_IS(life < NEVER_STARTED && life != REMOVED_CORE, ending_is_missed(&fate, false));
        LAW_IS(false, ending_is_missed(&fate, true));
        LAW_IS(life == REFUSED ? ENDING_REFUSAL_UNEXPLAINED : ENDING_NO_OBJECTION,
               ending_rule_on_refusal(&fate, (struct ending_scenario){0}));
    }
}

Test(ending_fate, a_scenario_may_cause_a_refused_or_endless_start)
{
    while (law_next()) {
        enum { PLAIN, INTENDS, TOLERATES, TRIAL, STORIES } story = law_below(STORIES);
        struct ending_scenario scenario = {.is_fuzzer = law_coin(),
                                           .intents = (story == INTENDS) << SIM_INTENT_REFUSED_START,
                                           .exceeds_tolerance = story == TOLERATES,
                                           .is_trial = story == TRIAL};
        enum touch touch = law_below(TOUCHES);
        struct ending_start start = start_of(touch);
        struct ending_fate fate = fate_of(REFUSED);

        static const enum ending_refusal refusals[STORIES] = {
            [PLAIN] = ENDING_REFUSAL_UNEXPLAINED,
            [INTENDS] = ENDING_REFUSAL_INTENDED,
        };
        fate.has_own_peers = start.has_own_peers;
        bool is_fuzzers_joiner = scenario.is_fuzzer && touch == PEERS;
        LAW_IS(is_fuzzers_joiner ? ENDING_NO_OBJECTION : refusals[story],
               ending_rule_on_refusal(&fate, scenario));

        enum ending_delay delay = touch == HOLD ? ENDING_DELAY_BY_HOLD : ENDING_DELAY_UNEXPLAINED;
        if (touch <= URL && start.is_first) { /* A restart ignores these settings. */
            delay = ENDING_DELAY_BY_SETTINGS;
        }
        LAW_IS(story == INTENDS ? ENDING_DELAY_INTENDED : delay, ending_rule_on_delay(start, scenario));
    }
}

Test(ending_fate, only_a_member_that_no_one_has_ended_has_ended_itself)
{
    while (law_next()) {
        enum life life = law_below(LIVES);
        struct ending_fate fate = fate_of(life);
        LAW_IS(life == PANICKED || life == REFUSED, ending_has_ended_itself(&fate));
    }
}

Test(ending_fate, an_exit_that_a_wait_has_met_is_ruled_as_a_refused_start)
{
    while (law_next()) {
        enum { UNEXPLAINED, AWAITED, DISK_ERROR, SUPERVISED, REPLACED, STORIES } story = law_below(STORIES);
        struct ending_scenario scenario = {.is_fuzzer = law_coin(), .exceeds_tolerance = law_below(8) == 0};
        scenario.intents = (law_below(4) == 0) << SIM_INTENT_REFUSED_START;
        struct ending_exit exit = {.is_awaited = story == AWAITED,
                                   .follows_disk_error = story == DISK_ERROR,
                                   .has_supervisor_restarted = story == SUPERVISED};
        exit.follows_damage = story == REPLACED || law_coin();
        exit.has_left = story == REPLACED || (!exit.follows_damage && law_coin());

        struct ending_fate refused = fate_of(REFUSED);
        exit.has_own_peers = refused.has_own_peers = law_coin();
        LAW_IS(story == UNEXPLAINED ? ending_rule_on_refusal(&refused, scenario) : ENDING_NO_OBJECTION,
               ending_rule_on_exit(exit, scenario));
    }
}

Test(ending_fate, an_application_that_was_just_restarted_or_stopped_gets_time_to_fail)
{
    while (law_next()) {
        enum {
            RESTARTED,
            PROVEN,
            FIRST_START,
            SERVICE,
            REGISTRY,
            MAY_EXIT,
            EXITED,
            HOST_DOWN,
            STORIES
        } story = law_below(STORIES);
        struct ending_application application = {.is_alive = story < EXITED,
                                                 .is_restarted = story != FIRST_START,
                                                 .is_service = story == SERVICE,
                                                 .is_registry = story == REGISTRY,
                                                 .may_end_anyhow = story == MAY_EXIT,
                                                 .is_down_with_host = story == HOST_DOWN,
                                                 .uptime_ns = law_reaching(10 * SECOND, story == PROVEN)};
        application.is_job = story != MAY_EXIT && law_coin();
        LAW_IS(story == RESTARTED ? 10 * SECOND - application.uptime_ns : 0,
               ending_probation_ns(application));
        LAW_IS(false, ending_awaits_exit(application));
        LAW_IS(story == HOST_DOWN && application.is_job, ending_is_interrupted_job(application));

        application.is_leaving = true;
        LAW_IS(0, ending_probation_ns(application));
        LAW_IS(story < MAY_EXIT, ending_awaits_exit(application));
        LAW_IS(false, ending_is_interrupted_job(application));
    }
}
