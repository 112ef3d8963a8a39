/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/stall.h"

#include "sim/base/text.h"
#include "sim/check/finding/finding.h"
#include "sim/world/ending/each_member.h"
#include "sim/world/ending/evidence/configurations.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/ending/give_up.h"
#include "sim/world/ending/rules/final_write.h"
#include "sim/world/ending/rules/stall.h"
#include "sim/world/inside.h"
#include "sim/world/steps/steps.h"
#include "sim/world/target/hooks.h"

#include <inttypes.h>
#include <stdio.h>

enum { CAUSE_BYTES = 160 };

static void print_state(struct sim_world *world, uint32_t number, char out[SIM_STALL_STATE_BYTES])
{
    struct member_status status;
    world->target->status(world->machines[number], &status);
    struct sim_stall_member member = {.first_index = status.raft.first_index,
                                      .has_driver = world->target->hooks != NULL,
                                      .shows_status = sim_world_can(world, SIM_CAN_STATUS),
                                      .has_unknown_role = sim_has_unknown_roles(world)};
    sim_member_view(world, number, false, &member.view);
    sim_stall_print_state(&member, out);
}

/* Adds a note about each live member to the finding. The messages that repeat become a note in the timeline. */
static void add_notes(struct sim_world *world, const struct ending_cluster *view,
                      const struct sim_stall_record *record, struct check_finding *finding)
{
    uint32_t writer = sim_choose_first_writer(world, view);
    if (writer != 0 && view->has_leader) {
        check_finding_number(finding, "writer", CHECK_OPERAND_MACHINE, writer);
        check_finding_note(finding, "the writes went to m%" PRIu32, writer);
    }

    for (uint32_t slot = 0; slot < view->live; slot++) {
        char state[SIM_STALL_STATE_BYTES];
        print_state(world, view->members[slot], state);
        check_finding_note(finding, "m%" PRIu32 " is %s", view->members[slot], state);
        if (sim_configuration_newest(world->machines[view->members[slot]]).is_forgotten) {
            check_finding_number(finding, "forgot_change", CHECK_OPERAND_MACHINE, view->members[slot]);
            check_finding_note(finding, "a restart of m%" PRIu32 " undid a change of membership",
                               view->members[slot]);
        }
    }

    char row[SIM_STALL_ROW_BYTES];
    struct sim_text text = sim_text_in(row, sizeof row);
    for (uint32_t slot = 0; slot < view->live; slot++) {
        char repeats[SIM_STALL_ROW_BYTES];
        sim_stall_print_repeats(record, view->members[slot], repeats);
        if (repeats[0] != '\0') {
            sim_text_add(&text, "%s%s", row[0] != '\0' ? "; " : "", repeats);
        }
    }
    if (row[0] != '\0') {
        sim_world_note(world, row);
    }
}

static void print_cause(const struct sim_world *world, const struct ending_cluster *view,
                        struct ending_stall stall, char out[CAUSE_BYTES])
{
    struct sim_text text = sim_text_in(out, CAUSE_BYTES);
    switch (ending_stall_cause_of(view, stall)) {
    case ENDING_STALL_NO_LEADER:
        sim_text_add(&text, "there is no leader");
        break;
    case ENDING_STALL_NO_WRITE:
        sim_text_add(&text, "no write has succeeded");
        break;
    case ENDING_STALL_NO_CHANGE:
        sim_text_add(&text, "no membership change has succeeded");
        break;
    case ENDING_STALL_STRANGER:
        sim_text_add(&text, "m%" PRIu32 " is still running after its removal", view->stranger);
        break;
    case ENDING_STALL_DETACHED:
        sim_text_add(&text, "m%" PRIu32 " is not ready or does not follow the leader", view->detached);
        break;
    case ENDING_STALL_BEHIND:
        sim_text_add(&text, "the members have not converged: %s is behind",
                     world->machines[ending_stall_member(view)]->name);
        break;
    }
}

static struct ending_stall observe_stall(const struct sim_world *world)
{
    return (struct ending_stall){.has_unknown_roles = sim_has_unknown_roles(world),
                                 .has_written = world->has_probed_write,
                                 .is_write_answered = world->probe_state == ENDING_WRITE_ANSWERED,
                                 .needs_final_reads = sim_needs_final_reads(world),
                                 .is_trial = sim_steps_have_fault(world)};
}

void sim_stall_report(struct sim_world *world, const struct ending_cluster *view,
                      const struct sim_stall_record *record, uint64_t waited_ns, bool has_progressed)
{
    char missing[CAUSE_BYTES];
    print_cause(world, view, observe_stall(world), missing);
    char applied[64] = "";
    if (sim_world_can(world, SIM_CAN_REVISIONS)) {
        snprintf(applied, sizeof applied, " (applied %" PRIu64 " to %" PRIu64 ")", view->applied_low,
                 view->applied_high);
    }

    struct check_finding *finding =
        check_finding_new(CHECK_PROGRESS, world->now_ns, ending_stall_member(view), NULL);
    finding->detail = check_finding_text(finding,
                                         "%" PRIu32 " of %" PRIu32 " voters have been connected for %" PRIu64
                                         " ms without faults%s, but %s%s",
                                         view->live_voter_count, view->voter_count, waited_ns / 1000000,
                                         has_progressed ? "" : " or progress", missing, applied);
    add_notes(world, view, record, finding);
    check_report(world->check, finding);
    sim_served_stalled(world);
    check_end(world->check, world->now_ns); /* The progress checker may be disabled. */

    bool has_finding = check_first(world->check) || check_first_known(world->check);
    if (ending_stall_prevents_verdict(observe_stall(world), has_finding)) {
        sim_note_giving_up(world, CHECK_EVIDENCE_GAVE_UP_SERVICE);
        sim_world_halt(world, SIM_HALT_UNJUDGED, "the final reads are impossible after healing: %s", missing);
    }
}
