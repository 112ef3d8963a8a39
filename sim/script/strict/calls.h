/* Finds the assertions in a scenario's source, and what their names stand for. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_CALLS_H
#define SIM_SCRIPT_STRICT_CALLS_H

#include "sim/script/diagnostics/source.h"

struct script_assertion_call {
    struct script_token name;
    bool is_poll; /* eventually or always. */
    /* Parts of the source. That of a poll is empty unless its function leads straight to one `return`. */
    struct base_bytes condition;
    struct base_bytes message; /* Empty if there is none. */
    size_t end;                /* The offset after the first argument. */
};

/* Does `token` begin one? `before` precedes it, and `after` stands behind it. */
bool script_assertion_call_read(const struct script_token *before, const struct script_token *token,
                                struct script_scanner after, struct script_assertion_call *out);
/* What a function returns. Empty if it has another way to fail or to wait. */
struct base_bytes script_only_result(struct base_bytes function);
/* The rest of the line after `local name =`. Empty unless that is the only assignment to the name. */
struct base_bytes script_only_value(struct base_bytes source, struct base_bytes name);
/* The number that a local constant stands for, or else the token itself. */
struct script_token script_resolve_number(struct base_bytes source, struct script_token token);
/* Whether the name was last declared as `local name = {` or from JSON, so that it is none of the API's objects. Its
 * text is a part of `source`. */
bool script_is_own_table(struct base_bytes source, const struct script_token *name);
/* Scans one token, and all that it encloses if it opens brackets. Returns that text. */
struct base_bytes script_scan_group(struct script_scanner *scanner);
/* Searches for a sequence of tokens, which ends with NULL. "$" stands for `word`, and "?" for any token. */
bool script_source_has(struct base_bytes source, const char *const *pattern, struct base_bytes word);
/* `names` ends with NULL. */
bool script_token_is_among(const struct script_token *token, const char *const *names);

/* What an expression like `a.b:c(…)` ends with. Both are SCRIPT_TOKEN_END if it has an operator. */
struct script_suffix {
    struct script_token field;
    struct script_token method;
};
struct script_suffix script_suffix_of(struct base_bytes expression);

#endif
