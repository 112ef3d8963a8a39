/* The formats behind export.h. Each has its own zero-initialised state. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_EXPORT_EXPORT_FORMS_H
#define REPORTS_EXPORT_EXPORT_FORMS_H

#include "sim/campaign/names.h"

#include <stdio.h>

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
