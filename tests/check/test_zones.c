/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/random.h"
#include "sim/check/histories/linear.h"
#include "sim/check/histories/witness.h"
#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

enum { CLIENTS_MAX = 200, PPM = 1000000 };

struct mix {
    uint32_t clients;
    uint32_t operations;
    uint32_t swap_ppm;
    uint32_t unknown_ppm;
    uint32_t wrong_ppm; /* The share of replies, and of writes that are acknowledged but lost. */
    bool hides_refusals;
};

/* A register whose clients each call, take effect and return in separate steps. Every write has a new value. */
struct store {
    struct check_recording recording;
    struct sim_random random;
    const struct mix *mix;
    uint32_t value;
    struct {
        uint32_t operation;
        uint32_t phase;
        bool is_unknown;
    } clients[CLIENTS_MAX];
};

static bool happens(struct store *store, uint32_t ppm)
{
    return sim_random_ppm(&store->random, ppm);
}

/* The current value, or one of those that were last sent. */
static uint32_t recent_value(struct store *store)
{
    uint64_t back = sim_random_below(&store->random, 2 * (uint64_t)store->mix->clients);
    uint32_t count = store->recording.values.count;
    if (happens(store, PPM / 2)) {
        return store->value;
    }
    return back + CHECK_VALUE_ANY + 1 < count ? count - 1 - (uint32_t)back : CHECK_VALUE_NONE;
}

static void call(struct store *store, uint32_t client)
{
    struct check_recording *recording = &store->recording;
    store->clients[client].operation = recording->count;
    store->clients[client].is_unknown = happens(store, store->mix->unknown_ppm);
    struct check_operation *operation = check_recording_add(recording);
    operation->invoked = recording->event_count++;
    if (happens(store, PPM / 3)) {
        return;
    }

    char text[16];
    (void)snprintf(text, sizeof text, "%u", (unsigned)recording->count);
    operation->action = happens(store, store->mix->swap_ppm) ? CHECK_CAS : CHECK_WRITE;
    operation->from = recent_value(store);
    operation->value = check_values_enter(&recording->values, base_bytes_of(text));
}

static void take_effect(struct store *store, struct check_operation *operation, bool is_unknown)
{
    bool is_wrong = happens(store, store->mix->wrong_ppm);
    if (operation->action == CHECK_READ) {
        operation->value = is_wrong ? recent_value(store) : store->value;
    } else if (operation->action == CHECK_CAS && (operation->from != store->value) != is_wrong) {
        operation->is_refused = !is_unknown;
    } else if (!happens(store, is_unknown ? PPM / 2 : store->mix->wrong_ppm)) {
        store->value = operation->value;
    }
}

static struct check_recording generate(const struct mix *mix, uint64_t seed)
{
    struct store store = {.mix = mix};
    sim_random_init(&store.random, seed, 0, 0, SIM_FOR_WORLD);
    check_recording_init(&store.recording);
    store.recording.key_count = 1;
    for (uint32_t returned = 0; returned < mix->operations;) {
        uint32_t client = (uint32_t)sim_random_below(&store.random, mix->clients);
        uint32_t phase = store.clients[client].phase++ % 3;
        if (phase == 0) {
            call(&store, client);
            continue;
        }

        struct check_operation *operation = &store.recording.operations[store.clients[client].operation];
        if (phase == 1) {
            take_effect(&store, operation, store.clients[client].is_unknown);
        } else if (!store.clients[client].is_unknown && !(operation->is_refused && mix->hides_refusals)) {
            operation->returned = store.recording.event_count++;
            returned++;
        }
    }
    for (uint32_t i = 0; i < store.recording.count; i++) {
        struct check_operation *operation = &store.recording.operations[i];
        operation->is_refused &= operation->returned != CHECK_NEVER;
    }
    return store.recording;
}

Test(check_zones, agree_with_the_search)
{
    static const struct mix mixes[] = {
        {2, 8, 0, 0, 200000, false},           {4, 20, 0, 200000, 100000, false},
        {3, 12, 700000, 0, 100000, true},      {5, 25, 600000, 150000, 50000, true},
        {2, 8, 700000, 0, 100000, false},      {3, 12, 800000, 200000, 80000, false},
        {5, 30, 500000, 100000, 30000, false}, {4, 20, PPM, 100000, 30000, false},
    };
    enum { MIXES = sizeof mixes / sizeof mixes[0], ROUNDS = 40000 };
    uint32_t violated_count = 0;
    for (uint32_t round = 0; round < ROUNDS; round++) {
        const struct mix *mix = &mixes[round % MIXES];
        struct check_recording recording = generate(mix, law_seed() << 32 | round);
        struct check_linear_result found = check_linear(&recording);
        struct check_linear_result expected = check_linear_by(&recording, CHECK_EFFORT, CHECK_BY_SEARCH);
        cr_assert_eq(found.verdict, expected.verdict, "round %u", round);
        violated_count += expected.verdict == CHECK_NOT_LINEARIZABLE;

        /* With failed swaps, the search may meet another contradiction earlier. */
        bool is_same = found.culprit == expected.culprit && found.window == expected.window;
        bool is_later =
            recording.operations[found.culprit].returned > recording.operations[expected.culprit].returned;
        if (!is_same && !(is_later && mix->swap_ppm > 0 && !mix->hides_refusals)) {
            cr_assert_fail("round %u: another witness", round);
        }
        check_recording_release(&recording);
    }
    cr_assert(violated_count > ROUNDS / 10 && violated_count < ROUNDS / 10 * 9, "%u", violated_count);
}

/* The search cannot do these with any effort. The seeds are fixed, because a failed swap may need it after all. */
Test(check_zones, need_no_effort_for_many_clients)
{
    for (uint32_t round = 0; round < 12; round++) {
        const struct mix mix = {.clients = round % 3 == 0 ? 50 : CLIENTS_MAX,
                                .operations = 3000,
                                .swap_ppm = round % 4 < 2 ? 0 : PPM / 2,
                                .unknown_ppm = round % 2 == 0 ? 0 : PPM / 20};
        struct check_recording recording = generate(&mix, round);
        cr_assert_eq(check_linear_within(&recording, 1).verdict, CHECK_LINEARIZABLE, "round %u", round);
        check_recording_release(&recording);
    }
}

Test(check_zones, a_stale_read_among_many_clients_has_a_short_witness)
{
    struct check_recording recording = generate(&(struct mix){.clients = 100, .operations = 3000}, 0);
    uint32_t reads[2] = {500, 2000};
    for (uint32_t i = 0; i < 2; i++) {
        while (recording.operations[reads[i]].action != CHECK_READ) {
            reads[i]++;
        }
    }
    recording.operations[reads[1]].value = recording.operations[reads[0]].value;

    struct check_linear_result result = check_linear_within(&recording, 1);
    cr_assert_eq(result.verdict, CHECK_NOT_LINEARIZABLE);
    cr_assert_eq(result.culprit, reads[1]);
    uint32_t count = 0;
    free(check_linear_witness(&recording, result.culprit, CHECK_NEVER, &count));
    cr_assert_leq(count, 5);
    check_recording_release(&recording);
}
