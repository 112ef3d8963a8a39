/* What the stalls of a disk have really done. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_DISK_STALL_H
#define SIM_DISK_STALL_H

#include "sim/disk/disk.h"

/* Has any operation had to wait for a stall since the last reset? */
bool sim_disk_has_stalled_operation(const struct sim_disk *disk);
/* When the oldest unanswered operation was asked; UINT64_MAX if there is none. */
uint64_t sim_disk_waiting_since(const struct sim_disk *disk);

#endif
