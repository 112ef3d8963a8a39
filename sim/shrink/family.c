/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/shrink/family.h"

#include "sim/campaign/memory.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

/* How campaign_schedule_print ends a lenient script. */
static const char last_statement[] = "    is_over = true\n";
static const char closing[] = "  end,\n}\n";

static bool is_same_text(const char *a, const char *b)
{
    return a == b || (a && b && strcmp(a, b) == 0);
}

static bool is_same_act(const struct campaign_act *a, const struct campaign_act *b)
{
    return a->time_ns == b->time_ns && a->waits == b->waits && is_same_text(a->text, b->text) &&
           is_same_text(a->point, b->point) && is_same_text(a->name, b->name) && !a->wait && !b->wait;
}

static size_t count_shared(const struct campaign_family *family, const struct campaign_schedule *other)
{
    const struct campaign_schedule *first = &family->members[0];
    bool is_same_world = first->members == other->members;
    for (size_t i = 0; i < SCRIPT_TAPE_OPTIONS; i++) {
        is_same_world = is_same_world && is_same_text(first->options[i].text, other->options[i].text);
    }
    size_t count = 0;
    while (is_same_world && count < family->shared_count && count < other->act_count &&
           is_same_act(&first->acts[count], &other->acts[count])) {
        count++;
    }
    /* A script that lacks the end of a shared boot gets one, which the shared part must not. */
    bool is_whole = !campaign_schedule_shares_boot(first);
    for (size_t i = 0; i < count; i++) {
        is_whole = is_whole || strcmp(first->acts[i].text, CAMPAIGN_END_BOOT) == 0;
    }
    return is_whole ? count : 0;
}

static uint64_t time_of(const struct campaign_family *family, size_t act_count)
{
    return act_count > 0 ? family->members[0].acts[act_count - 1].time_ns : 0;
}

bool campaign_family_add(struct campaign_family *family, const struct campaign_schedule *schedule)
{
    size_t shared = family->count == 0 ? schedule->act_count : count_shared(family, schedule);
    /* Each member but one saves the shared time. The newcomer must add to that sum. */
    if (family->count == CAMPAIGN_FAMILY_MAX ||
        (family->count > 0 && time_of(family, shared) * family->count <=
                                  time_of(family, family->shared_count) * (family->count - 1))) {
        return false;
    }
    family->members[family->count++] = *schedule;
    family->shared_count = shared;
    return true;
}

static void append(struct base_buffer *out, const void *bytes, size_t size)
{
    memcpy(base_buffer_extend(out, size), bytes, size);
}

void campaign_family_print(const struct campaign_family *family, const char *name, struct base_buffer *out)
{
    static const char branch[] = "    local candidate = branch_point()\n";
    struct campaign_schedule shared = family->members[0];
    shared.act_count = family->shared_count;
    shared.end_ns = time_of(family, family->shared_count);
    struct base_buffer text = {0};
    base_buffer_init(&text, &campaign_memory);
    campaign_schedule_print(&shared, name, true, &text);
    size_t shared_size = text.size - strlen(last_statement) - strlen(closing);
    size_t start = out->size;
    append(out, text.data, shared_size);
    append(out, branch, strlen(branch));
    for (size_t i = 0; i < family->count; i++) {
        char condition[64];
        base_buffer_reset(&text);
        campaign_schedule_print(&family->members[i], name, true, &text);
        assert(memcmp(text.data, out->data + start, shared_size) == 0);
        append(out, condition,
               (size_t)snprintf(condition, sizeof condition, "    if candidate == %zu then\n", i));
        append(out, text.data + shared_size, text.size - shared_size - strlen(closing));
        append(out, "    end\n", strlen("    end\n"));
    }
    append(out, closing, strlen(closing));
    base_buffer_release(&text);
}

void campaign_family_release(struct campaign_family *family)
{
    for (size_t i = 0; i < family->count; i++) {
        campaign_schedule_release(&family->members[i]);
    }
    family->count = 0;
}
