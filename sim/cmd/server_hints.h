/* Tells a wrong driver from a wrong server when a check of `faultline server` fails, by the requests of that run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_SERVER_HINTS_H
#define SIM_CMD_SERVER_HINTS_H

#include "sim/script/script.h"
#include "sim/servers/server/machine/arguments.h"
#include "sim/servers/server/server.h"

/* Zero-initialise. */
struct cmd_attempts {
    struct server_attempt *items;
    uint32_t count, capacity;
    struct server_arguments texts;
    bool has_found_value; /* In any run so far, which shows that put and get work. */
};

void cmd_attempts_add(struct cmd_attempts *attempts, const struct server_attempt *attempt);
/* Frees the attempts of a run. */
void cmd_attempts_reset(struct cmd_attempts *attempts);

/* Prints the request and reply that failed, if any did, and a hint unless the finding has a likely cause. */
void cmd_server_print_hint(const struct cmd_attempts *attempts, const struct script_outcome *outcome,
                           const char *check_note);

#endif
