/* Records a system call inside the process, and predicts its result where the supervisor's hints
 * allow. This emulates nothing: the supervisor later runs every recorded call through the one
 * emulation, and checks the prediction.
 *
 * A bad pointer faults here. The supervisor then takes the record as an ordinary call. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/stub/predict.h"

#include <asm/errno.h>
#include <asm/unistd.h>
#include <linux/eventpoll.h>
#include <linux/fcntl.h>
#include <linux/fs.h>
#include <linux/futex.h>

enum { TIMESPEC_BYTES = 16, POLLFD_BYTES = 8, ACTION_BYTES = 32 };
enum { MASK_BLOCK, MASK_UNBLOCK, MASK_SET, SIGNAL_KILL = 9, SIGNAL_STOP = 19 };

static void capture(struct linux_record *record, int slot, uint64_t address, uint64_t size)
{
    uint64_t used = record->sizes[0];
    if (address == 0 || size > LINUX_RECORD_BYTES - used) {
        return;
    }
    stub_copy(record->bytes + used, (const void *)address, size);
    record->addresses[slot] = address;
    record->sizes[slot] = size;
}

static int64_t predict_wake(struct linux_page *page, uint64_t address, int count)
{
    if (page->waiter_count > LINUX_WAITER_COUNT_MAX || address == 0 || address % 4 != 0 || count < 1) {
        return STUB_UNKNOWN;
    }
    int woken = 0;
    for (uint32_t i = 0; i < page->waiter_count && woken < count; i++) {
        if (page->waiters[i] == address) {
            page->waiters[i] = 0;
            woken++;
        }
    }
    return woken;
}

static int64_t predict_write(struct linux_page *page, struct linux_hint *hint,
                             const struct linux_record *record)
{
    uint64_t size = record->sizes[0];
    if (hint->is_tcp || hint->is_udp) {
        return stub_predict_send(page, hint, record);
    }
    if (size == 0 || page->thread.is_output_hooked) {
        return STUB_UNKNOWN;
    }
    if (hint->is_output) {
        return (int64_t)size;
    }

    if (size > hint->room_bytes || !page->thread.is_disk_sound) {
        return STUB_UNKNOWN;
    }
    hint->position += (int64_t)size;
    hint->room_bytes -= (uint32_t)size;
    return (int64_t)size;
}

/* Go sets and clears O_NONBLOCK on every file that it opens. */
static int64_t predict_fcntl(struct linux_hint *hint, int command, int flags)
{
    if (command == F_GETFL) {
        return hint->flags;
    }
    if (command != F_SETFL || ((flags ^ hint->flags) & ~O_NONBLOCK)) {
        return STUB_UNKNOWN;
    }
    hint->flags = flags;
    return 0;
}

static struct linux_hint *find_hint(struct linux_page *page, uint64_t fd)
{
    return fd < LINUX_HINT_COUNT && page->hints[fd].is_open ? &page->hints[fd] : NULL;
}

/* Nested instances are left to the supervisor. */
static int64_t predict_interest(struct linux_hint *epoll, int operation, struct linux_hint *file)
{
    if (!epoll->is_epoll || !epoll->is_unwatched || !file || file->is_epoll) {
        return STUB_UNKNOWN;
    }
    if (file->is_unwatchable) {
        return -EPERM;
    }
    if (operation == EPOLL_CTL_ADD && file->is_unwatched) {
        file->is_unwatched = false;
        file->watcher = epoll->number;
        epoll->is_quiet_epoll = false;
        return 0;
    }
    if (operation == EPOLL_CTL_DEL && file->watcher == epoll->number) {
        file->watcher = 0;
        return 0;
    }
    return STUB_UNKNOWN;
}

