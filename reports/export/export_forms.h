/* The forms behind export.h. Each has a state of its own, which begins with zeros. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_EXPORT_EXPORT_FORMS_H
#define REPORTS_EXPORT_EXPORT_FORMS_H

#include "sim/campaign/names.h"

#include <stdio.h>

struct report_form {
    const char *end; /* Of the file's name. */
    size_t state_size;
    bool needs_names;                      /* Of all members, from the first event on. */
    void (*begin)(void *state, FILE *out); /* NULL: nothing stands before the events. */
    /* `recorder` tells of the event now; `names` have learnt it. */
    void (*event)(void *state, const struct sim_event *event, const struct sim_recorder *recorder,
                  const struct campaign_names *names, FILE *out);
    /* Optional. Returns a warning about what the file cannot express, or NULL. */
    const char *(*finish)(void *state, FILE *out);
    void (*release)(void *state); /* NULL: it has no memory. */
};

extern const struct report_form report_form_csv;
extern const struct report_form report_form_edn;
extern const struct report_form report_form_raft;
extern const struct report_form report_form_shiviz;

/* An EDN string. Different bytes give different strings: a byte that is not UTF-8 becomes the
 * unpaired surrogate U+DC00 + byte. */
void report_export_quoted(struct base_bytes text, FILE *out);

#endif
