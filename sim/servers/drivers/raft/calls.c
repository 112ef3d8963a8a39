/* Passes clients' attempts to Raft's rules, and finds those that a finding's witness has. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/state.h"

#include "core/base/hash.h"
#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"

#include <stdlib.h>

enum { CALLS_MAX = 1 << 17 };
#define KEY_COUNT(calls) (sizeof(calls)->recent_keys / sizeof(calls)->recent_keys[0])

struct driver_calls *driver_calls_new(bool has_plain_values)
{
    struct driver_calls *calls = sim_allocate(sizeof *calls);
    calls->writes = driver_writes_new(has_plain_values);
    return calls;
}

void driver_calls_free(struct driver_calls *calls)
{
    driver_writes_free(calls->writes);
    free(calls->items);
    free(calls);
}

struct driver_attempt *driver_attempt_of(const struct driver_calls *calls, uint64_t id)
{
    if (id == 0 || id > calls->count || id + CALLS_MAX <= calls->count) {
        return NULL;
    }
    return &calls->items[(id - 1) % CALLS_MAX];
}

bool driver_calls_name_route(const struct driver_calls *calls, const char *route)
{
    const char *last_part = strrchr(route, '/');
    for (size_t slot = 0; last_part && last_part[1] != '\0' && slot < KEY_COUNT(calls); slot++) {
        if (strcmp(last_part + 1, calls->recent_keys[slot]) == 0) {
            return true;
        }
    }
    return false;
}

/* --- attempts --- */

static struct base_bytes optional_bytes(lua_State *lua, int index)
{
    if (lua_type(lua, index) != LUA_TSTRING) {
        return base_bytes_of("");
    }
    return driver_bytes(lua, index);
}

static struct driver_attempt *add_attempt(struct driver_calls *calls, struct base_bytes key)
{
    if (calls->count < CALLS_MAX) {
        calls->items =
            sim_grow(calls->items, &calls->capacity, (uint32_t)calls->count + 1, sizeof *calls->items);
    }
    (void)server_printable(key, calls->recent_keys[calls->count % KEY_COUNT(calls)],
                           sizeof calls->recent_keys[0]);

    struct driver_attempt *attempt = driver_attempt_of(calls, ++calls->count);
    *attempt = (struct driver_attempt){.shown = {.id = calls->count}, .key_hash = base_hash_bytes(0, key)};
    driver_quote(key, attempt->shown.key);
    return attempt;
}

/* The member may not have started, so the stamp has no clock and no incarnation yet. */
int driver_begin_call(lua_State *lua)
{
    struct driver_run *run = driver_context(lua);
    const char *name = luaL_checkstring(lua, 2);
    const struct base_bytes key = optional_bytes(lua, 3);
    const struct base_bytes value = optional_bytes(lua, 4);
    struct driver_recording *recording = driver_raft_recording(run);
    if (recording) {
        driver_recording_add_value(recording, value);
    }
    if (!run->observer) {
        return 0;
    }

    struct driver_calls *calls = run->observer->calls;
    struct driver_attempt *attempt = add_attempt(calls, key);
    attempt->shown.began = check_shown_now(driver_rules_of(run->observer));
    attempt->shown.may_be_stale =
        strcmp(name, "get_own") == 0 || !(run->file->table.guarantees & CHECK_BIT(HISTORY));
    attempt->made_ns = (uint64_t)(luaL_checknumber(lua, 1) * 1e9 + 0.5);
    attempt->client = run->current->node->machine->number;
    attempt->is_read = sim_starts_with(name, "get");

    driver_writes_see_operand(calls->writes, key);
    driver_writes_see_operand(calls->writes, optional_bytes(lua, 5));
    if (lua_type(lua, 4) == LUA_TSTRING) {
        attempt->write = driver_writes_begin(calls->writes, key, value, run->cluster_count);
    }
    if (attempt->write && attempt->write->shown.first_moment == 0) {
        check_shown_requested(driver_rules_of(run->observer), &attempt->write->shown);
    }
    lua_pushinteger(lua, (lua_Integer)attempt->shown.id);
    return 1;
}

void driver_raft_see_encoding(struct driver_run *run, struct base_bytes value, struct base_bytes sent_value)
{
    struct driver_recording *recording = driver_raft_recording(run);
    if (recording) {
        driver_recording_add_value(recording, sent_value);
    }
    if (run->observer) {
        driver_writes_see_encoding(run->observer->calls->writes, value, sent_value);
    }
}

/* Returns NULL unless the member has sent the client anything during the attempt. */
static const struct driver_answer *find_answer(const struct driver_observer *observer, uint32_t member,
                                               const struct driver_attempt *attempt)
{
    const struct driver_answer *answer =
        &observer->members[member].answers[attempt->client % DRIVER_ANSWERS_MAX];
    if (answer->client != attempt->client || answer->time_ns < attempt->shown.began.time_ns) {
        return NULL;
    }
    return answer;
}

/* A driver's function may go on to another member by itself. */
static bool has_later_answer(const struct driver_observer *observer, uint32_t member,
                             const struct driver_attempt *attempt)
{
    const struct driver_answer *own = find_answer(observer, member, attempt);
    for (uint32_t other = 1; other <= observer->run->world->member_count; other++) {
        const struct driver_answer *answer = find_answer(observer, other, attempt);
        if (other != member && answer && answer->time_ns >= own->time_ns) {
            return true;
        }
    }
    return false;
}

