/* What a catalogue of known bugs says about a violation. It becomes the end of the violation's sentence, so
 * every report and results file has it, and the signature stays the same. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_NOTE_H
#define SIM_SCRIPT_CATALOGUE_NOTE_H

#include "sim/check/signature.h"

/* The entry of a list of known findings that accepts every match. No signature equals it. */
#define SCRIPT_KNOWN_SHIPPED "shipped"

enum { SCRIPT_BUG_NOTE_MAX = 240 };

struct script_bug {
    char id[SCRIPT_BUG_NOTE_MAX];
    char title[SCRIPT_BUG_NOTE_MAX];
    char fix[SCRIPT_BUG_NOTE_MAX]; /* "fixed in 3.7.0" */
};

/* Appends "known bug ID: TITLE (FIX)", "resembles …" or an error, and shortens the sentence if both do not fit.
 * Even with an empty note, it alters text from the system under test that would pass for one. */
void script_bug_note_add(struct check_violation *violation, const char *note);
/* "ID: TITLE (FIX)" of the bug that the run was identified as, or NULL. These two point into `sentence`. */
const char *script_bug_matched(const char *sentence);
/* The bugs that an unidentified failure resembles, or NULL. */
const char *script_bug_resembled(const char *sentence);
/* Returns false if there is no match. */
bool script_bug_read(const char *sentence, struct script_bug *out);
/* check_known_accepts, which also accepts a match if `known` has SCRIPT_KNOWN_SHIPPED. */
bool script_known_accepts(const struct check_known *known, const struct check_violation *violation,
                          const struct check_subject *subject);

#endif
