/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/script/comparison/shorten.h"

#include "sim/check/signature.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* Each candidate runs both builds. So many suffice to find one needed step among a hundred. */
enum { CAMPAIGN_CANDIDATES_MAX = 14 };

static void sign(const struct script_difference *difference, char out[CHECK_SIGNATURE_MAX])
{
    struct check_finding *finding = script_difference_finding(difference);
    check_finding_signature(finding, out);
    check_finding_free(finding);
}

static bool still_differs(struct script_session *session, const struct script_difference *wanted,
                          const json_t *steps)
{
    const json_t *base = script_session_answers(session, SCRIPT_BASE, steps, 0);
    const json_t *changed = script_session_answers(session, SCRIPT_NEW, steps, 0);
    struct script_differences found = script_differences_find(base, changed);

    char wanted_signature[CHECK_SIGNATURE_MAX];
    sign(wanted, wanted_signature);
    bool is_found = false;
    for (uint32_t slot = 0; slot < found.count && !is_found; slot++) {
        char signature[CHECK_SIGNATURE_MAX];
        sign(&found.items[slot], signature);
        is_found = strcmp(signature, wanted_signature) == 0;
    }
    free(found.items);
    return is_found;
}

static json_t *without(json_t *steps, size_t first, size_t end)
{
    json_t *rest = json_array();
    for (size_t slot = 0; slot < json_array_size(steps); slot++) {
        if (slot < first || slot >= end) {
            (void)json_array_append(rest, json_array_get(steps, slot));
        }
    }
    return rest;
}

static uint64_t real_ns(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

/* Only `shrink` looks at the clock. A campaign's result must depend on the seed alone. */
static bool may_try(const struct script_comparison *comparison, uint32_t candidate_count, uint64_t began_ns)
{
    return candidate_count < CAMPAIGN_CANDIDATES_MAX ||
           (comparison->shrink_ns > 0 && real_ns() - began_ns < comparison->shrink_ns);
}

json_t *script_shorten(struct script_session *session, const struct script_difference *difference,
                       json_t *steps)
{
    assert(json_array_size(steps) > 0);
    json_t *kept = json_incref(steps);
    uint32_t candidate_count = 0;
    uint64_t began_ns = real_ns();

    for (size_t size = json_array_size(kept) - 1; size > 0; size = size == 1 ? 0 : (size + 1) / 2) {
        for (size_t first = 0;
             first < json_array_size(kept) - 1 && may_try(session->comparison, candidate_count, began_ns);) {
            size_t last = json_array_size(kept) - 1;
            json_t *candidate = without(kept, first, first + size < last ? first + size : last);

            /* The first candidate has shown that the difference needs some earlier step. */
            bool is_repeated =
                json_array_size(candidate) == 1 && json_array_size(kept) < json_array_size(steps);
            candidate_count += !is_repeated;
            if (!is_repeated && still_differs(session, difference, candidate)) {
                json_decref(kept);
                kept = candidate;
            } else {
                json_decref(candidate);
                first += size;
            }
        }
    }
    return kept;
}
