/* Predicts calls on TCP and UDP sockets. Each function mirrors its handler in sim/servers/linux/net, for the usual case only.
 *
 * Packets from other machines arrive between bursts, so the hints stay true during a series of predictions. A packet
 * to this machine arrives right after its call, and may change any socket. It therefore ends the series.
 *
 * A bad pointer faults here, and the supervisor then handles the call itself. So the program's memory is written in
 * the handler's order. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/stub/predict.h"

#include <asm/errno.h>
#include <asm/unistd.h>
#include <linux/fcntl.h>

/* The C library's headers are not freestanding. */
enum { FAMILY_INET = 2, FAMILY_INET6 = 10, TYPE_STREAM = 1, TYPE_MASK = 0xf, INET_ADDRESS_BYTES = 16 };
enum { MESSAGE_DONTWAIT = 0x40, MESSAGE_NOSIGNAL = 0x4000 };
enum { LEVEL_SOCKET = 1, LEVEL_TCP = 6 };
enum { OPTION_KEEPALIVE = 9, OPTION_NODELAY = 1, OPTION_KEEPIDLE = 4, OPTION_KEEPCNT = 6 };
enum { LOOPBACK_NETWORK = 127, FIRST_MULTICAST_NETWORK = 224 };

static void note_output(struct linux_page *page, const struct linux_hint *hint)
{
    if (hint->is_loopback) {
        page->prediction_limit = 0;
    }
}

/* Whether a captured sockaddr_in has a port of one other machine. */
static bool is_remote(const struct linux_page *page, const uint8_t *raw, uint64_t size)
{
    if (size != INET_ADDRESS_BYTES || raw[0] != FAMILY_INET || raw[1] != 0 || (raw[2] | raw[3]) == 0) {
        return false;
    }
    if (raw[4] == 0 || raw[4] == LOOPBACK_NETWORK || raw[4] >= FIRST_MULTICAST_NETWORK) {
        return false;
    }

    uint32_t address = (uint32_t)raw[4] << 24 | (uint32_t)raw[5] << 16 | (uint32_t)raw[6] << 8 | raw[7];
    for (uint32_t slot = 0; slot < page->routes.special_count; slot++) {
        if (page->routes.special[slot] == address) {
            return false;
        }
    }
    return page->routes.are_known;
}

/* As linux_address_out. The record has the capacity. */
static void store_peer(const struct linux_hint *hint, const struct linux_record *record, uint64_t to,
                       uint64_t size_at)
{
    uint32_t capacity = 0;
    stub_copy(&capacity, record->bytes, sizeof capacity);
    if (capacity > hint->peer_size) {
        capacity = hint->peer_size;
    }
    stub_copy((void *)to, hint->peer, capacity);
    stub_copy((void *)size_at, &hint->peer_size, sizeof hint->peer_size);
}

/* --- opening and closing --- */

static bool can_open(const struct linux_page *page, int flags)
{
    return page->thread.free_fds != 0 && (flags & ~(O_NONBLOCK | O_CLOEXEC)) == 0;
}

/* Gives the lowest free descriptor to a TCP socket. */
static struct linux_hint *open_tcp(struct linux_page *page, int flags)
{
    static const uint8_t zeros[offsetof(struct linux_hint, peer)];
    struct linux_hint *hint = &page->hints[__builtin_ctzll(page->thread.free_fds)];
    page->thread.free_fds &= page->thread.free_fds - 1;

    stub_copy(hint, zeros, sizeof zeros);
    hint->is_open = true;
    hint->is_tcp = true;
    hint->is_unwatched = true;
    hint->flags = O_RDWR | (flags & O_NONBLOCK);
    return hint;
}

int64_t stub_predict_socket(struct linux_page *page, const struct linux_record *record)
{
    int family = (int)record->registers.rdi;
    int type = (int)record->registers.rsi & TYPE_MASK;
    int flags = (int)record->registers.rsi & ~TYPE_MASK;
    int protocol = (int)record->registers.rdx;
    bool is_ip = family == FAMILY_INET || family == FAMILY_INET6;
    if (!is_ip || type != TYPE_STREAM || (protocol != 0 && protocol != LEVEL_TCP) || !can_open(page, flags)) {
        return STUB_UNKNOWN;
    }

    struct linux_hint *hint = open_tcp(page, flags);
    hint->reaches_remote = family == FAMILY_INET;
    return hint - page->hints;
}

/* The options that Go sets on every connection, with values that net/options.def accepts. */
int64_t stub_predict_option(struct linux_page *page, const struct linux_hint *hint,
                            const struct linux_record *record)
{
    int level = (int)record->registers.rsi;
    int name = (int)record->registers.rdx;
    int value = 0;
    if (!hint->is_tcp || record->sizes[0] != sizeof value) {
        return STUB_UNKNOWN;
    }
    stub_copy(&value, record->bytes, sizeof value);

    bool is_of_socket = level == LEVEL_SOCKET && name == OPTION_KEEPALIVE;
    bool is_of_tcp =
        level == LEVEL_TCP && (name == OPTION_NODELAY || (name >= OPTION_KEEPIDLE && name <= OPTION_KEEPCNT));
    bool is_too_large = value > INT16_MAX || (name == OPTION_KEEPCNT && value > INT8_MAX);
    if (!(is_of_socket || is_of_tcp) || value < 1 || is_too_large) {
        return STUB_UNKNOWN;
    }
    note_output(page, hint);
    return 0;
}

