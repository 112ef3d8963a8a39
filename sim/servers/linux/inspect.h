/* What a debugger needs of simulated machines: their threads, memory and files, and control of a thread.
 * Nothing here changes a run, except the functions of the last section. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_INSPECT_H
#define SIM_SERVERS_LINUX_INSPECT_H

#include "sim/servers/linux/linux.h"

enum { LINUX_INSPECT_PATH_BYTES = 4096, LINUX_WATCH_COUNT_MAX = 4, LINUX_AUXV_BYTES_MAX = 1024 };

/* --- threads and memory; call these between runs of the kernel, or from linux_tracer.stopped --- */

/* Its strings are valid until the machine runs. */
struct linux_thread_view {
    int pid;
    int tid;
    const char *name;
    const char *program; /* Its path on the machine. */
    const char *call;    /* The system call that it is in, or NULL. */
    bool is_spawned;     /* Its process was started by linux_kernel_spawn. */
};

/* In the order of ptrace's user_regs_struct. */
struct linux_registers {
    uint64_t r15, r14, r13, r12, rbp, rbx, r11, r10, r9, r8, rax, rcx, rdx, rsi, rdi, orig_rax;
    uint64_t rip, cs, eflags, rsp, ss, fs_base, gs_base, ds, es, fs, gs;
    uint8_t fxsave[512];
};

struct linux_mapping_view {
    uint64_t start;
    uint64_t end;
    uint64_t offset;
    const char *path; /* On the machine; valid until the machine runs. */
};

/* Lists the live threads in order of creation. Returns their count; the caller frees `*threads`. */
uint32_t linux_inspect_threads(struct linux_kernel *kernel, struct linux_thread_view **threads);
/* The sum over all processes. */
uint64_t linux_inspect_descriptor_count(const struct linux_kernel *kernel);
/* Returns false if there is no such thread. */
bool linux_inspect_registers(struct linux_kernel *kernel, int tid, struct linux_registers *registers);
/* Returns how many bytes were readable. Code appears without Faultline's breakpoints and patches. */
size_t linux_inspect_memory(struct linux_kernel *kernel, int pid, uint64_t address, void *bytes, size_t size);
/* Is the address in a private executable mapping? Only those can have breakpoints. */
bool linux_inspect_is_code(struct linux_kernel *kernel, int pid, uint64_t address);
/* The lowest mapping of a file that ends above the address. Returns false if there is none. */
bool linux_inspect_mapping(struct linux_kernel *kernel, int pid, uint64_t address,
                           struct linux_mapping_view *mapping);
/* Copies the auxiliary vector, and returns its size. */
size_t linux_inspect_auxv(struct linux_kernel *kernel, int pid, uint8_t bytes[LINUX_AUXV_BYTES_MAX]);
/* Writes an ELF core file of the thread's process, in which that thread is the first. Returns 0 or an errno
 * value. */
int linux_inspect_write_core(struct linux_kernel *kernel, int tid, int fd);

/* --- files, as a process would read them now; these return 0 or an errno value --- */

struct linux_file_view {
    bool is_directory;
    uint64_t size;
    char host_path[LINUX_INSPECT_PATH_BYTES]; /* "" unless it is a file of the host. */
    uint64_t inode;
};

/* Devices, pipes, sockets and the generated files of /proc give ENOTSUP. */
int linux_inspect_file(struct linux_kernel *kernel, const char *path, struct linux_file_view *file);
/* Sets `*size` to the count of bytes read. */
int linux_inspect_read(struct linux_kernel *kernel, const char *path, uint64_t offset, void *bytes,
                       size_t *size);
/* The host's folder with the machine's image, or NULL. */
const char *linux_inspect_root(const struct linux_kernel *kernel);
/* Visits the names that the machine itself stores in a directory, in no particular order. */
int linux_inspect_list(struct linux_kernel *kernel, const char *path,
                       void (*visit)(void *context, const char *name), void *context);

/* --- packets --- */

/* Shows what all kernels of this process send, also to themselves, as IP packets. NULL ends it. */
void linux_capture(void (*sent)(uint64_t time_ns, struct base_bytes packet));

/* --- tracing ---
 *
 * A stretch is what a thread executes without the scheduler: up to a system call, a fault or a preemption.
 * The tracer's stops inside a stretch take no simulated time, and the scheduler never learns of them. */

struct linux_watchpoint {
    uint64_t address;
    uint32_t size; /* 1, 2, 4 or 8, of which the address is a multiple. */
    bool on_read;  /* As well as on writes. */
};

/* Where a traced thread is to stop next. */
struct linux_probe {
    bool steps;
    bool must_arrive;       /* A stop is known to come, so the thread is not to be preempted before it. */
    const uint64_t *breaks; /* Borrowed until the next stop. */
    uint32_t break_count;
    struct linux_watchpoint watches[LINUX_WATCH_COUNT_MAX]; /* The last ones yield to marked loops. */
    uint32_t watch_count;
};

enum linux_trap_kind {
    LINUX_TRAP_BEGIN, /* Before the stretch's first instruction. */
    LINUX_TRAP_MOVED, /* At least one instruction after the previous trap. */
    LINUX_TRAP_END
};

struct linux_trap {
    enum linux_trap_kind kind;
    uint64_t address;
    uint64_t state;      /* A hash of registers, which is equal in all replays. */
    uint32_t watch_bits; /* The slots of the watchpoints that were hit. */
    bool has_lost_watch; /* One found no free debug register. */
    int signal;          /* At the end: what the thread has brought on itself by a fault or abort(), or 0. */
};

enum linux_attention {
    LINUX_ATTEND_NONE,
    /* The process will not run ahead of the kernel again. A stretch can be traced only if the earlier ones
     * of the same linux_kernel_run had at least this. */
    LINUX_ATTEND_EXACT,
    LINUX_ATTEND_TRACE
};

struct linux_tracer {
    void *context;
    /* Called before each stretch of every machine. */
    enum linux_attention (*begins)(void *context, struct linux_kernel *kernel,
                                   const struct linux_thread_view *thread);
    /* Fills in the probe. It may inspect, and call linux_checkpoint_nest. */
    void (*stopped)(void *context, const struct linux_trap *trap, struct linux_probe *probe);
};

/* Applies to all kernels of this process. The tracer is borrowed; NULL removes it. */
void linux_trace(const struct linux_tracer *tracer);

/* Like linux_checkpoint_fork, but the copy may make further ones with this function. While it waits, the
 * original reaps any child that ends. */
int linux_checkpoint_nest(void);

/* --- only for a copy that will be discarded --- */

/* Ends tracing. If a stretch was under way, its thread stays where it is, and its kernel can run again
 * although the interrupted linux_kernel_run never returns. */
void linux_discard_trace(void);
/* Lets a new process start and run at once on this machine, also if it is paused or off. Every mounted
 * program may be started, and those of the host's system folders unless the machine has an image. The old
 * threads are held. */
void linux_discard_open(struct linux_kernel *kernel);
/* Lets them go on if all the new ones wait, unless the machine was paused. */
void linux_discard_maybe_release(struct linux_kernel *kernel);

struct linux_dump {
    int pid;
    int tid; /* Gets the signal, if it can. */
    int signal;
    bool runs_alone; /* All other threads stand still. */
    void (*line)(void *context, struct base_bytes line);
    void *context;
};

/* Sends a signal on which a language runtime prints its stacks, and runs the machine without network or
 * disk for a moment. The machine is unusable afterwards, except for further dumps. Returns false if the
 * process has no handler for the signal. */
bool linux_discard_dump(struct linux_kernel *kernel, const struct linux_dump *dump);

#endif
