/* Gives the events of a machine's disk their paths. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_PATHS_H
#define SIM_WORLD_DISK_PATHS_H

#include "sim/world/disk/observer.h"

struct sim_machine;

extern const struct sim_disk_narrator sim_machine_disk_narrator;

/* Appends the path of a name on the machine's disk, or on the volume that it carries. Known secrets are masked. */
void sim_append_disk_path(char *text, size_t capacity, const struct sim_machine *machine, const char *name,
                          bool is_on_volume);
/* Appends " (PATH)" or " (PATH to PATH)", if the operation has any. */
void sim_append_operation_paths(char *text, size_t capacity, const struct sim_machine *machine,
                                const struct sim_disk_done *done);

#endif
