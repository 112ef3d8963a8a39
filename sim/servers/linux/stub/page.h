/* The memory that the supervisor shares with the stub, its code inside each supervised process.
 * One page serves a whole machine, since only one of its threads runs at a time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_STUB_PAGE_H
#define SIM_SERVERS_LINUX_STUB_PAGE_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/user.h>

/* Every sanitizer leaves this address to the program. */
#define LINUX_PAGE_ADDRESS UINT64_C(0x567f00000000)
#define LINUX_STUB_ADDRESS (LINUX_PAGE_ADDRESS + LINUX_PAGE_BYTES)

enum {
    LINUX_PAGE_BYTES = 1 << 18, /* The stub's stack is at its end. */
    LINUX_STUB_BYTES = 1 << 14,
    LINUX_CLOCK_READ_NS = 50,
    LINUX_NAP_NS = 20000,
    LINUX_VECTOR_FEATURES = 0xe7, /* x87, SSE, AVX and AVX-512, */
    LINUX_VECTOR_BYTES = 2688,    /* and their XSAVE area. */
    LINUX_PREDICTION_COUNT_MAX = 19,
    LINUX_RECORD_BYTES = 4096,
    LINUX_STORE_COUNT_MAX = 4,
    LINUX_STORE_BYTES = 8192,
    LINUX_HINT_COUNT = 128,
    LINUX_DRAW_COUNT = 8,
    LINUX_SPECIAL_ADDRESS_COUNT_MAX = 9,
    LINUX_WAITER_COUNT_MAX = 64
};

/* A set of system call numbers. */
struct linux_call_set {
    uint64_t words[8];
};

static inline bool linux_call_set_has(const struct linux_call_set *set, uint64_t number)
{
    return number < 8 * sizeof *set && (set->words[number / 64] >> number % 64 & 1);
}

/* What follows the bytes or the connection that a hint has. */
enum linux_rest { LINUX_REST_UNKNOWN, LINUX_REST_NONE, LINUX_REST_END };

/* What the stub may assume about a descriptor. Zeros allow no prediction. */
struct linux_hint {
    bool is_open;
    int flags;           /* For F_GETFL. */
    uint32_t number;     /* Of the file. */
    uint32_t watcher;    /* The number of an epoll instance that watches this descriptor, or 0. */
    bool is_unwatchable; /* epoll refuses it. */
    bool is_unwatched;   /* No epoll instance watches the file. */
    bool is_epoll;
    bool is_quiet_epoll;
    bool is_output; /* Standard output or error, on which every write succeeds. */
    bool knows_position;
    uint32_t room_bytes; /* Writes of up to this much in all succeed in full. */
    int64_t position;

    bool is_tcp;
    bool is_udp;
    bool is_loopback; /* A call on it may change other sockets of this machine. */
    bool
        reaches_remote; /* For another machine's IPv4 address, TCP begins to connect, and UDP sends a record's bytes. */
    bool is_peer_remote; /* A UDP socket is connected to such an address. */
    bool is_listener;
    bool has_caller; /* accept succeeds. */
    bool is_caller_local;
    enum linux_rest rest;
    uint32_t unread_size;
    uint32_t peer_size;
    uint8_t peer[28];    /* The sockaddr of the caller, or of the datagram's sender. */
    uint8_t unread[480]; /* The next bytes of a stream, or the next datagram. */
};

/* A system call that entered the stub, with up to two ranges of the memory that it reads. */
struct linux_record {
    struct user_regs_struct registers;
    uint64_t clock_ns;
    int64_t result; /* If predicted. */
    uint64_t addresses[2];
    uint64_t sizes[2];
    uint8_t bytes[LINUX_RECORD_BYTES];
};

/* Output of system calls, which the stub copies into the program when it resumes. */
struct linux_stores {
    uint32_t count;
    uint32_t total_bytes;
    uint64_t addresses[LINUX_STORE_COUNT_MAX];
    uint32_t sizes[LINUX_STORE_COUNT_MAX];
    uint8_t bytes[LINUX_STORE_BYTES]; /* One store after the other. */
};

/* What the stub may assume about the running thread. */
struct linux_thread_hint {
    int pid;
    int tid;
    bool is_output_hooked;
    bool has_pending_signal;
    bool knows_actions; /* The page's `actions` are current. */
    bool is_disk_sound; /* No write to a file fails. */
    bool naps;          /* See linux_go_monitor_naps. */
    uint64_t mask;
    uint32_t fd_count;                /* So many descriptors are below both 64 and the process's limit, */
    uint64_t free_fds;                /* and these of them are free. */
    uint64_t draws[LINUX_DRAW_COUNT]; /* The next ones of getrandom, */
    uint32_t used_draw_count;         /* after so many. */
};

/* Any IPv4 address that is neither special, nor reserved for loopback or multicast, is that of one other machine. */
struct linux_route_hint {
    bool are_known;
    uint32_t special_count;
    uint32_t special
        [LINUX_SPECIAL_ADDRESS_COUNT_MAX]; /* The machine's own, its broadcasts, and the name server. */
};

struct linux_page {
    uint64_t clock_ns; /* Monotonic. */
    int64_t wall_offset_ns;
    uint64_t clock_limit_ns; /* From here on a clock read is a system call, which reaches the scheduler. */
    uint64_t work_scale;     /* See process/computation.c. */
    int64_t free_passes;     /* Likewise. Each meter counts it down, and charges once it is negative. */

    /* The rest serves the fast path, except `argument`. */
    uint64_t burst_end_ns;
    uint64_t call_cost_ns;
    uint32_t prediction_limit;
    uint32_t predicted_count;
    struct linux_call_set hooked; /* Never predicted. */
    bool is_in_stub;              /* Then one more record follows the predicted ones. */
    bool swaps_vectors;
    struct linux_thread_hint thread;
    struct linux_route_hint routes;
    struct user_regs_struct registers;
    uint32_t waiter_count;                    /* Beyond the maximum, `waiters` is incomplete. */
    uint64_t waiters[LINUX_WAITER_COUNT_MAX]; /* Futex addresses. */
    _Alignas(64) uint8_t old_vectors[LINUX_VECTOR_BYTES];
    _Alignas(64) uint8_t new_vectors[LINUX_VECTOR_BYTES];
    struct linux_stores stores;
    struct linux_record records[LINUX_PREDICTION_COUNT_MAX + 1];
    struct linux_hint hints[LINUX_HINT_COUNT];
    uint64_t actions[64][4]; /* Each signal's struct sigaction. */
    char argument[4096];     /* For native calls that take a pointer. */
};

/* In the stub: records the call in `registers`. Returns true if it has also set the result. */
bool linux_stub_predict(struct linux_page *page) __attribute__((visibility("hidden")));
/* In the stub: carries out the page's stores. */
void linux_stub_store(const struct linux_page *page) __attribute__((visibility("hidden")));

/* CLOCK_REALTIME, its coarse and alarm variants, and CLOCK_TAI. */
static inline bool linux_is_wall_clock(int id)
{
    return id == 0 || id == 5 || id == 8 || id == 11;
}

/* CLOCK_MONOTONIC, its raw and coarse variants, CLOCK_BOOTTIME and its alarm variant. */
static inline bool linux_is_monotonic_clock(int id)
{
    return id == 1 || id == 4 || id == 6 || id == 7 || id == 9;
}

#endif
