/* Reads findings back from their sentences. This is the only module that may, and it serves three kinds of text:
 * results files from before version 0.5.0, violations from check_violate, and a user's own words.
 *
 * Those files exist, so the parsers must not change. New code builds a struct check_finding instead. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_FINDING_PROSE_H
#define SIM_CHECK_FINDING_PROSE_H

#include "sim/check/signature.h"

/* In the error of a run that is not judged, follows the reason and "; ", and precedes "CHECKER: SENTENCE". */
#define CHECK_UNCONFIRMED "unconfirmed failure: "

/* Starts the text of an error for which the scenario is not to blame. */
#define CHECK_INPUT_ERROR "input error: "
/* In a detail, before a container's own words. Such a detail comes before the likely cause, which is only inferred. */
#define CHECK_LAST_OUTPUT "; its last output: "

/* A finding without a rule, which renders as this violation. It has the catalogue's note as its `bug`. */
struct check_finding *check_prose_finding(const struct check_violation *violation);
/* The same for the unconfirmed violation in an error; NULL if it has none. */
struct check_finding *check_prose_unconfirmed(const char *error, uint64_t time_ns, uint32_t machine);
/* Whether the text has the simulated kernel's report of a busy loop. */
bool check_prose_is_spin(const char *text);

/* Something that a text names: m1, client 2, "key", lease 8b7e, entry 12, revision 5 or term 3. */
struct check_mention {
    enum check_operand_kind kind;
    char letter; /* Of a machine: m, c or a. Each kind of machine is numbered from 1. */
    uint64_t number;
    struct base_bytes key; /* Any quoted string. */
};
void check_prose_mentions(const char *text, void (*take)(void *context, struct check_mention mention),
                          void *context);

/* Rebuilds an anomaly's rule and witness. Call it for each row of its timeline, in order. */
void check_prose_anomaly_row(struct check_finding *finding, uint32_t machine, const char *row);

#endif
