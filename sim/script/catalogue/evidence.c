/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/evidence.h"

#include "core/base/arena.h"
#include "core/raft/types.h"
#include "core/wire/wire.h"
#include "sim/script/state.h"
#include "sim/world/options.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

/* As Lua tables, so many events stay within a script's memory. */
enum { ITEMS_MAX = 200 * 1000, BYTES_MAX = 64 * 1024 * 1024, TEXT_BYTES = 1024, KEY_BYTES = 256 };

struct operation {
    struct operation *next;
    struct kv_op op; /* Without its value and transaction. KV_TXN stands for a comparison. */
    struct base_bytes branch;
};

struct kept {
    struct kept *next;
    struct sim_event event; /* Its text is the whole line. */
    struct base_bytes context;
    struct operation *operations;
};

struct script_evidence {
    struct sim_sink sink;
    struct base_arena arena;
    struct kept *first, **end;
    size_t item_count; /* Events and operations. */
    size_t size_bytes;
};

static bool is_full(const struct script_evidence *evidence)
{
    return evidence->item_count > ITEMS_MAX || evidence->size_bytes > BYTES_MAX;
}

static bool is_wanted(const struct sim_event *event)
{
    enum sim_event_kind kind = event->kind;
    if (kind == SIM_EVENT_SEND_STREAM || kind == SIM_EVENT_RECEIVE_STREAM) {
        return event->machine > SIM_MEMBERS_MAX;
    }
    return kind != SIM_EVENT_DISK_WRITE && kind != SIM_EVENT_DISK_SYNC && kind != SIM_EVENT_DISK_NAME &&
           kind != SIM_EVENT_DISK_DONE && kind != SIM_EVENT_SYSCALLS;
}

static struct base_bytes keep(struct script_evidence *evidence, struct base_bytes bytes, size_t size_max)
{
    bytes.size = bytes.size < size_max ? bytes.size : size_max;
    evidence->size_bytes += bytes.size;
    return base_arena_copy(&evidence->arena, bytes);
}

/* Returns the new end of the list. */
static struct operation **keep_operation(struct script_evidence *evidence, struct operation **end,
                                         const struct kv_op *op, const char *path)
{
    struct operation *own = *end = base_arena_alloc(&evidence->arena, sizeof *own);
    *own = (struct operation){.op = {.kind = op->kind, .flags = op->flags, .revision = op->revision}};
    own->branch = keep(evidence, base_bytes_of(path), KEY_BYTES);
    own->op.key = keep(evidence, op->key, KEY_BYTES);
    own->op.range_end = keep(evidence, op->range_end, KEY_BYTES);
    evidence->item_count++;
    return &own->next;
}

/* `path` leads to `op`: "1s" is the success branch of the request, and "1s2f" the failure branch of its second step.
 * Returns the new end of the list. */
static struct operation **keep_operations(struct script_evidence *evidence, struct operation **end,
                                          const struct kv_op *op, const char *path, uint32_t step)
{
    if (op->kind != KV_TXN) {
        return keep_operation(evidence, end, op, path);
    }
    for (uint32_t i = 0; op->txn && i < op->txn->compare_count; i++) {
        const struct kv_compare *compare = &op->txn->compares[i];
        const struct kv_op comparison = {.kind = KV_TXN,
                                         .key = compare->key,
                                         .range_end = compare->range_end};
        end = keep_operation(evidence, end, &comparison, path);
    }
    char branch[KEY_BYTES];
    (void)snprintf(branch, sizeof branch, "%.240s%us", path, (unsigned)step);
    for (uint32_t i = 0; op->txn && i < op->txn->success_count; i++) {
        end = keep_operations(evidence, end, &op->txn->success[i], branch, i + 1);
    }
    branch[strlen(branch) - 1] = 'f';
    for (uint32_t i = 0; op->txn && i < op->txn->failure_count; i++) {
        end = keep_operations(evidence, end, &op->txn->failure[i], branch, i + 1);
    }
    return end;
}

static void take(void *context, const struct sim_event *event)
{
    struct script_evidence *evidence = context;
    const struct sim_recorder *recorder = evidence->sink.recorder;
    if (!is_wanted(event) || is_full(evidence)) {
        return;
    }
    char line[TEXT_BYTES];
    struct kept *kept = *evidence->end = base_arena_alloc(&evidence->arena, sizeof *kept);
    *kept = (struct kept){.event = *event};
    evidence->end = &kept->next;
    evidence->item_count++;
    const struct sim_reply_source *source = &recorder->reply;
    if (event->kind == SIM_EVENT_RECEIVE_STREAM && source->port != 0 && source->client == event->machine) {
        kept->event.fields[0] = 0; /* A proxy does not show which member has answered. */
    }
    if (event->kind == SIM_EVENT_LOG) {
        kept->event.text = keep(evidence, event->text, TEXT_BYTES);
    } else {
        (void)sim_event_print(recorder, event, line, sizeof line);
        kept->event.text = keep(evidence, base_bytes_of(line), TEXT_BYTES);
    }
    if ((event->kind == SIM_EVENT_SEND || event->kind == SIM_EVENT_RECEIVE) && recorder->message) {
        kept->context = keep(evidence, recorder->message->context, KEY_BYTES);
    }
    const struct wire_request *asked = event->kind == SIM_EVENT_INVOKE ? recorder->asked : NULL;
    if (asked && asked->kind == WIRE_KV) {
        (void)keep_operations(evidence, &kept->operations, &asked->op, "", 1);
    }
}

