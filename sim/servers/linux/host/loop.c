/* Finds an instruction that identifies a busy loop, and stops threads there.
 *
 * The stops come from the processor's debug registers. Unlike a patched instruction, they need no
 * stepping over, and work in code that a program generates or has yet to map. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <stddef.h>
#include <stdlib.h>

enum { SAMPLE_STEPS = 16384, PASSES_PER_TURN = 256, DEBUG_CONTROL = 7 };

static bool has(const struct linux_loops *loops, uint64_t address)
{
    for (uint32_t i = 0; i < loops->count; i++) {
        if (loops->addresses[i] == address) {
            return true;
        }
    }
    return false;
}

bool linux_loop_is_marked(const struct linux_tracee *tracee, uint64_t address)
{
    return has(&tracee->marked, address);
}

static bool set_debug_register(const struct linux_tracee *tracee, size_t slot, uint64_t value)
{
    size_t offset = offsetof(struct user, u_debugreg) + slot * sizeof value;
    return ptrace(PTRACE_POKEUSER, tracee->pid, (void *)offset, (void *)value) == 0;
}

bool linux_tracee_watch(struct linux_tracee *tracee, const struct linux_loops *marked)
{
    if (marked->count == tracee->marked.count && memcmp(marked->addresses, tracee->marked.addresses,
                                                        marked->count * sizeof marked->addresses[0]) == 0) {
        return true;
    }
    tracee->marked = *marked;
    uint64_t control = 0;
    bool is_set = true;
    for (uint32_t i = 0; i < marked->count; i++) {
        is_set = is_set && set_debug_register(tracee, i, marked->addresses[i]);
        control |= UINT64_C(1) << 2 * i;
    }
    return is_set && set_debug_register(tracee, DEBUG_CONTROL, control);
}

/* A predicted call ends a stretch as any other does, although it causes no stop. */
bool linux_loop_count_pass(struct linux_tracee *tracee)
{
    uint32_t stretch = tracee->arena->page->predicted_count;
    tracee->pass_count = stretch == tracee->pass_stretch ? tracee->pass_count + 1 : 1;
    tracee->pass_stretch = stretch;
    return tracee->pass_count > PASSES_PER_TURN;
}

/* The lowest of the sorted addresses that occurs at least `minimum` times; also the largest count. */
static uint64_t first_frequent(const uint64_t *addresses, size_t count, size_t minimum, size_t *most)
{
    for (size_t first = 0, end = 0; first < count; first = end) {
        while (end < count && addresses[end] == addresses[first]) {
            end++;
        }
        *most = end - first > *most ? end - first : *most;
        if (end - first >= minimum) {
            return addresses[first];
        }
    }
    return 0;
}

/* Takes the lowest frequent instruction of the outermost frame. That is the loop's own code rather than a
 * function that others call too, and it does not depend on where in the loop the sample began. */
void linux_loop_identify(struct linux_tracee *tracee)
{
    struct user_regs_struct registers = {0};
    uint64_t *addresses = sim_allocate(SAMPLE_STEPS * sizeof addresses[0]);
    uint64_t frame = 0;
    size_t count = 0;
    linux_control_get_registers(tracee, &registers);
    int steps = 0;
    do {
        count = registers.rsp > frame ? 0 : count;
        frame = registers.rsp > frame ? registers.rsp : frame;
        if (registers.rsp == frame && (count == 0 || addresses[count - 1] != registers.rip)) {
            addresses[count++] = registers.rip;
        }
    } while (++steps < SAMPLE_STEPS && linux_spin_step(tracee, &registers));
    qsort(addresses, count, sizeof addresses[0], sim_compare_u64);
    size_t most = 0;
    (void)first_frequent(addresses, count, SIZE_MAX, &most);
    tracee->loop_address = first_frequent(addresses, count, most * 2 / 5, &most);
    free(addresses);
}

uint64_t linux_tracee_loop_address(const struct linux_tracee *tracee)
{
    return tracee->loop_address;
}
