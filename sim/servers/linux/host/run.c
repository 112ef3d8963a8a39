/* Runs a thread to its next stop. Its state travels through the page if the tracee is stopped in the stub, and by
 * ptrace otherwise.
 *
 * One real run may pass several calls, whose results the stub predicts and records. They are handed out one by
 * one, as if each had stopped, and the real stop comes last. The caller thus sees the same sequence with and
 * without the fast path. Stops for ticks, cpuid and coverage depend on the host or on options, and are hidden
 * here.
 *
 * Until the last predicted call has been handled, the tracee is ahead:
 * - Its memory is newer than the call. Reads are served from the record, and writes are dropped.
 * - No other thread may run, and no host call may be injected.
 * - Each result must equal the stub's, which is asserted. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "sim/base/budget.h"
#include "sim/servers/linux/host/resident.h"

#include <assert.h>
#include <stdlib.h>

enum { SPIN_LENGTH_MAX = 4096 };

/* The tests of endless loops shorten the wait with FAULTLINE_COMPUTE_MS, which has the effect of a slower host. */
uint32_t linux_compute_ticks_max(void)
{
    static uint32_t count;
    if (count == 0) {
        const char *text = getenv("FAULTLINE_COMPUTE_MS");
        unsigned long wanted = text ? strtoul(text, NULL, 10) / (LINUX_TICK_US / 1000) : 0;
        count = LINUX_COMPUTE_SECONDS_MAX * (1000000 / LINUX_TICK_US);
        count = wanted > 0 && wanted < count ? (uint32_t)wanted : count;
    }
    return count;
}

/* PTRACE_SYSEMU stops before any seccomp filter. A container's filter would otherwise answer some calls. */
static enum linux_stop run_until_stop(struct linux_tracee *tracee)
{
    linux_cpuid_prepare(tracee);
    tracee->pass_count = 0;
    for (uint32_t ticks = 0; ticks < linux_compute_ticks_max();) {
        int event = linux_control_resume(tracee, PTRACE_SYSEMU);
        if (event == LINUX_EVENT_CALL || event == LINUX_EVENT_ENTRY) { /* No call may pass to the host. */
            return LINUX_STOP_CALL;
        }
        if (event == LINUX_EVENT_LOST) {
            return LINUX_STOP_LOST;
        }
        bool is_fault = linux_control_is_fault(tracee, &tracee->fault);
        if (is_fault && event == SIGTRAP && tracee->fault.si_code == TRAP_HWBKPT) {
            if (linux_loop_count_pass(tracee)) {
                return LINUX_STOP_MARK;
            }
        } else if (is_fault && !linux_cpuid_maybe_answer(tracee) && !linux_breakpoint_maybe_cover(tracee)) {
            return tracee->arena->page->is_in_stub ? LINUX_STOP_CALL : LINUX_STOP_FAULT;
        }
        if (event != LINUX_TICK_SIGNAL) {
            continue;
        }
        if (sim_budget_blames(tracee->arena)) {
            return LINUX_STOP_ENDLESS;
        }
        if (tracee->resident_bytes_max != 0 && linux_resident_bytes(tracee) > tracee->resident_bytes_max) {
            return LINUX_STOP_MEMORY;
        }
        /* Searches get rarer and longer, so they cost a fixed share of an honest computation. */
        ticks++;
        uint32_t length = ticks * 32 < SPIN_LENGTH_MAX ? ticks * 32 : SPIN_LENGTH_MAX;
        if (ticks > 1 && (ticks & (ticks - 1)) == 0 && linux_spin_park(tracee, length)) {
            return LINUX_STOP_SPIN;
        }
    }
    linux_loop_identify(tracee);
    return LINUX_STOP_ENDLESS;
}

/* The stub can only return as a system call does, with the address in rcx and the flags in r11. */
static bool can_resume_in_stub(const struct linux_tracee *tracee, const struct user_regs_struct *registers)
{
    return tracee->is_in_stub && registers->rcx == registers->rip && registers->r11 == registers->eflags &&
           registers->gs_base == 0;
}

