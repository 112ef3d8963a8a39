/* What the Criterion tests of this folder share. GUEST is the path of the guest program. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_SERVERS_LINUX_SUPPORT_H
#define TESTS_SERVERS_LINUX_SUPPORT_H

#include "tests/servers/linux/rig.h"

#include <criterion/criterion.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* Starts a guest case on m1 of a new rig. */
struct rig_machine *support_start(uint64_t seed, const char *line);
/* Runs until the case exits, which it must do with status 0. */
void support_finish(struct rig_machine *machine);
/* Changes into a new temporary folder; and removes it. */
void support_enter_folder(void);
void support_leave_folder(void);
void support_write(const char *path, const void *bytes, size_t size);
bool support_is_deep(void);

#endif
