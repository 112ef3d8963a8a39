/* A model plays the probes of a cluster whose members have known roles and flaws. A pattern has a character for each probe,
 * a second apart: "o" succeeds, "x" fails, and "?" stays in flight. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/probing.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>
#include <string.h>

#define FAILED_NS (100 * SECOND)
#define REPAIRED_NS (200 * SECOND)
#define STEADY "oooooooooooooooo"
#define DEAD "xxxxxxxxxxxxxxxx"
#define FLAPPING "ooxxooxxooxxooxx"

static struct ending_record record;
static struct ending_recovery facts;
static struct sim_recovery_question question;
/* A story is about this member and kind of request. */
static uint32_t victim, peer;
static enum sim_access kind, other_kind;

static bool next_cluster(void)
{
    ending_record_release(&record);
    record = (struct ending_record){0};
    if (!law_next()) {
        return false;
    }

    facts =
        (struct ending_recovery){.record = &record, .member_count = law_between(3, 5), .election_ns = SECOND};
    question = (struct sim_recovery_question){ending_bit(facts.member_count + 1) - 1, FAILED_NS, REPAIRED_NS};
    victim = law_between(1, facts.member_count);
    peer = victim % facts.member_count + 1;
    kind = law_coin() ? SIM_ACCESS_READ : SIM_ACCESS_WRITE;
    other_kind = kind == SIM_ACCESS_READ ? SIM_ACCESS_WRITE : SIM_ACCESS_READ;
    return true;
}

static void probe(uint32_t member, enum sim_access access, uint64_t sent_ns, uint64_t latency_ns,
                  enum base_status status)
{
    struct ending_stream *stream = &record.streams[access][member];
    uint32_t slot = ending_record_sent(stream, sent_ns);
    stream->probes[slot].ended_ns = sent_ns + latency_ns;
    stream->probes[slot].status = status;
    ending_record_reply(&record, (struct ending_reply){.member = member,
                                                       .access = access,
                                                       .status = status,
                                                       .latency_ns = latency_ns,
                                                       .is_before_faults = sent_ns < FAILED_NS});
}

static void play(uint64_t members, enum sim_access access, uint64_t from_ns, const char *pattern)
{
    for (uint32_t member = 1; member <= facts.member_count; member++) {
        for (size_t slot = 0; (members & ending_bit(member)) && pattern[slot]; slot++) {
            uint64_t sent_ns = from_ns + slot * SECOND;
            if (pattern[slot] == '?') {
                (void)ending_record_sent(&record.streams[access][member], sent_ns);
            } else {
                probe(member, access, sent_ns, MS, pattern[slot] == 'o' ? BASE_OK : BASE_STOPPED);
            }
        }
    }
}

/* All streams but the victim's are steady. */
static void play_victim(uint64_t from_ns, const char *pattern)
{
    play(ending_bit(victim), kind, from_ns, pattern);
    play(~ending_bit(victim), kind, from_ns, STEADY);
    play(UINT64_MAX, other_kind, from_ns, STEADY);
}

/* An ordinary client's request before the fault. */
static void request(uint32_t member, enum base_status status, uint32_t leader)
{
    struct ending_reply reply = {.member = member,
                                 .access = kind,
                                 .status = status,
                                 .latency_ns = MS,
                                 .is_before_faults = true,
                                 .is_like_probe = true};
    ending_record_reply(&record, reply);
    ending_record_baseline(&record, reply, leader);
}

static struct ending_recovery_verdict expect_blamed(bool is_blamed)
{
    struct sim_recovery_answer answer = ending_recovery_ask(&facts, question);
    LAW_IS(is_blamed ? ending_bit(victim) : 0, answer.unrecovered);
    LAW_IS(kind == SIM_ACCESS_READ ? answer.unrecovered : 0, answer.unrecovered_reads);
    LAW_IS(0, ending_recovery_decide(&facts, question, ~ending_bit(victim)).member);

    struct ending_recovery_verdict verdict = ending_recovery_decide(&facts, question, UINT64_MAX);
    LAW_IS(is_blamed ? victim : 0, verdict.member);
    LAW_IS(is_blamed ? kind : SIM_ACCESS_NONE, verdict.access);
    return verdict;
}

