/* The ptrace primitives that the files of this folder share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_CONTROL_H
#define SIM_SERVERS_LINUX_HOST_CONTROL_H

#include "sim/servers/linux/host/breakpoint.h"

#include <linux/limits.h>
#include <sys/ptrace.h>

/* A tracee gets this signal after each tick of its own processor time. Ticks trigger the search
 * for spin loops, and have no effect that a program can see. */
enum { LINUX_TICK_SIGNAL = SIGPROF, LINUX_TICK_US = 10000 };

/* What linux_control_resume returns, beside signal numbers. */
enum {
    LINUX_EVENT_LOST = 0,
    LINUX_EVENT_ENTRY = SIGTRAP | PTRACE_EVENT_SECCOMP << 8, /* To a call that the host will execute. */
    LINUX_EVENT_EXEC = SIGTRAP | PTRACE_EVENT_EXEC << 8,
    LINUX_EVENT_RETURN = SIGTRAP | 0x80, /* From such a call, after PTRACE_SYSCALL. */
    LINUX_EVENT_CALL = SIGTRAP | 0x80    /* One that the host skips, after PTRACE_SYSEMU. */
};

enum {
    LINUX_GADGET_CODE = 0xcc050f,
    LINUX_SYSCALL_OPCODE = 0x050f,
    LINUX_XSAVE_BYTES_MAX = 1 << 15,
    LINUX_TRAMPOLINE_AREA_COUNT = 3,
    LINUX_PATCH_COUNT_MAX = 256
};

enum {
    LINUX_PTRACE_OPTIONS = PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEFORK |
                           PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD
};

extern const unsigned char linux_stub[];
extern const size_t linux_stub_size;

/* The stub ends with a syscall instruction and a breakpoint. The filter lets only that call pass. */
#define LINUX_GADGET_ADDRESS (LINUX_STUB_ADDRESS + LINUX_STUB_BYTES - 16)

/* A word of the program's code, in which a jump to a trampoline has replaced five bytes. */
struct linux_patch {
    uint64_t address;
    uint8_t jump_at;
    uint8_t jump[5];
    uint8_t original[5];
};

struct linux_tracee {
    struct linux_arena *arena;
    struct linux_tracee *next; /* In its arena. */
    pid_t pid;                 /* 0 once reaped. */
    int status;
    int memory_fd;            /* -1 unless the host refuses process_vm_readv. */
    int file_fd;              /* In the tracee: the host file that it opened last, */
    char file_path[PATH_MAX]; /* unless this is empty. */
    const struct linux_layout *layout;
    int event;                      /* Where it is stopped. */
    struct user_regs_struct gadget; /* Registers that lead to a syscall instruction. */
    struct linux_context *loaded;   /* Whose vectors the processor holds, or NULL. */
    bool is_in_stub;                /* Stopped where the stub takes the next thread from the page. */
    bool is_ahead;
    bool is_unpatched;    /* For good: see linux_tracee_unpatch. */
    bool is_traced;       /* By a debugger: see trace.c. */
    bool shares_traps;    /* With the supervisor: see cpuid_trap.c. */
    bool forks_inexactly; /* A fork might share, lack or clear memory outside the arena. */
    uint32_t record_slot; /* The next to hand out. After the last comes */
    enum linux_stop stop; /* the real stop. */
    uint64_t stop_clock_ns;
    uint64_t resident_bytes_max;
    struct linux_loops marked; /* What the debug registers hold. */
    uint32_t
        pass_count; /* Through marked loops, since the stretch with this number of predicted calls began. */
    uint32_t pass_stretch;
    uint64_t loop_address;
    siginfo_t fault;
    struct linux_stores stores; /* Not yet in its memory: see access.c. */
    uint32_t trampoline_bytes[LINUX_TRAMPOLINE_AREA_COUNT];
    uint32_t patch_count;
    struct linux_patch patches[LINUX_PATCH_COUNT_MAX];
    uint8_t site_hits[1021]; /* By address, modulo its size. */
    struct linux_breakpoints breakpoints;
    size_t xsave_size;
    uint8_t xsave[LINUX_XSAVE_BYTES_MAX]; /* ptrace accepts only the processor's whole area. */
};

int linux_control_wait(struct linux_tracee *tracee);
/* With further options of waitpid. */
int linux_control_wait_with(struct linux_tracee *tracee, int options);
/* Suppresses any signal that the tracee is stopped for, and waits for its next stop. */
int linux_control_resume(struct linux_tracee *tracee, enum __ptrace_request how);
/* The same, without regard to a debugger. */
int linux_control_resume_plainly(struct linux_tracee *tracee, enum __ptrace_request how);
/* The same for a traced one, with PTRACE_SINGLESTEP or PTRACE_SYSEMU. */
int linux_trace_resume(struct linux_tracee *tracee, bool is_step);
/* Resumes until `event`; false if the tracee is lost or faults first. */
bool linux_control_reach(struct linux_tracee *tracee, enum __ptrace_request how, int event);
void linux_control_get_registers(struct linux_tracee *tracee, struct user_regs_struct *registers);
void linux_control_get_vectors(struct linux_tracee *tracee, struct linux_context *context);
/* Builds the XSAVE area that loads a context's vectors. */
void linux_control_pack_vectors(const struct linux_tracee *tracee, const struct linux_context *context,
                                uint8_t *area);
bool linux_control_load(struct linux_tracee *tracee, struct linux_context *context);
size_t linux_control_vector_bytes(void);
bool linux_control_is_fault(struct linux_tracee *tracee, siginfo_t *fault);
void linux_control_start_ticks(struct linux_tracee *tracee);
/* A stopped fork that has no ticks and is not listed in the arena, for free(); NULL if the host refuses. */
struct linux_tracee *linux_control_clone(struct linux_tracee *tracee);
/* Ends and reaps the process. */
void linux_control_kill(struct linux_tracee *tracee);

/* Carries out the deferred stores. Call before anything but the stub uses the tracee's memory. */
void linux_control_flush(struct linux_tracee *tracee);

/* In the copy of a checkpoint: the parent's arenas are this process's now. */
void linux_arena_inherit(pid_t parent);

/* On a host without CPUID faulting, process/environment.c has to suffice. */
void linux_cpuid_trap(struct linux_tracee *tracee);
/* Call before the tracee runs. */
void linux_cpuid_prepare(const struct linux_tracee *tracee);
/* Completes the instruction at the tracee's `fault` if it is cpuid. That takes no simulated time,
 * because a host without the trap must give the same run. */
bool linux_cpuid_maybe_answer(struct linux_tracee *tracee);
void linux_cpuid_release(const struct linux_tracee *tracee);

/* Counts a stop at a system call, and patches its site once it has proved frequent. */
void linux_patch_site(struct linux_tracee *tracee, const struct user_regs_struct *call);

/* Single-steps in search of a spin loop of at most `length_max` instructions. If there is one,
 * stops at a state of it that does not depend on where the search began, and returns true. */
bool linux_spin_park(struct linux_tracee *tracee, uint32_t length_max);
/* Executes the instruction at the current `registers`, and updates them. Returns false if it cannot. */
bool linux_spin_step(struct linux_tracee *tracee, struct user_regs_struct *registers);

bool linux_loop_is_marked(const struct linux_tracee *tracee, uint64_t address);
/* Call at each stop in a marked loop. Returns true if the thread's turn is over. */
bool linux_loop_count_pass(struct linux_tracee *tracee);
/* Single-steps, and sets `loop_address`. */
void linux_loop_identify(struct linux_tracee *tracee);

#endif
