/* The words that a shell offers as the value of an option, or as a topic of `help`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_COMPLETION_VALUES_H
#define SIM_CMD_COMPLETION_VALUES_H

#include "sim/campaign/options.h"

#include <stdio.h>

enum cmd_values_kind { CMD_VALUES_WORD, CMD_VALUES_WORD_OR_FILE, CMD_VALUES_COMMA_LIST };

struct cmd_values {
    enum campaign_option_id option;
    enum cmd_values_kind kind;
    void (*print)(FILE *out); /* Separates the words by blanks. None needs quotes. */
};

/* Both return NULL if there are none. */
const struct cmd_values *cmd_values_at(size_t slot);
const struct cmd_values *cmd_values_of(enum campaign_option_id option);

void cmd_values_print_topics(FILE *out);
void cmd_values_print_api_names(FILE *out);

#endif
