/* poll and select. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

static int64_t finish(struct linux_thread *thread, int ready_count, uint64_t timeout, uint64_t unit_ns)
{
    int64_t result = ready_count > 0 ? ready_count : linux_block(thread, LINUX_WAITS_ANY, 0, -EINTR);
    if (result != LINUX_BLOCKED) {
        (void)linux_time_out(thread, timeout, unit_ns, linux_timeout_left(thread)); /* It may be read-only. */
    }
    return result;
}

int64_t linux_sys_poll(struct linux_thread *thread)
{
    uint32_t count = thread->arg[1].u32;
    if (count > thread->process->limits[RLIMIT_NOFILE].rlim_cur) {
        return -EINVAL;
    }
    bool is_ppoll = thread->call == SYS_ppoll;
    uint64_t timeout = is_ppoll ? thread->arg[2].u64 : 0;
    struct pollfd *list = linux_buffer(thread->kernel, count * sizeof *list);
    linux_timeout_ms(thread, is_ppoll ? -1 : thread->arg[2].i32);
    int error = linux_timeout_after(thread, timeout, 1);
    error = error < 0 ? error : linux_signal_mask_call(thread, is_ppoll ? thread->arg[3].u64 : 0);
    error = error < 0 ? error : linux_copy_struct(thread, thread->arg[0].u64, list, count * sizeof *list);
    if (error < 0) {
        return error;
    }
    int ready_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct linux_file *file = linux_descriptor_file(thread->process, list[i].fd);
        uint32_t wanted = (uint16_t)list[i].events | POLLERR | POLLHUP;
        list[i].revents = (short)(file ? linux_file_poll(file) & wanted : list[i].fd < 0 ? 0 : POLLNVAL);
        ready_count += list[i].revents != 0;
    }
    int64_t result = finish(thread, ready_count, timeout, 1);
    return result != LINUX_BLOCKED &&
                   linux_copy_out(thread, thread->arg[0].u64, list, count * sizeof *list) < 0
               ? -EFAULT
               : result;
}

/* Clears the bits of descriptors without any of `events`. Returns how many remain, or -EBADF. */
static int filter_set(struct linux_thread *thread, uint8_t *set, size_t size, uint32_t events)
{
    int count = 0;
    for (int fd = 0; (size_t)fd < size * 8; fd++) {
        uint8_t bit = (uint8_t)(1 << fd % 8);
        bool is_wanted = fd < thread->arg[0].i32 && (set[fd / 8] & bit);
        struct linux_file *file = linux_descriptor_file(thread->process, fd);
        if (is_wanted && !file) {
            return -EBADF;
        }
        if (is_wanted && (linux_file_poll(file) & events)) {
            count++;
        } else {
            set[fd / 8] &= (uint8_t)~bit;
        }
    }
    return count;
}

int64_t linux_sys_select(struct linux_thread *thread)
{
    static const uint32_t events[3] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
    const union linux_argument *arg = thread->arg;
    uint64_t unit = thread->call == SYS_select ? LINUX_US : 1;
    uint64_t mask = 0;
    if (thread->call == SYS_pselect6 && arg[5].u64 != 0 &&
        linux_copy_in(thread, arg[5].u64, &mask, sizeof mask) < 0) {
        return -EFAULT;
    }
    int64_t result = arg[0].i32 < 0 ? -EINVAL : linux_timeout_after(thread, arg[4].u64, unit);
    result = result < 0 ? result : linux_signal_mask_call(thread, mask);
    size_t size = (linux_min(arg[0].u32, thread->process->descriptor_capacity) + 63) / 64 * 8;
    uint8_t *sets = linux_buffer(thread->kernel, 3 * size);
    for (size_t i = 0; i < 3 && result >= 0; i++) {
        if (arg[i + 1].u64 != 0) {
            int count = linux_copy_struct(thread, arg[i + 1].u64, sets + i * size, size);
            count = count < 0 ? count : filter_set(thread, sets + i * size, size, events[i]);
            result = count < 0 ? count : result + count;
        }
    }
    result = result < 0 ? result : finish(thread, (int)result, arg[4].u64, unit);
    for (size_t i = 0; i < 3 && result >= 0; i++) {
        result =
            linux_copy_out_optional(thread, arg[i + 1].u64, sets + i * size, size) < 0 ? -EFAULT : result;
    }
    return result;
}
