/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/deployment.h"

#include "sim/base/text.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/native.h"
#include "sim/world/programs/application.h"
#include "sim/world/programs/services.h"

#include <inttypes.h>
#include <stdio.h>

static void announce(struct sim_machine *machine, const char *text)
{
    sim_emit_text(machine->world, SIM_EVENT_FAULT, machine->number, NULL, base_bytes_of(text));
    sim_disturb(machine, machine->world->now_ns);
}

static void note_name(struct sim_machine *machine)
{
    bool is_impaired = machine->is_unresolvable || sim_is_name_fault(&machine->name_fault);
    sim_fault_set(machine->world, SIM_KIND_DNS, machine->number, 0, is_impaired);
}

void sim_member_resolve(struct sim_world *world, sim_machine_number member, bool resolves)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    if (machine->is_unresolvable == resolves) {
        machine->is_unresolvable = !resolves;
        note_name(machine);
        announce(machine, resolves ? "name resolves again" : "name stops resolving");
        if (!resolves) {
            sim_count_fault(world, "name failure");
        }
        sim_machine_changed(machine, SIM_CHANGE_NAME);
    }
}

void sim_name_server_fail(struct sim_world *world, sim_machine_number member,
                          const struct sim_name_fault *fault)
{
    struct sim_name_fault *current =
        member != 0 ? &sim_machine_at(world, member)->name_fault : &world->name_fault;
    if (!sim_is_name_fault(current) && !sim_is_name_fault(fault)) {
        return;
    }

    struct sim_machine *machine = sim_machine_at(world, member != 0 ? member : 1);
    *current = *fault;
    note_name(machine);
    sim_fault_set(world, SIM_KIND_DNS, 0, 0, sim_is_name_fault(&world->name_fault));
    char text[160];
    char delay[48] = "";
    if (fault->latency_ns != 0) {
        (void)snprintf(delay, sizeof delay, " after %" PRIu64 " ms", fault->latency_ns / 1000000);
    }
    const char *what = fault->is_silent                             ? "get no answer"
                       : fault->fails                               ? "fail"
                       : fault->machine != 0 || fault->address != 0 ? "get a wrong address"
                       : fault->latency_ns != 0                     ? "are answered"
                                                                    : "work again";
    (void)snprintf(text, sizeof text, "lookups of %s %s%s", member != 0 ? "its name" : "all names", what,
                   delay);
    sim_emit_text(world, SIM_EVENT_FAULT, member, NULL, base_bytes_of(text));
    if (sim_is_name_fault(fault)) {
        sim_count_fault(world, "name failure");
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (world->machines[number] && (member == 0 || member == number)) {
            sim_disturb(world->machines[number], world->now_ns);
        }
    }
    sim_machine_changed(machine, SIM_CHANGE_NAME);
}

const char *sim_member_readdress(struct sim_world *world, sim_machine_number member)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    const char *refusal = sim_member_leave_address(machine);
    if (refusal) {
        return refusal;
    }
    machine->readdress_count++;
    sim_count_fault(world, "new address");
    announce(machine, "new address under the same name");
    return sim_member_start(world, member, NULL);
}

void sim_machine_certify(struct sim_world *world, sim_machine_number number,
                         const struct sim_certificate *certificate)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    uint32_t rotation_count = machine->certificate.rotation_count + 1;
    char start[48] = "";
    char expiry[48] = "";
    char text[240];
    machine->certificate = *certificate;
    machine->certificate.rotation_count = rotation_count;
    if (certificate->has_start) {
        (void)snprintf(start, sizeof start, ", valid from %" PRId64 " s", certificate->start_ns / 1000000000);
    }
    if (certificate->has_expiry) {
        (void)snprintf(expiry, sizeof expiry, ", expires at %" PRId64 " s",
                       certificate->expiry_ns / 1000000000);
    }
    (void)snprintf(text, sizeof text, "new certificate%s%s%s%s%s", certificate->name[0] ? " for " : "",
                   certificate->name, certificate->is_untrusted ? " from an unknown authority" : "", start,
                   expiry);
    announce(machine, text);
    bool is_faulty = certificate->has_start || certificate->has_expiry || certificate->is_untrusted;
    sim_fault_set(world, SIM_KIND_CERTIFICATE, number, 0, is_faulty);
    if (is_faulty) {
        sim_count_fault(world, "certificate");
    }
    sim_machine_changed(machine, SIM_CHANGE_CERTIFICATE);
}

