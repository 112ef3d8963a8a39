/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/server_hints.h"

#include "sim/base/memory.h"
#include "sim/check/finding/cause.h"

#include <stdio.h>
#include <stdlib.h>

static const char *keep(struct cmd_attempts *attempts, const char *text)
{
    server_arguments_add(&attempts->texts, "%s", text);
    return attempts->texts.items[attempts->texts.count - 1];
}

void cmd_attempts_add(struct cmd_attempts *attempts, const struct server_attempt *attempt)
{
    attempts->items = sim_grow(attempts->items, &attempts->capacity, attempts->count + 1, sizeof *attempt);
    struct server_attempt *copy = &attempts->items[attempts->count++];
    *copy = *attempt;
    copy->request = keep(attempts, attempt->request);
    copy->reply = keep(attempts, attempt->reply);
    attempts->has_found_value |= attempt->outcome == SERVER_ATTEMPT_FOUND_VALUE;
}

void cmd_attempts_reset(struct cmd_attempts *attempts)
{
    free(attempts->items);
    server_arguments_release(&attempts->texts);
    *attempts = (struct cmd_attempts){.has_found_value = attempts->has_found_value};
}

static bool has_failed(const struct server_attempt *attempt)
{
    return attempt->outcome != SERVER_ATTEMPT_SUCCEEDED && attempt->outcome != SERVER_ATTEMPT_FOUND_VALUE;
}

/* Returns the operation that exposed the finding, or else the run's last if that can have caused it. */
static const struct server_attempt *find_culprit(const struct cmd_attempts *attempts,
                                                 const struct script_outcome *outcome)
{
    const struct check_finding *finding = outcome->finding;
    bool has_witness = finding && finding->witness_count > 0 && finding->witness[0].returned_ns != 0;
    uint32_t count = attempts->count;
    while (has_witness && count > 0 &&
           attempts->items[count - 1].ended_ns > finding->witness[0].returned_ns) {
        count--;
    }
    if (count == 0) {
        return NULL;
    }

    const struct server_attempt *last = &attempts->items[count - 1];
    bool is_unexpected = outcome->verdict == SCRIPT_WRONG || (finding && finding->checker == CHECK_EXPECT);
    return has_witness || has_failed(last) || is_unexpected ? last : NULL;
}

static const char *hint_for_request(const struct server_attempt *attempt)
{
    static const char *const hints[] = {
        [SERVER_ATTEMPT_UNSENT] =
            "the driver could not reach the server, which must listen on the driver's port, at "
            "0.0.0.0 or the member's address",
        [SERVER_ATTEMPT_UNANSWERED] =
            "the server did not answer; if the driver's request is complete and the peers "
            "in its start are right, the server is wrong",
        [SERVER_ATTEMPT_REDIRECTED] =
            "no member performed the request; if the peers in the driver's start are right, "
            "the server elects no leader",
        [SERVER_ATTEMPT_FAILED] =
            "the driver took this reply for a failure; correct its request, or call redirect() "
            "if another member must perform it"};
    return hints[attempt->outcome];
}

static const char *hint_for_data(const struct cmd_attempts *attempts, const struct check_finding *finding)
{
    const char *action = finding->witness_count > 0 ? finding->witness[0].action : NULL;
    if (!attempts->has_found_value) {
        return "no read has returned a value yet; if this reply has one, the driver's get is wrong";
    }
    if (finding->checker == CHECK_HISTORY && action && strcmp(action, "get") == 0) {
        return "if no client wrote this value, the driver's put or get is wrong; otherwise the server's "
               "reads are "
               "stale, and if that is intended, add stale_reads = true, which replaces the guarantee "
               "\"history\" "
               "with \"store\"";
    }
    return NULL;
}

void cmd_server_print_hint(const struct cmd_attempts *attempts, const struct script_outcome *outcome,
                           const char *check_note)
{
    const struct check_finding *finding = outcome->finding;
    uint64_t checker = finding ? UINT64_C(1) << finding->checker : 0;
    if (checker &
        (CHECK_BIT(VOTE) | CHECK_BIT(ELECTION))) { /* No driver makes a server break the rules for terms. */
        printf("       property: %s\n", check_info(finding->checker)->promise);
        return;
    }

    const struct server_attempt *culprit = find_culprit(attempts, outcome);
    if (culprit) {
        printf("       request: %s\n       reply: %s\n", culprit->request, culprit->reply);
    }

    bool is_about_data = (checker & (CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE))) != 0;
    if (finding && check_finding_cause(finding)) {
        if (is_about_data && attempts->has_found_value) {
            puts("       the driver's requests work; this finding is about the server, or the options in "
                 "`start`");
        }
        return;
    }

    const char *hint = NULL;
    if (outcome->verdict == SCRIPT_WRONG) {
        hint = "the driver is wrong, as the message above says";
    } else if (checker & CHECK_BIT(ASSERTION)) {
        hint = "the server itself failed; its last output is above";
    } else if (is_about_data) {
        hint = hint_for_data(attempts, finding);
    } else if (culprit) {
        hint = hint_for_request(culprit);
    }
    printf("       hint: %s\n", hint ? hint : check_note);
}
