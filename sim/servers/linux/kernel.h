/* The state of one simulated kernel, shared by the files of this library. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_KERNEL_H
#define SIM_SERVERS_LINUX_KERNEL_H

#include "sim/base/memory.h"
#include "sim/servers/linux/backend.h"
#include "sim/servers/linux/files/files.h"
#include "sim/servers/linux/ipc/ipc.h"
#include "sim/servers/linux/net/net.h"
#include "sim/servers/linux/proc/proc.h"
#include "sim/servers/linux/process/process.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>

#define LINUX_NEVER UINT64_MAX
#define LINUX_US UINT64_C(1000)
#define LINUX_MS UINT64_C(1000000)
#define LINUX_SECOND UINT64_C(1000000000)
#define LINUX_CLOCK_TICK_NS (10 * LINUX_MS)

enum { LINUX_USER_ID = 1000, LINUX_UNSUPPORTED_MAX = 64 };

struct linux_kernel {
    enum linux_backend backend;
    struct linux_host host;
    struct linux_options options;
    struct linux_behaviour behaviour;
    char host_name[65];
    bool is_off;
    bool is_paused;
    bool is_abandoned;
    bool is_running; /* Inside linux_kernel_run, which arms once, at its end. */
    struct linux_call_set hooked;
    struct linux_call_set hooked_except_on_sockets;
    uint64_t armed_ns;

    uint64_t clock_ns;       /* CLOCK_MONOTONIC; ahead of the host's by up to one burst. */
    uint64_t clock_shift_ns; /* From the host's monotonic clock to this one, modulo 2^64. */
    int64_t wall_offset_ns;
    struct sim_random entropy; /* What programs read as random bytes. */

    struct linux_arena arena;
    struct linux_scheduler scheduler;
    int caller_pid; /* The spawned_pid of the process whose system call is being handled; otherwise 0. */
    struct linux_contact_watcher contacts;
    struct linux_file_observer file_observer;
    bool stops_at_calls;
    struct linux_hints hints;
    struct linux_process *processes; /* Ascending by pid. */
    int last_id;
    struct linux_timer *timers;
    struct linux_files *files; /* NULL until first used. */
    struct linux_network network;
    struct linux_functions *functions;   /* NULL until first used. */
    struct linux_lock_sites *lock_sites; /* Likewise. */
    struct linux_pipe *named_pipes;
    struct linux_terminal *terminals; /* By number. */
    struct linux_ipc *ipc;
    int last_ipc_id;
    uint32_t last_file_number;
    uint32_t aio_event_count; /* What io_setup has reserved: /proc/sys/fs/aio-nr. */
    uint32_t boot_count;

    uint8_t *buffer;
    size_t buffer_size;
    uint64_t digest;
    struct linux_usage usage;
    char *unsupported[LINUX_UNSUPPORTED_MAX];
    struct linux_differences differences;
    uint64_t script_commands; /* Bits, by the slot of those; see linux_kernel_is_script_command. */
};

static inline uint64_t linux_min(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static inline uint64_t linux_max(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* True time. */
uint64_t linux_now(const struct linux_kernel *kernel);
/* Requests the next run. Every entry point that may create work ends with it. */
void linux_settle(struct linux_kernel *kernel);
/* Scratch space, valid until the next call. */
void *linux_buffer(struct linux_kernel *kernel, size_t size);
char *linux_copy_text(const char *text);
void linux_digest(struct linux_kernel *kernel, const void *bytes, size_t size);
void linux_random_bytes(struct linux_kernel *kernel, void *bytes, size_t size);
/* Records an unsupported request and returns -error. */
int linux_unsupported(struct linux_kernel *kernel, int error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Records a refusal, and returns -error. `request` must be a constant. */
int linux_refuse(struct linux_kernel *kernel, int error, const char *request);
void linux_abandon(struct linux_kernel *kernel, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* contacts.c: the calling thread does this. */
void linux_contact_path(const struct linux_kernel *kernel, const char *path);
void linux_contact_file(struct linux_file *file);
void linux_contact_unix(const struct linux_socket *receiver);
void linux_contact_datagram(const struct linux_kernel *kernel, const struct linux_address *to);

/* A handler returns a result, -errno, or one of enum linux_outcome. */
#define LINUX_CALL(name, subject) int64_t linux_sys_##name(struct linux_thread *thread);
#define LINUX_LIKE(name, subject, handler)
#define LINUX_FIXED(name, subject, result)
#include "sim/servers/linux/calls.def"

#endif