/* A fault that hits nothing would let a scenario hold without testing anything. */
static const char *refuse_unless_found(struct sim_machine *machine, const char *part)
{
    (void)sim_use_simulation(machine->world, "damage to files", "");

    const struct sim_disk *disk = sim_disk_store(machine->disk);
    char names[160] = "";
    const char *name = NULL;
    for (uint32_t slot = 0; (name = sim_disk_name_at(disk, slot)) != NULL; slot++) {
        if (sim_disk_file_matches(disk, slot, part)) {
            return NULL;
        }
        if (sim_disk_file_matches(disk, slot, "")) {
            sim_text_append_item(names, sizeof names, ", ", "/%s", name);
        }
    }
    return sim_refuse(machine->world, "found no path with \"%.40s\" on %s, which has: %s", part,
                      machine->name, names[0] != '\0' ? names : "no files");
}

const char *sim_member_flush_disk(struct sim_world *world, sim_machine_number member)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    if (!sim_world_can(world, SIM_CAN_PROCESSES)) {
        return sim_refuse(world,
                          "flush needs real programs: the disk of a core has no background write-back");
    }
    if (!sim_use_simulation(world, "a flush of a disk", "") || !machine->has_started) {
        return NULL;
    }

    sim_disk_flush_files(machine->disk);
    announce(machine, "disk flushed");
    return NULL;
}

const char *sim_member_damage(struct sim_world *world, sim_machine_number member, const char *part,
                              enum sim_damage damage, int64_t amount)
{
    static const char *const verbs[] = {"bits rot in", "truncation of", "loss of"};
    struct sim_machine *machine = sim_machine_at(world, member);
    char text[176];
    if (damage != SIM_DAMAGE_ROT && machine->is_alive) {
        return sim_refuse(world, "%s is running: stop it before its files are truncated or removed",
                          machine->name);
    }
    const char *refusal = refuse_unless_found(machine, part);
    if (refusal) {
        return refusal;
    }
    bool has_effect = true;
    if (damage == SIM_DAMAGE_ROT) {
        sim_disk_rot_files(machine->disk, &machine->random_power, (uint32_t)amount, part);
        has_effect = sim_disk_damage(machine->disk)->places[0] != '\0';
    }
    (void)snprintf(text, sizeof text, "%s files \"%.100s\"%s", verbs[damage], part,
                   has_effect ? "" : ", but they have no synced data");
    announce(machine, text);
    sim_count_damage(machine, damage == SIM_DAMAGE_ROT ? SIM_KIND_BIT_FLIP : SIM_KIND_FILE_DAMAGE,
                     has_effect);
    if (!has_effect) {
        return NULL;
    }
    (void)snprintf(text, sizeof text, "%s files \"%.100s\" on %s", verbs[damage], part, machine->name);
    check_damaged(world->check, text);
    machine->is_harmed = true;
    if (damage == SIM_DAMAGE_ROT) {
        sim_machine_changed(machine, SIM_CHANGE_FILES);
        return NULL;
    }
    /* Like an old image, this can make a member forget its vote and entries. */
    sim_machine_changed(machine, SIM_CHANGE_WIPE);
    if (damage == SIM_DAMAGE_TRUNCATE) {
        sim_disk_truncate_files(machine->disk, part, amount);
    } else {
        sim_disk_remove_files(machine->disk, part);
    }
    machine->has_forgotten = true;
    if (sim_is_member(machine)) {
        machine->as_member.survivor_count = 0;
        check_wipe(world->check, world->now_ns, member);
    }
    return NULL;
}

void sim_deployment_heal(struct sim_world *world, sim_machine_number number)
{
    const struct sim_certificate *certificate = &sim_machine_at(world, number)->certificate;
    sim_member_resolve(world, number, true);
    sim_name_server_fail(world, number, &(struct sim_name_fault){0});
    sim_name_server_fail(world, 0, &(struct sim_name_fault){0});
    if (certificate->has_start || certificate->has_expiry || certificate->is_untrusted) {
        struct sim_certificate valid = {0};
        memcpy(valid.name, certificate->name, sizeof valid.name);
        sim_machine_certify(world, number, &valid);
    }
}

/* Unlike a wipe, it excuses no loss of data: a deployment must survive it. */
const char *sim_member_recreate(struct sim_world *world, sim_machine_number number)
{
    struct sim_machine *machine = sim_machine_at(world, number);
    const struct sim_service_host *host = world->target->apps ? world->target->apps->services : NULL;
    if (!host || !host->is_service(machine)) {
        return sim_refuse(world, "%s is not a service of a Compose file", machine->name);
    }
    if (!machine->has_started) {
        return sim_refuse(world, "%s has not started yet", machine->name);
    }
    if (machine->is_in_step) {
        return sim_refuse(world, "%s cannot be recreated at its own injection point; use spawn",
                          machine->name);
    }
    sim_fault_begin(machine, SIM_KIND_RECREATE);
    if (machine->is_alive) {
        (void)sim_member_crash(world, number);
    }
    announce(machine, "container recreated: its own files and anonymous volumes are discarded");
    sim_count_fault(world, "recreate");
    host->recreate(machine);
    return NULL;
}
