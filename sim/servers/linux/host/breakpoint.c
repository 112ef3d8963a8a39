/* Breakpoints in a tracee's code. Those for coverage vanish at their first hit, and the scheduler never
 * hears of them. Lasting ones are reported as a fault. One address may have both. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { INT3 = 0xcc };

/* Returns the byte that was there. */
static uint8_t exchange_byte(const struct linux_tracee *tracee, uint64_t address, uint8_t byte)
{
    void *aligned = (void *)(address & ~UINT64_C(7));
    uint8_t word[8];
    base_store_u64(word, (uint64_t)ptrace(PTRACE_PEEKTEXT, tracee->pid, aligned, NULL));
    uint8_t old = word[address % 8];
    word[address % 8] = byte;
    (void)ptrace(PTRACE_POKETEXT, tracee->pid, aligned, (void *)base_load_u64(word));
    return old;
}

struct linux_breakpoints *linux_tracee_breakpoints(struct linux_tracee *tracee)
{
    return &tracee->breakpoints;
}

/* --- coverage --- */

/* Sites are too many for a request each, so the code between the first and the last is rewritten whole. */
bool linux_tracee_cover(struct linux_tracee *tracee, const struct linux_coverage *coverage)
{
    char path[32];
    assert(coverage->count > 0);
    uint64_t first = coverage->sites[0].address;
    size_t size = coverage->sites[coverage->count - 1].address + 1 - first;
    off_t start = (off_t)(tracee->breakpoints.bias + first);
    uint8_t *code = sim_resize(NULL, size);
    (void)snprintf(path, sizeof path, "/proc/%d/mem", tracee->pid);
    int fd = open(path, O_RDWR | O_CLOEXEC);
    bool is_done = pread(fd, code, size, start) == (ssize_t)size;
    for (uint32_t i = 0; is_done && i < coverage->count; i++) {
        coverage->sites[i].original = code[coverage->sites[i].address - first];
    }
    for (const struct linux_site *site = coverage->sites; site < coverage->sites + coverage->count; site++) {
        if (!coverage->reached[site->function]) {
            code[site->address - first] = INT3;
        }
    }
    is_done = is_done && pwrite(fd, code, size, start) == (ssize_t)size;
    tracee->breakpoints.coverage = coverage;
    free(code);
    if (fd >= 0) {
        (void)close(fd);
    }
    return is_done;
}

/* The first site at an address of the process, or NULL. */
static const struct linux_site *find_site(const struct linux_breakpoints *all, uint64_t address)
{
    const struct linux_coverage *coverage = all->coverage;
    uint32_t low = 0;
    address -= all->bias;
    for (uint32_t high = coverage ? coverage->count : 0; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (coverage->sites[middle].address < address) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return coverage && low < coverage->count && coverage->sites[low].address == address
               ? &coverage->sites[low]
               : NULL;
}

static int compare_address(const void *address, const void *breakpoint)
{
    uint64_t a = *(const uint64_t *)address;
    uint64_t b = ((const struct linux_breakpoint *)breakpoint)->address;
    return (a > b) - (a < b);
}

const struct linux_breakpoint *linux_switched_at(const struct linux_breakpoints *all, uint64_t address)
{
    const struct linux_breakpoint *found =
        all->switched ? bsearch(&address, all->switched, all->switched_count, sizeof *found, compare_address)
                      : NULL;
    return found && !found->is_off ? found : NULL;
}

const struct linux_breakpoint *linux_breakpoint_at(const struct linux_breakpoints *all, uint64_t address)
{
    for (uint32_t i = 0; i < all->count; i++) {
        if (all->lasting[i].address == address) {
            return &all->lasting[i];
        }
    }
    return linux_switched_at(all, address);
}

bool linux_breakpoint_maybe_cover(struct linux_tracee *tracee)
{
    const struct linux_coverage *coverage = tracee->breakpoints.coverage;
    struct user_regs_struct registers = {0};
    if (!coverage || tracee->fault.si_signo != SIGTRAP || tracee->fault.si_code != SI_KERNEL) {
        return false;
    }
    linux_control_get_registers(tracee, &registers);
    const struct linux_site *site = find_site(&tracee->breakpoints, --registers.rip);
    for (const struct linux_site *same = site;
         same && same < coverage->sites + coverage->count && same->address == site->address; same++) {
        coverage->reached[same->function] = true;
    }
    if (!site || site->original == INT3 || linux_breakpoint_at(&tracee->breakpoints, registers.rip)) {
        return false;
    }
    (void)exchange_byte(tracee, registers.rip, site->original);
    return ptrace(PTRACE_SETREGS, tracee->pid, NULL, &registers) == 0;
}

/* --- lasting breakpoints --- */

/* Returns the program's own byte, which a breakpoint for coverage may have replaced. */
static uint8_t insert(struct linux_tracee *tracee, uint64_t address)
{
    const struct linux_site *site = find_site(&tracee->breakpoints, address);
    uint8_t original = exchange_byte(tracee, address, INT3);
    return site && original == INT3 ? site->original : original;
}

void linux_tracee_break(struct linux_tracee *tracee, uint64_t address, uint32_t slot)
{
    struct linux_breakpoints *all = &tracee->breakpoints;
    if (linux_breakpoint_at(all, address)) {
        return;
    }
    assert(all->count < LINUX_BREAKPOINT_COUNT_MAX);
    all->lasting[all->count++] =
        (struct linux_breakpoint){.address = address, .slot = slot, .original = insert(tracee, address)};
}

void linux_tracee_switch(struct linux_tracee *tracee, struct linux_breakpoint *breakpoint, bool is_on)
{
    if (is_on && breakpoint->is_off) {
        breakpoint->original = insert(tracee, breakpoint->address);
    } else if (!is_on && !breakpoint->is_off) {
        (void)exchange_byte(tracee, breakpoint->address, breakpoint->original);
    }
    breakpoint->is_off = !is_on;
}

void linux_tracee_step_over(struct linux_tracee *tracee, struct linux_context *context,
                            const struct linux_breakpoint *breakpoint)
{
    struct user_regs_struct *registers = &context->registers;
    registers->rip = breakpoint->address;
    (void)exchange_byte(tracee, breakpoint->address, breakpoint->original);
    (void)ptrace(PTRACE_SETREGS, tracee->pid, NULL, registers);
    while (linux_control_resume(tracee, PTRACE_SINGLESTEP) == LINUX_TICK_SIGNAL) {
    }
    /* Otherwise the instruction faults or is a system call, and must run again without the breakpoint. */
    if (tracee->event == SIGTRAP) {
        linux_control_get_registers(tracee, registers);
        (void)exchange_byte(tracee, breakpoint->address, INT3);
    }
}
