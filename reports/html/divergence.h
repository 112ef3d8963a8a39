/* Where a run parts from another of the same seed: before a change and after it, with a planted bug
 * and without. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_DIVERGENCE_H
#define REPORTS_HTML_DIVERGENCE_H

#include "sim/trace/trace.h"

enum { REPORT_PARTED_ROWS = 120 };

struct report_parted_row {
    uint64_t time_ns;
    uint32_t machine;
    char text[SIM_TRACE_LINE];
};

struct report_parted {
    const char *other; /* What the other one is called. */
    bool has_parted;
    struct sim_trace_difference difference; /* Side 0 is this run. */
    /* How the other one went on, without messages and disks. */
    struct report_parted_row *rows;
    size_t row_count;
};

/* Reads both from where they are. Release it afterwards; both traces may go before. */
void report_parted_find(struct report_parted *parted, struct sim_trace *own, struct sim_trace *other,
                        const char *name);
void report_parted_release(struct report_parted *parted);

#endif
