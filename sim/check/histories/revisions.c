/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/revisions.h"

#include "sim/check/histories/contents.h"

#include <stdlib.h>
#include <string.h>

struct check_revised *check_revisions_add(struct check_revisions *revisions)
{
    revisions->calls = check_reserve(revisions->calls, &revisions->capacity, revisions->count + 1,
                                     sizeof revisions->calls[0]);
    struct check_revised *call = &revisions->calls[revisions->count++];
    *call = (struct check_revised){.returned = CHECK_NEVER};
    return call;
}

uint32_t check_revisions_add_name(struct check_revisions *revisions, struct base_bytes text, uint32_t key)
{
    revisions->names = check_reserve(revisions->names, &revisions->name_capacity, revisions->name_count + 1,
                                     sizeof revisions->names[0]);
    uint8_t *copy = check_resize(NULL, text.size + 1, 1);
    if (text.size > 0) {
        memcpy(copy, text.data, text.size);
    }
    revisions->names[revisions->name_count] = (struct check_revised_name){{copy, text.size}, key};
    return revisions->name_count++;
}

void check_revisions_release(struct check_revisions *revisions)
{
    for (uint32_t i = 0; i < revisions->name_count; i++) {
        free((void *)(uintptr_t)revisions->names[i].text.data);
    }
    free(revisions->names);
    free(revisions->calls);
    *revisions = (struct check_revisions){0};
}

static int compare_places(const void *a, const void *b)
{
    const struct check_place *left = a;
    const struct check_place *right = b;
    if (left->revision != right->revision) {
        return left->revision < right->revision ? -1 : 1;
    }
    if (left->order != right->order) {
        return left->order < right->order ? -1 : 1;
    }
    return left->call < right->call ? -1 : left->call > right->call;
}

/* Walk calls by revision: times must agree with that order. A call is too old when
 * one of a higher revision (or an equal one, if it is the write itself) had returned
 * before it began. From the highest down, the earliest return is kept. */
static struct check_revised_result judge_times(const struct check_revisions *revisions,
                                               const struct check_place *places, uint32_t count)
{
    uint32_t earliest = CHECK_NEVER; /* Among those of a higher revision. */
    uint32_t pending = CHECK_NEVER;  /* Among those of this one. */
    for (uint32_t slot = count; slot > 0; slot--) {
        const struct check_revised *call = &revisions->calls[places[slot - 1].call];
        if (slot < count && places[slot].revision != places[slot - 1].revision) {
            if (pending != CHECK_NEVER &&
                (earliest == CHECK_NEVER ||
                 revisions->calls[pending].returned < revisions->calls[earliest].returned)) {
                earliest = pending;
            }
            pending = CHECK_NEVER;
        }
        /* What is told of a revision comes after the write that made it. */
        uint32_t before = call->is_write && pending != CHECK_NEVER &&
                                  (earliest == CHECK_NEVER ||
                                   revisions->calls[pending].returned < revisions->calls[earliest].returned)
                              ? pending
                              : earliest;
        if (before != CHECK_NEVER && revisions->calls[before].returned < call->invoked) {
            return (struct check_revised_result){CHECK_REVISED_OLD, places[slot - 1].call, before};
        }
        if (pending == CHECK_NEVER || call->returned < revisions->calls[pending].returned) {
            pending = places[slot - 1].call;
        }
    }
    return (struct check_revised_result){.fault = CHECK_REVISED_FINE};
}

struct check_revised_result check_revisions_judge(const struct check_revisions *revisions)
{
    struct check_place *places = check_resize(NULL, revisions->count + 1, sizeof *places);
    uint32_t count = 0;
    for (uint32_t i = 0; i < revisions->count; i++) {
        const struct check_revised *call = &revisions->calls[i];
        if (call->returned != CHECK_NEVER) {
            uint32_t order = call->detail.kind == CHECK_REVISED_REVOKE ? 1 : 2;
            places[count++] = (struct check_place){call->revision, call->is_write ? 0 : order, i};
        }
    }
    qsort(places, count, sizeof *places, compare_places);
    struct check_revised_result result = check_contents(revisions, places, count);
    if (result.fault == CHECK_REVISED_FINE) {
        result = judge_times(revisions, places, count);
    }
    free(places);
    return result;
}
