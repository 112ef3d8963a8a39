/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/slow_requests.h"

#include "sim/servers/cluster/log_entry.h"

#include <assert.h>
#include <math.h>

enum { HOUR_S = 3600, MANY_IN_LOG = 5, MANY_IN_HOUR = 10 };

#define MANY_SHARE 0.001

static void keep_longest(struct cluster_slow_requests *slow, double seconds, const char *file, uint32_t line)
{
    if (seconds > slow->longest_s) {
        slow->longest_s = seconds;
        slow->file = file;
        slow->line = line;
    }
}

void cluster_slow_requests_add(struct cluster_slow_requests *slow, int64_t time_us, double seconds,
                               const char *file, uint32_t line)
{
    assert(seconds > 0);
    slow->count++;
    slow->total_s += seconds;
    keep_longest(slow, seconds, file, line);

    if (time_us >= slow->hour_end_us) {
        slow->hour_end_us = time_us + HOUR_S * CLUSTER_LOG_SECOND;
        slow->hour_count = 0;
        slow->hour_total_s = 0;
    }
    slow->hour_count++;
    slow->hour_total_s += seconds;
    slow->has_slow_hour |= slow->hour_count >= MANY_IN_HOUR && slow->hour_total_s >= MANY_SHARE * HOUR_S;
}

void cluster_slow_requests_merge(struct cluster_slow_requests *slow,
                                 const struct cluster_slow_requests *other, bool do_overlap)
{
    keep_longest(slow, other->longest_s, other->file, other->line);
    slow->has_slow_hour |= other->has_slow_hour;
    if (!do_overlap) {
        slow->count += other->count;
        slow->total_s += other->total_s;
    } else if (other->count > slow->count) {
        slow->count = other->count;
        slow->total_s = other->total_s;
    }
}

bool cluster_slow_requests_are_many(const struct cluster_slow_requests *slow, double span_s)
{
    bool are_usual = slow->count >= MANY_IN_LOG || slow->total_s >= span_s;
    return slow->has_slow_hour || (are_usual && slow->total_s >= MANY_SHARE * fmax(span_s, HOUR_S));
}
