/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/account.h"

#include "sim/base/memory.h"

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

struct script_account *script_account_new(const struct sim_world *world,
                                          const struct script_landmarks *landmarks)
{
    uint32_t count = 0;
    const struct sim_fault_span *periods = sim_fault_periods(world, &count);
    struct script_account *account = sim_allocate(sizeof *account + count * sizeof *periods);
    account->landmarks = *landmarks;
    account->has_all_faults = sim_fault_periods_are_all(world);
    account->period_count = count;
    memcpy(account->periods, periods, count * sizeof *periods);
    return account;
}

size_t script_account_size(const struct script_account *account)
{
    return sizeof *account + account->period_count * sizeof account->periods[0];
}
