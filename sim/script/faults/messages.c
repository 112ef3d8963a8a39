/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/faults/messages.h"

#include "sim/base/text.h"
#include "sim/script/bindings/callbacks.h"
#include "sim/script/bindings/member.h"
#include "sim/script/faults/intercept.h"
#include "sim/script/fields.h"
#include "sim/script/needs.h"
#include "sim/script/run/triggers.h"
#include "sim/script/strict/replies.h"
#include "sim/world/network/message_faults.h"

#include <assert.h>
#include <string.h>

enum { OPTIONS = 2 /* Their place on the stack. */ };

static const char call[] = "c:inject";

/* One call, in the run's arena. */
struct script_message_fault {
    struct script_message_fault *next;
    struct script_run *run;
    struct sim_message_fault *fault; /* NULL if `explain` has left it out. */
    const struct script_trigger_identity *identity;
    int predicate; /* A reference in the registry. */
};

/* --- the predicate --- */

struct question {
    int predicate;
    const struct sim_sent_message *message;
    bool is_accepted;
};

/* The __index of an external core's message. A nil would make a comparison false without a word. */
static int refuse_field(lua_State *lua)
{
    script_doom(
        lua, SCRIPT_INAPPLICABLE,
        "needs the field %.40s of a message, but those of an external core have only type, from and to",
        luaL_tolstring(lua, 2, NULL));
}

static void push_message(lua_State *lua, const struct sim_sent_message *message)
{
    lua_newtable(lua);
    script_push_member(lua, message->from);
    lua_setfield(lua, -2, "from");
    script_push_member(lua, message->to);
    lua_setfield(lua, -2, "to");
    const char *type = "unknown";
    if (message->type < RAFT_MSG_COUNT) {
        type = sim_coverage_message_text((uint32_t)message->type);
    }
    script_field_text(lua, "type", type);

    if (!sim_target_can(script_target(lua), SIM_CAN_RAFT_MESSAGES)) {
        lua_newtable(lua);
        lua_pushcfunction(lua, refuse_field);
        lua_setfield(lua, -2, "__index");
        (void)lua_setmetatable(lua, -2);
        return;
    }

    struct raft_message fields = {0};
    if (message->fields) {
        fields = *message->fields;
    }
    script_field_count(lua, "term", fields.term);
    script_field_count(lua, "index", fields.index);
    script_field_count(lua, "commit", fields.commit);
    script_field_count(lua, "entries", fields.entry_count);
    script_field_flag(lua, "reject", fields.reject);
    script_reply_mark(lua, SCRIPT_REPLY_PLAIN);
}

static int call_predicate(lua_State *lua)
{
    struct question *question = lua_touserdata(lua, 1);
    (void)lua_rawgeti(lua, LUA_REGISTRYINDEX, question->predicate);
    push_message(lua, question->message);
    lua_call(lua, 1, 1);
    question->is_accepted = lua_toboolean(lua, -1);
    return 0;
}

static bool accepts(void *context, const struct sim_sent_message *message)
{
    const struct script_message_fault *own = context;
    struct question question = {.predicate = own->predicate, .message = message};
    script_run_callback(own->run, call_predicate, &question);
    return question.is_accepted;
}

/* --- the options --- */

/* The name is on top of the stack. */
static uint64_t read_type(lua_State *lua, enum sim_fault_kind kind)
{
    static const enum raft_message_type types[] = {RAFT_MSG_APP,
                                                   RAFT_MSG_APP_RESP,
                                                   RAFT_MSG_HEARTBEAT,
                                                   RAFT_MSG_HEARTBEAT_RESP,
                                                   RAFT_MSG_PRE_VOTE,
                                                   RAFT_MSG_PRE_VOTE_RESP,
                                                   RAFT_MSG_VOTE,
                                                   RAFT_MSG_VOTE_RESP,
                                                   RAFT_MSG_READ_INDEX,
                                                   RAFT_MSG_READ_INDEX_RESP,
                                                   RAFT_MSG_PROP,
                                                   RAFT_MSG_SNAP,
                                                   RAFT_MSG_TRANSFER_LEADER,
                                                   RAFT_MSG_TIMEOUT_NOW};
    enum { TYPE_COUNT = sizeof types / sizeof types[0] };
    const char *names[TYPE_COUNT + 1] = {NULL};
    for (size_t i = 0; i < TYPE_COUNT; i++) {
        names[i] = sim_coverage_message_text(types[i]);
    }

    const struct script_key key = {.name = "type", .type = SCRIPT_CHOICE, .choices = names};
    uint32_t choice = 0;
    script_read_value(lua, -1, &(struct script_path){.call = "c:inject: type"}, &key, &choice);
    if (kind == SIM_KIND_DUPLICATE && !sim_coverage_is_datagram(types[choice])) {
        script_error(lua, "c:inject: cannot duplicate %s, which travels in a stream; drop or hold it",
                     names[choice]);
    }
    return UINT64_C(1) << types[choice];
}

static uint64_t read_types(lua_State *lua, enum sim_fault_kind kind)
{
    if (lua_getfield(lua, OPTIONS, "type") == LUA_TNIL) {
        return UINT64_MAX;
    }
    if (!lua_istable(lua, -1) || lua_rawlen(lua, -1) == 0) {
        return read_type(lua, kind);
    }

    uint64_t types = 0;
    for (lua_Integer i = 1; lua_rawgeti(lua, -1, i) != LUA_TNIL; i++) {
        types |= read_type(lua, kind);
        lua_pop(lua, 1);
    }
    return types;
}

