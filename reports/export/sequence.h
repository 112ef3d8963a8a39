/* A run's final events as a Mermaid sequence diagram, without heartbeats, streams and disk events. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_EXPORT_SEQUENCE_H
#define REPORTS_EXPORT_SEQUENCE_H

#include "sim/world/trace/record.h"

#include <stdio.h>

struct report_sequence;

/* Keeps the last faults, role changes, calls, messages and events of `groups` (enum campaign_group) up to
 * `until_ns`. */
struct report_sequence *report_sequence_new(uint32_t groups, uint64_t until_ns);
void report_sequence_free(struct report_sequence *sequence);
/* The sink for a single run. */
struct sim_sink *report_sequence_sink(struct report_sequence *sequence);
void report_sequence_print(const struct report_sequence *sequence, FILE *out);

#endif
