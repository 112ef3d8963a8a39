/* A fault counts by the record of faults, and so only if it has taken effect. An option counts if the run began with
 * another value than the default, or if a fault has set it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/inventory/tried.h"

#include "sim/script/kubernetes/pods.h"
#include "sim/script/lock_check/lock_check.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/run.h"
#include "sim/world/faults/amounts.h"
#include "sim/world/faults/counts.h"
#include "sim/world/option_support.h"

#include <string.h>

void inventory_count(struct sim_world *world, const char *key, bool has_happened)
{
    if (sim_world_options(world)->target->choices.is_fuzzing) {
        check_evidence_count(sim_world_check(world), CHECK_EVIDENCE_TRIED, key, has_happened);
    }
}

/* Returns the bit of enum sim_fault_user, or 0 if the scenario is no part of a default campaign. */
static uint32_t fuzzer_of(const struct script_scenario *scenario, const struct sim_target *target)
{
    bool is_check = script_scenario_is_lock_row(scenario) || target->choices.comparison;
    if (!target->choices.is_fuzzing || is_check || !script_scenario_is_any_fuzzer(scenario)) {
        return 0;
    }

    if (target->deployment) {
        return script_has_pods(target) ? SIM_BY_PODS : SIM_BY_DEPLOYMENTS;
    }
    if (!script_scenario_is_fuzzer(scenario)) {
        return script_has_pods(target) ? SIM_BY_MANIFESTS : SIM_BY_COMPOSE;
    }
    if (!sim_target_can(target, SIM_CAN_PROCESSES)) {
        return SIM_BY_CORES;
    }
    return target->hooks ? SIM_BY_DRIVERS : SIM_BY_ETCD;
}

void inventory_summarise_note(const struct script_run *run, struct check_evidence skipped)
{
    if (fuzzer_of(run->scenario, sim_world_options(run->world)->target) != 0) {
        char note[CHECK_LIMIT_TEXT_MAX];
        check_evidence_count(sim_world_check(run->world), CHECK_EVIDENCE_SUMMARISED_NOTE,
                             check_evidence_sentence(&skipped, note, sizeof note), 1);
    }
}

static bool is_set_from_start(const struct sim_world *world, const char *name,
                              const struct sim_target *target)
{
    const struct sim_options *options = sim_world_options(world);
    if (strcmp(name, "tcp_split") == 0) { /* The default splits writes too. */
        return options->cluster.tcp_split_ppm > 0;
    }
    if (strcmp(name, "strict_names") == 0 && options->cluster.has_linux_names) {
        return true;
    }

    for (const struct sim_option *option = sim_option_table; option->name; option++) {
        if (strcmp(option->name, name) == 0) {
            return sim_option_setting(option, options, target) != 0;
        }
    }
    return false;
}

static bool has_happened(const struct sim_world *world, const struct inventory_entry *entry,
                         const struct sim_target *target)
{
    if (entry->group == INVENTORY_FAULT) {
        return sim_has_fault_kind(world, entry->kind);
    }
    if (entry->group != INVENTORY_OPTION) {
        return false; /* The driver's runtime counts its operations. */
    }
    return (entry->aspect && sim_amounts_have_used(world, entry->aspect)) ||
           is_set_from_start(world, entry->name, target);
}

/* The campaign needs only the capabilities on which a cell of this column depends. */
static uint64_t deciding_capabilities(enum inventory_column column)
{
    size_t count = 0;
    const struct inventory_entry *entries = inventory_entries(&count);
    uint64_t capabilities = 0;
    for (const struct inventory_entry *entry = entries; entry < entries + count; entry++) {
        if (entry->cells[column].capability != SIM_CAPABILITY_COUNT) {
            capabilities |= UINT64_C(1) << entry->cells[column].capability;
        }
        if (entry->group == INVENTORY_OPERATION && column == INVENTORY_DRIVERS) {
            capabilities |= UINT64_C(1) << entry->context;
        }
    }
    return capabilities;
}

void inventory_conclude(const struct script_run *run)
{
    struct sim_world *world = run->world;
    const struct sim_target *target = sim_world_options(world)->target;
    uint32_t fuzzer = fuzzer_of(run->scenario, target);
    if (fuzzer == 0) {
        return;
    }

    struct check *check = sim_world_check(world);
    check_evidence_count(check, CHECK_EVIDENCE_INVENTORY, sim_fault_user_name(fuzzer), 1);
    if (sim_target_can(target, SIM_CAN_NATIVE)) {
        check_evidence_count(check, CHECK_EVIDENCE_INVENTORY, INVENTORY_NATIVE, 1);
    }

    if (script_scenario_has_own_steps(run->scenario)) {
        check_evidence_count(check, CHECK_EVIDENCE_INVENTORY, INVENTORY_OWN_STEPS, 1);
    }

    char key[INVENTORY_KEY_MAX];
    enum inventory_column column = inventory_column_of(fuzzer);
    uint64_t offered = deciding_capabilities(column) & target->capabilities;
    for (enum sim_capability capability = 0; capability < SIM_CAPABILITY_COUNT; capability++) {
        if (offered >> capability & 1) {
            inventory_count(world, inventory_capability_key(capability, key), false);
        }
    }

    size_t count = 0;
    const struct inventory_entry *entries = inventory_entries(&count);
    for (const struct inventory_entry *entry = entries; entry < entries + count; entry++) {
        if (entry->cells[column].rule != INVENTORY_ABSENT && has_happened(world, entry, target)) {
            inventory_count(world, inventory_key(entry, key), true);
        }
    }
}
