/* Draws up a run's account. Reading one needs no interpreter, so account.c has that. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/account.h"

#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"
#include "sim/script/lines/log.h"
#include "sim/world/programs/application.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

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

static void add_diagnosis(const struct script_run *run, struct script_account *account)
{
    const struct check *check = sim_world_check(run->world);
    const struct check_violation *violation = check_first(check);
    if (!violation) {
        violation = check_first_known(check);
    }
    if (violation) {
        script_line_log_diagnose(run->lines, check_finding_of(check, violation), &account->diagnosis);
    }
}

static void *append(void *at, const void *data, size_t size)
{
    if (size > 0) {
        memcpy(at, data, size);
    }
    return (char *)at + size;
}

struct script_account *script_account_of_run(const struct script_run *run)
{
    assert(run->landmarks);
    const struct script_lines lines = script_line_log_read(run->lines);
    struct script_account head = {.landmarks = *run->landmarks,
                                  .has_all_faults = sim_fault_periods_are_all(run->world),
                                  .step_count = lines.step_count,
                                  .statement_count = lines.statement_count,
                                  .text_bytes = lines.text_bytes};
    const struct sim_fault_span *periods = sim_fault_periods(run->world, &head.period_count);
    add_lapses(run->world, &head);
    script_line_log_name_clients(run->lines, &head.client_names);
    add_diagnosis(run, &head);

    const struct sim_options *options = sim_world_options(run->world);
    (void)snprintf(head.system, sizeof head.system, "%s", sim_target_or_default(options->target)->name);
    (void)snprintf(head.quorums, sizeof head.quorums, "%s", options->cluster.quorums);

    struct script_account *account = sim_allocate(script_account_size(&head));
    *account = head;
    void *end = append(account->periods, periods, head.period_count * sizeof *periods);
    end = append(end, lines.steps, lines.step_count * sizeof *lines.steps);
    end = append(end, lines.statements, lines.statement_count * sizeof *lines.statements);
    (void)append(end, lines.texts, lines.text_bytes);
    return account;
}