int64_t stub_predict_connect(const struct linux_page *page, struct linux_hint *hint,
                             const struct linux_record *record)
{
    bool is_fresh = hint->is_tcp && hint->reaches_remote;
    if (!is_fresh || !(hint->flags & O_NONBLOCK) || !is_remote(page, record->bytes, record->sizes[0])) {
        return STUB_UNKNOWN;
    }
    hint->reaches_remote = false;
    return -EINPROGRESS;
}

int64_t stub_predict_accept(struct linux_page *page, struct linux_hint *hint,
                            const struct linux_record *record)
{
    const struct user_regs_struct *call = &record->registers;
    int flags = 0;
    if (call->rax == __NR_accept4) {
        flags = (int)call->r10;
    }
    if (!hint->is_listener || (flags & ~(O_NONBLOCK | O_CLOEXEC))) {
        return STUB_UNKNOWN;
    }

    if (!hint->has_caller) {
        bool fails = hint->rest == LINUX_REST_NONE && (hint->flags & O_NONBLOCK);
        return fails ? -EAGAIN : STUB_UNKNOWN;
    }
    bool wants_peer = call->rsi != 0;
    if (!can_open(page, flags) || (wants_peer && record->sizes[0] == 0)) {
        return STUB_UNKNOWN;
    }

    if (wants_peer) {
        store_peer(hint, record, call->rsi, call->rdx);
    }
    hint->has_caller = false;
    struct linux_hint *accepted = open_tcp(page, flags);
    accepted->is_loopback = hint->is_caller_local;
    return accepted - page->hints;
}

/* Closing anything but a TCP socket may release locks, or notify a reader. */
int64_t stub_predict_close(struct linux_page *page, struct linux_hint *hint)
{
    if (!hint->is_tcp) {
        return STUB_UNKNOWN;
    }
    note_output(page, hint);
    hint->is_open = false;

    uint64_t fd = (uint64_t)(hint - page->hints);
    if (fd < page->thread.fd_count) {
        page->thread.free_fds |= UINT64_C(1) << fd;
    }
    return 0;
}

/* --- transfers --- */

int64_t stub_predict_send(struct linux_page *page, struct linux_hint *hint, const struct linux_record *record)
{
    const struct user_regs_struct *call = &record->registers;
    bool is_sendto = call->rax == __NR_sendto;
    bool has_address = is_sendto && call->r8 != 0;
    uint64_t size = record->sizes[0];
    if (size == 0 || (is_sendto && ((int)call->r10 & ~(MESSAGE_DONTWAIT | MESSAGE_NOSIGNAL)))) {
        return STUB_UNKNOWN;
    }

    if (hint->is_udp && hint->reaches_remote) {
        bool leaves_machine = hint->is_peer_remote;
        if (has_address) {
            leaves_machine = is_remote(page, record->bytes + size, record->sizes[1]);
        }
        return leaves_machine ? (int64_t)size : STUB_UNKNOWN;
    }

    if (!hint->is_tcp || has_address || size > hint->room_bytes) {
        return STUB_UNKNOWN;
    }
    hint->room_bytes -= (uint32_t)size;
    note_output(page, hint);
    return (int64_t)size;
}

/* A read of a stream may leave bytes, as when Go reads the first one by itself. The rest of a datagram is lost. */
static uint32_t take_unread(struct linux_hint *hint, uint64_t address, uint64_t size)
{
    uint32_t count = hint->unread_size;
    if (count > size) {
        count = (uint32_t)size;
    }
    stub_copy((void *)address, hint->unread, count);

    hint->unread_size -= count;
    if (hint->is_udp) {
        hint->unread_size = 0;
    }
    stub_copy(hint->unread, hint->unread + count, hint->unread_size);
    return count;
}

int64_t stub_predict_receive(struct linux_hint *hint, const struct linux_record *record)
{
    const struct user_regs_struct *call = &record->registers;
    bool is_recvfrom = call->rax == __NR_recvfrom;
    bool wants_peer = is_recvfrom && call->r8 != 0;
    int flags = 0;
    if (is_recvfrom) {
        flags = (int)call->r10;
    }
    if (hint->is_listener || call->rdx == 0 || (flags & ~(MESSAGE_DONTWAIT | MESSAGE_NOSIGNAL))) {
        return STUB_UNKNOWN;
    }

    if (hint->unread_size == 0 && hint->rest != LINUX_REST_END) {
        bool may_block = !(hint->flags & O_NONBLOCK) && !(flags & MESSAGE_DONTWAIT);
        return hint->rest == LINUX_REST_NONE && !may_block ? -EAGAIN : STUB_UNKNOWN;
    }

    /* The handler reads the address's capacity only after it has stored the data. */
    bool overwrites_capacity =
        call->r9 + sizeof(uint32_t) > call->rsi && call->r9 < call->rsi + hint->unread_size;
    if (wants_peer && (record->sizes[0] == 0 || overwrites_capacity)) {
        return STUB_UNKNOWN;
    }

    uint32_t count = take_unread(hint, call->rsi, call->rdx);
    if (wants_peer) {
        store_peer(hint, record, call->r8, call->r9);
    }
    return count;
}
