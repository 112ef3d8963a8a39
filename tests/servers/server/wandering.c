/* Preloaded into Faultline: each time a worker pins itself, it lands on the next CPU, and notes it in the file "moves". */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* cpu_set_t */
#include <sched.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

static cpu_set_t allowed;

__attribute__((constructor)) static void look(void)
{
    (void)sched_getaffinity(0, sizeof allowed, &allowed);
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
int sched_setaffinity(pid_t pid, size_t size, const cpu_set_t *wanted)
{
    static int cpu;
    cpu_set_t next;
    (void)size;
    (void)wanted;
    do {
        cpu = (cpu + 1) % CPU_SETSIZE;
    } while (!CPU_ISSET(cpu, &allowed));
    CPU_ZERO(&next);
    CPU_SET(cpu, &next);
    long result = syscall(SYS_sched_setaffinity, pid, sizeof next, &next);
    FILE *moves = result == 0 ? fopen("moves", "ae") : NULL;
    if (moves) {
        (void)fprintf(moves, "%d\n", cpu);
        (void)fclose(moves);
    }
    return (int)result;
}
