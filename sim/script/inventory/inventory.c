/* The table of inventory.def. Reading a results file needs it, but no interpreter and no simulation. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/inventory/inventory.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

/* clang-format off */
#define ABSENT               {INVENTORY_ABSENT, SIM_CAPABILITY_COUNT, NULL}
#define DRAWN                {INVENTORY_DRAWN, SIM_CAPABILITY_COUNT, NULL}
#define NEEDS(capability)    {INVENTORY_NEEDS, SIM_CAN_##capability, NULL}
#define ONLY(capability)     {INVENTORY_ONLY, SIM_CAN_##capability, NULL}
#define IF_SEEN(text)        {INVENTORY_IF_SEEN, SIM_CAPABILITY_COUNT, text}
#define ASKED(option)        {INVENTORY_ASKED, SIM_CAPABILITY_COUNT, option}
#define SCRIPT               {INVENTORY_SCRIPT, SIM_CAPABILITY_COUNT, NULL}
#define SCRIPT_IF(capability) {INVENTORY_SCRIPT_IF, SIM_CAN_##capability, NULL}
#define OF_FUZZER            {INVENTORY_OF_FUZZER, SIM_CAPABILITY_COUNT, NULL}

#define FAULT(id, cores, etcd, drivers, containers, why) \
    {.group = INVENTORY_FAULT, .kind = SIM_KIND_##id, .cells = {cores, etcd, drivers, containers}, .reason = (why)},
#define OPTION(option, amount, cores, etcd, drivers, containers, why) \
    {.group = INVENTORY_OPTION, .name = (option), .aspect = (amount), .cells = {cores, etcd, drivers, containers}, \
     .reason = (why)},
#define OPERATION(operation, own_fields, capability, remedy) \
    {.group = INVENTORY_OPERATION, .name = (operation), .fields = (own_fields), .context = SIM_CAN_##capability, \
     .cells = {ABSENT, ABSENT, IF_SEEN(remedy), ABSENT}},
#define BASIS(own_fields) \
    {.group = INVENTORY_BASIS, .name = "starts and polls", .fields = (own_fields), .cells = {ABSENT, ABSENT, ABSENT, ABSENT}},

static const struct inventory_entry entries[] = {
#include "sim/script/inventory/inventory.def"
};

#undef ABSENT
#undef DRAWN
#undef NEEDS
#undef ONLY
#undef IF_SEEN
#undef ASKED
#undef SCRIPT
#undef SCRIPT_IF
#undef OF_FUZZER
#undef FAULT
#undef OPTION
#undef OPERATION
#undef BASIS

static const char *const capability_keys[] = {
#define CAPABILITY(name, lua, text) #name,
#include "sim/world/target/capabilities.def"
};
/* clang-format on */

const struct inventory_entry *inventory_entries(size_t *count)
{
    *count = sizeof entries / sizeof entries[0];
    return entries;
}

const char *inventory_name(const struct inventory_entry *entry)
{
    if (entry->group == INVENTORY_FAULT) {
        return sim_fault_kind_name(entry->kind);
    }
    return entry->name;
}

const char *inventory_field_key(const char *field, char out[INVENTORY_KEY_MAX])
{
    (void)snprintf(out, INVENTORY_KEY_MAX, "field %.*s", (int)strcspn(field, " "), field);
    return out;
}

const char *inventory_capability_key(enum sim_capability capability, char out[INVENTORY_KEY_MAX])
{
    assert(capability < SIM_CAPABILITY_COUNT);
    (void)snprintf(out, INVENTORY_KEY_MAX, "offer %s", capability_keys[capability]);
    return out;
}

const char *inventory_key(const struct inventory_entry *entry, char out[INVENTORY_KEY_MAX])
{
    if (entry->fields) {
        return inventory_field_key(entry->fields, out);
    }

    (void)snprintf(out, INVENTORY_KEY_MAX, "%s", inventory_name(entry));
    return out;
}

enum inventory_column inventory_column_of(uint32_t fuzzer)
{
    switch (fuzzer) {
    case SIM_BY_CORES:
        return INVENTORY_CORES;
    case SIM_BY_ETCD:
        return INVENTORY_ETCD;
    case SIM_BY_DRIVERS:
        return INVENTORY_DRIVERS;
    default:
        return INVENTORY_CONTAINERS;
    }
}

const char *inventory_field_for(enum sim_capability capability)
{
    static const char *const fields[SIM_CAPABILITY_COUNT] = {
        [SIM_CAN_CRASH] = "tolerates.crash",
        [SIM_CAN_POWER_LOSS] = "tolerates.power_loss",
        [SIM_CAN_CLOCK_JUMPS] = "tolerates.clock_jumps",
        [SIM_CAN_DISK_ERRORS] = "tolerates.disk_errors",
        [SIM_CAN_FILE_DAMAGE] = "tolerates.file_damage",
        [SIM_CAN_REPLICATION] = "cluster.members above 1",
        [SIM_CAN_BOOTSTRAP] = "the mode \"bootstrap\"",
        [SIM_CAN_CHANGE] = "add_member and remove_member",
        [SIM_CAN_TRANSFER] = "move_leader",
        [SIM_CAN_COMPACT] = "compact",
    };
    assert(capability < SIM_CAPABILITY_COUNT);
    return fields[capability];
}
