/* Shows a debugger each stretch: the code that a thread runs between two entries to the scheduler.
 *
 * The tracer decides at the start of a stretch whether to follow it. If it does, it gets one LINUX_TRAP_BEGIN, a
 * LINUX_TRAP_MOVED for each stop that its probe asks for, and one LINUX_TRAP_END unless the tracee is lost. The
 * scheduler sees only the stop that ends the stretch, so tracing changes no run.
 *
 * At most one stretch is traced at a time. Its process leaves the fast path for good, because a thread that has
 * run ahead cannot be shown at an earlier call. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/inspect/stretch.h"

#include "core/base/hash.h"

enum { SYSCALL_BYTES = 2 };

static const struct linux_tracer *tracer;

/* The traced stretch. */
static struct {
    struct linux_thread *thread; /* NULL if there is none. */
    struct linux_probe probe;
    bool is_at_call;
} current;

void linux_trace(const struct linux_tracer *wanted)
{
    assert(!current.thread);
    tracer = wanted;
}

static void report(struct linux_trap trap)
{
    const struct user_regs_struct *r = &current.thread->context.registers;
    const uint64_t state[] = {r->rip, r->rsp, r->rbp, r->rax, r->rbx, r->rdx, r->rsi, r->rdi};
    trap.address = r->rip;
    trap.state = base_hash_bytes(0, (struct base_bytes){(const uint8_t *)state, sizeof state});
    current.probe = (struct linux_probe){0};
    tracer->stopped(tracer->context, &trap, &current.probe);
    assert(current.probe.watch_count <= LINUX_WATCH_COUNT_MAX);
}

static void report_move(uint32_t watch_bits)
{
    report((struct linux_trap){.kind = LINUX_TRAP_MOVED, .watch_bits = watch_bits});
}

static int signal_at_end(struct linux_thread *thread, enum linux_stop stop, const siginfo_t *fault)
{
    const struct user_regs_struct *registers = &thread->context.registers;
    if (stop == LINUX_STOP_CALL) {
        bool aborts = registers->orig_rax == SYS_tgkill && (int)registers->rdi == thread->process->pid &&
                      (int)registers->rdx == SIGABRT;
        return aborts || (registers->orig_rax == SYS_tkill && (int)registers->rsi == SIGABRT) ? SIGABRT : 0;
    }
    if (stop != LINUX_STOP_FAULT || fault->si_signo == SIGTRAP) {
        return 0;
    }
    uint8_t code[3] = {0};
    (void)linux_tracee_peek(linux_tracee_of(thread), registers->rip, code, sizeof code);
    bool reads_time = memcmp(code, "\x0f\x31", 2) == 0 || memcmp(code, "\x0f\x01\xf9", 3) == 0;
    return reads_time ? 0 : fault->si_signo;
}

enum linux_stop linux_stretch_run(struct linux_thread *thread, siginfo_t *fault)
{
    struct linux_tracee *tracee = linux_tracee_of(thread);
    if (!tracer) {
        return linux_tracee_run(tracee, &thread->context, fault);
    }
    struct linux_thread_view view = linux_thread_view_of(thread);
    enum linux_attention attention = tracer->begins(tracer->context, thread->kernel, &view);
    if (attention != LINUX_ATTEND_NONE) {
        linux_tracee_unpatch(tracee);
    }
    if (attention != LINUX_ATTEND_TRACE) {
        return linux_tracee_run(tracee, &thread->context, fault);
    }
    assert(!current.thread);
    current.thread = thread;
    current.is_at_call = false;
    report((struct linux_trap){.kind = LINUX_TRAP_BEGIN});
    linux_trace_begin(tracee, &thread->context, &current.probe, report_move);
    enum linux_stop stop = linux_tracee_run(tracee, &thread->context, fault);
    bool has_all_watches = linux_trace_end();
    assert(!linux_tracee_is_ahead(tracee));
    current.is_at_call = stop == LINUX_STOP_CALL;
    if (stop != LINUX_STOP_LOST) {
        report((struct linux_trap){.kind = LINUX_TRAP_END,
                                   .has_lost_watch = !has_all_watches,
                                   .signal = signal_at_end(thread, stop, fault)});
    }
    current.thread = NULL;
    return stop;
}

void linux_discard_trace(void)
{
    struct linux_thread *thread = current.thread;
    tracer = NULL;
    current.thread = NULL;
    if (!thread) {
        return;
    }
    struct linux_kernel *kernel = thread->kernel;
    if (current.is_at_call) { /* The kernel has not seen it yet. */
        thread->context.registers.rip -= SYSCALL_BYTES;
        thread->context.registers.rax = thread->context.registers.orig_rax;
    }
    linux_trace_forget();
    kernel->clock_ns = linux_max(kernel->clock_ns, kernel->arena.page->clock_ns);
    kernel->is_running = false;
}
