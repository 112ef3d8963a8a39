/* Descriptions of disk, link and clock faults. They are shown beside an event's own text, which is part
 * of the digest and so cannot change. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_TEXT_H
#define SIM_WORLD_FAULTS_TEXT_H

#include "sim/world/disk/disk.h"
#include "sim/world/options.h"

enum { SIM_FAULT_WORDS = 240 };

/* The words of a call that has changed nothing, which timelines leave out. */
#define SIM_DISK_UNCHANGED "disk is unchanged"
/* Follows the factor in the event of a slowdown. */
#define SIM_TIMES_USUAL_COST " times its usual cost"
/* The end of the event that ends one. */
#define SIM_SLOWDOWN_ENDED " at 1.000" SIM_TIMES_USUAL_COST

bool sim_delays_are_same(const struct sim_dist *a, const struct sim_dist *b);

/* "disk starts ignoring syncs": what is different between the two. */
void sim_disk_words(const struct sim_disk_behaviour *before, const struct sim_disk_behaviour *after,
                    char out[SIM_FAULT_WORDS]);
/* "fsync 0.8 ms", "write 0.1 ms: disk full" */
void sim_disk_done_words(const struct sim_disk_done *done, char out[SIM_FAULT_WORDS]);

/* "delay 2.5 s, loss 10 %": the changed options, with the median delay; "" if none is shown. */
void sim_link_words(const struct sim_link_options *before, const struct sim_link_options *after,
                    char out[SIM_FAULT_WORDS]);

/* "clock runs 200 ppm fast", "clock is right again" */
void sim_drift_words(int64_t drift_ppm, char out[SIM_FAULT_WORDS]);
/* "wall clock jumps by -2 s" */
void sim_shift_words(const char *what, int64_t shift_ns, char out[SIM_FAULT_WORDS]);

#endif
