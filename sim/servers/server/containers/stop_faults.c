/* The program that $ANTITHESIS_STOP_FAULTS names. It asks for SECONDS without faults, and waits until the scheduler
 * has healed them. It needs neither a C library nor a shell, so that it runs in every image. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <asm/unistd.h>
#include <stddef.h>
#include <stdint.h>

enum { WRITE_ONLY = 1, HEALING_NS = 200000000 };

static long call(long number, uintptr_t first, uintptr_t second, uintptr_t third)
{
    __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(third) : "rcx", "r11", "memory");
    return number;
}

static long request(const uintptr_t *stack)
{
    static const char usage[] = "usage: $ANTITHESIS_STOP_FAULTS SECONDS\n";
    static const char head[] = "{\"faultline_stop_faults\":\"";
    static const char tail[] = "\"}\n";
    static const long pause[] = {0, HEALING_NS};
    const char *seconds = stack[0] == 2 ? (const char *)stack[2] : "";
    size_t size = 0;
    while ((seconds[size] >= '0' && seconds[size] <= '9') || seconds[size] == '.') {
        size++;
    }
    if (size == 0 || seconds[size] != '\0') {
        (void)call(__NR_write, 2, (uintptr_t)usage, sizeof usage - 1);
        return 2;
    }
    uintptr_t fd = (uintptr_t)call(__NR_open, (uintptr_t) "/dev/report", WRITE_ONLY, 0);
    (void)call(__NR_write, fd, (uintptr_t)head, sizeof head - 1);
    (void)call(__NR_write, fd, (uintptr_t)seconds, size);
    if (call(__NR_write, fd, (uintptr_t)tail, sizeof tail - 1) < 0) {
        return 1;
    }
    return call(__NR_nanosleep, (uintptr_t)pause, 0, 0) < 0;
}

void stop_faults_main(const uintptr_t *stack);

void stop_faults_main(const uintptr_t *stack)
{
    (void)call(__NR_exit_group, (uintptr_t)request(stack), 0, 0);
}

__asm__(".globl _start\n_start: mov %rsp, %rdi\ncall stop_faults_main");