static int64_t predict_on_descriptor(struct linux_page *page, const struct linux_record *record)
{
    const struct user_regs_struct *call = &record->registers;
    struct linux_hint *hint = find_hint(page, call->rdi);
    bool has_input = record->sizes[0] > 0;
    if (!hint) {
        return STUB_UNKNOWN;
    }
    switch (call->rax) {
    case __NR_read:
    case __NR_recvfrom:
        return stub_predict_receive(hint, record);
    case __NR_write:
        return predict_write(page, hint, record);
    case __NR_sendto:
        return stub_predict_send(page, hint, record);
    case __NR_setsockopt:
        return stub_predict_option(page, hint, record);
    case __NR_connect:
        return stub_predict_connect(page, hint, record);
    case __NR_lseek:
        return hint->knows_position && call->rsi == 0 && call->rdx == SEEK_CUR ? hint->position
                                                                               : STUB_UNKNOWN;
    case __NR_fcntl:
        return predict_fcntl(hint, (int)call->rsi, (int)call->rdx);
    case __NR_close:
        return stub_predict_close(page, hint);
    case __NR_accept:
    case __NR_accept4:
        return stub_predict_accept(page, hint, record);
    case __NR_epoll_ctl:
        if (!has_input && (int)call->rsi != EPOLL_CTL_DEL) {
            return STUB_UNKNOWN;
        }
        return predict_interest(hint, (int)call->rsi, find_hint(page, call->rdx));
    case __NR_epoll_wait:
    case __NR_epoll_pwait:
        if (call->rax == __NR_epoll_pwait && call->r8 != 0) {
            return STUB_UNKNOWN;
        }
        return hint->is_quiet_epoll && (int)call->rdx > 0 && (int)call->r10 == 0 ? 0 : STUB_UNKNOWN;
    default:
        return STUB_UNKNOWN;
    }
}

static int64_t predict_mask(struct linux_thread_hint *thread, const struct linux_record *record)
{
    const struct user_regs_struct *call = &record->registers;
    if (thread->has_pending_signal || call->rdi > MASK_SET) {
        return STUB_UNKNOWN;
    }
    if (call->rdx != 0) {
        stub_copy((void *)call->rdx, &thread->mask, sizeof thread->mask);
    }
    if (call->rsi == 0) {
        return 0;
    }
    uint64_t set = 0;
    stub_copy(&set, record->bytes, sizeof set);
    set &= ~(UINT64_C(1) << (SIGNAL_KILL - 1) | UINT64_C(1) << (SIGNAL_STOP - 1));
    if (call->rdi == MASK_BLOCK) {
        thread->mask |= set;
    } else if (call->rdi == MASK_UNBLOCK) {
        thread->mask &= ~set;
    } else {
        thread->mask = set;
    }
    return 0;
}

static int64_t predict_action(struct linux_page *page, const struct linux_record *record)
{
    const struct user_regs_struct *call = &record->registers;
    uint64_t signal = call->rdi;
    if (!page->thread.knows_actions || signal < 1 || signal > sizeof page->actions / ACTION_BYTES ||
        signal == SIGNAL_KILL || signal == SIGNAL_STOP) {
        return STUB_UNKNOWN;
    }
    if (call->rdx != 0) {
        stub_copy((void *)call->rdx, page->actions[signal - 1], ACTION_BYTES);
    }
    if (call->rsi != 0) {
        stub_copy(page->actions[signal - 1], record->bytes, ACTION_BYTES);
    }
    return 0;
}

static int64_t predict_nap(struct linux_page *page, const struct linux_record *record)
{
    uint64_t duration[2] = {0};
    stub_copy(duration, record->bytes, record->sizes[0]);
    if (!page->thread.naps || duration[0] != 0 || duration[1] != LINUX_NAP_NS ||
        page->clock_ns + page->call_cost_ns + LINUX_NAP_NS >= page->burst_end_ns) {
        return STUB_UNKNOWN;
    }
    page->thread.naps = false;
    page->clock_ns += LINUX_NAP_NS;
    return 0;
}

/* As linux_random_bytes, which discards the rest of its last draw. */
static int64_t predict_random(struct linux_thread_hint *thread, uint64_t address, uint64_t size)
{
    const uint64_t draw_bytes = sizeof thread->draws[0];
    if (size == 0 || size > (LINUX_DRAW_COUNT - thread->used_draw_count) * draw_bytes) {
        return STUB_UNKNOWN;
    }
    stub_copy((void *)address, &thread->draws[thread->used_draw_count], size);
    thread->used_draw_count += (uint32_t)((size + draw_bytes - 1) / draw_bytes);
    return (int64_t)size;
}

