/* The options of replay that look inside the run. A process has one set of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_INSPECT_H
#define SIM_CMD_INSPECT_H

#include "sim/cmd/plan.h"

#define CMD_MOMENT_EXPECTED "MACHINE@TIME such as m2@9.5s, either half, m2:PID@TIME, or violation"

/* clang-format off */
#define CMD_INSPECT_OPTIONS \
    {"--at", "MACHINE@TIME", "where and when the next four options act (default: at the violation)", \
     cmd_inspect_set_moment, CMD_MOMENT_EXPECTED}, \
    {"--stacks", NULL, "print the stacks of all threads, goroutines and Java threads", cmd_inspect_add_stacks, NULL}, \
    {"--core-file", "FILE", "write a core file of the process", cmd_inspect_add_core_file, "a file name"}, \
    {"--run", "COMMAND", "run a shell command on the machine, in a copy that is discarded; repeatable", \
     cmd_inspect_add_run, "a command, at most 16 times"}, \
    {"--copy", "/PATH=FILE", "copy a file or directory from the machine; repeatable", cmd_inspect_add_copy, \
     "/PATH=FILE, at most 16 times"}, \
    {"--gdb", "MACHINE@TIME", "serve gdb from that moment, on standard input and output", cmd_inspect_set_gdb, \
     CMD_MOMENT_EXPECTED}, \
    {"--gdb-socket", "PATH", "with --gdb, wait on a new Unix socket that only you can open", \
     cmd_inspect_set_socket, "a file name"}, \
    {"--pcap", "FILE", "write the packets for Wireshark, and the TLS keys to FILE.keys", cmd_inspect_set_pcap, \
     "a file name"}, \
    {"--trap", NULL, "without --server, raise SIGTRAP before the violation or --at; faultline debug sets it", \
     cmd_inspect_set_trap, NULL}
/* clang-format on */

/* These ignore the target. */
bool cmd_inspect_set_moment(void *target, const char *value);
bool cmd_inspect_add_stacks(void *target, const char *value);
bool cmd_inspect_add_core_file(void *target, const char *value);
bool cmd_inspect_add_run(void *target, const char *value);
bool cmd_inspect_add_copy(void *target, const char *value);
bool cmd_inspect_set_gdb(void *target, const char *value);
bool cmd_inspect_set_socket(void *target, const char *value);
bool cmd_inspect_set_pcap(void *target, const char *value);
bool cmd_inspect_set_trap(void *target, const char *value);

/* Call before the target is opened, which takes longer than gdb waits. Both return false after printing an
 * error. */
bool cmd_inspect_open(const struct cmd_plan *plan, bool prints_events);
bool cmd_inspect_check(const struct campaign_plan *plan);
/* Call before each of the runs that decide and explain the verdict. Returns its observer, or NULL. `worlds`
 * may be freed. */
const struct script_observer *cmd_inspect_observe(const struct cmd_plan *plan, struct script_worlds **worlds);
/* Does the coming run stop for a debugger? It must then have no limit on its time. */
bool cmd_inspect_may_stop(void);
/* Is a further run needed? */
bool cmd_inspect_is_pending(void);
/* Returns the command's exit status. After a gdb session it exits instead. */
int cmd_inspect_close(int status);

#endif