static enum linux_stop resume(struct linux_tracee *tracee, struct linux_context *context)
{
    struct linux_page *page = tracee->arena->page;
    struct linux_context *replaced = NULL;
    page->registers = context->registers;
    page->registers.orig_rax = UINT64_MAX; /* Or the host might restart the call. */
    page->predicted_count = 0;
    page->is_in_stub = false;
    page->swaps_vectors = tracee->loaded != context;
    if (!can_resume_in_stub(tracee, &context->registers)) {
        linux_control_flush(tracee);
        if (!linux_control_load(tracee, context) ||
            ptrace(PTRACE_SETREGS, tracee->pid, NULL, &page->registers) != 0) {
            return LINUX_STOP_LOST;
        }
    } else if (page->swaps_vectors) {
        linux_control_pack_vectors(tracee, context, page->new_vectors);
        replaced = tracee->loaded;
        tracee->loaded = context;
    }
    memcpy(&page->stores, &tracee->stores, offsetof(struct linux_stores, bytes) + tracee->stores.total_bytes);
    tracee->stores.count = 0;
    tracee->stores.total_bytes = 0;
    enum linux_stop stop = run_until_stop(tracee);
    if (replaced) {
        memcpy(replaced->vectors, page->old_vectors, tracee->arena->vector_bytes);
        linux_context_sanitize_vectors(replaced);
    }
    tracee->is_in_stub =
        page->is_in_stub && tracee->event == LINUX_EVENT_CALL && context->registers.gs_base == 0;
    return stop;
}

static enum linux_stop hand_out_record(struct linux_tracee *tracee, struct user_regs_struct *registers,
                                       uint32_t slot)
{
    struct linux_arena *arena = tracee->arena;
    arena->record = &arena->page->records[slot];
    arena->recorder = tracee;
    arena->page->clock_ns = arena->record->clock_ns;
    *registers = arena->record->registers;
    registers->orig_rax = registers->rax;
    registers->rip = registers->rcx;
    registers->r11 = registers->eflags;
    return LINUX_STOP_CALL;
}

bool linux_tracee_is_ahead(const struct linux_tracee *tracee)
{
    return tracee->is_ahead;
}

enum linux_stop linux_tracee_run(struct linux_tracee *tracee, struct linux_context *context, siginfo_t *fault)
{
    struct linux_arena *arena = tracee->arena;
    struct linux_page *page = arena->page;
    if (tracee->is_ahead) {
        /* The emulation has caught up with one more call, and must agree with the stub. */
        assert(tracee->loaded == context);
        assert((int64_t)context->registers.rax == arena->record->result);
    } else {
        arena->recorder = NULL;
        tracee->stop = resume(tracee, context);
        tracee->stop_clock_ns = page->clock_ns;
        tracee->record_slot = 0;
        assert(page->predicted_count <= LINUX_PREDICTION_COUNT_MAX);
    }
    tracee->is_ahead = tracee->record_slot < page->predicted_count;
    if (tracee->is_ahead || (tracee->stop == LINUX_STOP_CALL && page->is_in_stub)) {
        return hand_out_record(tracee, &context->registers, tracee->record_slot++);
    }
    arena->recorder = NULL;
    page->clock_ns = tracee->stop_clock_ns;
    *fault = tracee->fault;
    linux_control_get_registers(tracee, &context->registers);
    if (tracee->stop == LINUX_STOP_CALL && context->registers.rcx != context->registers.rip) {
        return LINUX_STOP_LOST; /* Not `syscall` but `int $0x80`, whose numbers mean other calls. */
    }
    if (tracee->stop == LINUX_STOP_CALL && arena->has_fast_path) {
        linux_patch_site(tracee, &context->registers);
    }
    return tracee->stop;
}