Test(ending_recovery, a_lapse_is_two_failures_among_four_or_four_if_requests_were_unreliable)
{
    static const struct {
        const char *pattern;
        bool recovers, recovers_if_unreliable;
    } rows[] = {
        {"xxxxx" STEADY, true, true},       {STEADY "??", true, true},
        {STEADY "xo", true, true},          {STEADY "xoooxo", true, true},
        {STEADY "xooxo", false, true},      {STEADY "x", false, true},
        {STEADY "xxx", false, true},        {STEADY "xxxx", false, false},
        {STEADY "xxxxo", false, false},     {STEADY "xxxx" STEADY, true, true},
        {"o???????????????", false, false}, {DEAD, false, false},
    };
    while (next_cluster()) {
        uint32_t row = law_below(COUNT_OF(rows));
        bool was_unreliable = law_coin();
        facts.does_each_serve_all = law_coin();
        play_victim(0, was_unreliable ? "oxo" : "xoo");
        play_victim(FAILED_NS, law_coin() ? STEADY : DEAD); /* Nothing counts during the fault. */
        play_victim(REPAIRED_NS, rows[row].pattern);

        bool recovers = was_unreliable ? rows[row].recovers_if_unreliable : rows[row].recovers;
        struct ending_recovery_verdict verdict = expect_blamed(!recovers);
        LAW_IS(was_unreliable, verdict.is_lenient);
        LAW_IS(true, verdict.has_failed_before);
        LAW_IS(false, verdict.has_unchecked_member[kind]);
    }
}

Test(ending_recovery, the_period_begins_with_the_earliest_success)
{
    while (next_cluster()) {
        bool has_long_timeout = law_coin();
        facts.election_ns = has_long_timeout ? 2400 * MS : law_between(MS, 2 * SECOND);
        uint64_t period_ns = (has_long_timeout ? 12 : 10) * SECOND;
        bool is_whole = law_coin();
        uint64_t since_ns = REPAIRED_NS + law_between(5 * SECOND, 9 * SECOND);
        play_victim(REPAIRED_NS, "xxx");
        if (law_coin()) { /* The next probe overtakes this one. */
            probe(victim, kind, since_ns - SECOND, 2 * SECOND, BASE_OK);
        }
        probe(victim, kind, since_ns - MS, MS, BASE_OK);
        probe(victim, kind, since_ns + law_reaching(period_ns, is_whole), MS, BASE_OK);

        struct ending_recovery_verdict verdict = expect_blamed(!is_whole);
        LAW_IS(is_whole ? 0 : 3, verdict.service.failure_count);
        LAW_IS(0, ending_recovery_ask(&facts, question).failing);
        LAW_IS(since_ns, ending_recovery_ask(&facts, question).recovered_ns);

        question.members &= ~ending_bit(victim);
        LAW_IS(REPAIRED_NS + MS, ending_recovery_ask(&facts, question).recovered_ns);
    }
}

Test(ending_recovery, a_member_owes_only_what_its_role_serves)
{
    while (next_cluster()) {
        enum { SERVED_BEFORE, ETCD, FINAL_READS, ETCD_LEARNER, WITNESS, STORIES } story = law_below(STORIES);
        facts.does_each_serve_all = story == ETCD || story == ETCD_LEARNER;
        facts.has_final_reads = story == FINAL_READS;
        if (story == SERVED_BEFORE || story == ETCD_LEARNER) {
            play_victim(0, story == SERVED_BEFORE ? STEADY : DEAD);
        }
        play_victim(REPAIRED_NS, law_coin() ? DEAD : DEAD "?");

        bool owes = story <= ETCD || (story == FINAL_READS && kind == SIM_ACCESS_READ);
        LAW_IS(!owes, expect_blamed(owes).has_unchecked_member[kind]);
        LAW_IS(owes ? ending_bit(victim) : 0, ending_recovery_ask(&facts, question).failing);
    }
}

Test(ending_recovery, a_newcomer_owes_what_every_founder_serves)
{
    while (next_cluster()) {
        bool has_witness = law_coin() && facts.member_count > 3;
        uint64_t witness = has_witness ? ending_bit(peer) : 0;
        facts.added = ending_bit(victim);
        play(ending_bit(victim) | witness, kind, REPAIRED_NS, DEAD);
        play(~(ending_bit(victim) | witness), kind, REPAIRED_NS, STEADY);
        play(UINT64_MAX, other_kind, REPAIRED_NS, STEADY);

        LAW_IS(has_witness, expect_blamed(!has_witness).has_unchecked_member[kind]);
    }
}

