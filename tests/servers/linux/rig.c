/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/rig.h"

#include "core/base/hash.h"
#include "sim/base/affinity.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { FIRST_ADDRESS = 0x0a000001, DELAY_NS = 300000 };

struct rig_packet {
    struct rig_packet *next;
    uint64_t time_ns;
    struct rig_machine *to;
    size_t size;
    uint8_t bytes[];
};

static void append(struct rig_text *text, struct base_bytes bytes)
{
    text->data = sim_resize(text->data, text->size + bytes.size + 1);
    memcpy(text->data + text->size, bytes.data, bytes.size);
    text->size += bytes.size;
    text->data[text->size] = '\0';
}

static uint64_t now(void *context)
{
    return ((struct rig_machine *)context)->rig->now_ns;
}

static int64_t wall(void *context)
{
    return (int64_t)(1700000000 * RIG_SECOND + now(context)) + ((struct rig_machine *)context)->wall_jump_ns;
}

static uint64_t true_time(void *context, uint64_t monotonic_ns)
{
    assert(monotonic_ns > now(context));
    return monotonic_ns;
}

static void arm_kernel(void *context, uint64_t time_ns)
{
    assert(time_ns >= now(context));
    ((struct rig_machine *)context)->kernel_ns = time_ns;
}

static void arm_disk(void *context, uint64_t time_ns)
{
    ((struct rig_machine *)context)->disk_ns = time_ns;
}

static void post(struct rig *rig, struct rig_machine *to, struct base_bytes bytes)
{
    struct rig_packet *packet = sim_allocate(sizeof *packet + bytes.size);
    *packet =
        (struct rig_packet){NULL, rig->now_ns + DELAY_NS + sim_random_below(&rig->random, rig->jitter_ns), to,
                            bytes.size};
    memcpy(packet->bytes, bytes.data, bytes.size);
    packet->time_ns += rig->delay_ns;
    if (rig->bandwidth != 0) {
        rig->free_ns = rig->free_ns > rig->now_ns ? rig->free_ns : rig->now_ns;
        rig->free_ns += bytes.size * RIG_SECOND / rig->bandwidth;
        packet->time_ns += rig->free_ns - rig->now_ns;
    }
    if (sim_random_ppm(&rig->random, rig->damage_ppm)) {
        uint64_t bit = sim_random_below(&rig->random, 8 * (bytes.size < 88 ? bytes.size : 88));
        packet->bytes[bit / 8] ^= 1 << bit % 8;
    }
    struct rig_packet **link = &rig->packets;
    while (*link && (*link)->time_ns <= packet->time_ns) {
        link = &(*link)->next;
    }
    packet->next = *link;
    *link = packet;
}

static void transmit(void *context, uint32_t address, struct base_bytes bytes)
{
    struct rig_machine *from = context;
    struct rig *rig = from->rig;
    uint32_t number = address - FIRST_ADDRESS;
    rig->packet_count++;
    rig->byte_count += bytes.size;
    if (number >= RIG_MACHINE_COUNT || from->is_cut || rig->machines[number].is_cut ||
        sim_random_ppm(&rig->random, rig->loss_ppm)) {
        return;
    }
    post(rig, &rig->machines[number], bytes);
    if (sim_random_ppm(&rig->random, rig->loss_ppm)) {
        post(rig, &rig->machines[number], bytes);
    }
}

static void output(void *context, int pid, int stream, struct base_bytes line)
{
    struct rig_machine *machine = context;
    assert(pid > 0 && (stream == 1 || stream == 2));
    append(&machine->output, line);
    append(&machine->output, base_bytes_of("\n"));
}

static void exited(void *context, int pid, int status, int signal)
{
    struct rig_machine *machine = context;
    assert(pid > 0);
    machine->has_exited = true;
    machine->status = signal != 0 ? 128 + signal : status;
}

static bool hook(void *context, const struct linux_call *call)
{
    struct rig_machine *machine = context;
    return machine->rig->hook(machine, call);
}

static void tap(void *context, const struct linux_tap *event)
{
    ((struct rig_machine *)context)->tapped[event->kind] +=
        event->kind == LINUX_TAP_CLOSED ? 1 : event->bytes.size;
}

static void abandon(void *context, const char *reason)
{
    struct rig *rig = ((struct rig_machine *)context)->rig;
    snprintf(rig->abandoned, sizeof rig->abandoned, "%s", reason);
}

static enum linux_route route(void *context, uint32_t address)
{
    const struct rig *rig = ((struct rig_machine *)context)->rig;
    return address - FIRST_ADDRESS < RIG_MACHINE_COUNT && rig->machines[address - FIRST_ADDRESS].is_absent
               ? LINUX_ROUTE_ABSENT
               : LINUX_ROUTE_OPEN;
}

