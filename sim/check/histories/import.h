/* Recorded client histories, from the texts that testers leave to the calls that are
 * judged. README.md says what they look like.
 *
 * An ok or fail event answers the open call of its process; a fail says that it had no
 * effect, and nothing of what a cas found; info leaves the outcome open for ever, and so
 * does the end of the history. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_IMPORT_H
#define SIM_CHECK_HISTORIES_IMPORT_H

#include "sim/check/histories/linear.h"
#include "sim/check/histories/revisions.h"

/* The text that is read; `error` says what was found and what was expected. */
struct check_text {
    const char *bytes;
    size_t size;
    uint32_t line; /* Of the error, from 1. */
    char error[160];
};

enum check_model { CHECK_MODEL_KV, CHECK_MODEL_CAS_REGISTER, CHECK_MODEL_ETCD };

struct check_import {
    struct check_text *texts; /* Of one run. */
    uint32_t text_count;
    enum check_model model;
    const char *initial;    /* What each register begins with, as a value; NULL: as the texts say, or
                          * with nothing. */
    struct base_bytes told; /* Found: what they say, if anything. */
    uint32_t wrong;         /* After a refusal, the text that it is about. */
    bool is_tupled;         /* Found: values are pairs of a key and the value proper, */
    bool is_versioned;      /* and that is a pair of a version and the value. */
    bool is_untyped; /* Compare values as text. Set it for CSV; logs and appends set it by themselves. */
};

/* Fill a recording from the texts. false: `error` at `line` of the wrong one; texts
 * without a single event are refused as well, for nothing in them was judged. With the
 * etcd model, `revised` is filled instead. */
bool check_import_texts(struct check_import *import, struct check_recording *recording,
                        struct check_revisions *revised);
/* The same for one text. */
bool check_import(struct check_text *text, enum check_model model, struct check_recording *recording,
                  struct check_revisions *revised);

#endif
