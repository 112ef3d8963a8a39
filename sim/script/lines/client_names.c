/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lines/client_names.h"

#include "sim/script/lines/stack.h"
#include "sim/script/object.h"
#include "sim/world/options.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { TRIES_MAX = 12, LEVELS_MAX = 16, LISTED_MAX = 16 };

static const char operator_name[] = "operator";

static struct script_searched_client *add(struct script_client_search *search, uint32_t client)
{
    if (search->count == SCRIPT_CLIENT_NAMES_MAX) {
        return NULL;
    }
    search->clients[search->count] = (struct script_searched_client){.name.machine = client};
    return &search->clients[search->count++];
}

void script_client_search_add(struct script_client_search *search, uint32_t client, uint32_t task)
{
    struct script_searched_client *added = add(search, client);
    if (added) {
        added->task = task;
        added->tries_left = TRIES_MAX;
        search->pending_count++;
    }
}

void script_client_search_add_operator(struct script_client_search *search, uint32_t client)
{
    for (uint32_t slot = 0; slot < search->count; slot++) {
        if (search->clients[slot].name.machine == client) {
            return;
        }
    }

    struct script_searched_client *added = add(search, client);
    if (added) {
        memcpy(added->name.text, operator_name, sizeof operator_name);
    }
}

/* --- the stack --- */

/* The value is on top of the stack. A name that is too long for a row is not used. */
static void see_client(struct script_client_search *search, lua_State *thread, const char *name)
{
    const struct script_numbered *client = script_object_at(thread, -1, &script_client_class);
    for (uint32_t slot = 0; client && slot < search->count; slot++) {
        struct script_searched_client *searched = &search->clients[slot];
        if (searched->name.machine == client->number && searched->tries_left > 0 &&
            strlen(name) < sizeof searched->name.text) {
            memcpy(searched->name.text, name, strlen(name) + 1);
            searched->name.is_variable = true;
            searched->tries_left = 0;
            search->pending_count--;
        }
    }
}

/* Pops the variable's value. Lua's own variables have names in parentheses, and m1 would pass for a member. */
static void see_variable(struct script_client_search *search, lua_State *thread, const char *name)
{
    bool is_of_machine = (name[0] == 'm' || name[0] == 'a') && name[1] >= '1' && name[1] <= '9';
    bool is_named = name[0] != '(' && name[0] != '_' && name[0] != '\0' && !is_of_machine;
    if (is_named) {
        see_client(search, thread, name);
    }

    for (int slot = 1; is_named && lua_istable(thread, -1) && slot <= LISTED_MAX; slot++) {
        char item[2 * SCRIPT_CLIENT_NAME_BYTES];
        if (lua_rawgeti(thread, -1, slot) == LUA_TUSERDATA) {
            (void)snprintf(item, sizeof item, "%.16s[%d]", name, slot);
            see_client(search, thread, item);
        }
        lua_pop(thread, 1);
    }
    lua_pop(thread, 1);
}

static void see_function(struct script_client_search *search, lua_State *thread, lua_Debug *record)
{
    const char *name = NULL;
    (void)lua_getinfo(thread, "f", record);
    for (int slot = 1; (name = lua_getupvalue(thread, -1, slot)) != NULL; slot++) {
        see_variable(search, thread, name);
    }
    lua_pop(thread, 1);

    for (int slot = 1; (name = lua_getlocal(thread, record, slot)) != NULL; slot++) {
        see_variable(search, thread, name);
    }
}

void script_client_search_look(struct script_client_search *search, lua_State *thread, uint32_t task)
{
    enum { PUSHED_MAX = 6 };
    bool is_wanted = false;
    for (uint32_t slot = 0; search->pending_count > 0 && slot < search->count; slot++) {
        is_wanted |= search->clients[slot].tries_left > 0 && search->clients[slot].task == task;
    }
    if (!is_wanted || !lua_checkstack(thread, PUSHED_MAX)) {
        return;
    }

    lua_Debug record;
    for (int level = LEVELS_MAX; level-- > 0;) {
        if (lua_getstack(thread, level, &record) == 1 && lua_getinfo(thread, "S", &record) != 0 &&
            script_own_source(thread, &record)) {
            see_function(search, thread, &record);
        }
    }

    for (uint32_t slot = 0; slot < search->count; slot++) {
        struct script_searched_client *searched = &search->clients[slot];
        if (searched->task == task && searched->tries_left > 0 && --searched->tries_left == 0) {
            search->pending_count--;
        }
    }
}

/* --- the names --- */

/* A client without a variable keeps its number if the script's author would count to the same. */
static void name_unnamed(struct script_client_names *names)
{
    uint32_t count = 0;
    for (struct script_client_name *name = names->items; name < names->items + names->count; name++) {
        count += name->is_variable || name->text[0] == '\0';
        if (name->text[0] != '\0') {
            continue;
        }

        if (count == sim_client_number(name->machine)) {
            (void)snprintf(name->text, sizeof name->text, "c%" PRIu32, count % 1000);
        } else {
            (void)snprintf(name->text, sizeof name->text, "client");
        }
    }
}

void script_client_search_finish(const struct script_client_search *search, struct script_client_names *out)
{
    struct script_client_names plain = {.count = search->count};
    for (uint32_t slot = 0; slot < search->count; slot++) {
        plain.items[slot] = search->clients[slot].name;
    }
    name_unnamed(&plain);

    *out = plain;
    for (uint32_t slot = 0; slot < plain.count; slot++) {
        uint32_t place = 0;
        uint32_t total = 0;
        for (uint32_t other = 0; other < plain.count; other++) {
            bool is_same = strcmp(plain.items[other].text, plain.items[slot].text) == 0;
            place += is_same && other <= slot;
            total += is_same;
        }

        bool is_operator =
            !plain.items[slot].is_variable && strcmp(plain.items[slot].text, operator_name) == 0;
        if (total > 1 && !is_operator) {
            (void)snprintf(out->items[slot].text, sizeof out->items[slot].text, "%.12s#%" PRIu32,
                           plain.items[slot].text, place % 100);
            out->items[slot].is_variable = false;
        }
    }
}
