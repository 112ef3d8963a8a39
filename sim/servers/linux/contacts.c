/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

void linux_emulated_kernel_watch_contacts(struct linux_kernel *kernel,
                                          const struct linux_contact_watcher *watcher)
{
    kernel->contacts = *watcher;
}

static int spawned_pid_of(const struct linux_kernel *kernel, int pid)
{
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        if (process->pid == pid) {
            return process->spawned_pid;
        }
    }
    return 0;
}

int linux_emulated_kernel_listener(struct linux_kernel *kernel, uint16_t port, bool is_udp)
{
    for (const struct linux_socket *socket = LIST_FIRST(&kernel->network.bound); socket;
         socket = LIST_NEXT(socket, in_bound)) {
        bool is_ip = socket->local.family == AF_INET || socket->local.family == AF_INET6;
        if (is_ip && socket->local.port == port &&
            (is_udp ? socket->type == SOCK_DGRAM : socket->is_listening)) {
            int pid = spawned_pid_of(kernel, socket->pid);
            return pid != 0 ? pid : -1;
        }
    }
    return 0;
}

static bool is_watched(const struct linux_kernel *kernel)
{
    return kernel->contacts.contact && kernel->caller_pid != 0 &&
           kernel->caller_pid >= kernel->contacts.first_pid;
}

static void report(const struct linux_kernel *kernel, struct linux_contact contact)
{
    contact.pid = kernel->caller_pid;
    kernel->contacts.contact(kernel->contacts.context, &contact);
}

void linux_contact_path(const struct linux_kernel *kernel, const char *path)
{
    if (is_watched(kernel) && kernel->contacts.wants_files) {
        report(kernel, (struct linux_contact){.kind = LINUX_CONTACT_FILE, .path = path});
    }
}

void linux_contact_file(struct linux_file *file)
{
    if (is_watched(file->kernel) && file->kernel->contacts.wants_files) {
        char path[PATH_MAX];
        linux_file_path(file, path);
        linux_contact_path(file->kernel, path);
    }
}

void linux_contact_unix(const struct linux_socket *receiver)
{
    const struct linux_kernel *kernel = receiver->file.kernel;
    if (is_watched(kernel) && receiver->is_bound) { /* The other end of a pair is the program's own. */
        report(kernel, (struct linux_contact){.kind = LINUX_CONTACT_UNIX,
                                              .peer_pid = spawned_pid_of(kernel, receiver->pid)});
    }
}

void linux_contact_datagram(const struct linux_kernel *kernel, const struct linux_address *to)
{
    if (is_watched(kernel)) {
        report(kernel, (struct linux_contact){.kind = LINUX_CONTACT_DATAGRAM,
                                              .address = (uint32_t)to->ip.low,
                                              .port = to->port});
    }
}
