/* Recognises the API's calls in a syntax tree. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_CALLS_H
#define SIM_SCRIPT_STRICT_CALLS_H

#include "sim/script/syntax/tree.h"

struct script_assertion_call {
    const struct script_node *name;
    bool is_poll; /* eventually or always. */
    const struct script_node *first_argument;
    /* That of a poll is NULL unless its function leads straight to one `return`. */
    const struct script_node *condition;
    const struct script_node *message; /* May be NULL. */
};

/* Is the node a call of expect, assert, eventually or always, with an argument? */
bool script_assertion_call_read(const struct script_node *node, struct script_assertion_call *out);
/* Whether the node calls that global, also after `local assert = assert`. */
bool script_calls_global(const struct script_node *node, const char *name);
/* Whether it calls a function of that global table, such as json. */
bool script_calls_library(const struct script_node *node, const char *library);
/* Whether it calls a method with one of these names, which end with NULL. */
bool script_calls_method(const struct script_node *node, const char *const *names);
/* The FUNCTION that a CALL runs, or NULL if the file's text does not show one. */
const struct script_node *script_called_function(const struct script_node *call);
/* Whether the text shows that a method has returned the value. */
bool script_is_api_result(const struct script_node *value);
/* Whether the value comes from a table constructor or from JSON, so that the API's names mean nothing in it. */
bool script_is_own_table(const struct script_node *value);

#endif