Test(ending_recovery, a_sole_primary_may_pass_its_role_on)
{
    static const char *const silences[] = {DEAD, DEAD "?", "??", ""};
    while (next_cluster()) {
        enum { PROBED, SWITCHED_OVER, STEPPED_DOWN, BOTH_SERVED, STORIES } story = law_below(STORIES);
        if (story == PROBED) {
            play(ending_bit(victim), kind, 0, STEADY);
        } else {
            question.failed_ns = 0;
            request(victim, BASE_OK, victim);
            request(victim, story == STEPPED_DOWN ? BASE_NOT_LEADER : BASE_OK, 0);
            request(0, BASE_OK, 0);
            request(peer, BASE_OK, story == SWITCHED_OVER ? peer : victim);
        }
        play(~ending_bit(peer), kind, REPAIRED_NS, LAW_ONE_OF(silences));
        play(ending_bit(peer), kind, REPAIRED_NS, law_coin() ? STEADY : STEADY "?");
        play(UINT64_MAX, other_kind, REPAIRED_NS, STEADY);

        LAW_IS(false, expect_blamed(story == BOTH_SERVED).has_unchecked_member[kind]);

        /* A successor that has exited is no help. */
        question.members = ending_bit(victim);
        (void)expect_blamed(true);
        question.members = 0;
        (void)expect_blamed(false);
    }
}

Test(ending_recovery, members_that_all_flap_are_blamed_only_if_they_were_clearly_better_before)
{
    while (next_cluster()) {
        enum {
            GOT_WORSE,
            PEER_IS_STEADY,
            ALL_DEAD,
            FEW_REQUESTS,
            RETRIED,
            FAILED_BEFORE,
            STORIES
        } story = law_below(STORIES);
        facts.does_each_serve_all = true;
        question.failed_ns = 0;
        request(law_coin() ? victim : 0, BASE_NO_LEADER, 0); /* The cluster was still starting. */

        /* Half of the probes fail. Ten successes in a row would then have a chance below 0.001, and nine would not. */
        bool has_enough = story == GOT_WORSE || story >= RETRIED;
        for (uint64_t count = law_reaching(10, has_enough); count > 0; count--) {
            request(victim, BASE_OK, victim);
        }
        ending_record_attempt(&record, BASE_TIMEOUT, story == RETRIED);
        if (story == FAILED_BEFORE) {
            request(law_coin() ? victim : 0, BASE_TIMEOUT, victim);
        }

        uint64_t steady = story == PEER_IS_STEADY ? ending_bit(peer) : 0;
        play(~steady, kind, REPAIRED_NS, story == ALL_DEAD ? DEAD : "xx" FLAPPING);
        play(~steady, kind, REPAIRED_NS + 20 * SECOND, law_coin() ? "??" : "");
        play(steady, kind, REPAIRED_NS, STEADY);
        play(UINT64_MAX, other_kind, REPAIRED_NS, STEADY);

        struct ending_recovery_verdict verdict = ending_recovery_decide(&facts, question, UINT64_MAX);
        LAW_IS(story >= FEW_REQUESTS, verdict.is_lenient);
        LAW_IS(story >= FEW_REQUESTS, verdict.member == 0);
        LAW_IS(story == FAILED_BEFORE, verdict.has_failed_before);
    }
}

Test(ending_recovery, a_probe_is_late_after_three_units_and_three_times_the_usual_latency)
{
    while (next_cluster()) {
        enum {
            FAST,
            SLOW_ITSELF,
            SLOW_PEER,
            NEVER_ANSWERED,
            STALLED_BEFORE,
            STORIES
        } story = law_below(STORIES);
        bool has_long_timeout = law_coin();
        facts.election_ns = has_long_timeout ? 2 * SECOND : 100 * MS;
        uint64_t unit_ns = has_long_timeout ? 2 * SECOND : SECOND;
        uint64_t limit_ns = story == FAST ? 3 * unit_ns : 15 * SECOND;
        if (story != NEVER_ANSWERED) {
            probe(peer, kind, 0, story == SLOW_PEER ? 5 * SECOND : MS, BASE_OK);
            probe(peer, kind, SECOND, 6 * SECOND, BASE_OK);
        }
        if (story == SLOW_ITSELF) {
            probe(victim, kind, 0, 5 * SECOND, BASE_OK);
        }
        probe(victim, other_kind, 0, MS, BASE_OK);
        probe(victim, kind, FAILED_NS - law_reaching(unit_ns + 1, story == STALLED_BEFORE), 9 * SECOND,
              BASE_TIMEOUT);
        LAW_IS(story != STALLED_BEFORE,
               (ending_recovery_ask(&facts, question).had_served & ending_bit(victim)) != 0);

        bool is_over = law_coin();
        struct ending_wait wait = {.member = victim,
                                   .access = kind,
                                   .age_ns = law_reaching(limit_ns + 1, is_over),
                                   .failed_ns = FAILED_NS};
        bool is_late = is_over && story < NEVER_ANSWERED;
        LAW_IS(is_late, ending_probe_is_late(&facts, wait));
        LAW_IS(!is_late, ending_probe_is_in_work(&facts, wait));

        wait.fastest_ns = 10 * MS;
        wait.age_ns = law_reaching(30 * MS + 1, is_over);
        LAW_IS(!is_over, ending_probe_is_in_work(&facts, wait));
    }
}

