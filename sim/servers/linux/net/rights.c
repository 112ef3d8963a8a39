/* Passing descriptors over Unix sockets (SCM_RIGHTS). The kernel keeps all that are in flight in
 * one list, because sockets that carry each other would otherwise never close. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

struct linux_rights {
    struct linux_rights *next;
    const struct linux_socket *receiver;
    size_t start; /* The bytes that they came with, in the receiver's queue. */
    size_t end;
    size_t count;
    struct linux_file *files[];
};

void linux_rights_free(struct linux_rights *rights)
{
    for (size_t i = 0; rights && i < rights->count; i++) {
        linux_file_drop(rights->files[i]);
    }
    free(rights);
}

int linux_rights_in(struct linux_thread *thread, struct base_bytes fds, struct linux_io *io)
{
    size_t before = io->rights ? io->rights->count : 0;
    size_t added = fds.size / sizeof(int);
    if (added == 0 || before + added > LINUX_RIGHTS_MAX) {
        return added == 0 ? 0 : -EINVAL;
    }
    io->rights = sim_resize(io->rights, sizeof *io->rights + (before + added) * sizeof io->rights->files[0]);
    io->rights->next = NULL;
    io->rights->count = before;
    for (size_t i = 0; i < added; i++) {
        int fd;
        memcpy(&fd, fds.data + i * sizeof fd, sizeof fd);
        struct linux_file *file = linux_descriptor_file(thread->process, fd);
        if (!file) {
            return -EBADF;
        }
        io->rights->files[io->rights->count++] = linux_file_keep(file);
    }
    return 0;
}

bool linux_rights_out(struct linux_thread *thread, const struct linux_io *io, int fds[LINUX_RIGHTS_MAX],
                      size_t *count)
{
    size_t total = io->rights ? io->rights->count : 0;
    size_t wanted = linux_min(*count, total);
    for (*count = 0; io->rights && *count < wanted; ++*count) {
        fds[*count] = linux_descriptor_add(thread->process, linux_file_keep(io->rights->files[*count]),
                                           io->flags & MSG_CMSG_CLOEXEC ? O_CLOEXEC : 0);
        if (fds[*count] < 0) {
            break;
        }
    }
    return *count == total;
}

void linux_rights_attach(struct linux_socket *receiver, struct linux_io *io, size_t size)
{
    if (!io->rights) {
        return;
    }
    if (receiver->file.kernel != io->thread->kernel) {
        linux_abandon(io->thread->kernel,
                      "a program passed descriptors to another container, which is unsupported");
        return;
    }
    struct linux_rights **link = &receiver->file.kernel->network.rights;
    while (*link) {
        link = &(*link)->next;
    }
    *link = io->rights;
    io->rights->receiver = receiver;
    io->rights->start = receiver->received.size - size;
    io->rights->end = receiver->received.size;
    io->rights = NULL;
}

static struct linux_rights **first_for(struct linux_kernel *kernel, const struct linux_socket *receiver)
{
    struct linux_rights **link = &kernel->network.rights;
    while (*link && receiver && (*link)->receiver != receiver) {
        link = &(*link)->next;
    }
    return link;
}

size_t linux_rights_detach(struct linux_socket *receiver, struct linux_io *io, size_t size)
{
    struct linux_rights **link = first_for(receiver->file.kernel, receiver);
    struct linux_rights *taken = *link;
    if (!taken || (io->flags & MSG_PEEK)) {
        return size;
    }
    size = linux_min(size, taken->end);
    if (taken->start < size) {
        *link = taken->next;
    } else {
        taken = NULL;
    }
    for (struct linux_rights *rights = *link; rights; rights = rights->next) {
        if (rights->receiver == receiver) {
            rights->start -= size;
            rights->end -= size;
        }
    }
    if (io->accepts_rights) {
        io->rights = taken;
    } else {
        linux_rights_free(taken);
    }
    return size;
}

void linux_rights_discard(struct linux_kernel *kernel, const struct linux_socket *receiver)
{
    for (struct linux_rights **link; *(link = first_for(kernel, receiver));) {
        struct linux_rights *rights = *link;
        *link = rights->next;
        linux_rights_free(rights);
    }
}
