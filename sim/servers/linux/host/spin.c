/* Leaves spin loops deterministically, without counting instructions.
 *
 * A tick interrupts a thread at an instruction that differs between runs. If the thread's
 * registers and memory then repeat, it is in a cycle that it cannot leave by itself, and the least
 * register state of that cycle is the same in every run. Otherwise it continues undisturbed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "core/base/hash.h"
#include "sim/servers/linux/host/pages.h"

enum { PUSHF_OPCODE = 0x9c, POPF_OPCODE = 0x9d, INT3_OPCODE = 0xcc };

/* Refuses instructions that would show the trap flag to the program, and marked ones, whose passes must
 * all be counted. A fault recurs by itself. */
bool linux_spin_step(struct linux_tracee *tracee, struct user_regs_struct *registers)
{
    int event;
    do {
        uint16_t code = 0;
        (void)linux_tracee_read(tracee, registers->rip, &code, sizeof code);
        uint8_t first = (uint8_t)code;
        if (code == LINUX_SYSCALL_OPCODE || first == PUSHF_OPCODE || first == POPF_OPCODE ||
            first == INT3_OPCODE || linux_loop_is_marked(tracee, registers->rip)) {
            return false;
        }
        event = linux_control_resume(tracee, PTRACE_SINGLESTEP);
        linux_control_get_registers(tracee, registers);
    } while (event == LINUX_TICK_SIGNAL);
    return event == SIGTRAP;
}

struct hasher {
    struct linux_tracee *tracee;
    uint64_t hash;
};

static void hash_page(void *context, struct base_bytes page)
{
    struct hasher *hasher = context;
    hasher->hash = base_hash_bytes(hasher->hash, page);
}

static void hash_if_writable(void *context, const struct linux_host_mapping *mapping)
{
    struct hasher *hasher = context;
    if (mapping->access[1] == 'w') {
        (void)linux_pages_read(hasher->tracee, mapping->start, mapping->end, hash_page, hasher);
    }
}

/* Hashes the vector registers and the writable memory. */
static bool hash_state(struct linux_tracee *tracee, uint64_t *hash)
{
    struct linux_context context = {0};
    linux_control_get_vectors(tracee, &context);
    struct hasher hasher = {tracee,
                            base_hash_bytes(0, (struct base_bytes){context.vectors, sizeof context.vectors})};

    int error = linux_pages_visit_mappings(tracee, hash_if_writable, &hasher);
    *hash = hasher.hash;
    return error == 0;
}

/* Steps at least once, until the registers equal `target`. Tracks the least state on the way. */
static bool step_to(struct linux_tracee *tracee, struct user_regs_struct target,
                    struct user_regs_struct *least, uint32_t length_max)
{
    struct user_regs_struct registers = {0};
    linux_control_get_registers(tracee, &registers);
    *least = registers;
    for (uint32_t i = 0; i < length_max && linux_spin_step(tracee, &registers); i++) {
        if (memcmp(&registers, least, sizeof registers) < 0) {
            *least = registers;
        }
        if (memcmp(&registers, &target, sizeof registers) == 0) {
            return true;
        }
    }
    return false;
}

bool linux_spin_park(struct linux_tracee *tracee, uint32_t length_max)
{
    struct user_regs_struct first = {0};
    struct user_regs_struct least;
    uint64_t before = 0;
    uint64_t after = 0;
    linux_control_get_registers(tracee, &first);
    /* The first turn is cheap, and rules out most computations. */
    return linux_spin_step(tracee, &first) && step_to(tracee, first, &least, length_max) &&
           hash_state(tracee, &before) && step_to(tracee, first, &least, length_max) &&
           hash_state(tracee, &after) && before == after && step_to(tracee, least, &first, length_max);
}
