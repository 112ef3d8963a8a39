/* The catalogued bugs that affect one version of a system, as reports list them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_BUGS_H
#define SIM_SCRIPT_CATALOGUE_BUGS_H

#include <stddef.h>
#include <stdint.h>

struct script_listed_bug {
    char *id;
    char *title;
    char *fix;     /* "fixed in 3.7.0" */
    char *link;    /* "" if it has none. */
    char **claims; /* Those that it breaks. */
    size_t claim_count;
    uint64_t
        checkers; /* Bits of those that it can trip, or 0 if it has scopes. Results files do not keep them. */
};

struct script_bugs {
    struct script_listed_bug *items;
    size_t count;
};

/* Copies the texts. The result is valid until the next call. */
struct script_listed_bug *script_bugs_add(struct script_bugs *bugs, const char *id, const char *title,
                                          const char *fix, const char *link);
void script_bug_add_claim(struct script_listed_bug *bug, const char *claim);
/* The first bug from `*slot` on that breaks the claim, or NULL. Moves `*slot` past it. `bugs` may be NULL. */
const struct script_listed_bug *script_bugs_next(const struct script_bugs *bugs, const char *claim,
                                                 size_t *slot);
void script_bugs_release(struct script_bugs *bugs);

#endif
