/* Passing descriptors over Unix sockets (SCM_RIGHTS). The kernel keeps all that are in flight in
 * one list, because sockets that carry each other would otherwise never close. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

enum { FILE_COUNT_MAX = 253 };

struct linux_rights {
    struct linux_rights *next;
    const struct linux_socket *receiver;
    size_t start; /* The bytes that they came with, in the receiver's queue. */
    size_t end;
    size_t count;
    struct linux_file *files[];
};

/* A cmsghdr and its descriptors. */
struct control {
    size_t size;
    int level;
    int type;
    int fds[FILE_COUNT_MAX + 1];
};

enum { HEADER_BYTES = offsetof(struct control, fds) };

void linux_rights_free(struct linux_rights *rights)
{
    for (size_t i = 0; rights && i < rights->count; i++) {
        linux_file_drop(rights->files[i]);
    }
    free(rights);
}

int linux_rights_in(struct linux_thread *thread, struct linux_span span, struct linux_io *io)
{
    struct control control = {0};
    if (linux_copy_struct(thread, span.address, &control, linux_min(span.size, sizeof control)) < 0) {
        return -EFAULT;
    }
    if (control.size < HEADER_BYTES || control.size > span.size || control.size >= sizeof control) {
        return -EINVAL;
    }
    if (control.level != SOL_SOCKET || control.type != SCM_RIGHTS ||
        span.size >= control.size + HEADER_BYTES) {
        return linux_unsupported(thread->kernel, EINVAL, "control messages other than one SCM_RIGHTS");
    }
    size_t count = (control.size - HEADER_BYTES) / sizeof(int);
    io->rights = sim_allocate(sizeof *io->rights + count * sizeof io->rights->files[0]);
    io->rights->count = count;
    for (size_t i = 0; i < count; i++) {
        io->rights->files[i] = linux_file_keep(linux_descriptor_file(thread->process, control.fds[i]));
        if (!io->rights->files[i]) {
            return -EBADF;
        }
    }
    return 0;
}

int linux_rights_out(struct linux_thread *thread, struct linux_span span, const struct linux_io *io,
                     int *flags)
{
    struct control control = {HEADER_BYTES, SOL_SOCKET, SCM_RIGHTS, {0}};
    for (size_t i = 0; io->rights && i < io->rights->count; i++) {
        control.fds[i] = control.size + sizeof(int) > span.size
                             ? -1
                             : linux_descriptor_add(thread->process, linux_file_keep(io->rights->files[i]),
                                                    io->flags & MSG_CMSG_CLOEXEC ? O_CLOEXEC : 0);
        if (control.fds[i] < 0) {
            *flags |= MSG_CTRUNC;
            break;
        }
        control.size += sizeof(int);
    }
    size_t size = control.size == HEADER_BYTES ? 0 : linux_min(CMSG_ALIGN(control.size), span.size);
    return (int)linux_return_bytes(thread, span.address, &control, size);
}

void linux_rights_attach(struct linux_socket *receiver, struct linux_io *io, size_t size)
{
    if (!io->rights) {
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
