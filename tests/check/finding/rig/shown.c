/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/finding/rig/shown.h"

#include "sim/check/finding/broken_rule.h"
#include "sim/check/raft/observed/shown/shown.h"
#include "sim/check/verdict.h"
#include "tests/check/finding/rig/values.h"

struct flight {
    struct check_shown_message message;
    uint32_t arrival_moment; /* The message's first arrival. */
};

struct request {
    struct check_shown_call call;
    struct check_shown_write write;
};

static struct check *check;
static uint64_t *clock_ns;

static struct check_rules *rules(void)
{
    return check_shown_at(check, ++*clock_ns, 0,
                          &(struct check_shown_options){.reports_findings = true, .needs_syncs = true});
}

static uint32_t member_at(lua_State *lua, int index)
{
    return (uint32_t)luaL_checkinteger(lua, index);
}

/* shown_start(member, struct check_shown_start) */
static int start(lua_State *lua)
{
    check_shown_started(rules(), member_at(lua, 1), rig_struct(lua, 2, "check_shown_start"));
    return 0;
}

/* shown_damage(member, whether its disk has returned bad data) */
static int damage(lua_State *lua)
{
    check_shown_damaged(rules(), member_at(lua, 1), lua_toboolean(lua, 2));
    return 0;
}

/* shown_sync(member, whether it has succeeded) */
static int end_sync(lua_State *lua)
{
    check_shown_synced(rules(), member_at(lua, 1), lua_toboolean(lua, 2));
    return 0;
}

/* shown_change(member, whether it is being added) */
static int change(lua_State *lua)
{
    check_shown_membership_changed(rules(), 1, member_at(lua, 1), lua_toboolean(lua, 2));
    return 0;
}

/* shown_send(struct check_sighting, the request that it answers, its entries, an earlier message with another value in
 * the last of them, the write in the last of them) returns the message. */
static int send_message(lua_State *lua)
{
    struct check_shown_message message = {.own =
                                              *(struct check_sighting *)rig_struct(lua, 1, "check_sighting")};
    const struct flight *request = lua_touserdata(lua, 2);
    const struct flight *original = lua_touserdata(lua, 4);
    message.own.sent = check_shown_stamp(rules(), message.own.from, *clock_ns);
    if (request) {
        message.request = request->message.own;
        message.is_exact = true;
        message.first_arrival_moment = request->arrival_moment;
        message.last_sent_moment = message.request.sent.moment;
        message.highest_index = message.request.last.index;
    }

    struct check_shown_entries entries = {.changed = message.own.last};
    const struct request *carried = lua_touserdata(lua, 5);
    if (carried) {
        entries.last_write = &carried->write;
    }
    if (original) {
        entries.original = &original->message.own;
    }
    if (message.own.kind == CHECK_SHOWN_APPEND) {
        entries.items = rig_list(lua, 3, "raft_entry");
        entries.count = (uint32_t)lua_rawlen(lua, 3);
        check_shown_sent(rules(), &message, &entries);
    } else {
        check_shown_sent(rules(), &message, NULL);
    }

    *(struct flight *)lua_newuserdatauv(lua, sizeof(struct flight), 0) = (struct flight){.message = message};
    return 1;
}

/* shown_arrive(message) */
static int arrive(lua_State *lua)
{
    struct flight *flight = lua_touserdata(lua, 1);
    const struct check_stamp arrival = check_shown_stamp(rules(), flight->message.own.to, *clock_ns);
    if (flight->arrival_moment == 0) {
        flight->arrival_moment = arrival.moment;
    }
    check_shown_arrived(rules(), &flight->message, arrival);
    return 0;
}

/* shown_request(member) returns a client's write, which it sends to that member. */
static int request(lua_State *lua)
{
    const struct check_stamp began = check_shown_stamp(rules(), member_at(lua, 1), *clock_ns);
    struct request *own = lua_newuserdatauv(lua, sizeof *own, 0);
    *own =
        (struct request){{.id = began.moment, .member = member_at(lua, 1), .key = "\"key\"", .began = began},
                         {.id = began.moment,
                          .value = "\"value\"",
                          .cluster_id = 1,
                          .attempt_count = 1,
                          .is_distinctive = true}};
    check_shown_requested(rules(), &own->write);
    return 1;
}

