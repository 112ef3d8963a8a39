/* The x86-64 signal frame, and the alternate stack. Frames stay out of the digest: they hold
 * registers whose content means nothing to the program. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <ucontext.h>

enum { RED_ZONE_BYTES = 128, STACK_BYTES_MIN = 2048, FLAG_DIRECTION = 1 << 10, FLAGS_RESTORED = 0xcd5 };

#define AUTODISARM (UINT32_C(1) << 31) /* SS_AUTODISARM, which the C library does not define. */

/* stack_t with its padding spelled out. */
struct stack {
    uint64_t base;
    uint32_t flags;
    uint32_t padding;
    uint64_t size;
};

struct frame {
    uint64_t return_address;
    uint64_t flags; /* The kernel's ucontext starts here. */
    uint64_t link;
    struct stack stack;
    uint64_t registers[NGREG];
    uint64_t vectors_address;
    uint64_t reserved[8];
    uint64_t mask;
    siginfo_t info;
    uint8_t vectors[LINUX_VECTOR_BYTES];
};

static_assert(offsetof(struct frame, mask) - 8 == offsetof(ucontext_t, uc_sigmask), "the layout of ucontext");
static_assert(offsetof(struct frame, vectors) % 16 == 8, "a handler starts as if it had been called");

static unsigned long long *register_at(struct user_regs_struct *r, int slot)
{
    unsigned long long *in_frame_order[] = {&r->r8,  &r->r9,  &r->r10, &r->r11, &r->r12, &r->r13,
                                            &r->r14, &r->r15, &r->rdi, &r->rsi, &r->rbp, &r->rbx,
                                            &r->rdx, &r->rax, &r->rcx, &r->rsp, &r->rip};
    return in_frame_order[slot];
}

static struct stack alternate_stack(const struct linux_thread *thread)
{
    uint64_t pointer = thread->context.registers.rsp;
    bool is_on =
        pointer > thread->alternate_stack && pointer - thread->alternate_stack <= thread->alternate_size;
    uint32_t flags = thread->alternate_size == 0 ? SS_DISABLE
                     : thread->disarms_stack     ? AUTODISARM
                     : is_on                     ? SS_ONSTACK
                                                 : 0;
    return (struct stack){.base = thread->alternate_stack, .flags = flags, .size = thread->alternate_size};
}

bool linux_signal_push_frame(struct linux_thread *thread, const struct linux_action *action,
                             const siginfo_t *info)
{
    struct user_regs_struct *registers = &thread->context.registers;
    struct frame frame = {.return_address = action->restorer,
                          .stack = alternate_stack(thread),
                          .mask = thread->has_saved_mask ? thread->saved_mask : thread->mask};
    memcpy(&frame.info, info, sizeof *info);
    thread->has_saved_mask = false;
    bool switches = (action->flags & SA_ONSTACK) && (frame.stack.flags & ~AUTODISARM) == 0;
    thread->alternate_size = frame.stack.flags == AUTODISARM ? 0 : thread->alternate_size;
    uint64_t top = switches ? frame.stack.base + frame.stack.size : registers->rsp - RED_ZONE_BYTES;
    frame.vectors_address = (top - LINUX_VECTOR_BYTES) & ~UINT64_C(63);
    uint64_t address = frame.vectors_address - offsetof(struct frame, vectors);
    if ((switches || frame.stack.flags == SS_ONSTACK) && address < frame.stack.base) {
        return false;
    }
    for (int i = 0; i <= REG_RIP; i++) {
        frame.registers[i] = *register_at(registers, i);
    }
    frame.registers[REG_EFL] = registers->eflags;
    frame.registers[REG_CSGSFS] = registers->cs;
    frame.registers[REG_CR2] = info->si_signo == SIGSEGV ? (uintptr_t)info->si_addr : 0;
    linux_tracee_unload(linux_tracee_of(thread), &thread->context);
    memcpy(frame.vectors, thread->context.vectors, sizeof frame.vectors);
    linux_context_reset_vectors(&thread->context);
    registers->rip = action->handler;
    registers->rsp = address;
    registers->rdi = (uint32_t)info->si_signo;
    registers->rsi = address + offsetof(struct frame, info);
    registers->rdx = address + offsetof(struct frame, flags);
    registers->rax = 0;
    registers->eflags &= ~(uint64_t)FLAG_DIRECTION;
    return linux_tracee_write(linux_tracee_of(thread), address, &frame, sizeof frame) == sizeof frame;
}

int64_t linux_sys_rt_sigreturn(struct linux_thread *thread)
{
    struct user_regs_struct *registers = &thread->context.registers;
    struct frame frame;
    if (linux_tracee_read(linux_tracee_of(thread), registers->rsp - 8, &frame, sizeof frame) !=
        sizeof frame) {
        linux_process_end(thread->process, SIGSEGV);
        return LINUX_NO_RESULT;
    }
    for (int i = 0; i <= REG_RIP; i++) {
        *register_at(registers, i) = frame.registers[i];
    }
    registers->eflags =
        (registers->eflags & ~(uint64_t)FLAGS_RESTORED) | (frame.registers[REG_EFL] & FLAGS_RESTORED);
    linux_tracee_unload(linux_tracee_of(thread), &thread->context);
    memcpy(thread->context.vectors, frame.vectors, sizeof frame.vectors);
    linux_context_sanitize_vectors(&thread->context);
    linux_signal_set_mask(thread, frame.mask);
    if (frame.stack.flags == AUTODISARM) {
        thread->alternate_stack = frame.stack.base;
        thread->alternate_size = frame.stack.size;
        thread->disarms_stack = true;
    }
    return LINUX_NO_RESULT;
}

int64_t linux_sys_sigaltstack(struct linux_thread *thread)
{
    struct stack old = alternate_stack(thread);
    if (thread->arg[0].u64 != 0) {
        struct stack stack;
        if (linux_copy_struct(thread, thread->arg[0].u64, &stack, sizeof stack) < 0) {
            return -EFAULT;
        }
        bool disarms = stack.flags & AUTODISARM;
        stack.flags &= ~AUTODISARM;
        if (old.flags == SS_ONSTACK || stack.flags > SS_DISABLE) {
            return old.flags == SS_ONSTACK ? -EPERM : -EINVAL;
        }
        if (stack.flags != SS_DISABLE && stack.size < STACK_BYTES_MIN) {
            return -ENOMEM;
        }
        thread->disarms_stack = disarms;
        thread->alternate_stack = stack.flags == SS_DISABLE ? 0 : stack.base;
        thread->alternate_size = stack.flags == SS_DISABLE ? 0 : stack.size;
    }
    return linux_copy_out_optional(thread, thread->arg[1].u64, &old, sizeof old);
}
