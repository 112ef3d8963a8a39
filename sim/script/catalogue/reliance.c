/* Lua does not say where a value came from, so the order of calls decides. An expectation that makes a request in
 * its own line relies on that. Any other relies on the requests since the task's previous assertion, or, if there
 * are none, on the same as that assertion. Requests of other tasks in that time count too, as tasks share variables. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/reliance.h"

#include "core/kv/store.h"
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"

#include <assert.h>
#include <stdlib.h>

enum use_kind {
    USE_KEYS, /* A range of keys, a lease or both. Neither, for a request that Faultline cannot decode. */
    USE_ALL_LEASES, /* Their list. */
    USE_OPERATION,  /* Of a workload or a driver. */
    USE_OUTPUT,     /* Of a program. */
};

struct use {
    enum use_kind kind;
    struct base_bytes key, range_end;
    int64_t lease;
    const struct script_task *task;
};

struct uses {
    struct base_arena *arena; /* For the keys. */
    struct use *items;
    size_t count, capacity;
};

struct script_reliance {
    struct uses script;
    struct uses programs;
    size_t first_of_failure;
    bool has_request_in_line; /* Of the failure. */
};

struct script_reliance *script_reliance_new(struct base_arena *arena)
{
    struct script_reliance *reliance = sim_allocate(sizeof *reliance);
    reliance->script.arena = arena;
    reliance->programs.arena = arena;
    return reliance;
}

void script_reliance_free(struct script_reliance *reliance)
{
    if (reliance) {
        free(reliance->script.items);
        free(reliance->programs.items);
        free(reliance);
    }
}

/* --- recording --- */

static void add(struct uses *uses, struct use use)
{
    if (uses->count == uses->capacity) {
        uses->capacity = 2 * uses->capacity + 64;
        uses->items = sim_resize(uses->items, uses->capacity * sizeof use);
    }
    use.key = base_arena_copy(uses->arena, use.key);
    use.range_end = base_arena_copy(uses->arena, use.range_end);
    uses->items[uses->count++] = use;
}

static void add_operation(struct uses *uses, const struct kv_op *operation)
{
    if (operation->kind != KV_TXN) {
        add(uses, (struct use){.key = operation->key,
                               .range_end = operation->range_end,
                               .lease = operation->lease});
        return;
    }
    const struct kv_txn *txn = operation->txn;
    for (uint32_t i = 0; i < txn->compare_count; i++) {
        add(uses, (struct use){.key = txn->compares[i].key, .range_end = txn->compares[i].range_end});
    }
    for (uint32_t i = 0; i < txn->success_count; i++) {
        add_operation(uses, &txn->success[i]);
    }
    for (uint32_t i = 0; i < txn->failure_count; i++) {
        add_operation(uses, &txn->failure[i]);
    }
}

static void add_request(struct uses *uses, const struct wire_request *request)
{
    if (!request) {
        add(uses, (struct use){.kind = USE_OUTPUT});
    } else if (request->kind == WIRE_LEASE_LEASES) {
        add(uses, (struct use){.kind = USE_ALL_LEASES});
    } else if (request->kind == WIRE_OPERATION) {
        add(uses, (struct use){.kind = USE_OPERATION});
    } else if (request->kind == WIRE_KV || request->kind == WIRE_WATCH_CREATE) {
        add_operation(uses, &request->op);
    } else if (request->lease != 0) {
        add(uses, (struct use){.lease = request->lease});
    }
}

/* Returns whether the task's last request was made in another line. */
static bool enter_line(lua_State *lua, struct script_task *task)
{
    struct script_place last = task->uses.place;
    (void)script_where(lua, &task->uses.place, NULL);
    return last.source != task->uses.place.source || last.line != task->uses.place.line;
}

static void begin_use(lua_State *lua, const struct script_run *run)
{
    struct script_task *task = run->current;
    if (!task) {
        return;
    }

    if (enter_line(lua, task) || task->uses.has_asserted) {
        task->uses.first_of_line = run->reliance->script.count;
    }
    if (task->uses.has_asserted) {
        task->uses.first = run->reliance->script.count;
    }
    task->uses.has_asserted = false;
}

void script_reliance_use(lua_State *lua, const struct wire_request *request)
{
    struct script_run *run = script_state_of(lua)->run;
    if (!run || !run->reliance) {
        return;
    }

    struct uses *uses = &run->reliance->script;
    size_t first = uses->count;
    begin_use(lua, run);
    add_request(uses, request);
    for (size_t i = first; i < uses->count; i++) {
        uses->items[i].task = run->current;
    }
}

size_t script_reliance_position(const struct script_run *run)
{
    return run->reliance ? run->reliance->script.count : 0;
}

