/* A finding is about the things that its operands name, whatever its checker and its words. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/damage.h"

#include "core/kv/store.h"
#include "sim/base/memory.h"
#include "sim/base/utf8.h"
#include "sim/world/options.h"

#include <assert.h>
#include <inttypes.h>
#include <lauxlib.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- reading --- */

/* An absent field is empty. The table keeps the string alive. */
static struct base_bytes bytes_in(lua_State *lua, const char *field)
{
    struct base_bytes bytes = base_bytes_of("");
    if (lua_getfield(lua, -1, field) == LUA_TSTRING) {
        bytes.data = (const uint8_t *)lua_tolstring(lua, -1, &bytes.size);
    }
    lua_pop(lua, 1);
    return bytes;
}

static const char *text_in(lua_State *lua, const char *field)
{
    return (const char *)bytes_in(lua, field).data;
}

/* The inverse of script_field_machine. Returns 0 for "". */
static uint32_t machine_named(const char *name)
{
    if (name[0] == '\0') {
        return 0;
    }

    uint32_t number = (uint32_t)strtoul(name + 1, NULL, 10);
    if (name[0] == 'a') {
        return number + SIM_MACHINES_MAX;
    }
    if (name[0] == 'c') {
        return number + SIM_MEMBERS_MAX;
    }
    return number;
}

struct script_damage script_damage_read(lua_State *lua)
{
    static const char *const scopes[] = {"key", "lease", "watch", "member", "cluster", NULL};
    struct script_damage damage = {.key = bytes_in(lua, "key"),
                                   .range_end = bytes_in(lua, "range_end"),
                                   .lease = strtoull(text_in(lua, "lease"), NULL, 16),
                                   .client = machine_named(text_in(lua, "client"))};
    const char *member = text_in(lua, "member");
    if (member[0] == 'm') {
        damage.member = machine_named(member);
    } else {
        damage.listed_id = strtoull(member, NULL, 16);
    }

    (void)lua_getfield(lua, -1, "scope");
    damage.scope = (enum script_scope)luaL_checkoption(lua, -1, NULL, scopes);
    (void)lua_getfield(lua, -2, "since_ns");
    damage.since_ns = (uint64_t)lua_tointeger(lua, -1);
    (void)lua_getfield(lua, -3, "watch");
    damage.watch = lua_tointeger(lua, -1);
    (void)lua_getfield(lua, -4, "until_restart");
    damage.ends_at_restart = lua_toboolean(lua, -1);
    lua_pop(lua, 4);
    return damage;
}

/* --- comparing with a finding --- */

static bool has_number(const struct check_finding *finding, const char *name, uint64_t number)
{
    const struct check_operand *operand = check_finding_operand(finding, name);
    return operand && (uint64_t)operand->number == number;
}

static bool is_about_key(const struct script_damage *damage, const struct check_finding *finding)
{
    /* In a watch's finding, the range is the watch's, and the key is that of one event. */
    const struct check_operand *end = check_finding_operand(finding, "range_end");
    struct base_bytes range_end = {0};
    if (end && !check_finding_operand(finding, "watch_key")) {
        range_end = end->bytes;
    }

    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        const struct check_operand *operand = &finding->operands[slot];
        bool is_key = strcmp(operand->name, "key") == 0 || strcmp(operand->name, "keys") == 0;
        if (is_key && (kv_in_range(operand->bytes, damage->key, damage->range_end) ||
                       kv_in_range(damage->key, operand->bytes, range_end))) {
            return true;
        }
    }
    return false;
}

/* Two replies that contradict each other do not show which member is wrong, so the finding is about both. */
static bool is_about_member(const struct script_damage *damage, const struct check_finding *finding)
{
    if (damage->member == 0) {
        return has_number(finding, "listed_id", damage->listed_id);
    }
    return finding->machine == damage->member || has_number(finding, "member", damage->member) ||
           has_number(finding, "other_member", damage->member) ||
           has_number(finding, "writer", damage->member);
}

bool script_damage_explains(const struct script_damage *damage, const struct check_finding *finding)
{
    if (finding->time_ns < damage->since_ns) {
        return false;
    }

    switch (damage->scope) {
    case SCRIPT_SCOPE_KEY:
        return is_about_key(damage, finding);
    case SCRIPT_SCOPE_LEASE:
        return has_number(finding, "lease", damage->lease) ||
               has_number(finding, "winner_lease", damage->lease);
    case SCRIPT_SCOPE_WATCH:
        return has_number(finding, "client", damage->client) &&
               has_number(finding, "watch", (uint64_t)damage->watch);
    case SCRIPT_SCOPE_MEMBER:
        return is_about_member(damage, finding);
    case SCRIPT_SCOPE_CLUSTER:
        break;
    }
    return true;
}

static void print_damaged(const struct script_damage *damage, char *out, size_t size)
{
    char key[80];
    switch (damage->scope) {
    case SCRIPT_SCOPE_KEY:
        (void)check_utf8_print(key, sizeof key, damage->key.data, damage->key.size);
        (void)snprintf(out, size, "the %s \"%s\"", damage->range_end.size > 0 ? "keys from" : "key", key);
        return;
    case SCRIPT_SCOPE_LEASE:
        (void)snprintf(out, size, "the lease %" PRIx64, damage->lease);
        return;
    case SCRIPT_SCOPE_WATCH:
        (void)snprintf(out, size, "watch %" PRId64 " of %c%" PRIu32, damage->watch,
                       sim_machine_letter(damage->client), (uint32_t)sim_client_number(damage->client));
        return;
    case SCRIPT_SCOPE_MEMBER:
        if (damage->member == 0) {
            (void)snprintf(out, size, "the member %" PRIx64, damage->listed_id);
        } else {
            (void)snprintf(out, size, "m%" PRIu32, damage->member);
        }
        return;
    case SCRIPT_SCOPE_CLUSTER:
        break;
    }
    (void)snprintf(out, size, "the cluster");
}

void script_damage_describe(const struct script_damage *damage, struct check_finding *finding)
{
    char text[120];
    assert(damage->since_ns <= finding->time_ns);
    print_damaged(damage, text, sizeof text);
    check_finding_bytes(finding, "damaged", CHECK_OPERAND_TEXT, base_bytes_of(text));
    check_finding_time(finding, "damaged_at", damage->since_ns);
    check_finding_hide_environment(finding);
}

/* --- lists --- */

static struct base_bytes copy_key(struct base_bytes key)
{
    uint8_t *data = sim_allocate(key.size + 1);
    if (key.size > 0) {
        memcpy(data, key.data, key.size);
    }
    return (struct base_bytes){data, key.size};
}

void script_damages_add(struct script_damages *damages, struct script_damage damage)
{
    damage.key = copy_key(damage.key);
    damage.range_end = copy_key(damage.range_end);
    damages->items = sim_resize(damages->items, (damages->count + 1) * sizeof damage);
    damages->items[damages->count++] = damage;
}

bool script_damages_include(const struct script_damages *damages, enum script_scope scope)
{
    for (size_t slot = 0; slot < damages->count; slot++) {
        if (damages->items[slot].scope == scope) {
            return true;
        }
    }
    return false;
}

void script_damages_release(struct script_damages *damages)
{
    for (size_t slot = 0; slot < damages->count; slot++) {
        free((void *)(uintptr_t)damages->items[slot].key.data);
        free((void *)(uintptr_t)damages->items[slot].range_end.data);
    }
    free(damages->items);
    *damages = (struct script_damages){0};
}
