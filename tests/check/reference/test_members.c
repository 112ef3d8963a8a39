/* `configuration` against a search of all orders, for each attribute of each member. A list may show any value that
 * the attribute has had. The final list must show the present one. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/reference/play.h"

#include <criterion/criterion.h>

enum { MEMBERS = 3, URLS = 3, OPERATIONS = 6, JOINER = MEMBERS - 1 };
/* All start at 0: at its first URL, a learner, and present, except for the joiner. */
enum attribute { URL, IS_PROMOTED, HAS_COME_OR_GONE, ATTRIBUTES };

struct membership {
    uint32_t of[MEMBERS][ATTRIBUTES];
};

struct operation {
    bool is_list;
    uint32_t member;
    enum attribute attribute;
    uint32_t value;
    struct membership list;
};

struct past {
    uint32_t value;
    uint32_t earlier; /* A bit for each value. */
};

static struct schedule schedule;
static struct operation operations[SPANS_MAX];
static uint32_t member; /* What the search considers. */
static enum attribute attribute;

TestSuite(reference_members, .init = box_open, .fini = box_close);

static bool is_listed(const struct membership *list, uint32_t number)
{
    return list->of[number][HAS_COME_OR_GONE] == (number == JOINER);
}

static bool apply(void *state, uint32_t slot, uint32_t choice)
{
    struct past *past = state;
    const struct operation *operation = &operations[slot];
    uint32_t shown = operation->list.of[member][attribute];
    (void)choice;
    if (!operation->is_list && operation->member == member && operation->attribute == attribute) {
        *past = (struct past){operation->value, past->earlier | 1U << past->value};
    }
    if (!operation->is_list || (attribute != HAS_COME_OR_GONE && !is_listed(&operation->list, member))) {
        return true;
    }
    return shown == past->value || (slot < schedule.count - 1 && past->earlier >> shown & 1);
}

static struct wire_member member_of(uint32_t number, uint32_t url, bool is_promoted)
{
    return (struct wire_member){.id = number + 1,
                                .peer_url = {(const uint8_t *)&"abcdefghi"[number * URLS + url], 1},
                                .is_learner = !is_promoted};
}

static void reply_with(uint64_t id, const struct membership *list)
{
    struct wire_member members[MEMBERS];
    uint32_t count = 0;
    for (uint32_t number = 0; number < MEMBERS; number++) {
        if (is_listed(list, number)) {
            members[count++] = member_of(number, list->of[number][URL], list->of[number][IS_PROMOTED]);
        }
    }
    box_reply(id, (struct wire_response){.member_count = count, .members = members});
}

static uint64_t send_request(uint32_t slot)
{
    const struct operation *operation = &operations[slot];
    const enum wire_request_kind kinds[] = {WIRE_MEMBER_UPDATE, WIRE_MEMBER_PROMOTE,
                                            operation->member == JOINER ? WIRE_MEMBER_ADD
                                                                        : WIRE_MEMBER_REMOVE};
    if (!operation->is_list) {
        uint32_t url = operation->attribute == URL ? operation->value : 0;
        describe("attribute %d of member %u becomes %u\n", (int)operation->attribute, operation->member,
                 operation->value);
        return box_send(1, (struct wire_request){.kind = kinds[operation->attribute],
                                                 .member = member_of(operation->member, url, false)});
    }
    for (uint32_t number = 0; number < MEMBERS; number++) {
        const uint32_t *own = operation->list.of[number];
        describe("%u%u%u%s", own[URL], own[IS_PROMOTED], own[HAS_COME_OR_GONE],
                 number == JOINER ? "\n" : " ");
    }
    if (slot == schedule.count - 1) {
        (void)box_final_round();
    }
    return box_send(1, (struct wire_request){.kind = WIRE_MEMBER_LIST});
}

static void acknowledge(uint32_t slot, uint64_t id)
{
    if (operations[slot].is_list) {
        reply_with(id, &operations[slot].list);
    } else if (operations[slot].member == JOINER) { /* The reply names the new member. */
        reply_with(id, &(struct membership){.of[JOINER][HAS_COME_OR_GONE] = 1});
    } else {
        box_reply(id, (struct wire_response){0});
    }
}

static void draw_change(struct operation *operation)
{
    operation->member = below(MEMBERS);
    operation->attribute = operation->member == JOINER ? HAS_COME_OR_GONE : (enum attribute)below(ATTRIBUTES);
    operation->value = operation->attribute == URL ? below(URLS) : 1;
}

static void draw_history(void)
{
    struct membership states[SPANS_MAX + 1] = {0};
    schedule = schedule_draw(2 + below(OPERATIONS - 1));
    schedule_append(&schedule);
    for (uint32_t slot = 0; slot < schedule.count; slot++) {
        struct operation *operation = &operations[slot];
        bool is_final = slot == schedule.count - 1;
        draw_change(operation);
        operation->is_list =
            is_final || states[slot].of[operation->member][HAS_COME_OR_GONE] || below(3) == 0;
        operation->list = states[is_final ? slot : below(slot + 1)];
        states[slot + 1] = states[slot];
        if (!operation->is_list && schedule.at[slot].has_effect) {
            states[slot + 1].of[operation->member][operation->attribute] = operation->value;
        }
    }
}

static struct comparison run(bool is_damaged)
{
    draw_history();
    uint32_t slot = below(schedule.count);
    struct operation *damaged = &operations[slot];
    if (is_damaged && damaged->is_list) {
        uint32_t *shown = &damaged->list.of[damaged->member][damaged->attribute];
        *shown = damaged->attribute == URL ? damaged->value : !*shown;
    } else if (is_damaged) {
        schedule.at[slot].outcome = schedule.at[slot].has_effect ? CHECK_TXN_FAILED : CHECK_TXN_OK;
    }
    bool is_valid = true;
    for (member = 0; member < MEMBERS; member++) {
        for (attribute = URL; attribute < ATTRIBUTES; attribute++) {
            is_valid &= schedule_has_order(&schedule,
                                           &(struct sequential_model){sizeof(struct past), 1, apply, NULL});
        }
    }
    const struct wire_request list = {.kind = WIRE_MEMBER_LIST};
    box_open();
    box_put("k", "v", 0, 2);
    reply_with(box_send(1, list), &(struct membership){0});
    play(&schedule, &(struct player){send_request, acknowledge, NULL});
    box.now += 11 * SECOND; /* A final list has 10 s to become right. */
    reply_with(box_send(1, list), &operations[schedule.count - 1].list);
    return (struct comparison){is_valid, play_finish()};
}

Test(reference_members, configuration)
{
    compare_seeds_incomplete(5000, run, 1);
}