struct script_evidence *script_evidence_new(void)
{
    struct script_evidence *evidence = base_zalloc(&script_memory, sizeof *evidence);
    evidence->sink = (struct sim_sink){.context = evidence, .event = take};
    evidence->end = &evidence->first;
    base_arena_init(&evidence->arena, &script_memory);
    return evidence;
}

void script_evidence_listen(struct script_evidence *evidence, struct sim_recorder *recorder)
{
    assert(!evidence->sink.recorder);
    sim_recorder_add(recorder, &evidence->sink);
}

void script_evidence_free(struct script_evidence *evidence)
{
    if (!evidence) {
        return;
    }
    struct sim_recorder *recorder = evidence->sink.recorder;
    for (struct sim_sink **link = recorder ? &recorder->sinks : NULL; link && *link; link = &(*link)->next) {
        if (*link == &evidence->sink) {
            *link = evidence->sink.next;
            break;
        }
    }
    base_arena_release(&evidence->arena);
    base_free(&script_memory, evidence, sizeof *evidence);
}

static void set_bytes(lua_State *lua, const char *field, struct base_bytes bytes)
{
    (void)lua_pushlstring(lua, (const char *)bytes.data, bytes.size);
    lua_setfield(lua, -2, field);
}

static void set_integer(lua_State *lua, const char *field, lua_Integer value)
{
    lua_pushinteger(lua, value);
    lua_setfield(lua, -2, field);
}

void script_evidence_set_machine(lua_State *lua, const char *field, uint64_t machine)
{
    if (machine != 0) {
        (void)lua_pushfstring(lua, "%c%d", sim_machine_letter(machine),
                              (int)sim_client_number((uint32_t)machine));
        lua_setfield(lua, -2, field);
    }
}

static void set_operations(lua_State *lua, const struct operation *operation)
{
    static const char *const names[] = {
        [KV_RANGE] = "get", [KV_PUT] = "put", [KV_DELETE_RANGE] = "delete", [KV_TXN] = "compare"};
    lua_newtable(lua);
    for (lua_Integer i = 1; operation; operation = operation->next, i++) {
        lua_newtable(lua);
        set_bytes(lua, "kind", base_bytes_of(names[operation->op.kind]));
        set_bytes(lua, "key", operation->op.key);
        set_bytes(lua, "range_end", operation->op.range_end);
        set_integer(lua, "revision", operation->op.revision);
        set_bytes(lua, "branch", operation->branch);
        lua_pushboolean(lua, (operation->op.flags & KV_PREV_KV) != 0);
        lua_setfield(lua, -2, "prev_kv");
        lua_rawseti(lua, -2, i);
    }
    lua_setfield(lua, -2, "operations");
}

static void push_event(lua_State *lua, const struct kept *kept)
{
    const struct sim_event *event = &kept->event;
    const struct sim_event_info *info = sim_event_info(event->kind);
    lua_createtable(lua, 0, (int)info->field_count + 4);
    lua_pushnumber(lua, (double)event->time_ns / 1e9);
    lua_setfield(lua, -2, "time");
    set_bytes(lua, "kind", base_bytes_of(info->text));
    set_bytes(lua, "text", event->text);
    script_evidence_set_machine(lua, "machine", event->machine);
    for (uint32_t i = 0; i < info->field_count; i++) {
        if (info->types[i] == SIM_FIELD_MEMBER) {
            script_evidence_set_machine(lua, info->fields[i], event->fields[i]);
        } else {
            set_integer(lua, info->fields[i], (lua_Integer)event->fields[i]);
        }
    }
    if (kept->context.size > 0) {
        set_bytes(lua, "context", kept->context);
    }
    if (kept->operations) {
        set_operations(lua, kept->operations);
    }
}

void script_evidence_push(lua_State *lua, const struct script_evidence *evidence, uint64_t until_ns)
{
    if (is_full(evidence)) {
        lua_pushnil(lua);
        return;
    }
    lua_Integer count = 0;
    lua_createtable(lua, (int)evidence->item_count, 0);
    for (const struct kept *kept = evidence->first; kept; kept = kept->next) {
        if (kept->event.time_ns <= until_ns) {
            push_event(lua, kept);
            lua_rawseti(lua, -2, ++count);
        }
    }
}
