/* The owner of quorums against a model that tries every set of members, and its parser on damaged declarations. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/raft/quorum.h"
#include "sim/base/random.h"
#include "sim/base/text.h"
#include "sim/check/quorums.h"

#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

enum { MEMBERS_MAX = 7, SET_COUNT = 1 << MEMBERS_MAX };

/* A rule as the list of its quorums. */
struct model_rule {
    bool is_quorum[SET_COUNT];
};

struct model {
    uint32_t members, all;
    struct model_rule elect, commit;
    char text[CHECK_QUORUMS_TEXT_MAX];
};

static struct sim_random dice;

static uint32_t below(uint32_t bound)
{
    return (uint32_t)sim_random_below(&dice, bound);
}

static int rounds(int usual)
{
    return getenv("FAULTLINE_DEEP") ? 50 * usual : usual;
}

static uint32_t size_of(uint32_t set)
{
    return (uint32_t)__builtin_popcount(set);
}

static void draw_size(const struct model *model, struct model_rule *rule, struct sim_text *text)
{
    uint32_t size = 1 + below(model->members);
    uint32_t form = below(3);
    if (form == 0) {
        size = model->members / 2 + 1;
        sim_text_add(text, "majority");
    } else if (form == 1) {
        sim_text_add(text, "%u", (unsigned)size);
    } else if (size == model->members) {
        sim_text_add(text, "all");
    } else {
        sim_text_add(text, "all-%u", (unsigned)(model->members - size));
    }

    for (uint32_t set = 0; set <= model->all; set++) {
        rule->is_quorum[set] |= size_of(set) >= size;
    }
}

static void draw_weights(const struct model *model, struct model_rule *rule, struct sim_text *text)
{
    uint32_t named = 1 + below(model->all);
    uint32_t weights[MEMBERS_MAX] = {0};
    uint32_t total = 0;
    bool is_plain_set = below(3) == 0;
    for (uint32_t bit = 0; bit < model->members; bit++) {
        if (named >> bit & 1) {
            weights[bit] = is_plain_set ? 1 : 1 + below(3);
            total += weights[bit];
        }
    }

    uint32_t threshold = total;
    if (!is_plain_set) {
        threshold = 1 + below(total);
        sim_text_add(text, "%u of", (unsigned)threshold);
    }
    for (uint32_t bit = 0; bit < model->members; bit++) {
        if (weights[bit] > 1) {
            sim_text_add(text, " m%u*%u", (unsigned)bit + 1, (unsigned)weights[bit]);
        } else if (weights[bit] == 1) {
            sim_text_add(text, " m%u", (unsigned)bit + 1);
        }
    }

    for (uint32_t set = 0; set <= model->all; set++) {
        uint32_t weight = 0;
        for (uint32_t bit = 0; bit < model->members; bit++) {
            weight += (set >> bit & 1) * weights[bit];
        }
        rule->is_quorum[set] |= weight >= threshold;
    }
}

static void draw_rule(const struct model *model, struct model_rule *rule, struct sim_text *text)
{
    for (uint32_t left = 1 + below(3); left > 0; left--) {
        if (below(2) == 0) {
            draw_size(model, rule, text);
        } else {
            draw_weights(model, rule, text);
        }
        sim_text_add(text, "%s", left > 1 ? " | " : "");
    }
}

static void draw_model(struct model *model)
{
    *model = (struct model){.members = 1 + below(MEMBERS_MAX)};
    model->all = (1U << model->members) - 1;
    struct sim_text text = sim_text_in(model->text, sizeof model->text);
    if (below(3) == 0) {
        draw_rule(model, &model->elect, &text);
        model->commit = model->elect;
        return;
    }

    sim_text_add(&text, "elect=");
    draw_rule(model, &model->elect, &text);
    sim_text_add(&text, "; commit=");
    draw_rule(model, &model->commit, &text);
}

static struct check_quorums *parse(const char *text)
{
    char error[CHECK_QUORUMS_MESSAGE_MAX];
    struct check_quorums *quorums = NULL;
    cr_assert(check_quorums_parse(text, &quorums, error), "%s: %s", text, error);
    return quorums;
}

static bool agrees_on_set(const struct model *model, const struct check_quorums *quorums, uint32_t set)
{
    struct check_poll poll = check_poll_of_first(model->members, set);
    bool elects = model->elect.is_quorum[set];
    bool commits = model->commit.is_quorum[set];
    bool fences = !model->elect.is_quorum[model->all & ~set];

    /* Without a declaration, an even split confirms no read, as in etcd. */
    return check_is_quorum(quorums, CHECK_TO_ELECT, poll) == elects &&
           check_is_quorum(quorums, CHECK_TO_COMMIT, poll) == commits &&
           check_is_quorum(quorums, CHECK_TO_SERVE, poll) == (elects && commits) &&
           check_is_quorum(quorums, CHECK_TO_FENCE, poll) == (quorums ? fences : elects);
}

