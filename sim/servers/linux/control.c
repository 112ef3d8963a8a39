/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/control.h"

#include "sim/servers/linux/kernel.h"
#include "sim/servers/linux/net/tcp.h"
#include "sim/servers/linux/proc/proc.h"

#include <stdio.h>

static void read_command(struct linux_process *process, struct linux_listed_process *out)
{
    struct linux_queue text = {0};
    char path[32];
    (void)snprintf(path, sizeof path, "/proc/%d/cmdline", process->pid);
    (void)linux_proc_read(process->kernel, NULL, path, &text);
    size_t size = linux_min(text.size, sizeof out->command - 1);
    for (size_t i = 0; i < size; i++) {
        out->command[i] = (char)(text.front[i] < ' ' ? ' ' : text.front[i]);
    }
    while (size > 0 && out->command[size - 1] == ' ') {
        size--;
    }
    out->command[size] = '\0';
    linux_queue_release(&text);
}

bool linux_emulated_kernel_next_process(struct linux_kernel *kernel, struct linux_listed_process *out)
{
    struct linux_process *next = NULL;
    for (struct linux_process *process = kernel->processes; process; process = process->next) {
        if (!process->has_ended && process->pid > out->pid && (!next || process->pid < next->pid)) {
            next = process;
        }
    }
    if (next) {
        *out = (struct linux_listed_process){next->pid, next->spawned_pid, next->is_stopped, ""};
        read_command(next, out);
    }
    return next != NULL;
}

static void control(struct linux_process *process, int signal)
{
    if (signal != SIGSTOP) {
        linux_signal_send(process, NULL, signal, (struct linux_signal_origin){.code = SI_USER, .pid = 1});
        return;
    }
    linux_process_stop(process, 0);
}

void linux_emulated_kernel_control(struct linux_kernel *kernel, int pid, int signal)
{
    struct linux_process *process = linux_process_find(kernel, pid);
    if (process) {
        control(process, signal);
        linux_settle(kernel);
    }
}

void linux_emulated_kernel_control_family(struct linux_kernel *kernel, int spawned_pid, int signal)
{
    for (struct linux_process *process = kernel->processes; process; process = process->next) {
        if (process->spawned_pid == spawned_pid && !process->has_ended) {
            control(process, signal);
        }
    }
    linux_settle(kernel);
}

uint64_t linux_emulated_kernel_retransmission_ns(struct linux_kernel *kernel)
{
    const struct linux_host *host = &kernel->host;
    uint64_t latest_ns = 0;
    struct base_map_cursor cursor = base_map_seek(&kernel->network.streams, (struct base_bytes){0});
    for (const struct linux_stream *stream; (stream = base_map_next(&cursor));) {
        bool is_open = stream->socket.file.reference_count > 0;
        bool has_timed_out = stream->backoff > 0 && stream->sent > stream->acknowledged;
        if (is_open && has_timed_out &&
            host->route(host->context, (uint32_t)stream->socket.peer.ip.low) == LINUX_ROUTE_OPEN) {
            latest_ns = linux_max(latest_ns, stream->retransmit_ns);
        }
    }
    return latest_ns;
}

uint32_t linux_kernel_reset_connections(struct linux_kernel *kernel, uint32_t address)
{
    uint32_t count = 0;
    struct base_map_cursor cursor = base_map_seek(&kernel->network.streams, (struct base_bytes){0});
    for (struct linux_stream *stream; (stream = base_map_next(&cursor));) {
        struct linux_ip peer = stream->socket.peer.ip;
        if (stream->state != LINUX_TCP_ESTABLISHED || linux_network_is_local(kernel, peer) ||
            (address != 0 && (uint32_t)peer.low != address)) {
            continue;
        }
        uint8_t key[sizeof stream->key];
        memcpy(key, stream->key, sizeof key);
        linux_tcp_signal(stream, LINUX_RST);
        linux_tcp_end(stream, ECONNRESET);
        cursor = base_map_seek(&kernel->network.streams, (struct base_bytes){key, sizeof key});
        count++;
    }
    linux_settle(kernel);
    return count;
}