/* Returns false if it is not certain that this member has answered. */
static bool stamp_answer(const struct driver_observer *observer, uint32_t member, bool is_direct,
                         struct driver_attempt *attempt)
{
    const struct driver_answer *answer = find_answer(observer, member, attempt);
    if (!answer || (!is_direct && has_later_answer(observer, member, attempt))) {
        return false;
    }

    struct check_shown_call *call = &attempt->shown;
    call->member = member;
    call->answered = driver_stamp(observer, member);
    call->answered.time_ns = answer->time_ns;
    call->answered.event = answer->event;
    if (observer->members[member].started_moment < call->began.moment) {
        call->began.incarnation = call->answered.incarnation;
    }
    return true;
}

static void check_success(const struct driver_observer *observer, const struct driver_attempt *attempt)
{
    const struct check_shown_write *write = NULL;
    if (attempt->write) {
        write = &attempt->write->shown;
    }

    if (attempt->is_read) {
        check_shown_read(driver_rules_of(observer), &attempt->shown, write);
    } else if (write) {
        check_shown_wrote(driver_rules_of(observer), &attempt->shown, write);
    }
}

int driver_end_call(lua_State *lua)
{
    enum { OK, NO_EFFECT, UNKNOWN };
    static const char *const outcomes[] = {
        [OK] = "ok", [NO_EFFECT] = "no effect", [UNKNOWN] = "unknown", NULL};
    const struct driver_run *run = driver_context(lua);
    const struct driver_observer *observer = run->observer;
    struct driver_attempt *attempt = driver_attempt_of(observer->calls, (uint64_t)luaL_checkinteger(lua, 1));
    int outcome = luaL_checkoption(lua, 3, NULL, outcomes);
    if (!attempt) {
        return 0;
    }

    attempt->ended_ns = run->world->now_ns;
    if (outcome == NO_EFFECT && attempt->write) {
        attempt->write->shown.attempt_count--;
    }
    /* A swap whose comparison fails returns false. */
    const struct base_bytes key = optional_bytes(lua, 6);
    bool is_doubted = key.size > 0 && driver_doubt_about(run, (const char *)key.data);
    if (outcome != OK || is_doubted || (!attempt->is_read && !lua_toboolean(lua, 4))) {
        return 0;
    }

    if (attempt->is_read && lua_type(lua, 4) == LUA_TSTRING) {
        attempt->write = driver_writes_find(observer->calls->writes, key, driver_bytes(lua, 4));
    }
    if (attempt->write) {
        attempt->write->shown.has_succeeded = true;
    }
    attempt->has_succeeded = true;
    attempt->is_checked =
        stamp_answer(observer, (uint32_t)luaL_checkinteger(lua, 2), lua_toboolean(lua, 5), attempt);
    if (attempt->is_checked) {
        check_success(observer, attempt);
    }
    return 0;
}

/* --- the witness --- */

/* The operation's last attempt ended when its client got the reply. Without a reply, any attempt has its value. */
static const struct driver_attempt *find_attempt(const struct driver_calls *calls,
                                                 const struct check_witness *operation,
                                                 const struct check_operand *key)
{
    const struct driver_attempt *found = NULL;
    const struct driver_attempt *attempt = NULL;
    for (uint64_t id = calls->count; (attempt = driver_attempt_of(calls, id)); id--) {
        bool has_key = !key || attempt->key_hash == base_hash_bytes(0, key->bytes);
        bool has_action = !operation->action || attempt->is_read == (strcmp(operation->action, "get") == 0);
        if (attempt->client != operation->client || !has_key || !has_action) {
            continue;
        }

        bool ends_with_it = attempt->has_succeeded && attempt->ended_ns == operation->returned_ns;
        if (ends_with_it && attempt->shown.member == operation->member) {
            return attempt;
        }
        if (ends_with_it || (!found && !attempt->is_read && attempt->made_ns == operation->sent_ns)) {
            found = attempt;
        }
    }
    return found;
}

static void add_write(struct driver_witness *storage, struct check_shown_failure *out,
                      const struct driver_write *write)
{
    for (uint32_t slot = 0; slot < out->write_count; slot++) {
        if (storage->writes[slot] == &write->shown) {
            return;
        }
    }
    if (out->write_count < 2 * DRIVER_WITNESS_MAX) {
        storage->writes[out->write_count++] = &write->shown;
    }
}

void driver_calls_find_witness(const struct driver_calls *calls, const struct check_finding *finding,
                               struct driver_witness *storage, struct check_shown_failure *out)
{
    const struct check_operand *key = check_finding_operand(finding, "key");
    const struct driver_attempt *exposing = NULL;
    uint64_t missed_ns = 0;
    out->reads = storage->reads;
    out->writes = storage->writes;
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        const struct driver_attempt *attempt = find_attempt(calls, &finding->witness[slot], key);
        if (!attempt) {
            continue;
        }

        if (attempt->is_read && attempt->is_checked && out->read_count < DRIVER_WITNESS_MAX) {
            storage->reads[out->read_count++] = &attempt->shown;
        }
        if (attempt->write) {
            add_write(storage, out, attempt->write);
        }

        /* The first read should have returned what the last operation before it had seen or written. */
        if (!exposing && out->read_count > 0) {
            exposing = attempt;
        } else if (exposing && attempt->write && attempt->write != exposing->write &&
                   attempt->has_succeeded && attempt->ended_ns <= exposing->shown.began.time_ns &&
                   attempt->ended_ns >= missed_ns) {
            missed_ns = attempt->ended_ns;
            out->missed = &attempt->write->shown;
        }
    }
}
