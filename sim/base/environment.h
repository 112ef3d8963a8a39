/* Keeps the values that a command takes from its environment out of what it prints and stores.
 *
 * Options record such a variable as a pin, NAME@HASH, which shows whether the value has changed. Programs get the real
 * value and may repeat it, so text from a run is filtered on its way to a report: each value becomes ${NAME}.
 *
 * Like the environment, the list of values belongs to the process. It is complete before the first run, and workers
 * inherit it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_ENVIRONMENT_H
#define SIM_BASE_ENVIRONMENT_H

#include "core/base/bytes.h"

#include <stdbool.h>
#include <stddef.h>

/* A setting is a value of --env: NAME=VALUE, a pin, or NAME for a variable that is unset. */
size_t sim_setting_name_size(const char *setting);
bool sim_setting_is_pin(const char *setting);
/* Returns the pin of NAME=VALUE, or a copy of any other setting. The caller frees it. */
char *sim_setting_pin(const char *setting);

/* Adds a copy of the value to the list, and of a long one also its hexadecimal and base64 forms. */
void sim_environment_add(const char *name, struct base_bytes value);
bool sim_environment_is_used(void);

enum sim_hiding {
    SIM_HIDE_LONG, /* Values of 6 bytes or more. A program prints shorter ones, such as "1" or "error", by chance. */
    SIM_HIDE_HEAD, /* The same, in the first bytes of a longer text, which end without an ellipsis. */
    SIM_HIDE_ALL   /* Also the others, as whole words: for text into which Faultline itself has put values. */
};

/* Returns the filtered text with a zero byte after it, which the caller frees; or NULL if it has no value. `text` is
 * updated to refer to the result. */
char *sim_environment_hide(struct base_bytes *text, enum sim_hiding hiding);
/* The same in place. What no longer fits is cut. */
void sim_environment_hide_in(char *text, size_t capacity, enum sim_hiding hiding);

#endif
