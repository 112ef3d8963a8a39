/* What the cause of a known bug has damaged. A later finding about that is the bug's consequence, and no other is.
 *
 * A damage is a key range, a lease, a watch, a member or the cluster, with the time at which it began. The model cannot
 * tell a second bug from the first if both affect the same thing after that time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_DAMAGE_H
#define SIM_SCRIPT_CATALOGUE_DAMAGE_H

#include "sim/check/finding/finding.h"

#include <lua.h>

enum script_scope {
    SCRIPT_SCOPE_KEY,
    SCRIPT_SCOPE_LEASE,
    SCRIPT_SCOPE_WATCH,
    SCRIPT_SCOPE_MEMBER,
    SCRIPT_SCOPE_CLUSTER
};

/* Only the fields of its scope are set. */
struct script_damage {
    enum script_scope scope;
    uint64_t since_ns;
    struct base_bytes key, range_end;
    uint64_t lease;
    uint32_t client; /* A watch's number is unique only with its client. */
    int64_t watch;
    uint32_t member;    /* 0 if the damage is to its entry in the list of members, */
    uint64_t listed_id; /* which has this id. */
    bool ends_at_restart;
};

/* Zero-initialise. Owns the keys of its items. */
struct script_damages {
    struct script_damage *items;
    size_t count;
};

/* Reads the table on top of the stack, which matching.lua has validated. The keys are borrowed from that table. */
struct script_damage script_damage_read(lua_State *lua);
/* Is the finding about the damaged thing, and no earlier than the damage? */
bool script_damage_explains(const struct script_damage *damage, const struct check_finding *finding);
/* Sets the operands `damaged` and `damaged_at`. */
void script_damage_describe(const struct script_damage *damage, struct check_finding *finding);

void script_damages_add(struct script_damages *damages, struct script_damage damage);
bool script_damages_include(const struct script_damages *damages, enum script_scope scope);
void script_damages_release(struct script_damages *damages);

#endif
