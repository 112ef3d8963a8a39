/* The send and receive calls of sockets. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

static int check_flags(struct linux_thread *thread, int flags)
{
    if (flags & MSG_OOB) {
        return linux_unsupported(thread->kernel, EOPNOTSUPP, "out-of-band data");
    }
    const struct linux_socket *socket = linux_socket_of(thread->file);
    if ((flags & MSG_FASTOPEN) && socket->protocol == &linux_tcp) {
        return linux_unsupported(thread->kernel, EOPNOTSUPP, "MSG_FASTOPEN");
    }
    return (flags & MSG_ERRQUEUE) && socket->errors.size == 0 ? -EAGAIN : 0;
}

static int64_t received_size(int64_t count, const struct linux_io *io)
{
    return count + (io->flags & MSG_TRUNC ? (int64_t)io->lost_bytes : 0);
}

int64_t linux_sys_sendto(struct linux_thread *thread)
{
    const union linux_argument *arg = thread->arg;
    struct linux_address address = {0};
    struct linux_io io = {.flags = arg[3].i32, .address = &address};
    int error = check_flags(thread, io.flags);
    if (error == 0 && arg[4].u64 != 0 && arg[5].u32 != 0) {
        error = linux_address_in(thread, (struct linux_span){arg[4].u64, arg[5].u64}, &address);
    }
    return error < 0 ? error : linux_transfer(thread, true, (struct linux_span){arg[1].u64, arg[2].u64}, &io);
}

int64_t linux_sys_recvfrom(struct linux_thread *thread)
{
    const union linux_argument *arg = thread->arg;
    struct linux_address address = {0};
    struct linux_io io = {.flags = arg[3].i32, .address = &address};
    int64_t count = check_flags(thread, io.flags);
    count =
        count < 0 ? count : linux_transfer(thread, false, (struct linux_span){arg[1].u64, arg[2].u64}, &io);
    if (count < 0) {
        return count;
    }
    return linux_address_out(thread, arg[4].u64, arg[5].u64, &address) < 0 ? -EFAULT
                                                                           : received_size(count, &io);
}

/* struct msghdr. */
struct header {
    struct linux_span name; /* Only 32 bits of its size count. */
    struct linux_span vector;
    struct linux_span control;
    int flags;
};

static int64_t send_message(struct linux_thread *thread, const struct header *header, struct linux_io *io)
{
    int error = header->name.address != 0 && (uint32_t)header->name.size != 0
                    ? linux_address_in(thread, header->name, io->address)
                    : 0;
    if (error == 0 && header->control.size > 0 && thread->wait.progress == 0) {
        error = linux_control_in(thread, header->control, io);
    }
    return error < 0 ? error : linux_transfer_vector(thread, true, header->vector, io);
}

static int64_t receive_message(struct linux_thread *thread, uint64_t at, const struct header *header,
                               struct linux_io *io)
{
    int64_t count = linux_transfer_vector(thread, false, header->vector, io);
    if (count < 0) {
        return count;
    }
    int flags = (io->lost_bytes > 0 ? MSG_TRUNC : 0) | (io->flags & (MSG_CMSG_CLOEXEC | MSG_ERRQUEUE));
    int control_size = linux_control_out(thread, header->control, io, &flags);
    int tail[3] = {control_size, 0, flags};
    if (control_size < 0 ||
        linux_address_out(thread, header->name.address, at + offsetof(struct header, name.size),
                          io->address) < 0 ||
        linux_copy_out(thread, at + offsetof(struct header, control.size), tail, sizeof tail) < 0) {
        return -EFAULT;
    }
    return received_size(count, io);
}

static int64_t transfer_message(struct linux_thread *thread, bool sends, uint64_t at, int flags)
{
    struct header header;
    struct linux_io io = {.flags = flags,
                          .address = &(struct linux_address){0},
                          .ancillary = &(struct linux_ancillary){.pid = 0},
                          .accepts_rights = !sends};
    int64_t result =
        linux_copy_struct(thread, at, &header, sizeof header) < 0 ? -EFAULT : check_flags(thread, flags);
    if (result == 0) {
        result = sends ? send_message(thread, &header, &io) : receive_message(thread, at, &header, &io);
    }
    linux_rights_free(io.rights);
    return result;
}

int64_t linux_sys_sendmsg(struct linux_thread *thread)
{
    return transfer_message(thread, thread->call == SYS_sendmsg, thread->arg[1].u64, thread->arg[2].i32);
}

/* Waits only for the first message, as with MSG_WAITFORONE. A stream takes one message a call. */
int64_t linux_sys_sendmmsg(struct linux_thread *thread)
{
    uint64_t limit =
        linux_min(thread->arg[2].u32, linux_socket_of(thread->file)->type == SOCK_STREAM ? 1 : IOV_MAX);
    for (uint32_t i = 0; i < limit; i++) {
        uint64_t at = thread->arg[1].u64 + i * sizeof(struct mmsghdr);
        int64_t size = transfer_message(thread, thread->call == SYS_sendmmsg, at,
                                        thread->arg[3].i32 | (i > 0 ? MSG_DONTWAIT : 0));
        size = size < 0 ? size
                        : linux_copy_out(thread, at + offsetof(struct mmsghdr, msg_len), &(int){(int)size},
                                         sizeof(int));
        if (size < 0) {
            return i > 0 ? i : size;
        }
        thread->wait.progress = 0;
    }
    return (int64_t)limit;
}
