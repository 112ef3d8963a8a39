/* Each generated fault either impairs the audited members, or differs from one that does in a single respect. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/audit/excuse.h"

#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>

enum { AUDITED = 0x3, OTHERS = 0xc, SINCE_NS = 1000, ELECTION_NS = 1600, SHORT_NS = ELECTION_NS / 16 };
enum { SPANS_MAX = 4, ROUNDS = 2000 };

struct link {
    uint32_t from, to;
};

static uint32_t draw(uint64_t *state, uint32_t count)
{
    *state = *state * 6364136223846793005U + 1442695040888963407U;
    return (uint32_t)(*state >> 33) % count;
}

/* One link is just too slow, and all others are just fast enough. */
static uint64_t latency_ns(void *network, uint32_t from, uint32_t to)
{
    const struct link *slow = network;
    return SHORT_NS + (uint64_t)(from == slow->from && to == slow->to);
}

static struct sim_fault_span draw_impairing(uint64_t *state)
{
    static const enum sim_fault_kind kinds[] = {SIM_KIND_CRASH, SIM_KIND_CUT, SIM_KIND_DISK_STALL,
                                                SIM_KIND_LOSS};
    static const uint64_t sides[] = {0, 0x1, 0x2 | OTHERS};
    static const uint64_t ends_ns[] = {SINCE_NS + 1, SINCE_NS + 2, SINCE_NS + 3, UINT64_MAX};
    struct sim_fault_span span = {.kind = kinds[draw(state, 4)]};
    span.machines.members = sides[draw(state, 3)];
    span.peers.members = sides[draw(state, 3)];
    span.to_ns = ends_ns[draw(state, 4)];
    return span;
}

static void make_harmless(uint64_t *state, struct sim_fault_span *span)
{
    static const enum sim_fault_kind kinds[] = {SIM_KIND_SKEW,        SIM_KIND_LOCK_HOLD,
                                                SIM_KIND_MEMBERSHIP,  SIM_KIND_UPDATE_MEMBER,
                                                SIM_KIND_MOVE_LEADER, SIM_KIND_DEFRAG,
                                                SIM_KIND_COMPACT};
    static const struct sim_machine_set others[] = {{.members = OTHERS}, {.clients = 1}, {.applications = 1}};
    uint32_t respect = draw(state, 4);
    if (respect == 0) {
        span->kind = kinds[draw(state, 7)];
    } else if (respect == 1) {
        span->machines = others[draw(state, 3)];
    } else if (respect == 2) {
        span->peers = others[draw(state, 3)];
    } else {
        span->to_ns = SINCE_NS;
    }
}

Test(audit_excuse, is_the_impairing_fault_that_ends_last)
{
    uint64_t state = law_seed();
    for (uint32_t round = 0; round < ROUNDS; round++) {
        struct sim_fault_span spans[SPANS_MAX];
        struct script_excuse_facts facts = {.spans = spans,
                                            .span_count = draw(&state, SPANS_MAX + 1),
                                            .election_ns = ELECTION_NS,
                                            .latency_ns = latency_ns,
                                            .network = &(struct link){3, 4}};
        const struct sim_fault_span *wanted = NULL;
        for (uint32_t slot = 0; slot < facts.span_count; slot++) {
            spans[slot] = draw_impairing(&state);
            if (draw(&state, 2) == 0) {
                make_harmless(&state, &spans[slot]);
            } else if (!wanted || spans[slot].to_ns > wanted->to_ns) {
                wanted = &spans[slot];
            }
        }

        cr_assert(script_excuse_find(&facts, AUDITED, SINCE_NS) == wanted, "seed %u, round %u",
                  (unsigned)law_seed(), round);
    }
}

Test(audit_excuse, is_no_delay_that_is_known_to_be_short)
{
    static const struct {
        enum sim_fault_kind kind;
        struct link slow;
        bool is_long;
    } delays[] = {{SIM_KIND_STORM, {0, 0}, true}, {SIM_KIND_STORM, {1, 2}, false},
                  {SIM_KIND_LATE, {1, 2}, true},  {SIM_KIND_LATE, {2, 3}, true},
                  {SIM_KIND_LATE, {2, 1}, false}, {SIM_KIND_LATE, {2, 2}, false}};

    for (size_t number = 0; number < 4 * sizeof delays / sizeof delays[0]; number++) {
        bool has_ended = number & 1;
        bool has_much_data = number & 2;
        struct link slow = delays[number / 4].slow;
        struct sim_fault_span span = {.kind = delays[number / 4].kind,
                                      .to_ns = UINT64_MAX,
                                      .machines.members = 0x3,
                                      .peers.members = 0x6};
        if (has_ended) {
            span.to_ns = SINCE_NS + 1;
        }

        struct script_excuse_facts facts = {&span, 1, ELECTION_NS, has_much_data, latency_ns, &slow};
        bool is_excuse = script_excuse_find(&facts, AUDITED, SINCE_NS) != NULL;
        cr_assert(is_excuse == (delays[number / 4].is_long || has_ended || has_much_data), "case %zu",
                  number);
    }
}
