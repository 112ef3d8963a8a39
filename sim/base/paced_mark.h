/* The marks of sim/base/preemption.h that are for a machine whose threads spin between system calls. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_PACED_MARK_H
#define SIM_BASE_PACED_MARK_H

/* In place of a program. The mark's address is the machine's number. */
#define SIM_MARK_MACHINE "busy.machine"

#endif
