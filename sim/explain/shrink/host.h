/* The module "host" of the search, which is written in Lua: runs of scripts in worker processes, and the time limit. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_EXPLAIN_SHRINK_HOST_H
#define SIM_EXPLAIN_SHRINK_HOST_H

#include "sim/explain/shrink/shrink.h"

#include <lua.h>

struct campaign_shrink_host {
    struct campaign_shrink *shrink; /* Has the finding, and receives the counts. */
    const struct campaign_shrink_options *options;
    const struct sim_target *target;
    uint64_t began_ns;           /* The start, in real time. */
    uint64_t stop_ns;            /* No candidate of the current phase begins later, */
    bool ignores_time;           /* unless this is set. */
    size_t action_count;         /* The best plan's size, for the progress. */
    char error[SCRIPT_TEXT_MAX]; /* The first error of the search itself, which ends it; or "". */
};

/* Pushes the module. `host` must outlive the state. */
void campaign_shrink_host_push(lua_State *lua, struct campaign_shrink_host *host);
/* Like lua_call with one result. An error is a bug of ours: it sets `host->error`, and this returns false. */
bool campaign_shrink_call(struct campaign_shrink_host *host, lua_State *lua, int argument_count);

#endif
