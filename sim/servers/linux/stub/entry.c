/* Where a patched system call site jumps to. The thread's registers go to the page. If the result
 * cannot be predicted, a system call without effect stops the process; the supervisor then leaves
 * the registers of the next thread in the page, and needs no ptrace request for them.
 *
 * The program's stack is never touched. The stub's own stack holds nothing during a stop, since
 * other processes of the machine use it too. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/stub/page.h"

#include <stddef.h>

#define FIELD(name) [name] "i"(offsetof(struct linux_page, name))
#define REGISTER(name) [name] "i"(offsetof(struct linux_page, registers.name)),
#define SAVE(name) "mov %%" #name ", %c[" #name "](%%r11)\n"
#define LOAD(name) "mov %c[" #name "](%%r11), %%" #name "\n"
/* clang-format off */
#define EACH(X) X(rax) X(rbx) X(rcx) X(rdx) X(rsi) X(rdi) X(rbp) X(r8) X(r9) X(r10) X(r12) X(r13) X(r14) X(r15) X(rsp)

/* Only a container: asm at file scope cannot have operands. On entry, rcx is the return address. */
__attribute__((used)) static void define_entry(void)
{
    __asm__ volatile(
        ".globl linux_stub_entry\n"
        "linux_stub_entry:\n"
        "movabs %[page], %%r11\n"
        EACH(SAVE)
        "lea %c[stack_top](%%r11), %%rsp\n"
        "pushfq\n"
        "popq %c[eflags](%%r11)\n"
        "cld\n"
        "rdfsbase %%rax\n"
        "mov %%rax, %c[fs_base](%%r11)\n"
        "movb $1, %c[is_in_stub](%%r11)\n"
        "mov %%r11, %%rdi\n"
        "mov %%r11, %%rbx\n"
        "call linux_stub_predict\n"
        "test %%al, %%al\n"
        "jnz 1f\n"

        "mov $39, %%eax\n" /* getpid */
        "syscall\n"
        "mov %%rbx, %%rdi\n"
        "call linux_stub_store\n"
        "mov %c[fs_base](%%rbx), %%rax\n"
        "wrfsbase %%rax\n"
        "cmpb $0, %c[swaps_vectors](%%rbx)\n"
        "je 1f\n"
        "mov %[features], %%eax\n"
        "xor %%edx, %%edx\n"
        "xsave64 %c[old_vectors](%%rbx)\n"
        "xrstor64 %c[new_vectors](%%rbx)\n"

        "1: mov %%rbx, %%r11\n"
        "movb $0, %c[is_in_stub](%%r11)\n"
        "pushq %c[eflags](%%r11)\n"
        "popfq\n"
        EACH(LOAD)
        "mov %c[eflags](%%r11), %%r11\n"
        "jmp *%%rcx\n"
        :
        : EACH(REGISTER) REGISTER(eflags) REGISTER(fs_base) FIELD(is_in_stub), FIELD(swaps_vectors),
          FIELD(old_vectors), FIELD(new_vectors), [page] "i"(LINUX_PAGE_ADDRESS),
          [stack_top] "i"(LINUX_PAGE_BYTES), [features] "i"(LINUX_VECTOR_FEATURES));
}
/* clang-format on */
