/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/plan.h"

#include <assert.h>

static const struct check_info infos[CHECK_COUNT] = {
#define JUDGE(name, text, property) [CHECK_##name] = {text, property,
#define OBSERVES(class, needs, fallback)                                                                     \
    CHECK_CLASS_##class, needs, fallback                                                                     \
    }                                                                                                        \
    ,
#include "sim/check/judges.def"
#undef JUDGE
};

const struct check_info *check_info(enum check_judge judge)
{
    assert(judge < CHECK_COUNT);
    return &infos[judge];
}

const char *check_class_name(enum check_class kind)
{
    static const char *const names[CHECK_CLASS_COUNT] = {"safety", "liveness", "timing"};
    assert(kind < CHECK_CLASS_COUNT);
    return names[kind];
}

const char *check_observation_name(uint32_t bit)
{
    static const char *const names[] = {
        "client traffic", "process events",  "exit reasons",     "peer traffic",  "Raft state",
        "disk records",   "applied entries", "request handling", "Raft messages", "membership changes",
        "model timing",   "adapter calls",   "users and roles",  "syncs",
    };
    return bit < sizeof names / sizeof names[0] ? names[bit] : NULL;
}

uint64_t check_with_fallback(enum check_observation observation)
{
    uint64_t checkers = 0;
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        checkers |= (uint64_t)(infos[checker].fallback == (uint32_t)observation) << checker;
    }
    return checkers;
}

static uint32_t provided(const struct check_options *options)
{
    if (options->observations != 0) {
        return options->observations;
    }
    return CHECK_SEES_BUILT_IN;
}

struct check_plan check_plan_for(const struct check_options *options)
{
    struct check_plan plan = {0};
    uint32_t missing = ~provided(options);
    uint64_t claimed = options->guarantees != 0 ? options->guarantees | CHECK_IMPLICIT : CHECK_ALL;
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        const struct check_info *info = &infos[checker];
        uint64_t bit = UINT64_C(1) << checker;
        bool has_needs = (info->needs & missing) == 0;
        bool has_fallback = info->fallback != 0 && (info->fallback & missing) == 0;
        if (!(claimed & bit) || !(has_needs || has_fallback)) {
            plan.unsupported |= bit;
        } else if (!(options->off & bit)) {
            plan.running |= bit;
            plan.black_box |= has_fallback && (!has_needs || options->client_side & bit) ? bit : 0;
        }
    }
    return plan;
}

uint32_t check_observations_used(const struct check_options *options)
{
    const uint32_t external = CHECK_SEES_BLACK_BOX | CHECK_SEES_PEER_TRAFFIC | CHECK_SEES_CONTRACT |
                              CHECK_SEES_USERS | CHECK_SEES_SYNCS;
    struct check_plan plan = check_plan_for(options);
    /* White-box checkers build on each other's state, so one of them keeps all internals in use. */
    bool uses_internals = options->client_side == 0;
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        bool is_white_box = (plan.running & ~plan.black_box) >> checker & 1;
        uses_internals |= is_white_box && (infos[checker].needs & ~external) != 0;
    }
    return uses_internals ? provided(options) : provided(options) & external;
}
