/* Decides what it means that a member is down, or still starting, at the end of a run.
 *
 * A scenario that means a member to refuse its start declares that. The same goes for any member that ends by itself, if a
 * wait for all live members has then left it out. A fuzzer cannot foresee that its changes of membership will outdate a new
 * member's list of peers, so it declares nothing for such a member. The checker `survival` still examines the exit. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_FATE_H
#define SIM_WORLD_ENDING_RULES_FATE_H

#include "core/member/member.h"
#include "sim/world/ending/rules/intent.h"

struct ending_fate {
    bool has_started, is_alive, is_wiped;
    bool was_killed;
    bool has_own_peers; /* As every added member has. */
    enum member_end end;
    bool is_removed;                                 /* The removal was acknowledged. */
    bool runs_servers, has_driver, survives_crashes; /* Properties of the target. */
};

/* The scenario's part in a member's start. */
struct ending_start {
    bool is_first;
    bool has_own_peers, has_own_discovery, has_own_srv, has_own_name, has_own_url;
    bool is_held; /* The scenario delays one of its threads. */
};

/* An exit that such a wait has met. */
struct ending_exit {
    bool has_own_peers;
    bool is_awaited;
    bool follows_disk_error;
    bool has_supervisor_restarted;
    bool follows_damage; /* A fault has corrupted its files. */
    bool has_left;       /* The member has since left the cluster. */
};

enum ending_refusal { ENDING_NO_OBJECTION, ENDING_REFUSAL_INTENDED, ENDING_REFUSAL_UNEXPLAINED };
enum ending_delay {
    ENDING_DELAY_UNEXPLAINED,
    ENDING_DELAY_INTENDED,
    ENDING_DELAY_BY_SETTINGS,
    ENDING_DELAY_BY_HOLD
};

/* Whether the final healing restarts the member: a fault ended it, not a decision of its own, and it has its data. */
bool ending_comes_back(const struct ending_fate *fate);
/* Whether the final reads should have examined the member. `is_replaced`: a newer cluster has taken the place of its own. */
bool ending_is_missed(const struct ending_fate *fate, bool is_replaced);
enum ending_refusal ending_rule_on_refusal(const struct ending_fate *fate, struct ending_scenario scenario);
/* Whether it is down although no fault, request, removal or wipe has ended it. */
bool ending_has_ended_itself(const struct ending_fate *fate);
enum ending_refusal ending_rule_on_exit(struct ending_exit exit, struct ending_scenario scenario);
/* What the scenario has done to keep a starting member waiting. */
enum ending_delay ending_rule_on_delay(struct ending_start start, struct ending_scenario scenario);

#endif
