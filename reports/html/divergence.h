/* Finds where two runs of one seed diverge, for example before and after a code change. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_DIVERGENCE_H
#define REPORTS_HTML_DIVERGENCE_H

#include "sim/world/trace/trace.h"

enum { REPORT_PARTED_ROWS = 120 };

struct report_parted_row {
    uint64_t time_ns;
    uint32_t machine;
    char text[SIM_TRACE_LINE];
};

struct report_parted {
    const char *other; /* The other run's name. */
    bool has_parted;
    struct sim_trace_difference difference; /* Side 0 is this run. */
    /* The other run's next events, except messages and I/O. */
    struct report_parted_row *rows;
    size_t row_count;
};

/* Reads both traces from their current positions. The result borrows from neither; release it. */
void report_parted_find(struct report_parted *parted, struct sim_trace *own, struct sim_trace *other,
                        const char *name);
void report_parted_release(struct report_parted *parted);

#endif