Test(quorums, every_answer_agrees_with_a_list_of_all_quorums)
{
    sim_random_init(&dice, law_seed(), 0, 0, SIM_FOR_LOAD);
    int unsafe_count = 0;
    for (int round = 0; round < rounds(3000); round++) {
        struct model model;
        draw_model(&model);
        struct check_quorums *quorums = parse(model.text);

        bool agrees = true;
        bool is_unsafe = false;
        uint32_t spare = model.members;
        for (uint32_t set = 0; set <= model.all; set++) {
            uint32_t rest = model.all & ~set;
            agrees &= agrees_on_set(&model, quorums, set);
            is_unsafe |=
                model.elect.is_quorum[set] && (model.elect.is_quorum[rest] || model.commit.is_quorum[rest]);
            if (!(model.elect.is_quorum[set] && model.commit.is_quorum[set]) && size_of(rest) <= spare) {
                spare = size_of(rest) - 1;
            }
        }

        char flaw[CHECK_QUORUMS_MESSAGE_MAX];
        struct check_poll voters = check_poll_of_first(model.members, 0);
        agrees &= check_quorums_spare(quorums, voters) == spare;
        agrees &= check_quorums_find_flaw(quorums, voters, flaw) == is_unsafe;
        if (!agrees) {
            cr_assert_fail("%u members, %s", (unsigned)model.members, model.text);
        }
        unsafe_count += is_unsafe;
        free(quorums);
    }
    cr_assert(unsafe_count > rounds(300) && unsafe_count < rounds(2700), "%d", unsafe_count);
}

Test(quorums, the_core_needs_as_many_members_as_the_owner)
{
    static const char *const sizes[] = {"majority", "1", "2", "4", "9", "all", "all-1", "all-3"};
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        struct check_quorums *quorums = parse(sizes[i]);
        struct raft_quorum_sizes own;
        cr_assert(check_quorums_sizes(quorums, &own));

        for (uint32_t count = 1; count <= 16; count++) {
            uint64_t needed = (UINT64_C(1) << raft_quorum_needed(own.commit, count)) - 1;
            cr_assert(check_is_quorum(quorums, CHECK_TO_COMMIT, check_poll_of_first(count, needed)));
            cr_assert_not(check_is_quorum(quorums, CHECK_TO_COMMIT, check_poll_of_first(count, needed >> 1)));
        }
        free(quorums);
    }
}

Test(quorums, a_change_is_safe_only_if_the_old_and_new_quorums_meet)
{
    const struct raft_id_set five = {.count = 5, .ids = {1, 2, 3, 4, 5}};
    const struct raft_id_set four = {.count = 4, .ids = {1, 2, 3, 4}};
    const struct raft_id_set three = {.count = 3, .ids = {1, 2, 3}};
    cr_assert(check_quorums_meet(NULL, &five, &four));
    cr_assert_not(check_quorums_meet(NULL, &five, &three));
    cr_assert(check_quorums_allow_changes(NULL));

    struct check_quorums *flexible = parse("elect=all-1; commit=2");
    cr_assert(check_quorums_meet(flexible, &five, &five));
    cr_assert_not(check_quorums_meet(flexible, &five, &four));
    cr_assert_not(check_quorums_allow_changes(flexible));
    free(flexible);

    struct check_quorums *unanimous = parse("all");
    cr_assert(check_quorums_meet(unanimous, &five, &three));
    cr_assert(check_quorums_allow_changes(unanimous));
    free(unanimous);
}

Test(quorums, a_damaged_declaration_is_read_or_refused_with_a_cause)
{
    static const char alphabet[] = "0123456789m*|;=- \tof\xff";
    sim_random_init(&dice, law_seed(), 1, 0, SIM_FOR_LOAD);
    int refused_count = 0;
    for (int round = 0; round < rounds(20000); round++) {
        struct model model;
        draw_model(&model);
        for (uint32_t left = 1 + below(3); left > 0 && model.text[0] != '\0'; left--) {
            model.text[below((uint32_t)strlen(model.text))] = alphabet[below(sizeof alphabet)];
        }

        char error[CHECK_QUORUMS_MESSAGE_MAX] = "";
        struct check_quorums *quorums = NULL;
        bool is_read = check_quorums_parse(model.text, &quorums, error);
        bool is_sound = is_read ? !check_is_quorum(quorums, CHECK_TO_SERVE, check_poll_of_first(16, 0))
                                : !quorums && strncmp(error, "found ", 6) == 0;
        if (!is_sound) {
            cr_assert_fail("%s: %s", model.text, error);
        }
        refused_count += !is_read;
        free(quorums);
    }
    cr_assert(refused_count > rounds(2000) && refused_count < rounds(19900), "%d", refused_count);
}
