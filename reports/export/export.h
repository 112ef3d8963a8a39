/* Exports a run for other tools:
 *
 *   .csv      one row per event
 *   .edn      the client history, for Jepsen's checkers
 *   .mmd      the final events as a Mermaid sequence diagram
 *   .ndjson   a trace for etcd's TLA+ specification
 *   .shiviz   events with vector clocks, for ShiViz */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_EXPORT_EXPORT_H
#define REPORTS_EXPORT_EXPORT_H

#include "reports/run.h"

#include <stdio.h>

struct report_export;

/* Does the extension name a format? */
bool report_export_knows(const char *path);
/* Borrows `run`, `path` and `out` until report_export_end. */
struct report_export *report_export_new(const struct report_run *run, const char *path, FILE *out);
/* The sink for a first pass that learns all member ids, or NULL if the format needs none. */
struct sim_sink *report_export_first(struct report_export *export);
/* The sink for the pass that is exported. */
struct sim_sink *report_export_sink(struct report_export *export);
/* Completes the file. Returns a warning for the user, valid until report_export_end, or NULL. */
const char *report_export_finish(struct report_export *export);
void report_export_end(struct report_export *export);

#endif
