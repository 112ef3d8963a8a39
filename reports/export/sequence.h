/* The last moments of a run as a sequence diagram, in Mermaid's language: issues and
 * documents show it as a picture. Heartbeats, streams and disks are left out. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_EXPORT_SEQUENCE_H
#define REPORTS_EXPORT_SEQUENCE_H

#include "sim/trace/record.h"

#include <stdio.h>

struct report_sequence;

/* Keeps the last rows up to `until_ns`, of `groups` (enum campaign_group) and of what every
 * diagram shows: faults, roles, calls and messages. */
struct report_sequence *report_sequence_new(uint32_t groups, uint64_t until_ns);
void report_sequence_free(struct report_sequence *sequence);
/* For the run, once. */
struct sim_sink *report_sequence_sink(struct report_sequence *sequence);
void report_sequence_print(const struct report_sequence *sequence, FILE *out);

#endif
