/* Calls a script's clients by the names of their variables. Only what people read has those names: a row's `member`, and so
 * every stored file, keeps c1, c2 and so on. Each function accepts NULL for no names. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_CLIENT_NAMES_H
#define SIM_CAMPAIGN_TIMELINE_CLIENT_NAMES_H

#include "sim/campaign/statistics/tally.h"
#include "sim/script/lines/lines.h"
#include "sim/world/diagnosis/text.h"

/* For a sentence: "client a", "the operator", or the machine's own name. */
void campaign_client_phrase(const struct script_client_names *names, uint32_t machine,
                            char out[DIAGNOSIS_NAME_BYTES]);
/* Puts those phrases into a text of Faultline's own, such as a fault's label. */
char *campaign_client_names_rewrite(const struct script_client_names *names, char *take_text);
/* A checker knows a client only as "client 3". This returns a part of its finding, for free(), with the names that the
 * failure's timeline has. Quoted strings and a script's own messages stay as they are. */
char *campaign_client_names_in_finding(const struct campaign_failure *failure, const char *words);
/* Puts the names into a list of machines, which gets the bare names. If it lists what a statement has made, it drops the clients
 * that the statement names itself. */
char *campaign_client_names_list(const struct script_client_names *names, const char *list,
                                 bool drops_variables);
/* Sets the row's `name`. */
void campaign_client_names_label(const struct script_client_names *names, struct campaign_event *row);

#endif
