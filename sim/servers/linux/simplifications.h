/* Records the calls that succeed, but do less than on Linux. A report names them if a test fails in every seed.
 *
 * Runtimes and test runners touch the common ones all the time, so those change no verdict. A rare one is a use that
 * gets another answer than on Linux, such as timing code that takes no time here. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_SIMPLIFICATIONS_H
#define SIM_SERVERS_LINUX_SIMPLIFICATIONS_H

struct linux_kernel;
struct linux_process;
struct linux_thread;

enum linux_simplification {
#define LINUX_SIMPLIFICATION(id, ...) LINUX_SIMPLE_##id,
#include "sim/servers/linux/simplifications.def"
    LINUX_SIMPLIFICATION_COUNT
};

void linux_simplifications_add(struct linux_kernel *kernel, enum linux_simplification simplification);
/* Call before the handler. */
void linux_simplifications_see_call(const struct linux_thread *thread);
void linux_simplifications_see_end(const struct linux_process *process);

#endif
