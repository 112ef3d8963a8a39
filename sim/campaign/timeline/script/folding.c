/* Items of one statement and shape form a series, such as the successful puts of one line. Faults and changes cut a
 * series into groups. The last item of a group stands for the others, so that a poll shows the reply that ended it. A
 * series also shows its first item, unless that equals the last. A poll whose value changes only a few times has a group
 * for each value. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/script/folding.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>

enum { WHOLE_MAX = 5 }; /* A loop over the members shows each one's reply. */

struct member {
    uint32_t statement;
    enum sim_event_kind kind;
    uint64_t shape;
    uint32_t segment;
    bool is_of_main_task;
    struct campaign_item *item;
};

static int compare_series(const struct member *left, const struct member *right)
{
    if (left->statement != right->statement) {
        return left->statement < right->statement ? -1 : 1;
    }
    if (left->kind != right->kind) {
        return left->kind < right->kind ? -1 : 1;
    }
    return (left->shape > right->shape) - (left->shape < right->shape);
}

static int compare_members(const void *a, const void *b)
{
    const struct member *left = a;
    const struct member *right = b;
    int order = compare_series(left, right);
    if (order != 0) {
        return order;
    }
    return (left->item > right->item) - (left->item < right->item);
}

static bool are_equal(const struct member *group, uint32_t count)
{
    for (uint32_t slot = 1; slot < count; slot++) {
        if (group[slot].item->content != group[0].item->content) {
            return false;
        }
    }
    return true;
}

static void fold_group(const struct member *group, uint32_t count, bool begins_series, uint32_t series_count)
{
    assert(count > 0);
    bool is_uniform = are_equal(group, count);
    bool is_short = series_count <= WHOLE_MAX || (count <= WHOLE_MAX && group->is_of_main_task);
    if (count == 1 || (is_short && !is_uniform)) {
        return;
    }

    uint32_t first_hidden = begins_series && !is_uniform;
    struct campaign_item *last = group[count - 1].item;
    last->folded_count = count - 1 - first_hidden;
    last->folded_since_ns = group[first_hidden].item->row.time_ns;
    last->are_folded_equal = is_uniform;
    for (uint32_t slot = first_hidden; slot + 1 < count; slot++) {
        group[slot].item->is_hidden = true;
    }
}

static uint32_t end_of_value(const struct member *group, uint32_t first, uint32_t count)
{
    uint32_t end = first + 1;
    while (end < count && group[end].item->found == group[first].item->found) {
        end++;
    }
    return end;
}

static void fold_values(const struct member *group, uint32_t count, bool begins_series, uint32_t series_count)
{
    uint32_t value_count = 0;
    for (uint32_t first = 0; first < count; first = end_of_value(group, first, count)) {
        value_count++;
    }
    if (value_count > WHOLE_MAX || value_count == count) {
        fold_group(group, count, begins_series, series_count);
        return;
    }

    for (uint32_t first = 0, end = 0; first < count; first = end) {
        end = end_of_value(group, first, count);
        fold_group(group + first, end - first, begins_series && first == 0, series_count);
    }
}

/* A reply that is evidence keeps its row, so no row may stand for replies on both sides of it. */
static bool is_fixed(const struct member *member)
{
    return member->item->class == CAMPAIGN_ITEM_FIXED;
}

static void fold_series(const struct member *series, uint32_t count)
{
    uint32_t foldable_count = 0;
    for (uint32_t slot = 0; slot < count; slot++) {
        foldable_count += !is_fixed(&series[slot]);
    }

    for (uint32_t first = 0, end = 0; first < count; first = end) {
        end++;
        while (end < count && series[end].segment == series[first].segment && !is_fixed(&series[end]) &&
               !is_fixed(&series[first])) {
            end++;
        }
        fold_values(series + first, end - first, first == 0, foldable_count);
    }
}

static struct member member_of(struct campaign_item *item, const struct script_lines *lines, uint32_t segment)
{
    struct member member = {.kind = item->kind, .shape = item->shape, .segment = segment, .item = item};
    if (item->cause.step != 0) {
        const struct script_step *step = &lines->steps[item->cause.step - 1];
        member.statement = step->statement;
        member.is_of_main_task = step->task == SCRIPT_MAIN_TASK;
    }
    return member;
}

void campaign_items_fold(struct campaign_items *items, const struct script_lines *lines,
                         enum campaign_folding folding)
{
    struct member *members = sim_allocate((items->count + 1) * sizeof *members);
    uint32_t count = 0;
    uint32_t segment = 0;
    for (struct campaign_item *item = items->all; item < items->all + items->count; item++) {
        item->is_hidden = false;
        item->folded_count = 0;

        bool is_change = item->class == CAMPAIGN_ITEM_CHANGE;
        bool is_reply = item->kind == SIM_EVENT_RETURN;
        if (item->class == CAMPAIGN_ITEM_REPEATS || is_reply ||
            (is_change && folding == CAMPAIGN_FOLD_THROUGHOUT)) {
            struct member member = member_of(item, lines, segment);
            if (item->kind == SIM_EVENT_LEASE_GIVEN_UP && folding == CAMPAIGN_FOLD_THROUGHOUT) {
                member.shape = 0; /* A load may have many holders. */
            }
            members[count++] = member;
        } else if (item->class != CAMPAIGN_ITEM_FIXED && folding == CAMPAIGN_FOLD_BETWEEN_CHANGES) {
            segment++;
        }
    }

    qsort(members, count, sizeof *members, compare_members);
    for (uint32_t first = 0, end = 0; first < count; first = end) {
        while (end < count && compare_series(&members[first], &members[end]) == 0) {
            end++;
        }
        fold_series(members + first, end - first);
    }
    free(members);
}
