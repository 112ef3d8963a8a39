/* Carries packets between a machine's device and the world's links, which apply the network's faults.
 *
 * The world's time can lag behind real time. A packet that it took at once would then seem to have been sent before it
 * was, and a lease to have ended early. So each packet waits for the real time of its capture. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include <arpa/inet.h>
#include <netinet/ip.h>
#include <sched.h>
#include <sys/epoll.h>

enum { BATCH_MAX = 4096, USUAL_BUFFER_BYTES = 1 << 20 };

struct native_packet {
    STAILQ_ENTRY(native_packet) link;
    uint64_t captured_ns;
    bool is_loopback;
    size_t size;
    uint8_t bytes[];
};

static void limit_buffers(struct native_machine *machine)
{
    if (machine->buffer_bytes == 0 || machine->buffer_bytes >= USUAL_BUFFER_BYTES) {
        return;
    }

    char sizes[48];
    (void)snprintf(sizes, sizeof sizes, "4096 %u %u", machine->buffer_bytes, machine->buffer_bytes);
    if (setns(machine->network, CLONE_NEWNET) != 0 ||
        !native_write_at(AT_FDCWD, "/proc/sys/net/ipv4/tcp_rmem", sizes) ||
        !native_write_at(AT_FDCWD, "/proc/sys/net/ipv4/tcp_wmem", sizes)) {
        native_abandon(machine, "cannot set the size of socket buffers");
    }
}

void linux_native_kernel_behave(struct native_machine *machine, const struct linux_behaviour *behaviour)
{
    machine->buffer_bytes = behaviour->buffer_bytes;
    limit_buffers(machine);
}

void native_network_plug(struct native_machine *machine)
{
    assert(machine->wire < 0);
    const char *failed = NULL;
    machine->wire = native_device_new(machine->address, &failed);
    if (machine->wire < 0) {
        native_abandon(machine, failed);
        return;
    }

    machine->network = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
    native_watch(machine, machine->wire, EPOLLIN);
    limit_buffers(machine);
}

void native_network_unplug(struct native_machine *machine)
{
    struct linux_native_run *run = machine->run;
    if (machine->wire < 0) {
        return;
    }

    (void)epoll_ctl(machine->epoll, EPOLL_CTL_DEL, machine->wire, NULL);
    run->retired =
        sim_grow(run->retired, &run->retired_capacity, run->retired_count + 1, sizeof *run->retired);
    run->retired[run->retired_count++] = machine->wire;
    machine->wire = -1;
    native_close(&machine->network);

    for (struct native_packet *packet; (packet = STAILQ_FIRST(&machine->captured));) {
        STAILQ_REMOVE_HEAD(&machine->captured, link);
        free(packet);
    }
}

static void capture(struct native_machine *machine)
{
    uint8_t bytes[NATIVE_CHUNK_BYTES];
    bool is_loopback = false;
    for (int count = 0; count < BATCH_MAX; count++) {
        size_t size = native_device_read(machine->wire, bytes, &is_loopback);
        if (size < sizeof(struct iphdr)) {
            return;
        }

        struct native_packet *packet = sim_allocate(sizeof *packet + size);
        packet->captured_ns = native_now(machine->run);
        packet->is_loopback = is_loopback;
        packet->size = size;
        memcpy(packet->bytes, bytes, size);
        STAILQ_INSERT_TAIL(&machine->captured, packet, link);
    }
}

static void pass_on(struct native_machine *machine, const struct native_packet *packet)
{
    const struct base_bytes bytes = {packet->bytes, packet->size};
    bool is_in_order = native_flows_sent(machine, bytes);
    if (packet->is_loopback && !is_in_order && machine->has_other_programs) {
        errno = ENOBUFS; /* It has been delivered all the same, so the checkers would miss requests. */
        native_abandon(machine, "missed loopback traffic; raise the sysctl net.core.rmem_max");
    } else if (packet->is_loopback) {
        native_flows_received(machine, bytes);
    } else if (is_in_order) {
        struct iphdr header;
        memcpy(&header, packet->bytes, sizeof header);
        machine->host.transmit(machine->host.context, ntohl(header.daddr), bytes);
    }
}

void native_network_run(struct native_machine *machine)
{
    uint64_t now_ns = machine->host.now(machine->host.context);
    for (struct native_packet *packet;
         (packet = STAILQ_FIRST(&machine->captured)) && packet->captured_ns <= now_ns;) {
        STAILQ_REMOVE_HEAD(&machine->captured, link);
        pass_on(machine, packet);
        free(packet);
    }

    capture(machine);
    if (!STAILQ_EMPTY(&machine->captured)) {
        native_arm(machine, native_now(machine->run));
    }
}

void linux_native_kernel_receive(struct native_machine *machine, struct base_bytes packet)
{
    if (machine->wire >= 0) {
        native_flows_received(machine, packet);
        native_device_write(machine->wire, packet);
    }
}