static int64_t predict(struct linux_page *page, const struct linux_record *record)
{
    const struct user_regs_struct *call = &record->registers;
    switch (call->rax) {
    case __NR_futex:
        return (int)call->rsi == FUTEX_WAKE_PRIVATE ? predict_wake(page, call->rdi, (int)call->rdx)
                                                    : STUB_UNKNOWN;
    case __NR_rt_sigprocmask:
        return predict_mask(&page->thread, record);
    case __NR_rt_sigaction:
        return predict_action(page, record);
    case __NR_nanosleep:
        return predict_nap(page, record);
    case __NR_getrandom:
        return predict_random(&page->thread, call->rdi, call->rsi);
    case __NR_socket:
        return stub_predict_socket(page, record);
    case __NR_getpid:
        return page->thread.pid;
    case __NR_gettid:
        return page->thread.tid;
    case __NR_set_robust_list: /* These two have fixed results in calls.def. */
        return 0;
    case __NR_clone3:
        return -ENOSYS;
    default:
        return predict_on_descriptor(page, record);
    }
}

/* A predicted call needs this copy, since the program may overwrite its input. For any other it saves a host call. */
static void capture_input(struct linux_record *record)
{
    const struct user_regs_struct *call = &record->registers;
    int operation = (int)call->rsi & FUTEX_CMD_MASK;
    switch (call->rax) {
    case __NR_write:
    case __NR_pwrite64:
    case __NR_connect:
        capture(record, 0, call->rsi, call->rdx);
        break;
    case __NR_sendto:
        capture(record, 0, call->rsi, call->rdx);
        capture(record, 1, call->r8, (uint32_t)call->r9);
        break;
    case __NR_recvfrom:
        if (call->r8 != 0) {
            capture(record, 0, call->r9, sizeof(uint32_t));
        }
        break;
    case __NR_setsockopt:
        capture(record, 0, call->r10, (uint32_t)call->r8);
        break;
    case __NR_getsockopt:
        capture(record, 0, call->r8, sizeof(uint32_t));
        break;
    case __NR_accept:
    case __NR_accept4:
    case __NR_getsockname:
    case __NR_getpeername:
        capture(record, 0, call->rdx, sizeof(uint32_t));
        break;
    case __NR_epoll_ctl:
        capture(record, 0, call->r10, sizeof(struct epoll_event));
        break;
    case __NR_poll:
        capture(record, 0, call->rdi, call->rsi * POLLFD_BYTES);
        break;
    case __NR_select:
    case __NR_pselect6: /* The timeout, and a read set of up to 64 descriptors. */
        capture(record, 0, call->r8, TIMESPEC_BYTES);
        capture(record, 1, call->rsi, sizeof(uint64_t));
        break;
    case __NR_rt_sigprocmask:
        capture(record, 0, call->rsi, sizeof(uint64_t));
        break;
    case __NR_rt_sigaction:
        capture(record, 0, call->rsi, ACTION_BYTES);
        break;
    case __NR_nanosleep:
        capture(record, 0, call->rdi, TIMESPEC_BYTES);
        break;
    case __NR_clock_nanosleep:
        capture(record, 0, call->rdx, TIMESPEC_BYTES);
        break;
    case __NR_futex:
        if (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) {
            capture(record, 0, call->rdi, sizeof(uint32_t));
            capture(record, 1, call->r10, TIMESPEC_BYTES);
        }
        break;
    default:
        break;
    }
}

void linux_stub_store(const struct linux_page *page)
{
    const struct linux_stores *stores = &page->stores;
    const uint8_t *bytes = stores->bytes;
    for (uint32_t i = 0; i < stores->count; i++) {
        stub_copy((void *)stores->addresses[i], bytes, stores->sizes[i]);
        bytes += stores->sizes[i];
    }
}

bool linux_stub_predict(struct linux_page *page)
{
    struct linux_record *record = &page->records[page->predicted_count];
    stub_copy(&record->registers, &page->registers, sizeof page->registers);
    record->clock_ns = page->clock_ns;
    record->sizes[0] = 0;
    record->sizes[1] = 0;
    capture_input(record);
    uint64_t after_ns = page->clock_ns + page->call_cost_ns;
    if (page->predicted_count >= page->prediction_limit || after_ns >= page->burst_end_ns ||
        linux_call_set_has(&page->hooked, page->registers.rax)) {
        return false;
    }
    record->result = predict(page, record);
    if (record->result == STUB_UNKNOWN) {
        return false;
    }
    page->registers.rax = (unsigned long long)record->result;
    page->clock_ns += page->call_cost_ns;
    page->predicted_count++;
    return true;
}
