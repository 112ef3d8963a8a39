/* Adds to and searches the evidence of one run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/evidence.h"

#include "sim/base/environment.h"
#include "sim/base/utf8.h"
#include "sim/check/state.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

void check_evidence_append(struct check_limit **limits, uint32_t *limit_count, struct check_evidence evidence)
{
    assert(evidence.kind != CHECK_EVIDENCE_OTHER);
    struct check_limit stored;
    (void)check_evidence_encode(evidence, &stored);

    for (uint32_t slot = 0; slot < *limit_count; slot++) {
        struct check_limit *earlier = &(*limits)[slot];
        if (earlier->kind == CHECK_LIMIT_TALLY && strcmp(earlier->text, stored.text) == 0) {
            earlier->count += stored.count;
            return;
        }
    }

    *limits = check_resize(*limits, *limit_count + 1, sizeof stored);
    (*limits)[(*limit_count)++] = stored;
}

void check_evidence_add(struct check *check, struct check_evidence evidence)
{
    check_evidence_append(&check->limits, &check->limit_count, evidence);
}

void check_evidence_count(struct check *check, enum check_evidence_kind kind, const char *subject,
                          uint64_t count)
{
    check_evidence_add(check, (struct check_evidence){.kind = kind, .subject = subject, .count = count});
}

enum { SKIPPED_FIELD_BYTES = 140 }; /* Two fit into a stored name, so no character is cut. */

/* Users' text can have any bytes, and values from the environment. */
static const char *make_storable(const char *text, char out[SKIPPED_FIELD_BYTES])
{
    char hidden[CHECK_LIMIT_TEXT_MAX];
    (void)snprintf(hidden, sizeof hidden, "%s", text);
    sim_environment_hide_in(hidden, sizeof hidden, SIM_HIDE_LONG);
    (void)check_utf8_print(out, SKIPPED_FIELD_BYTES, (const unsigned char *)hidden, strlen(hidden));
    return out;
}

void check_skipped(struct check *check, enum check_evidence_kind kind, const char *subject,
                   const char *detail)
{
    const struct check_evidence evidence = {.kind = kind, .subject = subject, .detail = detail};
    char text[CHECK_LIMIT_TEXT_MAX];
    check_limit(check, CHECK_LIMIT_NOTE, CHECK_ALL, "%s",
                check_evidence_sentence(&evidence, text, sizeof text));

    char fields[2][SKIPPED_FIELD_BYTES];
    check_evidence_add(check, (struct check_evidence){.kind = kind,
                                                      .subject = make_storable(subject, fields[0]),
                                                      .detail = make_storable(detail, fields[1]),
                                                      .count = 1});
}

bool check_evidence_next(struct check_evidence_reader *reader, enum check_evidence_kind kind)
{
    while (reader->slot < reader->limit_count) {
        const struct check_limit *stored = &reader->limits[reader->slot++];
        if (!check_evidence_may_be(stored, kind)) {
            continue;
        }

        reader->evidence = check_evidence_decode(stored, reader->texts);
        if (reader->evidence.kind == kind) {
            return true;
        }
    }
    return false;
}

bool check_evidence_is_in(const struct check_limit *limits, uint32_t limit_count,
                          enum check_evidence_kind kind, const char *subject)
{
    struct check_evidence_reader reader = {.limits = limits, .limit_count = limit_count};
    while (check_evidence_next(&reader, kind)) {
        if (!subject || strcmp(reader.evidence.subject, subject) == 0) {
            return true;
        }
    }
    return false;
}

bool check_has_evidence(const struct check *check, enum check_evidence_kind kind, const char *subject)
{
    return check_evidence_is_in(check->limits, check->limit_count, kind, subject);
}
