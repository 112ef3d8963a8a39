/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/base/child_wait.h"

#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { CHILDREN_MAX = 4096 }; /* The time of further ones is not counted. */

volatile sig_atomic_t sim_is_waiting_for_child;

/* A slot is free while its pid is 0, which is written last, because a signal handler reads the table. */
static volatile struct {
    int pid;
    int owner; /* A forked process inherits the table, but not the children. */
    clockid_t clock;
} children[CHILDREN_MAX];
static volatile sig_atomic_t slot_count;
static volatile uint64_t ended_ns;

static uint64_t cpu_ns(int slot)
{
    struct timespec spent;
    if (children[slot].pid == 0 || clock_gettime(children[slot].clock, &spent) != 0) {
        return 0;
    }
    return (uint64_t)spent.tv_sec * 1000000000 + (uint64_t)spent.tv_nsec;
}

static int slot_of(int pid)
{
    int slot = 0;
    while (slot < slot_count && children[slot].pid != pid) {
        slot++;
    }
    return slot;
}

void sim_children_add(int pid)
{
    int slot = slot_of(0);
    clockid_t clock;
    if (slot < CHILDREN_MAX && clock_getcpuclockid(pid, &clock) == 0) {
        children[slot].clock = clock;
        children[slot].owner = getpid();
        children[slot].pid = pid;
        slot_count += slot == slot_count;
    }
}

void sim_children_remove(int pid)
{
    int slot = slot_of(pid);
    if (pid != 0 && slot < slot_count) {
        uint64_t spent_ns = cpu_ns(slot);
        children[slot].pid = 0;
        ended_ns += spent_ns;
    }
}

uint64_t sim_children_cpu_ns(void)
{
    uint64_t total_ns = ended_ns;
    for (int slot = 0; slot < slot_count; slot++) {
        total_ns += cpu_ns(slot);
    }
    return total_ns;
}

void sim_children_exit(int status)
{
    int self = getpid();
    sigset_t all;
    (void)sigfillset(&all);
    (void)sigprocmask(SIG_BLOCK, &all, NULL);
    for (int slot = 0; slot < slot_count; slot++) {
        if (children[slot].pid != 0 && children[slot].owner == self) {
            (void)kill(children[slot].pid, SIGKILL);
        }
    }
    for (int slot = 0; slot < slot_count; slot++) {
        int state = 0;
        while (children[slot].pid != 0 && children[slot].owner == self &&
               waitpid(children[slot].pid, &state, 0) > 0 && WIFSTOPPED(state)) {
        }
    }
    _exit(status);
}
