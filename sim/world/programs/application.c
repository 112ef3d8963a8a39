/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/programs/application.h"

#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/world/inside.h"
#include "sim/world/programs/processes.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

struct sim_queued_report {
    struct sim_queued_report *next;
    struct sim_app_report report;
    uint8_t text[];
};

static struct sim_machine *app_at(const struct sim_world *world, sim_machine_number app)
{
    struct sim_machine *machine = sim_machine_at(world, app);
    assert(machine->role == SIM_ROLE_APPLICATION);
    return machine;
}

const char *sim_app_new(struct sim_world *world, const struct sim_app_options *options,
                        sim_machine_number *out)
{
    if (world->apps.count == SIM_APPS_MAX) {
        return sim_refuse(world, "found more than %d applications, which is the limit", SIM_APPS_MAX);
    }
    const char *refusal = world->target->apps->check(world, options);
    if (!refusal && options->host != 0) {
        const struct sim_machine *host = sim_live_member(world, options->host, &refusal);
        refusal = host && host->is_in_step
                      ? sim_refuse(world, "found an injection point of %s; use spawn", host->name)
                      : refusal;
    }
    if (refusal) {
        return refusal;
    }
    struct sim_machine *machine = sim_machine_new(world, SIM_ROLE_APPLICATION);
    machine->as_app = (struct sim_app_state){.options = options, .needs_files = true};
    *out = machine->number;
    return sim_member_start(world, machine->number, NULL);
}

uint32_t sim_app_count(const struct sim_world *world)
{
    return world->apps.count;
}

const struct sim_app_options *sim_app_options_of(const struct sim_world *world, sim_machine_number app)
{
    return app_at(world, app)->as_app.options;
}

const char *sim_app_configure(struct sim_world *world, sim_machine_number app,
                              const struct sim_app_options *options)
{
    struct sim_machine *machine = app_at(world, app);
    const char *refusal = machine->is_alive ? sim_refuse(world, "%s is running already", machine->name)
                                            : world->target->apps->check(world, options);
    if (!refusal) {
        machine->as_app.needs_files |= options->files != machine->as_app.options->files;
        machine->as_app.options = options;
    }
    return refusal;
}

const char *sim_app_signal(struct sim_world *world, sim_machine_number app, int signal, const char *name)
{
    const char *why = NULL;
    struct sim_machine *machine = sim_live_member(world, app, &why);
    if (machine) {
        char text[32];
        (void)snprintf(text, sizeof text, "receives SIG%s", name);
        sim_emit_text(world, SIM_EVENT_FAULT, app, NULL, base_bytes_of(text));
        machine->as_app.signals |= UINT64_C(1) << signal;
        world->target->apps->signal(machine, signal);
    }
    return why;
}

void sim_app_view(const struct sim_world *world, sim_machine_number app, struct sim_app_view *out)
{
    const struct sim_machine *machine = sim_machine_at(world, app);
    uint32_t address = world->target->apps->address(sim_machine_at(world, sim_host_of(world, app)));
    *out = (struct sim_app_view){.name = machine->name,
                                 .exit = machine->exit,
                                 .status = machine->as_app.status,
                                 .is_alive = machine->is_alive,
                                 .is_paused = machine->is_paused};
    (void)snprintf(out->address, sizeof out->address, "%u.%u.%u.%u", address >> 24, address >> 16 & 255,
                   address >> 8 & 255, address & 255);
}

void sim_app_listen(struct sim_world *world,
                    void (*listen)(void *context, const struct sim_app_report *report), void *context)
{
    world->apps.listen = listen;
    world->apps.context = context;
}

bool sim_app_hear_member(struct sim_world *world, sim_machine_number member)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    bool was_heard = machine->as_member.is_heard;
    machine->as_member.is_heard = true;
    return !was_heard;
}

static void deliver_report(void *context)
{
    struct sim_world *world = context;
    struct sim_queued_report *queued = world->apps.first;
    if (queued) {
        world->apps.first = queued->next;
        world->apps.listen(world->apps.context, &queued->report);
        free(queued);
    }
}

void sim_app_tell(struct sim_world *world, const struct sim_app_report *report)
{
    struct sim_apps *apps = &world->apps;
    bool is_unheard = report->kind == SIM_APP_LINE && report->app <= SIM_MEMBERS_MAX &&
                      !sim_machine_at(world, report->app)->as_member.is_heard;
    if (!apps->listen || is_unheard) {
        return;
    }
    struct sim_queued_report *queued = sim_allocate(sizeof *queued + report->text.size + 1);
    queued->report = *report;
    queued->report.text.data = queued->text;
    if (report->text.size > 0) {
        memcpy(queued->text, report->text.data, report->text.size);
    }
    *(apps->first ? &apps->last->next : &apps->first) = queued;
    apps->last = queued;
    (void)sim_world_at(world, world->now_ns, deliver_report, world);
}

void sim_app_note(struct sim_world *world, sim_machine_number app, struct base_bytes line)
{
    enum { NOTE_BYTES_MAX = 200 };
    line.size = line.size < NOTE_BYTES_MAX ? line.size : NOTE_BYTES_MAX;
    sim_emit_text(world, SIM_EVENT_NOTE, app, NULL, line);
}

void sim_apps_drop_reports(struct sim_world *world)
{
    world->apps.listen = NULL;
    while (world->apps.first) {
        struct sim_queued_report *queued = world->apps.first;
        world->apps.first = queued->next;
        free(queued);
    }
}

void sim_apps_end(struct sim_world *world)
{
    sim_apps_drop_reports(world);
    for (uint32_t number = 1; number <= world->member_count; number++) {
        world->machines[number]->as_member.ended_apps = 0;
    }
    for (uint32_t i = 1; i <= world->apps.count; i++) {
        struct sim_machine *machine = app_at(world, SIM_MACHINES_MAX + i);
        bool is_proxy = check_is_proxy_of_watch(world->check, machine->name);
        bool is_still_needed = is_proxy || machine->number == world->registry;
        if (machine->is_alive && !is_still_needed) {
            (void)snprintf(machine->exit, sizeof machine->exit, "the scenario has ended");
            sim_emit_text(world, SIM_EVENT_STOPPED, machine->number, NULL, base_bytes_of(machine->exit));
            sim_machine_end(machine, SIM_DOOM_NONE, false);
        } else if (is_proxy && machine->is_paused) {
            (void)sim_member_resume(world, machine->number);
        }
    }
}
