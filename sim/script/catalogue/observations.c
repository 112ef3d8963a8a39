/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/observations.h"

#include "core/base/arena.h"
#include "core/raft/types.h"
#include "core/wire/auth.h"
#include "core/wire/wire.h"
#include "sim/check/deferred.h"
#include "sim/script/catalogue/fields.h"
#include "sim/script/state.h"
#include "sim/world/options.h"
#include "sim/world/trace/facts.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

/* As Lua tables, so many events stay within a script's memory. */
enum { ITEMS_MAX = 200 * 1000, BYTES_MAX = 64 * 1024 * 1024, TEXT_BYTES = 1024, KEY_BYTES = 256 };

/* Later holds have only their innermost function. */
enum { STACK_BYTES_MAX = 8 * 1024 * 1024 };

/* Shorter disk operations are too many to keep, and delay no timer much. */
enum { SLOW_DISK_NS = 50 * 1000 * 1000 };

struct operation {
    struct operation *next;
    struct kv_op op; /* Without its value and transaction. KV_TXN stands for a comparison. */
    struct base_bytes branch;
};

struct kept {
    struct kept *next;
    struct sim_event event; /* Its text is the whole line, unless is_printed_later. */
    struct base_bytes context;
    struct operation *operations;
    struct base_bytes fault; /* Its name, which unlike the line is part of the digest. */
    int64_t span_ns;
    struct base_bytes held_in;
    struct base_bytes stack; /* As in sim_fact_sink. */
    struct raft_conf_state *configuration;
    struct base_bytes path; /* The file that has lost bytes. */
    int64_t ttl_s;          /* That a reply confirms. */
    uint64_t lease_id;      /* That a request names, or a reply confirms; else 0. */
    uint64_t member_id;     /* That a request names; else 0. */
    int64_t compact_revision;
    struct wire_auth_change *permission;
};

/* Facts stay apart from the events, whose list and limits users' conditions rely on. */
struct fact {
    struct fact *next;
    uint64_t time_ns;
    uint32_t machine;
    struct base_bytes lost_name; /* Empty if the fact is `applied`. */
    struct sim_applied applied;
};

struct script_evidence {
    struct sim_sink sink;
    struct sim_fact_sink fact_sink;
    const struct check *check;
    struct fact *first_fact, **fact_end;
    struct base_bytes next_stack; /* For the hold whose event follows. */
    size_t stack_bytes;
    struct base_arena arena;
    struct kept *first, **end;
    size_t item_count; /* Events and operations. */
    size_t size_bytes;
    bool is_native;
};

static bool is_full(const struct script_evidence *evidence)
{
    return evidence->item_count > ITEMS_MAX || evidence->size_bytes > BYTES_MAX;
}

