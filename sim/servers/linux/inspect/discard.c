/* What may be done to a machine only in a copy of the simulation that will be discarded: running a user's command
 * on it, and making a runtime dump its stacks.
 *
 * Both must disturb the state under inspection as little as possible, so existing threads are descheduled. Held
 * ones are released once nothing else on the machine can run, and frozen ones never. A dump also replaces the
 * kernel's host, so that the machine runs alone on a clock of its own. Nothing here can be undone. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/inspect/stretch.h"

/* A dump ends with the process, after this much silence, or at the limit. */
#define DUMP_SILENCE_NS (200 * LINUX_MS)
#define DUMP_LIMIT_NS (5 * LINUX_SECOND)

/* Far beyond any run, but sums with it do not overflow. */
#define FROZEN_NS (LINUX_NEVER / 2)
#define HELD_NS (FROZEN_NS + 1)

static void freeze(struct linux_thread *thread, uint64_t until_ns)
{
    if (thread->state != LINUX_ENDED) {
        thread->state = LINUX_DESCHEDULED;
        thread->polling.is_asleep = false;
        thread->resume_ns = until_ns;
    }
}

static void revive(struct linux_kernel *kernel)
{
    kernel->is_paused = false;
    kernel->is_abandoned = false;
    kernel->options.preemption = NULL;
    kernel->scheduler.delay_ppm = 0;
    kernel->scheduler.is_delay_due = false;
    kernel->armed_ns = LINUX_NEVER;
    linux_kernel_set_call_cost(kernel, 0);
    linux_kernel_hook_calls(kernel, false);
}

static void allow_programs(struct linux_kernel *kernel)
{
    static const char *const folders[] = {"/usr", "/bin", "/sbin", "/etc/alternatives"};
    struct linux_files *files = linux_files_of(kernel);
    struct linux_mount *own = files->mounts;
    files->watch = NULL;
    files->mounts = NULL;
    for (size_t i = 0; !files->image.root && i < sizeof folders / sizeof folders[0]; i++) {
        linux_kernel_mount(kernel, folders[i], folders[i], true);
    }
    struct linux_mount **link = &own; /* The machine's own mounts stay on top. */
    for (; *link; link = &(*link)->next) {
        (*link)->is_executable = true;
    }
    *link = files->mounts;
    files->mounts = own;
}

void linux_discard_open(struct linux_kernel *kernel)
{
    assert(!kernel->is_running);
    for (struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        freeze(thread,
               kernel->is_paused || kernel->is_abandoned || thread->busy.report ? FROZEN_NS : HELD_NS);
    }
    if (kernel->is_off) {
        linux_kernel_power_on(kernel, kernel->options.incarnation);
    }
    revive(kernel);
    allow_programs(kernel);
    linux_settle(kernel);
}

void linux_discard_maybe_release(struct linux_kernel *kernel)
{
    for (const struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->state == LINUX_RUNNABLE) {
            return;
        }
    }
    for (struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->state == LINUX_DESCHEDULED && thread->resume_ns == HELD_NS) {
            thread->state = LINUX_RUNNABLE; /* One that was blocked tries its call again. */
        }
    }
    linux_settle(kernel);
}

/* --- dumps --- */

/* The host of a machine that runs on alone. */
static struct {
    uint64_t now_ns;
    uint64_t monotonic_offset_ns; /* Both modulo 2^64. */
    uint64_t wall_offset_ns;
    uint64_t output_ns;
    const struct linux_dump *dump;
} alone;

static uint64_t now(void *context)
{
    (void)context;
    return alone.now_ns;
}

static uint64_t monotonic(void *context)
{
    return now(context) + alone.monotonic_offset_ns;
}

static int64_t wall(void *context)
{
    return (int64_t)(now(context) + alone.wall_offset_ns);
}

static uint64_t true_time(void *context, uint64_t monotonic_ns)
{
    (void)context;
    return monotonic_ns - alone.monotonic_offset_ns;
}

static void arm(void *context, uint64_t time_ns)
{
    (void)context;
    (void)time_ns;
}

static void transmit(void *context, uint32_t address, struct base_bytes packet)
{
    (void)context;
    (void)address;
    (void)packet;
}

static void output(void *context, int pid, int stream, struct base_bytes line)
{
    (void)stream;
    if (pid == -alone.dump->pid) {
        alone.output_ns = now(context);
        alone.dump->line(alone.dump->context, line);
    }
}

static void isolate(struct linux_kernel *kernel, const struct linux_dump *dump)
{
    const struct linux_host *old = &kernel->host;
    uint64_t now_ns = old->now(old->context);
    uint64_t monotonic_ns = old->monotonic(old->context);
    uint64_t wall_ns = (uint64_t)old->wall(old->context);
    alone.now_ns = alone.output_ns = now_ns;
    alone.monotonic_offset_ns = monotonic_ns - now_ns;
    alone.wall_offset_ns = wall_ns - now_ns;
    alone.dump = dump;
    kernel->host = (struct linux_host){.now = now,
                                       .monotonic = monotonic,
                                       .wall = wall,
                                       .true_time = true_time,
                                       .arm = arm,
                                       .transmit = transmit,
                                       .output = output};
    revive(kernel);
}

/* The process may have sent its output elsewhere. The negative pid tells these lines from older ones. */
static void capture_output(struct linux_process *process)
{
    for (int fd = 1; fd <= 2 && fd < (int)process->descriptor_capacity; fd++) {
        linux_hints_forget(process->descriptors[fd].file);
        process->descriptors[fd].file = linux_output_open(process->kernel, -process->pid, fd);
    }
}

bool linux_discard_dump(struct linux_kernel *kernel, const struct linux_dump *dump)
{
    struct linux_thread *chosen = linux_thread_find(kernel, dump->tid);
    assert(!kernel->is_running);
    if (!chosen || chosen->process->actions[dump->signal - 1].handler <= (uintptr_t)SIG_IGN) {
        return false;
    }
    struct linux_process *process = chosen->process;
    isolate(kernel, dump);
    capture_output(process);
    for (struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread != chosen && (dump->runs_alone || thread->process != process)) {
            freeze(thread, FROZEN_NS);
        } else if (thread->state == LINUX_DESCHEDULED) {
            thread->state = LINUX_RUNNABLE;
        }
    }
    if (dump->runs_alone) {
        chosen->is_go_monitor = false;
        chosen->is_in_call = false; /* It may wait for a disk that will not answer. */
        chosen->state = LINUX_RUNNABLE;
        chosen->mask &= ~linux_signal_bit(dump->signal);
    }
    /* Go hands a signal to the program only if a user has sent it. */
    linux_signal_send(process, dump->runs_alone ? chosen : NULL, dump->signal,
                      (struct linux_signal_origin){.code = SI_KERNEL});
    linux_settle(kernel);
    uint64_t limit_ns = alone.now_ns + DUMP_LIMIT_NS;
    while (linux_memory_of(kernel, dump->pid) &&
           kernel->armed_ns < linux_min(limit_ns, alone.output_ns + DUMP_SILENCE_NS)) {
        alone.now_ns = linux_max(alone.now_ns, kernel->armed_ns);
        (void)linux_kernel_run(kernel);
    }
    return true;
}
