/* Loads an ELF program and its interpreter into an empty address space, and builds its stack. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_PROCESS_LOADER_H
#define SIM_SERVERS_LINUX_PROCESS_LOADER_H

#include "sim/servers/linux/files/files.h"
#include "sim/servers/linux/host/sanitizers.h"
#include "sim/servers/linux/process/process.h"

struct linux_object {
    struct linux_node node;
    struct linux_elf elf;
    uint64_t bias; /* Once loaded: what is added to the addresses in the file. */
};

struct linux_executable {
    struct linux_object program;
    const struct linux_credentials *credentials; /* Of the process; needed for loading. */
    struct linux_sanitizers sanitizers;
    struct linux_object interpreter; /* If the program names one. */
};

/* Reads the headers of `program.node`, and finds its interpreter on the simulated machine. Returns 0,
 * or -errno with `error` set. */
int linux_executable_read(struct linux_kernel *kernel, struct linux_executable *executable,
                          struct linux_error *error);
/* Sets the instruction and stack pointers. Both lists end with NULL. */
bool linux_executable_load(struct linux_kernel *kernel, struct linux_executable *executable,
                           const char *const *arguments, const char *const *environment,
                           struct linux_memory *memory, struct user_regs_struct *registers,
                           struct linux_error *error);

#endif
