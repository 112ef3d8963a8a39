/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/account.h"

#include "sim/base/memory.h"
#include "sim/script/diagnostics/assignment.h"
#include "sim/world/programs/application.h"

#include <string.h>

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
    request.is_in_own_file = request.source && !request.source->module;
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

static bool has_lapse(const struct script_account *account, uint32_t app)
{
    for (uint32_t slot = 0; slot < account->lapse_count; slot++) {
        if (account->lapses[slot].app == app) {
            return true;
        }
    }
    return false;
}

static void add_lapses(const struct sim_world *world, struct script_account *account)
{
    const struct script_landmarks *landmarks = &account->landmarks;
    for (uint32_t slot = 0; slot < landmarks->match_count && account->lapse_count < SCRIPT_LAPSES_MAX;
         slot++) {
        const struct script_match *match = &landmarks->matches[slot];
        if (!sim_is_app_number(match->machine) || has_lapse(account, match->machine)) {
            continue;
        }

        struct sim_app_view view;
        struct check_last_lease lease;
        sim_app_view(world, match->machine, &view);
        if (check_last_lease_of(sim_world_check((struct sim_world *)(uintptr_t)world), view.name, &lease) &&
            lease.acknowledged_ns + lease.ttl_ns < match->time_ns) {
            account->lapses[account->lapse_count++] = (struct script_lapse){match->machine, lease};
        }
    }
}

struct script_account *script_account_new(const struct sim_world *world,
                                          const struct script_landmarks *landmarks)
{
    uint32_t count = 0;
    const struct sim_fault_span *periods = sim_fault_periods(world, &count);
    struct script_account *account = sim_allocate(sizeof *account + count * sizeof *periods);
    account->landmarks = *landmarks;
    add_lapses(world, account);
    account->has_all_faults = sim_fault_periods_are_all(world);
    account->period_count = count;
    memcpy(account->periods, periods, count * sizeof *periods);
    return account;
}

size_t script_account_size(const struct script_account *account)
{
    return sizeof *account + account->period_count * sizeof account->periods[0];
}