static bool is_wanted(const struct sim_recorder *recorder, const struct sim_event *event)
{
    enum sim_event_kind kind = event->kind;
    if (kind == SIM_EVENT_SEND_STREAM || kind == SIM_EVENT_RECEIVE_STREAM) {
        return event->machine > SIM_MEMBERS_MAX;
    }
    if (kind == SIM_EVENT_DISK_DONE) {
        return recorder->span_ns >= SLOW_DISK_NS;
    }
    return kind != SIM_EVENT_DISK_WRITE && kind != SIM_EVENT_DISK_SYNC && kind != SIM_EVENT_DISK_NAME &&
           kind != SIM_EVENT_SYSCALLS;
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
    *own = (struct operation){
        .op = {.kind = op->kind, .flags = op->flags, .revision = op->revision, .lease = op->lease}};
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

static void keep_request(struct script_evidence *evidence, struct kept *kept,
                         const struct wire_request *request)
{
    struct wire_auth_change change;
    kept->lease_id = (uint64_t)request->lease;
    kept->member_id = request->member.id;
    if (request->kind == WIRE_KV) {
        (void)keep_operations(evidence, &kept->operations, &request->op, "", 1);
    } else if (request->kind == WIRE_COMPACT) {
        kept->compact_revision = request->revision;
    } else if (wire_auth_read(request, &change) && change.action == WIRE_AUTH_GRANT_PERMISSION) {
        kept->permission = base_arena_alloc(&evidence->arena, sizeof change);
        *kept->permission = (struct wire_auth_change){.access = change.access};
        kept->permission->role = keep(evidence, change.role, KEY_BYTES);
        kept->permission->key = keep(evidence, change.key, KEY_BYTES);
        kept->permission->range_end = keep(evidence, change.range_end, KEY_BYTES);
    }
}

/* Most events are messages, and their fields say everything. Their lines are made only if a finding needs them. */
static bool is_printed_later(enum sim_event_kind kind)
{
    /* The body of a line is known only in a rerun, and a condition must decide alike in every run. */
    bool is_line = kind == SIM_EVENT_SEND_LINE || kind == SIM_EVENT_RECEIVE_LINE;
    return kind == SIM_EVENT_SEND || kind == SIM_EVENT_RECEIVE || is_line;
}

/* A note with a negative span ends a hold that much sooner than its first event has said. */
static void shorten_hold(struct script_evidence *evidence, struct kept *release)
{
    uint64_t now_ns = release->event.time_ns;
    uint64_t planned_ns = now_ns + (uint64_t)-release->span_ns;
    release->span_ns = 0;
    for (struct kept *kept = evidence->first; kept; kept = kept->next) {
        bool can_be_hold = kept->event.kind == SIM_EVENT_FAULT || kept->event.kind == SIM_EVENT_NOTE;
        if (can_be_hold && kept->event.machine == release->event.machine && kept->span_ns > 0 &&
            kept->event.time_ns + (uint64_t)kept->span_ns == planned_ns) {
            kept->span_ns = (int64_t)(now_ns - kept->event.time_ns);
            return;
        }
    }
}

static void take(void *context, const struct sim_event *event)
{
    struct script_evidence *evidence = context;
    const struct sim_recorder *recorder = evidence->sink.recorder;
    if (!is_wanted(recorder, event) || is_full(evidence)) {
        return;
    }
    char line[TEXT_BYTES];
    struct kept *kept = *evidence->end = base_arena_alloc(&evidence->arena, sizeof *kept);
    *kept = (struct kept){.event = *event, .span_ns = recorder->span_ns};
    evidence->end = &kept->next;
    evidence->item_count++;
    const struct sim_reply_source *source = &recorder->reply;
    if (event->kind == SIM_EVENT_RECEIVE_STREAM && source->port != 0 && source->client == event->machine) {
        kept->event.fields[0] = 0; /* A proxy does not show which member has answered. */
    }
    if (event->kind == SIM_EVENT_LOG || is_printed_later(event->kind)) {
        kept->event.text = keep(evidence, event->text, TEXT_BYTES);
    } else {
        (void)sim_event_print(recorder, event, line, sizeof line);
        kept->event.text = keep(evidence, base_bytes_of(line), TEXT_BYTES);
    }
    if ((event->kind == SIM_EVENT_SEND || event->kind == SIM_EVENT_RECEIVE) && recorder->message) {
        kept->context = keep(evidence, recorder->message->context, KEY_BYTES);
    }
    if (recorder->held_in && recorder->span_ns > 0) {
        kept->held_in = keep(evidence, base_bytes_of(recorder->held_in), KEY_BYTES);
        kept->stack = evidence->next_stack;
        evidence->next_stack = (struct base_bytes){0};
    }
    if (event->kind == SIM_EVENT_INVOKE && recorder->asked) {
        keep_request(evidence, kept, recorder->asked);
    } else if (event->kind == SIM_EVENT_RETURN && recorder->answer && recorder->answer->ttl_s > 0) {
        kept->lease_id = (uint64_t)recorder->answer->lease;
        kept->ttl_s = recorder->answer->ttl_s;
    } else if (event->kind == SIM_EVENT_CONFIGURATION && recorder->configuration) {
        kept->configuration = base_arena_alloc(&evidence->arena, sizeof *kept->configuration);
        *kept->configuration = *recorder->configuration;
    } else if (event->kind == SIM_EVENT_DISK_LOST && recorder->words) {
        kept->path = base_arena_copy(&evidence->arena, base_bytes_of(recorder->words));
    } else if (event->kind == SIM_EVENT_REVOCATION) {
        kept->lease_id = event->fields[0];
    } else if (event->kind == SIM_EVENT_FAULT) {
        kept->fault = keep(evidence, event->text, KEY_BYTES);
    } else if (event->kind == SIM_EVENT_NOTE && kept->span_ns < 0) {
        shorten_hold(evidence, kept);
    }
}

/* Another program's grant, such as the JSON gateway's, becomes a note with the permission. */
static void take_observed(void *context, uint64_t time_ns, const struct wire_request *request)
{
    struct script_evidence *evidence = context;
    struct wire_auth_change change;
    bool is_grant = wire_auth_read(request, &change) && change.action == WIRE_AUTH_GRANT_PERMISSION;
    if (!is_grant || is_full(evidence)) {
        return;
    }

    struct kept *kept = *evidence->end = base_arena_alloc(&evidence->arena, sizeof *kept);
    *kept = (struct kept){.event = {.kind = SIM_EVENT_NOTE, .time_ns = time_ns, .text = base_bytes_of("")}};
    evidence->end = &kept->next;
    evidence->item_count++;
    keep_request(evidence, kept, request);
}

static void add_fact(struct script_evidence *evidence, struct fact fact)
{
    if (!is_full(evidence)) {
        fact.lost_name = base_arena_copy(&evidence->arena, fact.lost_name);
        struct fact *own = *evidence->fact_end = base_arena_alloc(&evidence->arena, sizeof *own);
        *own = fact;
        evidence->fact_end = &own->next;
    }
}

static void take_lost_name(void *context, uint64_t time_ns, uint32_t machine, const char *path)
{
    add_fact(context,
             (struct fact){.time_ns = time_ns, .machine = machine, .lost_name = base_bytes_of(path)});
}

static void take_applied(void *context, uint64_t time_ns, uint32_t machine, struct sim_applied applied)
{
    add_fact(context, (struct fact){.time_ns = time_ns, .machine = machine, .applied = applied});
}

static void take_stack(void *context, const char *functions)
{
    struct script_evidence *evidence = context;
    if (!is_full(evidence) && evidence->stack_bytes < STACK_BYTES_MAX) {
        evidence->next_stack = base_arena_copy(&evidence->arena, base_bytes_of(functions));
        evidence->stack_bytes += evidence->next_stack.size;
    }
}

struct script_evidence *script_evidence_new(bool is_native)
{
    struct script_evidence *evidence = base_zalloc(&sim_memory, sizeof *evidence);
    evidence->sink = (struct sim_sink){.context = evidence, .event = take};
    evidence->fact_sink = (struct sim_fact_sink){evidence, take_lost_name, take_applied, take_stack};
    evidence->end = &evidence->first;
    evidence->fact_end = &evidence->first_fact;
    base_arena_init(&evidence->arena, &sim_memory);
    evidence->is_native = is_native;
    return evidence;
}

bool script_evidence_is_native(const struct script_evidence *evidence)
{
    return evidence->is_native;
}

void script_evidence_listen(struct script_evidence *evidence, struct sim_recorder *recorder,
                            const struct check *check)
{
    assert(!evidence->sink.recorder);
    evidence->check = check;
    recorder->facts = &evidence->fact_sink;
    sim_recorder_add(recorder, &evidence->sink);
    recorder->observed = take_observed;
    recorder->observed_context = evidence;
}

void script_evidence_free(struct script_evidence *evidence)
{
    if (!evidence) {
        return;
    }
    struct sim_recorder *recorder = evidence->sink.recorder;
    if (recorder && recorder->observed_context == evidence) {
        recorder->facts = NULL;
        recorder->observed = NULL;
        recorder->observed_context = NULL;
    }
    for (struct sim_sink **link = recorder ? &recorder->sinks : NULL; link && *link; link = &(*link)->next) {
        if (*link == &evidence->sink) {
            *link = evidence->sink.next;
            break;
        }
    }
    base_arena_release(&evidence->arena);
    base_free(&sim_memory, evidence, sizeof *evidence);
}

static void set_operations(lua_State *lua, const struct operation *operation)
{
    static const char *const names[] = {
        [KV_RANGE] = "get", [KV_PUT] = "put", [KV_DELETE_RANGE] = "delete", [KV_TXN] = "compare"};
    lua_newtable(lua);
    for (lua_Integer i = 1; operation; operation = operation->next, i++) {
        lua_newtable(lua);
        script_field_bytes(lua, "kind", base_bytes_of(names[operation->op.kind]));
        script_field_bytes(lua, "key", operation->op.key);
        script_field_bytes(lua, "range_end", operation->op.range_end);
        script_field_integer(lua, "revision", operation->op.revision);
        script_field_bytes(lua, "branch", operation->branch);
        script_field_flag(lua, "prev_kv", (operation->op.flags & KV_PREV_KV) != 0);
        script_field_flag(lua, "has_lease", operation->op.lease != 0);
        lua_rawseti(lua, -2, i);
    }
    lua_setfield(lua, -2, "operations");
}

static void set_permission(lua_State *lua, const struct wire_auth_change *change)
{
    lua_newtable(lua);
    script_field_bytes(lua, "role", change->role);
    script_field_bytes(lua, "key", change->key);
    script_field_bytes(lua, "range_end", change->range_end);
    script_field_flag(lua, "read", (change->access & WIRE_ACCESS_READ) != 0);
    script_field_flag(lua, "write", (change->access & WIRE_ACCESS_WRITE) != 0);
    lua_setfield(lua, -2, "permission");
}

/* Gives a field that is an enumeration a companion with the value's name. */
static void set_name(lua_State *lua, const struct sim_recorder *recorder, enum sim_field_type type,
                     uint64_t value)
{
    static const char *const fields[SIM_FIELD_HEX + 1] = {[SIM_FIELD_ROLE] = "role_name",
                                                          [SIM_FIELD_MESSAGE] = "message_name",
                                                          [SIM_FIELD_REQUEST] = "request_name",
                                                          [SIM_FIELD_STATUS] = "status_name"};
    assert(type <= SIM_FIELD_HEX);
    if (fields[type]) {
        char name[64];
        sim_field_print(recorder, type, value, name, sizeof name);
        script_field_text(lua, fields[type], name);
    }
}

static void push_event(lua_State *lua, const struct sim_recorder *recorder, const struct kept *kept)
{
    const struct sim_event *event = &kept->event;
    const struct sim_event_info *info = sim_event_info(event->kind);
    lua_createtable(lua, 0, (int)info->field_count + 4);
    script_field_seconds(lua, "time", (int64_t)event->time_ns);
    script_field_bytes(lua, "kind", base_bytes_of(info->text));
    if (is_printed_later(event->kind)) {
        static const struct sim_recorder no_details;
        char line[TEXT_BYTES];
        (void)sim_event_print(&no_details, event, line, sizeof line);
        script_field_text(lua, "text", line);
    } else {
        script_field_bytes(lua, "text", event->text);
    }
    script_field_machine(lua, "machine", event->machine);
    for (uint32_t i = 0; i < info->field_count; i++) {
        if (info->types[i] == SIM_FIELD_MEMBER) {
            script_field_machine(lua, info->fields[i], event->fields[i]);
        } else {
            script_field_integer(lua, info->fields[i], (lua_Integer)event->fields[i]);
            set_name(lua, recorder, info->types[i], event->fields[i]);
        }
    }
    script_field_id(lua, "lease_id", kept->lease_id);
    script_field_id(lua, "target_id", kept->member_id);
    if (kept->compact_revision != 0) {
        script_field_integer(lua, "compact_revision", kept->compact_revision);
    }
    if (kept->span_ns != 0) {
        script_field_seconds(lua, "span", kept->span_ns);
    }
    if (kept->held_in.size > 0) {
        script_field_bytes(lua, "held_in", kept->held_in);
        script_field_bytes(lua, "stack", kept->stack.size > 0 ? kept->stack : kept->held_in);
    }
    if (kept->path.size > 0) {
        script_field_bytes(lua, "path", kept->path);
    }
    if (kept->ttl_s > 0) {
        script_field_integer(lua, "ttl", kept->ttl_s);
    }
    if (kept->configuration) {
        script_field_ids(lua, "voter_ids", &kept->configuration->voters);
        script_field_ids(lua, "learner_ids", &kept->configuration->learners);
    }
    if (kept->fault.size > 0) {
        script_field_bytes(lua, "fault", kept->fault);
    }
    if (kept->permission) {
        set_permission(lua, kept->permission);
    }
    if (kept->context.size > 0) {
        script_field_bytes(lua, "context", kept->context);
    }
    if (kept->operations) {
        set_operations(lua, kept->operations);
    }
}

static void set_parsed_fields(lua_State *lua, sim_log_parser parse, struct base_bytes text)
{
    char line[TEXT_BYTES + 1];
    assert(text.size <= TEXT_BYTES);
    if (text.size > 0) {
        memcpy(line, text.data, text.size);
        line[text.size] = '\0';
        script_fields_of_line(lua, parse, line);
    }
}

void script_evidence_push(lua_State *lua, const struct script_evidence *evidence, uint64_t until_ns,
                          sim_log_parser parse)
{
    if (is_full(evidence)) {
        lua_pushnil(lua);
        return;
    }
    lua_Integer count = 0;
    lua_createtable(lua, (int)evidence->item_count, 0);
    for (const struct kept *kept = evidence->first; kept; kept = kept->next) {
        if (kept->event.time_ns <= until_ns) {
            push_event(lua, evidence->sink.recorder, kept);
            if (parse && kept->event.kind == SIM_EVENT_LOG) {
                set_parsed_fields(lua, parse, kept->event.text);
            }
            lua_rawseti(lua, -2, ++count);
        }
    }
}

static void push_fact(lua_State *lua, const struct fact *fact)
{
    lua_newtable(lua);
    script_field_seconds(lua, "time", (int64_t)fact->time_ns);
    script_field_machine(lua, "machine", fact->machine);
    if (fact->lost_name.size > 0) {
        script_field_text(lua, "kind", "name lost");
        script_field_bytes(lua, "text", fact->lost_name);
        script_field_bytes(lua, "path", fact->lost_name);
        return;
    }

    script_field_text(lua, "kind", "applied");
    script_field_text(lua, "text", "");
    script_field_integer(lua, "index", (lua_Integer)fact->applied.index);
    script_field_integer(lua, "term", (lua_Integer)fact->applied.term);
    script_field_integer(lua, "revision", fact->applied.revision);
}

static void push_breach(lua_State *lua, const struct check_finding *breach)
{
    lua_newtable(lua);
    script_field_seconds(lua, "time", (int64_t)breach->time_ns);
    script_field_machine(lua, "machine", breach->machine);
    script_field_text(lua, "kind", "breach");
    script_field_text(lua, "text", breach->rule);
}

void script_evidence_push_facts(lua_State *lua, const struct script_evidence *evidence, uint64_t until_ns)
{
    lua_Integer count = 0;
    lua_newtable(lua);
    for (const struct fact *fact = evidence->first_fact; fact && fact->time_ns <= until_ns;
         fact = fact->next) {
        push_fact(lua, fact);
        lua_rawseti(lua, -2, ++count);
    }

    const struct check_finding *breach = NULL;
    for (uint32_t slot = 0; evidence->check && (breach = check_deferred_at(evidence->check, slot)); slot++) {
        if (breach->time_ns <= until_ns) {
            push_breach(lua, breach);
            lua_rawseti(lua, -2, ++count);
        }
    }
}