void script_reliance_reuse(lua_State *lua, struct script_reliance_span span)
{
    struct script_run *run = script_state_of(lua)->run;
    if (!run->reliance) {
        return;
    }

    struct uses *uses = &run->reliance->script;
    assert(span.first <= span.end && span.end <= uses->count);
    begin_use(lua, run);
    for (size_t i = span.first; i < span.end; i++) {
        struct use use = uses->items[i];
        if (use.task == span.task) {
            use.task = run->current;
            add(uses, use);
        }
    }
}

void script_reliance_observe(struct script_reliance *reliance, const struct wire_request *request)
{
    add_request(&reliance->programs, request);
}

void script_reliance_assert(const struct script_run *run)
{
    struct script_task *task = run->current;
    struct script_place place;
    task->uses.has_asserted = true;
    if (run->reliance && script_where(task->thread, &place, NULL) &&
        place.source == task->uses.place.source && place.line == task->uses.place.line) {
        task->uses.first = task->uses.first_of_line;
    }
}

void script_reliance_use_none(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (run->reliance && run->current) {
        run->current->uses.has_asserted = true;
        begin_use(lua, run);
    }
}

void script_reliance_failed(lua_State *lua)
{
    struct script_run *run = script_state_of(lua)->run;
    if (run && run->reliance && run->current) {
        struct script_task *task = run->current;
        bool has_request = !enter_line(lua, task);
        run->reliance->has_request_in_line = has_request;
        run->reliance->first_of_failure = has_request ? task->uses.first_of_line : task->uses.first;
    }
}

bool script_reliance_has_request_in_line(const struct script_reliance *reliance)
{
    return reliance->has_request_in_line;
}

/* --- comparing with a finding --- */

static bool overlaps(const struct use *use, const struct use *subject)
{
    bool has_lease = subject->lease != 0 && (use->lease == subject->lease || use->kind == USE_ALL_LEASES);
    bool has_key = use->key.size > 0 && subject->key.size > 0 &&
                   (kv_in_range(subject->key, use->key, use->range_end) ||
                    kv_in_range(use->key, subject->key, subject->range_end));
    return has_lease || has_key || (use->kind == USE_OPERATION && subject->kind == USE_OPERATION);
}

static bool contains(const struct uses *uses, size_t first, const struct use *subject)
{
    for (size_t i = first; i < uses->count; i++) {
        if (overlaps(&uses->items[i], subject)) {
            return true;
        }
    }
    return false;
}

/* Whether `uses` has a key that one of `writes` attached to the lease. */
static bool contains_attached(const struct uses *uses, size_t first, const struct uses *writes, int64_t lease)
{
    for (size_t i = 0; lease != 0 && i < writes->count; i++) {
        const struct use *write = &writes->items[i];
        if (write->lease == lease && write->key.size > 0 && contains(uses, first, write)) {
            return true;
        }
    }
    return false;
}

static struct check_operand operand_of(const struct check_finding *finding, const char *name)
{
    const struct check_operand *operand = check_finding_operand(finding, name);
    return operand ? *operand : (struct check_operand){0};
}

static bool concerns(const struct script_reliance *reliance, const struct check_finding *finding,
                     const struct uses *uses, size_t first)
{
    bool is_of_workload = finding->checker == CHECK_ISOLATION || finding->checker == CHECK_LOG;
    const struct use subject = {
        .kind = is_of_workload ? USE_OPERATION : USE_KEYS,
        .key = operand_of(finding, finding->checker == CHECK_WATCH ? "watch_key" : "key").bytes,
        .range_end = operand_of(finding, "range_end").bytes,
        .lease = operand_of(finding, "lease").number};

    return contains(uses, first, &subject) ||
           contains_attached(uses, first, &reliance->script, subject.lease) ||
           contains_attached(uses, first, &reliance->programs, subject.lease);
}

bool script_reliance_reaches_program(const struct script_reliance *reliance,
                                     const struct check_finding *finding)
{
    bool is_client_a_program = operand_of(finding, "client").bytes.size > 0; /* Others have only a number. */
    return is_client_a_program || concerns(reliance, finding, &reliance->programs, 0);
}

/* A program passes damage on to whatever it prints, answers or writes. Its exit status, its files and the variables
 * that a:on sets are read without a request. */
static bool has_relied_on_programs(const struct script_reliance *reliance)
{
    for (size_t i = reliance->first_of_failure; i < reliance->script.count; i++) {
        const struct use *use = &reliance->script.items[i];
        if ((use->key.size == 0 && use->lease == 0) || contains(&reliance->programs, 0, use)) {
            return true;
        }
    }
    return !reliance->has_request_in_line;
}

bool script_reliance_includes(const struct script_reliance *reliance, const struct check_finding *finding)
{
    return concerns(reliance, finding, &reliance->script, reliance->first_of_failure) ||
           (script_reliance_reaches_program(reliance, finding) && has_relied_on_programs(reliance));
}
