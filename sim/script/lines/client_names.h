/* Finds the variables in which a script keeps its clients, so that a timeline can call them by those names.
 *
 * A new client is not in its variable yet. So each time that its task does something, this looks for it on that task's
 * stack, from the outermost function in, and gives up after a few tries. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LINES_CLIENT_NAMES_H
#define SIM_SCRIPT_LINES_CLIENT_NAMES_H

#include "sim/script/lines/lines.h"
#include "sim/script/state.h"

struct script_client_search {
    uint32_t count; /* Later clients keep their numbers. */
    struct script_searched_client {
        struct script_client_name name;
        uint32_t task;
        uint32_t tries_left;
    } clients[SCRIPT_CLIENT_NAMES_MAX];
    uint32_t pending_count;
};

void script_client_search_add(struct script_client_search *search, uint32_t client, uint32_t task);
/* The client is the one that makes the requests of c:add_member and the like. */
void script_client_search_add_operator(struct script_client_search *search, uint32_t client);
void script_client_search_look(struct script_client_search *search, lua_State *thread, uint32_t task);
/* Gives each client a name that no other has. */
void script_client_search_finish(const struct script_client_search *search, struct script_client_names *out);

#endif
