/* Lua does not say where a value came from, so the order of calls decides. An expectation that makes a request in
 * its own line relies on that. Any other relies on the requests since the task's previous assertion, or, if there
 * are none, on the same as that assertion. Requests of other tasks in that time count too, as tasks share variables. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/reliance.h"

#include "core/kv/store.h"
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"

#include <stdlib.h>

struct use {
    struct base_bytes key, range_end;
    int64_t lease;
    bool is_unlimited;
};

struct script_reliance {
    struct use *uses;
    size_t count, capacity;
    size_t first_of_failure;
};

struct script_reliance *script_reliance_new(void)
{
    return sim_allocate(sizeof(struct script_reliance));
}

void script_reliance_free(struct script_reliance *reliance)
{
    if (reliance) {
        free(reliance->uses);
        free(reliance);
    }
}

static void add(struct script_run *run, struct use use)
{
    struct script_reliance *reliance = run->reliance;
    if (reliance->count == reliance->capacity) {
        reliance->capacity = 2 * reliance->capacity + 64;
        reliance->uses = sim_resize(reliance->uses, reliance->capacity * sizeof use);
    }
    use.key = base_arena_copy(run->arena, use.key);
    use.range_end = base_arena_copy(run->arena, use.range_end);
    reliance->uses[reliance->count++] = use;
}

static void add_operation(struct script_run *run, const struct kv_op *operation)
{
    if (operation->kind != KV_TXN) {
        add(run, (struct use){.key = operation->key,
                              .range_end = operation->range_end,
                              .lease = operation->lease});
        return;
    }
    const struct kv_txn *txn = operation->txn;
    for (uint32_t i = 0; i < txn->compare_count; i++) {
        add(run, (struct use){.key = txn->compares[i].key, .range_end = txn->compares[i].range_end});
    }
    for (uint32_t i = 0; i < txn->success_count; i++) {
        add_operation(run, &txn->success[i]);
    }
    for (uint32_t i = 0; i < txn->failure_count; i++) {
        add_operation(run, &txn->failure[i]);
    }
}

/* Returns whether the task's last request was made in another line. */
static bool enter_line(lua_State *lua, struct script_task *task)
{
    struct script_place last = task->uses.place;
    (void)script_where(lua, &task->uses.place, NULL);
    return last.source != task->uses.place.source || last.line != task->uses.place.line;
}

void script_reliance_use(lua_State *lua, const struct wire_request *request)
{
    struct script_run *run = script_state_of(lua)->run;
    if (!run || !run->reliance) {
        return;
    }
    struct script_task *task = run->current;
    if (task) {
        if (enter_line(lua, task) || task->uses.has_asserted) {
            task->uses.first_of_line = run->reliance->count;
        }
        if (task->uses.has_asserted) {
            task->uses.first = run->reliance->count;
        }
        task->uses.has_asserted = false;
    }
    if (!request || request->kind == WIRE_LEASE_LEASES || request->kind == WIRE_OPERATION) {
        add(run, (struct use){.is_unlimited = true});
    } else if (request->kind == WIRE_KV || request->kind == WIRE_WATCH_CREATE) {
        add_operation(run, &request->op);
    } else if (request->lease != 0) {
        add(run, (struct use){.lease = request->lease});
    }
}

void script_reliance_failed(lua_State *lua)
{
    struct script_run *run = script_state_of(lua)->run;
    if (run && run->reliance && run->current) {
        struct script_task *task = run->current;
        run->reliance->first_of_failure = enter_line(lua, task) ? task->uses.first : task->uses.first_of_line;
    }
}

static bool overlaps(const struct use *a, const struct use *b)
{
    return (a->lease != 0 && a->lease == b->lease) ||
           (a->key.size > 0 && b->key.size > 0 &&
            (kv_in_range(b->key, a->key, a->range_end) || kv_in_range(a->key, b->key, b->range_end)));
}

static bool was_used(const struct script_reliance *reliance, const struct use *subject)
{
    for (size_t i = reliance->first_of_failure; i < reliance->count; i++) {
        if (reliance->uses[i].is_unlimited || overlaps(&reliance->uses[i], subject)) {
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

bool script_reliance_includes(const struct script_reliance *reliance, const struct check_finding *finding)
{
    const struct use subject = {
        .key = operand_of(finding, finding->checker == CHECK_WATCH ? "watch_key" : "key").bytes,
        .range_end = operand_of(finding, "range_end").bytes,
        .lease = operand_of(finding, "lease").number};
    /* A client with a name is a program, which can pass the damage on to anything that it writes or prints. */
    bool has_reached_program = operand_of(finding, "client").bytes.size > 0;
    if (has_reached_program || (subject.key.size == 0 && subject.lease == 0) ||
        was_used(reliance, &subject)) {
        return true;
    }
    for (size_t i = 0; subject.lease != 0 && i < reliance->count; i++) {
        const struct use *attachment = &reliance->uses[i];
        if (attachment->lease == subject.lease && attachment->key.size > 0 &&
            was_used(reliance, attachment)) {
            return true;
        }
    }
    return false;
}
