/* Counts the requests that one member has logged as slow, which by default are those of over 100 ms.
 *
 * A healthy member logs one now and then. They are *many* if together they fill a thousandth of the time: either five or
 * more in the whole log, which counts as at least an hour, or ten or more in one of its hours. Fewer than five
 * count if they took longer than the log covers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_SLOW_REQUESTS_H
#define SIM_SERVERS_CLUSTER_SLOW_REQUESTS_H

#include <stdbool.h>
#include <stdint.h>

/* Zero-initialise. */
struct cluster_slow_requests {
    uint64_t count;
    double total_s;
    double longest_s;
    const char *file; /* The place of the longest. */
    uint32_t line;
    int64_t hour_end_us;
    uint64_t hour_count;
    double hour_total_s;
    bool has_slow_hour;
};

/* Call in the order of their times. */
void cluster_slow_requests_add(struct cluster_slow_requests *slow, int64_t time_us, double seconds,
                               const char *file, uint32_t line);
/* Adds those of another file of the member. Files that overlap have the same requests, so the greater count applies. */
void cluster_slow_requests_merge(struct cluster_slow_requests *slow,
                                 const struct cluster_slow_requests *other, bool do_overlap);
bool cluster_slow_requests_are_many(const struct cluster_slow_requests *slow, double span_s);

#endif
