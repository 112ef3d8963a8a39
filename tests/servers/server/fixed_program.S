/* A whole ELF file, so that its bytes depend on no compiler, linker or library. It writes to its disk and to the first
 * member in a loop, with a second process, and prints what each call returns. digests.sh has its digests. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <asm/unistd.h>

#define BASE 0x400000
#define AT(label) (BASE + label - start)

/* Arguments are constants or registers. */
.macro try number, a=$0, b=$0, c=$0, d=$0, e=$0, f=$0
    mov \a, %rdi; mov \b, %rsi; mov \c, %rdx; mov \d, %r10; mov \e, %r8; mov \f, %r9
    mov $\number, %eax
    call call_and_print
.endm

start:
    .ascii "\177ELF"; .byte 2, 1, 1; .zero 9
    .short 2, 62; .long 1 /* An executable for x86-64. */
    .quad AT(main), segment - start, 0; .long 0; .short 64, 56, 1, 0, 0, 0
segment:
    .long 1, 7; .quad 0, BASE, BASE, end - start, end - start, 4096

result:  .zero 8
buffer:  .zero 512
nap:     .quad 0, 40000000
first:   .short 2; .byte 0, 80, 10, 0, 0, 2; .zero 8
any:     .short 2; .byte 0, 80; .zero 12
draft:   .asciz "/data/draft"
final:   .asciz "/data/final"

/* Also prints the buffer, which many calls fill. */
call_and_print:
    syscall
    mov %rax, AT(result)
    mov $1, %edi; mov $AT(result), %esi; mov $nap - result, %edx; mov $__NR_write, %eax
    syscall
    mov AT(result), %rax
    ret

main:
    mov %rsp, AT(buffer)
    rdtsc
    mov %eax, AT(buffer) + 8
    try __NR_getpid
    try __NR_uname, $AT(buffer)
    try __NR_sysinfo, $AT(buffer)
    try __NR_sched_getaffinity, $0, $128, $AT(buffer)
    try __NR_mmap, $0, $8192, $3, $0x22, $-1
    try __NR_fork
    test %rax, %rax
    jz work

    try __NR_socket, $2, $1
    mov %rax, %r12
    try __NR_bind, %r12, $AT(any), $16
    try __NR_listen, %r12, $8
serve:
    try __NR_accept, %r12
    mov %rax, %r13
    try __NR_read, %r13, $AT(buffer), $64
    try __NR_close, %r13
    jmp serve

work:
    try __NR_open, $AT(final)
    mov %rax, %r12
    try __NR_fstat, %r12, $AT(buffer)
    try __NR_read, %r12, $AT(buffer), $512
    try __NR_close, %r12
    try __NR_getrandom, $AT(buffer), $32
    try __NR_clock_gettime, $0, $AT(buffer)
    try __NR_open, $AT(draft), $0101, $0600
    mov %rax, %r12
    try __NR_write, %r12, $AT(buffer), $512
    try __NR_fsync, %r12
    try __NR_close, %r12
    try __NR_rename, $AT(draft), $AT(final)
    try __NR_socket, $2, $1
    mov %rax, %r12
    try __NR_connect, %r12, $AT(first), $16
    try __NR_sendto, %r12, $AT(buffer), $64, $0x4000 /* MSG_NOSIGNAL */
    try __NR_close, %r12
    try __NR_nanosleep, $AT(nap)
    jmp work
end:
