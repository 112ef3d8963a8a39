/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/account.h"

#include "sim/script/diagnostics/assignment.h"

void script_landmarks_match(struct script_landmarks *landmarks, struct script_match match)
{
    uint32_t slot = 0;
    while (slot < landmarks->match_count && (landmarks->matches[slot].machine != match.machine ||
                                             landmarks->matches[slot].pattern != match.pattern)) {
        slot++;
    }
    if (slot == SCRIPT_MATCHES_MAX) {
        return;
    }
    landmarks->matches[slot] = match;
    landmarks->match_count += slot == landmarks->match_count;
}

void script_landmarks_request(struct script_landmarks *landmarks, struct script_request request)
{
    uint32_t count = 0;
    bool is_full = landmarks->request_count == SCRIPT_REQUESTS_MAX;
    for (uint32_t slot = is_full; slot < landmarks->request_count; slot++) {
        const struct script_request *older = &landmarks->requests[slot];
        if (older->task != request.task || older->source != request.source || older->line != request.line) {
            landmarks->requests[count++] = *older;
        }
    }
    landmarks->requests[count] = request;
    landmarks->request_count = count + 1;
}

void script_landmarks_assert(struct script_landmarks *landmarks, uint64_t task,
                             const struct script_source *source, struct base_bytes expression)
{
    enum { STORED_MAX = 3 };
    uint32_t stored_count = 0;
    bool has_last = false;
    for (uint32_t slot = landmarks->request_count; slot-- > 0;) {
        struct script_request *request = &landmarks->requests[slot];
        const struct script_place place = {request->source, request->line};
        bool is_last = request->task == task && !has_last;
        bool is_stored = stored_count < STORED_MAX && request->source == source &&
                         script_reads_assigned(expression, &place);

        request->is_asserted = is_last || is_stored;
        request->is_in_assertion = is_stored && stored_count == 0;
        has_last |= is_last;
        stored_count += is_stored;
    }
}

struct script_lines script_account_lines(const struct script_account *account)
{
    const struct script_step *steps = (const void *)(account->periods + account->period_count);
    const struct script_statement *statements = (const void *)(steps + account->step_count);
    return (struct script_lines){.steps = steps,
                                 .statements = statements,
                                 .texts = (const void *)(statements + account->statement_count),
                                 .step_count = account->step_count,
                                 .statement_count = account->statement_count,
                                 .text_bytes = account->text_bytes};
}

size_t script_account_size(const struct script_account *account)
{
    return sizeof *account + account->period_count * sizeof account->periods[0] +
           account->step_count * sizeof(struct script_step) +
           account->statement_count * sizeof(struct script_statement) + account->text_bytes;
}
