/* Records a system call inside the process, and predicts its result where the supervisor's hints
 * allow. This emulates nothing: the supervisor later runs every recorded call through the one
 * emulation, and checks the prediction.
 *
 * A bad pointer faults here. The supervisor then takes the record as an ordinary call. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/stub/page.h"

#include <asm/errno.h>
#include <asm/unistd.h>
#include <linux/fs.h>
#include <linux/futex.h>
#include <stddef.h>

enum { UNKNOWN = -5000, TIMESPEC_BYTES = 16 };
enum {
    LEVEL_SOCKET = 1,
    OPTION_KEEPALIVE = 9,
    LEVEL_TCP = 6,
    OPTION_NODELAY = 1,
    OPTION_KEEPIDLE = 4,
    OPTION_KEEPCNT = 6
};

static void copy(void *to, const void *from, size_t size)
{
    __asm__ volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(size) : : "memory");
}

static bool capture(struct linux_record *record, int slot, uint64_t address, uint64_t size)
{
    if (address == 0 || size > LINUX_RECORD_BYTES) {
        return false;
    }
    copy(record->bytes + (slot == 0 ? 0 : record->sizes[0]), (const void *)address, size);
    record->addresses[slot] = address;
    record->sizes[slot] = size;
    return true;
}

static int64_t predict_wake(struct linux_page *page, uint64_t address, int count)
{
    if (page->waiter_count > LINUX_WAITER_COUNT_MAX || address == 0 || address % 4 != 0 || count < 1) {
        return UNKNOWN;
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

static int64_t predict_read(struct linux_hint *hint, uint64_t address, uint64_t size)
{
    uint32_t count = hint->unread_size;
    if (!hint->knows_unread || size == 0 || size < count) {
        return UNKNOWN;
    }
    copy((void *)address, hint->unread, count);
    hint->unread_size = 0;
    return count == 0 ? -EAGAIN : (int64_t)count;
}

/* What a call sends to the same machine arrives at once, which outdates other hints. */
static void note_output(struct linux_page *page, const struct linux_hint *hint)
{
    if (hint->is_loopback) {
        page->prediction_limit = 0;
    }
}

static int64_t predict_write(struct linux_page *page, struct linux_hint *hint, uint64_t size)
{
    if (size == 0 || size > hint->room_bytes) {
        return UNKNOWN;
    }
    hint->room_bytes -= (uint32_t)size;
    note_output(page, hint);
    return (int64_t)size;
}

/* The options that Go sets on every connection, with values that net/options.def accepts. */
static int64_t predict_option(struct linux_page *page, const struct linux_hint *hint,
                              const struct linux_record *record)
{
    int level = (int)record->registers.rsi;
    int name = (int)record->registers.rdx;
    int value = 0;
    copy(&value, record->bytes, sizeof value);
    bool is_known = level == LEVEL_SOCKET
                        ? name == OPTION_KEEPALIVE
                        : level == LEVEL_TCP &&
                              (name == OPTION_NODELAY || (name >= OPTION_KEEPIDLE && name <= OPTION_KEEPCNT));
    if (!hint->is_tcp || !is_known || value < 1 || value > (name == OPTION_KEEPCNT ? INT8_MAX : INT16_MAX)) {
        return UNKNOWN;
    }
    note_output(page, hint);
    return 0;
}

static int64_t examine(struct linux_page *page, struct linux_record *record, bool may_predict)
{
    const struct user_regs_struct *call = &record->registers;
    struct linux_hint *hint = may_predict && call->rdi < LINUX_HINT_COUNT ? &page->hints[call->rdi] : NULL;
    int operation = (int)call->rsi & FUTEX_CMD_MASK;
    switch (call->rax) {
    case __NR_read:
        return hint ? predict_read(hint, call->rsi, call->rdx) : UNKNOWN;
    case __NR_write:
        return capture(record, 0, call->rsi, call->rdx) && hint ? predict_write(page, hint, call->rdx)
                                                                : UNKNOWN;
    case __NR_setsockopt:
        return (uint32_t)call->r8 == sizeof(int) && capture(record, 0, call->r10, sizeof(int)) && hint
                   ? predict_option(page, hint, record)
                   : UNKNOWN;
    case __NR_lseek:
        return hint && hint->knows_position && call->rsi == 0 && call->rdx == SEEK_CUR ? hint->position
                                                                                       : UNKNOWN;
    case __NR_epoll_pwait:
        return hint && hint->is_quiet_epoll && (int)call->rdx > 0 && (int)call->r10 == 0 && call->r8 == 0
                   ? 0
                   : UNKNOWN;
    case __NR_nanosleep:
        capture(record, 0, call->rdi, TIMESPEC_BYTES);
        return UNKNOWN;
    case __NR_futex:
        if (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) {
            capture(record, 0, call->rdi, sizeof(uint32_t));
            capture(record, 1, call->r10, TIMESPEC_BYTES);
        }
        return may_predict && (int)call->rsi == FUTEX_WAKE_PRIVATE
                   ? predict_wake(page, call->rdi, (int)call->rdx)
                   : UNKNOWN;
    default:
        return UNKNOWN;
    }
}

bool linux_stub_predict(struct linux_page *page)
{
    struct linux_record *record = &page->records[page->predicted_count];
    copy(&record->registers, &page->registers, sizeof page->registers);
    record->clock_ns = page->clock_ns;
    record->sizes[0] = 0;
    record->sizes[1] = 0;
    uint64_t after_ns = page->clock_ns + page->call_cost_ns;
    record->result =
        examine(page, record,
                page->predicted_count < page->prediction_limit && after_ns < page->burst_end_ns &&
                    !linux_call_set_has(&page->hooked, page->registers.rax));
    if (record->result == UNKNOWN) {
        return false;
    }
    page->registers.rax = (unsigned long long)record->result;
    page->clock_ns = after_ns;
    page->predicted_count++;
    return true;
}
