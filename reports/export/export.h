/* A run for the tools that people have, each in the form that it reads:
 *
 *   .csv      tables: a row for each event
 *   .edn      Jepsen and its checkers: the history of the clients' operations
 *   .mmd      Mermaid: the last moments as a sequence diagram
 *   .ndjson   the trace checker of etcd's Raft (tla/ of that project)
 *   .shiviz   ShiViz: events with vector clocks */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_EXPORT_EXPORT_H
#define REPORTS_EXPORT_EXPORT_H

#include "reports/run.h"

#include <stdio.h>

struct report_export;

/* Is there a form for files of this name? */
bool report_export_knows(const char *path);
/* `run` and `path` are borrowed to the end, and `out` is the caller's. */
struct report_export *report_export_new(const struct report_run *run, const char *path, FILE *out);
/* Some forms name members before these have said who they are: they are told the same run once
 * before. NULL: this one is not. */
struct sim_sink *report_export_first(struct report_export *export);
/* For the same seed again. */
struct sim_sink *report_export_sink(struct report_export *export);
/* Completes the file. Returns a warning for the user, valid until report_export_end, or NULL. */
const char *report_export_finish(struct report_export *export);
void report_export_end(struct report_export *export);

#endif