/* shown_carry(write, the first message with its entry, struct rules_place) */
static int carry(lua_State *lua)
{
    struct check_shown_write *write = &((struct request *)lua_touserdata(lua, 1))->write;
    write->entries[0] = *(struct rules_place *)rig_struct(lua, 3, "rules_place");
    write->carriers[0] = ((const struct flight *)lua_touserdata(lua, 2))->message.own;
    write->entry_count = 1;
    return 0;
}

/* shown_acknowledge(write) */
static int acknowledge(lua_State *lua)
{
    struct request *own = lua_touserdata(lua, 1);
    own->write.has_succeeded = true;
    own->call.answered = check_shown_stamp(rules(), own->call.member, *clock_ns);
    check_shown_wrote(rules(), &own->call, &own->write);
    return 0;
}

static int report(lua_State *lua)
{
    (void)lua;
    check_shown_report(rules());
    return 0;
}

/* Returns the cause of the run's violation, the member that it blames, the other breaches, the rule's name and text, and the
 * messages of the proof. */
static int push_cause(lua_State *lua, const struct check_shown_failure *failure)
{
    bool is_sure = false;
    struct check_broken_rule rule;
    const struct check_breach *cause = check_shown_explain(rules(), failure, &is_sure);
    if (!check_finding_broken_rule(check_finding_of(check, check_first(check)), &rule)) {
        return 0;
    }

    (void)lua_pushstring(lua, rule.cause);
    lua_pushinteger(lua, rule.member);
    (void)lua_pushstring(lua, rule.others);
    (void)lua_pushstring(lua, rule.name);
    (void)lua_pushstring(lua, rule.text);

    luaL_Buffer proof;
    luaL_buffinit(lua, &proof);
    for (uint32_t slot = 0; cause && slot < cause->proof_count; slot++) {
        char label[CHECK_SIGHTING_TEXT_BYTES];
        check_sighting_text(rules(), &cause->proof[slot], label);
        luaL_addstring(&proof, label);
    }
    luaL_pushresult(&proof);
    return 6;
}

/* shown_explain() returns what push_cause does. */
static int explain(lua_State *lua)
{
    return push_cause(lua, &(struct check_shown_failure){0});
}

/* shown_stall(an election's time, the members that may be waiting for a connection) ends the run with a lack of progress. */
static int stall(lua_State *lua)
{
    struct check_shown_failure failure = {.election_ns = (uint64_t)luaL_checkinteger(lua, 1),
                                          .unhindered = UINT64_MAX,
                                          .reconnecting = (uint64_t)luaL_optinteger(lua, 2, 0)};
    for (uint32_t member = 1; member <= RAFT_MEMBERS_MAX; member++) {
        failure.peers[member] = UINT64_MAX;
        failure.clocks_ns[member] = *clock_ns;
    }

    check_violate(check, CHECK_PROGRESS, *clock_ns, 0, "no write succeeds");
    check_shown_report(rules());
    return push_cause(lua, &failure);
}

/* shown_misread(member, write) ends the run with a read on that member that misses the write. */
static int misread(lua_State *lua)
{
    struct check_shown_call call = {.id = UINT64_MAX, .member = member_at(lua, 1), .key = "\"key\""};
    const struct check_shown_call *read = &call;
    const struct check_shown_write *missed = &((const struct request *)lua_touserdata(lua, 2))->write;
    call.began = check_shown_stamp(rules(), call.member, *clock_ns);
    call.answered = check_shown_stamp(rules(), call.member, *clock_ns);
    check_shown_read(rules(), &call, NULL);

    check_violate(check, CHECK_EXPECT, *clock_ns, 0, "a read misses a write");
    check_shown_report(rules());
    return push_cause(lua, &(struct check_shown_failure){.reads = &read,
                                                         .read_count = 1,
                                                         .writes = &missed,
                                                         .write_count = 1,
                                                         .missed = missed});
}

void rig_add_shown(lua_State *lua, struct check *own_check, uint64_t *now_ns)
{
    static const luaL_Reg functions[] = {{"shown_start", start},
                                         {"shown_damage", damage},
                                         {"shown_sync", end_sync},
                                         {"shown_change", change},
                                         {"shown_send", send_message},
                                         {"shown_arrive", arrive},
                                         {"shown_request", request},
                                         {"shown_carry", carry},
                                         {"shown_acknowledge", acknowledge},
                                         {"shown_report", report},
                                         {"shown_explain", explain},
                                         {"shown_stall", stall},
                                         {"shown_misread", misread},
                                         {NULL, NULL}};
    check = own_check;
    clock_ns = now_ns;
    luaL_setfuncs(lua, functions, 0);
}
