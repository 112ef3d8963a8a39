/* Members on a core that is on trial: what the world tells it, and hears of it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/guest/library/current_step.h"
#include "sim/guest/load.h"
#include "sim/world/inside.h"
#include "sim/world/trap.h"

static struct guest_core *in_use;
static bool is_repeated;

void sim_core_use(struct guest_core *core)
{
    in_use = core;
    guest_within_on_broken(sim_trap_broken);
}

struct guest_core *sim_core(void)
{
    return in_use;
}

bool sim_core_can_change(void)
{
    return guest_table(in_use)->change != NULL;
}

bool sim_core_can_transfer(void)
{
    return guest_table(in_use)->transfer != NULL;
}

void sim_core_overdue(void)
{
    if (guest_within()) {
        guest_within_broken(SIM_CORE_ENDLESS);
    }
    sim_trap_overdue(SIM_CORE_ENDLESS);
}

void sim_core_repeat(bool is_again)
{
    is_repeated = is_again;
    if (in_use) {
        guest_repeat(in_use, is_again);
    }
}

void sim_guests_reset(uint64_t seed)
{
    if (in_use) {
        uint8_t pattern = (uint8_t)(seed * 0x9d + 0x5b);
        guest_run_begin(in_use, is_repeated ? (uint8_t)~pattern : pattern);
    }
}

static void on_log(void *context, const char *text)
{
    struct sim_machine *machine = context;
    sim_emit_text(machine->world, SIM_EVENT_NOTE, machine->number, NULL, base_bytes_of(text));
}

static void on_breach(void *context, const char *text)
{
    struct sim_machine *machine = context;
    struct sim_world *world = machine->world;
    check_violate(world->check, CHECK_ADAPTER, world->now_ns, machine->number,
                  "the adapter breaks the contract: %s", text);
}

/* A disk that fails or forgets, or a removal, is a reason to stop; else it is the core's own bug. */
static void on_gave_up(void *context, const char *reason)
{
    struct sim_machine *machine = context;
    struct sim_world *world = machine->world;
    if (!machine->is_harmed && !machine->has_forgotten) {
        check_violate(world->check, CHECK_ASSERTION, world->now_ns, machine->number,
                      "%s says that it cannot go on: %s", machine->name, reason);
    }
}

void sim_guest_begin(struct sim_machine *machine, const struct member_config *config, uint64_t local_ns)
{
    const struct guest_report report = {.context = machine,
                                        .log = on_log,
                                        .breach = on_breach,
                                        .gave_up = on_gave_up};
    const struct guest_start start = {
        .config = config,
        .allocator = sim_heap_allocator(machine->heap),
        .host = &machine->host,
        .disk = &machine->platter,
        .observer = &machine->observer,
        .report = &report,
        .number = machine->number,
        .life = machine->life,
    };
    machine->guest = guest_new(in_use, &start);
    machine->member = guest_member(machine->guest);
    guest_begin(machine->guest, local_ns);
}
