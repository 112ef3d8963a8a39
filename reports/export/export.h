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
#include "sim/campaign/names.h"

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

/* The formats behind export.h. Each has its own zero-initialised state. */
struct report_form {
    const char *end; /* The file extension. */
    size_t state_size;
    bool needs_names;                      /* Needs all member ids in advance. */
    void (*begin)(void *state, FILE *out); /* Optional: writes a header. */
    /* `recorder` and `names` already reflect the event. */
    void (*event)(void *state, const struct sim_event *event, const struct sim_recorder *recorder,
                  const struct campaign_names *names, FILE *out);
    void (*attempt)(void *state, const struct sim_attempt *attempt); /* Optional. */
    /* Optional. Returns a warning about what the file cannot express, or NULL. */
    const char *(*finish)(void *state, FILE *out);
    void (*release)(void *state); /* Optional. */
};

extern const struct report_form report_form_csv;
extern const struct report_form report_form_edn;
extern const struct report_form report_form_raft;
extern const struct report_form report_form_shiviz;

/* An EDN string. Different bytes give different strings: a byte that is not UTF-8 becomes the
 * unpaired surrogate U+DC00 + byte. */
void report_export_quoted(struct base_bytes text, FILE *out);

#endif