struct rig *rig_new(struct linux_options options)
{
    struct rig *rig = sim_allocate(sizeof *rig);
    sim_place_look();
    sim_random_init(&rig->random, options.seed, 0, 0, SIM_FOR_WORLD);
    for (uint32_t i = 0; i < RIG_MACHINE_COUNT; i++) {
        struct rig_machine *machine = &rig->machines[i];
        *machine = (struct rig_machine){.rig = rig,
                                        .address = FIRST_ADDRESS + i,
                                        .kernel_ns = UINT64_MAX,
                                        .disk_ns = UINT64_MAX,
                                        .disk_host = {.context = machine, .now = now, .arm = arm_disk}};
        append(&machine->output, base_bytes_of(""));
        if (i > 0) {
            machine->disk = sim_disk_new(&machine->disk_host, &rig->random);
            sim_disk_behave(machine->disk,
                            &(struct sim_disk_behaviour){
                                .sync = {.kind = SIM_DIST_UNIFORM, .a_ns = 500000, .b = 1500000}});
        }
        struct linux_host host = {.context = machine,
                                  .now = now,
                                  .monotonic = now,
                                  .wall = wall,
                                  .true_time = true_time,
                                  .arm = arm_kernel,
                                  .transmit = transmit,
                                  .output = output,
                                  .exited = exited,
                                  .call = hook,
                                  .tap = tap,
                                  .abandon = abandon,
                                  .route = route};
        options.machine = i;
        options.address = machine->address;
        options.host_name = (char[]){'m', (char)('0' + i), '\0'};
        options.disk = machine->disk;
        machine->kernel = linux_kernel_new(&host, &options);
        linux_kernel_write_file(
            machine->kernel, "/etc/hosts",
            base_bytes_of("127.0.0.1 localhost\n10.0.0.1 m0\n10.0.0.2 m1\n10.0.0.3 m2\n10.0.0.4 m3\n"));
    }
    return rig;
}

void rig_free(struct rig *rig)
{
    for (uint32_t i = 0; i < RIG_MACHINE_COUNT; i++) {
        linux_kernel_free(rig->machines[i].kernel);
        sim_disk_free(rig->machines[i].disk);
        free(rig->machines[i].output.data);
    }
    while (rig->packets) {
        struct rig_packet *packet = rig->packets;
        rig->packets = packet->next;
        free(packet);
    }
    free(rig);
}

static void serve(struct rig_machine *machine)
{
    if (machine->disk_ns <= machine->rig->now_ns) {
        machine->disk_ns = UINT64_MAX;
        for (struct sim_disk_done done; sim_disk_take(machine->disk, &done);) {
            linux_kernel_disk_done(machine->kernel, done.token, done.status);
        }
        sim_disk_settle(machine->disk);
    }
    if (machine->kernel_ns <= machine->rig->now_ns) {
        machine->kernel_ns = UINT64_MAX;
        machine->rig->is_stopped |= linux_kernel_run(machine->kernel);
    }
}

bool rig_run(struct rig *rig, const bool *flag, uint64_t duration_ns)
{
    for (uint64_t end = rig->now_ns + duration_ns;
         rig->now_ns < end && !(flag && *flag) && rig->abandoned[0] == '\0';) {
        uint64_t next = rig->packets && rig->packets->time_ns < end ? rig->packets->time_ns : end;
        for (uint32_t i = 0; i < RIG_MACHINE_COUNT; i++) {
            next = rig->machines[i].kernel_ns < next ? rig->machines[i].kernel_ns : next;
            next = rig->machines[i].disk_ns < next ? rig->machines[i].disk_ns : next;
        }
        rig->now_ns = next;
        while (rig->packets && rig->packets->time_ns <= next) {
            struct rig_packet *packet = rig->packets;
            rig->packets = packet->next;
            linux_kernel_receive(packet->to->kernel, (struct base_bytes){packet->bytes, packet->size});
            free(packet);
        }
        for (uint32_t i = 0; i < RIG_MACHINE_COUNT; i++) {
            serve(&rig->machines[i]);
        }
    }
    return flag && *flag;
}

int rig_spawn(struct rig_machine *machine, const char *host_path, const char *line)
{
    char text[2048];
    char path[sizeof text + 8];
    const char *words[64];
    snprintf(text, sizeof text, "%s", line);
    for (int i = 0; (words[i] = strtok(i == 0 ? text : NULL, " ")); i++) {
        assert(i < 63);
    }
    snprintf(path, sizeof path, "/bin/%s", text);
    linux_kernel_mount(machine->kernel, path, host_path, true);
    machine->has_exited = false;
    machine->output.size = 0;
    machine->output.data[0] = '\0';
    struct linux_error error;
    struct linux_command command = {.program = path, .arguments = words, .directory = LINUX_DISK_PATH};
    int pid = linux_kernel_spawn(machine->kernel, &command, &error);
    if (pid == 0) {
        abandon(machine, error.text);
    }
    return pid;
}

void rig_power_cycle(struct rig_machine *machine)
{
    linux_kernel_power_off(machine->kernel);
    sim_disk_power_loss(machine->disk, &machine->rig->random);
    linux_kernel_power_on(machine->kernel, ++machine->incarnation);
}

uint64_t rig_digest(const struct rig *rig)
{
    uint64_t digest = rig->now_ns;
    for (uint32_t i = 0; i < RIG_MACHINE_COUNT; i++) {
        digest = base_hash_u64(digest, linux_kernel_digest(rig->machines[i].kernel));
    }
    return digest;
}

static void on_connected(void *context)
{
    ((struct rig_client *)context)->is_connected = true;
}

static void on_data(void *context, struct base_bytes bytes)
{
    struct rig_client *client = context;
    append(&client->received, bytes);
    client->has_data = true;
}

static void on_closed(void *context, int error)
{
    struct rig_client *client = context;
    client->is_closed = true;
    client->error = error;
}

void rig_connect(struct rig_client *client, struct rig_machine *to, uint16_t port)
{
    struct linux_connection_events events = {client, on_connected, on_data, on_closed};
    *client = (struct rig_client){.connection =
                                      linux_connect(to->rig->machines[0].kernel, to->address, port, &events)};
    append(&client->received, base_bytes_of(""));
}

void rig_disconnect(struct rig_client *client)
{
    if (!client->is_closed) {
        linux_connection_close(client->connection);
    }
    free(client->received.data);
}