Test(ending_recovery, a_failure_after_a_success_may_begin_a_lapse)
{
    static const char *const patterns[] = {"ox", "xox", "x", "oo", "xo", "oxx", "o?x"};
    while (next_cluster()) {
        const char *pattern = LAW_ONE_OF(patterns);
        play(ending_bit(victim), kind, REPAIRED_NS, pattern);

        size_t last = strlen(pattern) - 1;
        LAW_IS(last > 0 && strcmp(pattern + last - 1, "ox") == 0,
               ending_probe_may_begin_lapse(&record.streams[kind][victim], last));
    }
}

Test(ending_recovery, hindrances_explain_slow_answers_and_elections)
{
    while (next_cluster()) {
        enum { SLOW, NO_LEADER, NEW_LEADER, REFUSED, STORIES } story = law_below(STORIES);
        static const enum base_status statuses[] = {BASE_TIMEOUT, BASE_NO_LEADER, BASE_LEADER_CHANGED,
                                                    BASE_STOPPED};
        bool is_after_repair = law_coin();
        uint64_t sent_ns = law_reaching(REPAIRED_NS, is_after_repair);
        probe(victim, kind, sent_ns, law_reaching(100 * MS, story == SLOW), statuses[story]);
        LAW_IS(is_after_repair && story != REFUSED ? ending_bit(victim) : 0,
               ending_slow_members(&facts, REPAIRED_NS, SECOND));

        uint64_t held = ending_bit(victim) | ending_bit(SIM_MEMBERS_MAX);
        LAW_IS(UINT64_MAX, ending_hindered_by_holds(held, victim));
        LAW_IS(held, ending_hindered_by_holds(held, law_coin() ? peer : 0));
    }
}

Test(ending_recovery, members_are_probed_while_their_recovery_is_open)
{
    while (next_cluster()) {
        enum {
            SERVER,
            PARTLY_CONFIRMED,
            FAULT_AFTER_CONFIRMATION,
            CONFIRMED,
            CORE,
            NO_STORE,
            UNCHECKED,
            NO_WRITE,
            NO_FAULT,
            STORIES
        } story = law_below(STORIES);
        struct ending_probing probing = {.runs_servers = story != CORE,
                                         .has_registers = story != NO_STORE,
                                         .is_progress_checked = story != UNCHECKED,
                                         .has_written = story != NO_WRITE,
                                         .fault_count = story == NO_FAULT ? 0 : law_between(1, 5)};
        if (story >= PARTLY_CONFIRMED && story <= CONFIRMED) {
            probing.runs_servers = law_coin();
            probing.has_measured = true;
            probing.confirmed = story == PARTLY_CONFIRMED ? ~ending_bit(victim) : question.members;
            probing.confirmed_faults = probing.fault_count - (story == FAULT_AFTER_CONFIRMATION);
        }

        LAW_IS(story < CONFIRMED ? question.members : 0, ending_members_to_probe(probing, question.members));
    }
}

Test(ending_recovery, two_rounds_suffice_only_in_a_seed_that_may_end_early_and_has_no_failed_probe)
{
    while (next_cluster()) {
        enum { CLEAN, WHOLE_SEED, OWN_FAILURE, OTHER_FAILURE, ONE_ROUND, STORIES } story = law_below(STORIES);
        facts.does_each_serve_all = true;
        facts.may_end_early = story != WHOLE_SEED;
        if (story == OTHER_FAILURE) {
            play(ending_bit(peer), other_kind, REPAIRED_NS, "x");
        }
        if (story == OWN_FAILURE) {
            play(ending_bit(victim), kind, REPAIRED_NS, "x");
        }
        play_victim(REPAIRED_NS + SECOND, story == ONE_ROUND ? "o?" : "ooo");

        LAW_IS(story == CLEAN || story == ONE_ROUND, ending_is_early(&facts));
        (void)expect_blamed(story != CLEAN);
    }
}
