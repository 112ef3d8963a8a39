/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/unconfirmed.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum { SUFFIX_BYTES = sizeof((struct check_violation){0}).sentence + 64 };

struct check_finding *script_outcome_finding(const struct script_outcome *outcome)
{
    if (outcome->verdict != SCRIPT_VIOLATED && outcome->verdict != SCRIPT_UNJUDGED) {
        return NULL;
    }
    if (outcome->finding) {
        return check_finding_copy(outcome->finding);
    }
    if (outcome->verdict == SCRIPT_VIOLATED) {
        return check_prose_finding(&outcome->violation);
    }
    return check_prose_unconfirmed(outcome->error, outcome->violation.time_ns, outcome->violation.machine);
}

void script_outcome_signature(const struct script_outcome *outcome, char out[CHECK_SIGNATURE_MAX])
{
    assert(outcome->verdict == SCRIPT_VIOLATED);
    struct check_finding *finding = script_outcome_finding(outcome);
    check_finding_signature(finding, out);
    check_finding_free(finding);
}

static void write_suffix(const struct check_violation *violation, char out[SUFFIX_BYTES])
{
    (void)snprintf(out, SUFFIX_BYTES, "; " CHECK_UNCONFIRMED "%.30s: %s", check_info(violation->judge)->name,
                   violation->sentence);
}

void script_unconfirmed_add(struct script_outcome *outcome, const struct check_violation *violation)
{
    static const char ellipsis[] = "…";
    char text[SUFFIX_BYTES];
    assert(outcome->verdict == SCRIPT_UNJUDGED);
    write_suffix(violation, text);
    size_t used = strlen(outcome->error);
    size_t room = sizeof outcome->error - strlen(text) - 1;
    if (used > room) {
        used = room - strlen(ellipsis);
        while ((outcome->error[used] & 0xc0) == 0x80) { /* Inside a UTF-8 character. */
            used--;
        }
        memcpy(outcome->error + used, ellipsis, sizeof ellipsis);
        used += strlen(ellipsis);
    }
    memcpy(outcome->error + used, text, strlen(text) + 1);
    outcome->violation = *violation;
}

size_t script_unconfirmed_reason_size(const char *error, const struct check_finding *finding)
{
    size_t size = strlen(error);
    if (!finding) {
        return size;
    }
    struct check_violation violation;
    char suffix[SUFFIX_BYTES];
    check_finding_render(finding, &violation);
    write_suffix(&violation, suffix);
    if (size >= strlen(suffix) && strcmp(error + size - strlen(suffix), suffix) == 0) {
        return size - strlen(suffix);
    }
    return size;
}
