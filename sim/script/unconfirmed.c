/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/unconfirmed.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#define MARK "; " SCRIPT_UNCONFIRMED

void script_unconfirmed_add(struct script_outcome *outcome, const struct check_violation *violation)
{
    static const char ellipsis[] = "…";
    char text[sizeof violation->sentence + 64];
    assert(outcome->verdict == SCRIPT_UNJUDGED);
    (void)snprintf(text, sizeof text, MARK "%.30s: %s", check_info(violation->judge)->name,
                   violation->sentence);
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

bool script_unconfirmed_find(const char *error, struct script_unconfirmed *out)
{
    const char *mark = strstr(error, MARK);
    for (int i = 0; mark && i < CHECK_COUNT; i++) {
        const char *name = check_info((enum check_judge)i)->name;
        const char *at = mark + strlen(MARK);
        if (strncmp(at, name, strlen(name)) != 0 || strncmp(at + strlen(name), ": ", 2) != 0) {
            continue;
        }
        if (out) {
            *out = (struct script_unconfirmed){(size_t)(mark - error), (enum check_judge)i,
                                               at + strlen(name) + 2};
        }
        return true;
    }
    return false;
}
