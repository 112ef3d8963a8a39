/* A program that the host has, but that the simulation may not run, is an unsupported request. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_PROCESS_REFUSED_H
#define SIM_SERVERS_LINUX_PROCESS_REFUSED_H

#include <stdbool.h>
#include <stdint.h>

struct linux_kernel;

enum { LINUX_PROGRAM_NAME_BYTES = 64 };

/* Is this request of linux_kernel_unsupported such a one? If so, sets the program's name, without its folder. */
bool linux_is_refused_program(const char *request, char name[LINUX_PROGRAM_NAME_BYTES]);
/* Was the request in this slot of linux_kernel_unsupported a command of a shell script? A probe is none, as when a
 * runtime looks for `uname`; see script_commands.c. */
bool linux_kernel_is_script_command(const struct linux_kernel *kernel, uint32_t slot);

#endif