static uint64_t read_members(lua_State *lua, const char *option)
{
    if (lua_getfield(lua, OPTIONS, option) == LUA_TNIL) {
        return UINT64_MAX;
    }
    return script_check_members(lua, -1, call);
}

static struct sim_message_rule read_rule(lua_State *lua, struct script_message_fault *own)
{
    const char *name = lua_tostring(lua, 1);
    struct sim_message_rule rule = {.kind = sim_fault_kind_named(name, strlen(name), 0), .context = own};
    assert(rule.kind != SIM_KIND_COUNT);

    rule.senders = read_members(lua, "on");
    rule.receivers = read_members(lua, "to");
    rule.types = read_types(lua, rule.kind);
    if (lua_getfield(lua, OPTIONS, "times") != LUA_TNIL) {
        rule.times = (uint64_t)script_check_whole(lua, -1, "c:inject: times", 1, INT64_MAX);
    }
    if (lua_getfield(lua, OPTIONS, "where") != LUA_TNIL) {
        script_check_function(lua, -1, "c:inject: where");
        own->predicate = luaL_ref(lua, LUA_REGISTRYINDEX);
        rule.accepts = accepts;
    }
    return rule;
}

static void check_target(lua_State *lua, enum sim_fault_kind kind)
{
    static const char *const nearest[SIM_KIND_COUNT] = {[SIM_KIND_DROP] = "c:cut(a, b)",
                                                        [SIM_KIND_MESSAGE_HOLD] = "c:hold(a, b)",
                                                        [SIM_KIND_DUPLICATE] =
                                                            "c:hold(a, b), which provokes retries",
                                                        [SIM_KIND_CAMPAIGN] =
                                                            "c:move_leader(m), or c:cut between the others"};
    const struct sim_target *target = script_target(lua);
    if (!sim_target_can(target, SIM_CAN_INTERNALS)) {
        script_doom(lua, SCRIPT_INAPPLICABLE,
                    "needs control of single messages, which %s does not offer; the nearest fault is %s",
                    target->name, nearest[kind]);
    }

    bool breaks_order = kind == SIM_KIND_MESSAGE_HOLD || kind == SIM_KIND_DUPLICATE;
    if (breaks_order && !sim_target_can(target, SIM_CAN_DATAGRAMS)) {
        script_doom(
            lua, SCRIPT_INAPPLICABLE,
            "needs reordered or repeated messages, but this core lacks FL_UNORDERED; the nearest fault is %s",
            nearest[kind]);
    }
}

static const struct script_trigger_identity *identify(lua_State *lua, struct sim_message_rule rule)
{
    struct script_trigger_key key = {.variant_kind = CHECK_EVIDENCE_USED_MESSAGE_VARIANT,
                                     .drawn_kind = CHECK_EVIDENCE_USED_DRAWN_MESSAGE,
                                     .members = rule.senders,
                                     .peers = rule.receivers};
    sim_text_append(key.subject, sizeof key.subject, "%s", lua_tostring(lua, 1));
    for (uint64_t rest = rule.types; rest != 0 && rest != UINT64_MAX; rest &= rest - 1) {
        sim_text_append(key.subject, sizeof key.subject, " %s",
                        sim_coverage_message_text((uint32_t)__builtin_ctzll(rest)));
    }
    if (lua_getfield(lua, OPTIONS, "where") != LUA_TNIL) {
        script_trigger_key_add_function(&key, lua, lua_gettop(lua));
    }
    return script_trigger_identify(lua, &key);
}

/* --- the fault; it is the upvalue of its functions --- */

static int repair(lua_State *lua)
{
    const struct script_message_fault *own = lua_touserdata(lua, lua_upvalueindex(1));
    if (own->fault) {
        sim_message_fault_end(own->run->world, own->fault);
    }
    return 0;
}

static uint64_t count_of(const struct script_message_fault *own)
{
    return own->fault ? sim_message_fault_count(own->fault) : 0;
}

static int get_count(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)count_of(lua_touserdata(lua, lua_upvalueindex(1))));
    return 1;
}

int script_call_filter_messages(lua_State *lua)
{
    struct script_run *run = script_run_check(lua, call);
    struct script_message_fault *own = base_arena_alloc(run->arena, sizeof *own);
    *own = (struct script_message_fault){.next = run->message_faults, .run = run};
    struct sim_message_rule rule = read_rule(lua, own);
    check_target(lua, rule.kind);
    own->identity = identify(lua, rule);

    char text[SIM_MESSAGE_FAULT_TEXT_MAX];
    sim_message_rule_describe(&rule, text);
    lua_settop(lua, 1);
    if (!run->intercept || script_intercept_admits(lua, run->intercept, "inject", text)) {
        own->fault = sim_message_fault_begin(run->world, &rule);
    }
    run->message_faults = own;

    lua_pushlightuserdata(lua, own);
    lua_pushcclosure(lua, repair, 1);
    lua_pushlightuserdata(lua, own);
    lua_pushcclosure(lua, get_count, 1);
    return 2;
}

void script_message_faults_count(const struct script_run *run)
{
    if (run->state->is_doomed && run->state->doom == SCRIPT_INAPPLICABLE) {
        return;
    }

    for (const struct script_message_fault *own = run->message_faults; own; own = own->next) {
        script_trigger_count(run, own->identity, count_of(own) > 0, false);
    }
}
