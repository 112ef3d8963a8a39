/* Each use of a key, lease or program is an input of the scenario, and a failure depends on those in its slice.
 *
 * A slice can include too much, as when a loop fills a table. So a failure is excused only if every use in its slice
 * concerns a known finding: an imprecise slice then reports too much, and hides nothing. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/reliance.h"

#include "core/kv/store.h"
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"
#include "sim/world/programs/processes.h"

#include <assert.h>
#include <stdlib.h>

enum use_kind {
    USE_KEYS,       /* A range of keys, a lease or both. */
    USE_ALL_LEASES, /* Their list. */
    USE_OPERATION,  /* Of a workload or a driver. */
    USE_PROGRAM,    /* Its output, state or files. */
    USE_TASK,       /* The uses of another task. */
    USE_MEMBERS,    /* The state of the cluster or of a member. Only damage to a member concerns it. */
};

struct use {
    enum use_kind kind;
    struct base_bytes key, range_end;
    int64_t lease;
    uint64_t user;    /* The number of a task, or of a program's machine. */
    uint64_t object;  /* Likewise, for USE_TASK and USE_PROGRAM. */
    uint64_t time_ns; /* Of a program's request. */
    bool is_detached; /* The key was put without a lease. */
    bool is_in_slice;
    bool is_explained; /* It concerns one of the findings that it was last compared with. */
};

struct uses {
    struct base_arena *arena; /* For the keys. */
    struct use *items;
    size_t count, capacity;
};

struct script_reliance {
    const struct sim_world *world;
    struct script_execution execution;
    struct uses script;
    struct uses programs;
    bool is_traced, needs_trace;
    bool is_slice_partial; /* So it excuses nothing. */
};

static struct script_reliance *reliance_of(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    return run ? run->reliance : NULL;
}

static void trace(lua_State *lua, lua_Debug *record)
{
    struct script_reliance *reliance = reliance_of(lua);
    if (reliance) {
        script_execution_trace(&reliance->execution, lua, record);
    }
}

static void trace_closure(const struct script_state *state, const void *closure)
{
    if (state->run && state->run->reliance) {
        script_execution_note_closure(&state->run->reliance->execution, closure);
    }
}

struct script_reliance *script_reliance_new(const struct script_run *run, bool is_traced)
{
    static const struct script_tracer tracer = {trace, trace_closure};
    struct script_reliance *reliance = sim_allocate(sizeof *reliance);
    reliance->world = run->world;
    reliance->script.arena = run->arena;
    reliance->programs.arena = run->arena;
    script_execution_init(&reliance->execution, run->arena);
    reliance->is_traced = is_traced;
    if (is_traced) {
        script_state_trace(run->state, &tracer);
    }
    return reliance;
}

bool script_reliance_needs_trace(const struct script_reliance *reliance)
{
    return reliance && reliance->needs_trace;
}

void script_reliance_free(struct script_reliance *reliance)
{
    if (reliance) {
        script_execution_release(&reliance->execution);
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
    if (request->kind == WIRE_LEASE_LEASES) {
        add(uses, (struct use){.kind = USE_ALL_LEASES});
    } else if (request->kind == WIRE_OPERATION) {
        add(uses, (struct use){.kind = USE_OPERATION});
    } else if (request->kind == WIRE_KV || request->kind == WIRE_WATCH_CREATE) {
        add_operation(uses, &request->op);
        if (request->kind == WIRE_KV && request->op.kind == KV_PUT && request->op.lease == 0) {
            uses->items[uses->count - 1].is_detached = !(request->op.flags & KV_IGNORE_LEASE);
        }
    } else if (request->lease != 0) {
        add(uses, (struct use){.lease = request->lease});
    }
}

/* For the script's uses from `first` on. */
static void attribute(lua_State *lua, struct script_reliance *reliance, size_t first)
{
    const struct script_task *task = script_state_of(lua)->run->current;
    for (size_t i = first; i < reliance->script.count; i++) {
        reliance->script.items[i].user = task ? task->number : 0;
    }
    if (reliance->is_traced) {
        script_execution_input(&reliance->execution, lua,
                               (struct script_inputs_range){first, reliance->script.count});
    }
}

void script_reliance_use(lua_State *lua, const struct wire_request *request)
{
    struct script_reliance *reliance = reliance_of(lua);
    if (reliance) {
        size_t first = reliance->script.count;
        add_request(&reliance->script, request);
        attribute(lua, reliance, first);
    }
}

void script_reliance_use_tool(lua_State *lua, sim_machine_number machine, uint64_t started_ns)
{
    struct script_reliance *reliance = reliance_of(lua);
    if (!reliance) {
        return;
    }

    size_t first = reliance->script.count;
    for (size_t i = reliance->programs.count; i > 0 && reliance->programs.items[i - 1].time_ns >= started_ns;
         i--) {
        sim_machine_number user = (sim_machine_number)reliance->programs.items[i - 1].user;
        bool is_operator = user > sim_member_count(reliance->world) && !sim_is_app_number(user);
        if (machine == 0 ? is_operator : user == machine) {
            add(&reliance->script, reliance->programs.items[i - 1]);
        }
    }
    attribute(lua, reliance, first);
}

static void use_object(lua_State *lua, struct use use)
{
    struct script_reliance *reliance = reliance_of(lua);
    if (reliance) {
        add(&reliance->script, use);
        attribute(lua, reliance, reliance->script.count - 1);
    }
}

void script_reliance_use_program(lua_State *lua, sim_machine_number machine)
{
    use_object(lua, (struct use){.kind = USE_PROGRAM, .object = machine});
}

void script_reliance_use_task(lua_State *lua, const struct script_task *task)
{
    use_object(lua, (struct use){.kind = USE_TASK, .object = task->number});
}

void script_reliance_use_members(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (run && run->reliance && check_first_known(sim_world_check(run->world))) {
        use_object(lua, (struct use){.kind = USE_MEMBERS});
    }
}

void script_reliance_observe(struct script_reliance *reliance, sim_machine_number machine,
                             const struct wire_request *request)
{
    size_t first = reliance->programs.count;
    add_request(&reliance->programs, request);
    for (size_t i = first; i < reliance->programs.count; i++) {
        reliance->programs.items[i].user = machine;
        reliance->programs.items[i].time_ns = sim_world_now(reliance->world);
    }
}

/* --- failures --- */

static void add_to_slice(void *context, struct script_inputs_range inputs)
{
    struct uses *uses = context;
    assert(inputs.end <= uses->count);
    for (size_t i = inputs.first; i < inputs.end; i++) {
        struct use *use = &uses->items[i];
        for (size_t later = i + 1; use->kind == USE_TASK && !use->is_in_slice && later < uses->count;
             later++) {
            uses->items[later].is_in_slice |= uses->items[later].user == use->object;
        }
        use->is_in_slice = true;
    }
}

void script_reliance_failed(lua_State *lua, enum script_failure failure)
{
    struct script_reliance *reliance = reliance_of(lua);
    if (!reliance || !check_first_known(sim_world_check(script_state_of(lua)->run->world))) {
        return;
    }

    reliance->needs_trace = true;
    if (!reliance->is_traced ||
        !script_slice(&reliance->execution, lua, failure, add_to_slice, &reliance->script)) {
        reliance->is_slice_partial = true;
    }
}

void script_reliance_program_failed(lua_State *lua, sim_machine_number machine)
{
    use_object(lua, (struct use){.kind = USE_PROGRAM, .object = machine, .is_in_slice = true});
}

void script_reliance_forget_failure(struct script_reliance *reliance)
{
    if (!reliance) {
        return;
    }

    reliance->is_slice_partial = false;
    for (size_t i = 0; i < reliance->script.count; i++) {
        reliance->script.items[i].is_in_slice = false;
    }
}

/* --- comparing with a finding --- */

static bool overlaps(const struct use *use, const struct use *subject)
{
    bool has_lease = subject->lease != 0 && (use->lease == subject->lease || use->kind == USE_ALL_LEASES);
    bool has_key = use->key.size > 0 && subject->key.size > 0 && !subject->is_detached &&
                   (kv_in_range(subject->key, use->key, use->range_end) ||
                    kv_in_range(use->key, subject->key, subject->range_end));
    return has_lease || has_key || (use->kind == USE_OPERATION && subject->kind == USE_OPERATION);
}

static struct check_operand operand_of(const struct check_finding *finding, const char *name)
{
    const struct check_operand *operand = check_finding_operand(finding, name);
    return operand ? *operand : (struct check_operand){0};
}

static bool concerns(const struct uses *subjects, const struct use *use)
{
    for (size_t i = 0; i < subjects->count; i++) {
        if (overlaps(use, &subjects->items[i])) {
            return true;
        }
    }
    return false;
}

static void add_attached_keys(struct uses *subjects, const struct uses *writes, int64_t lease)
{
    for (size_t i = 0; lease != 0 && i < writes->count; i++) {
        if (writes->items[i].lease == lease && writes->items[i].key.size > 0) {
            add(subjects, writes->items[i]);
        }
    }
}

/* The slots of the damages follow those of the findings. */
static size_t subject_count(struct script_known_findings findings)
{
    return findings.count + findings.damages->count;
}

static struct use subject_at(struct script_known_findings findings, size_t slot)
{
    if (slot >= findings.count) {
        const struct script_damage *damage = &findings.damages->items[slot - findings.count];
        return (
            struct use){.key = damage->key, .range_end = damage->range_end, .lease = (int64_t)damage->lease};
    }

    const struct check_finding *finding = findings.items[slot];
    bool is_of_workload = finding->checker == CHECK_ISOLATION || finding->checker == CHECK_LOG;
    return (struct use){.kind = is_of_workload ? USE_OPERATION : USE_KEYS,
                        .key =
                            operand_of(finding, finding->checker == CHECK_WATCH ? "watch_key" : "key").bytes,
                        .range_end = operand_of(finding, "range_end").bytes,
                        .lease = operand_of(finding, "lease").number};
}

/* The subject, and the keys of its lease. The caller frees the items. */
static struct uses subjects_of(const struct script_reliance *reliance, struct use subject)
{
    struct uses subjects = {.arena = reliance->script.arena};
    add(&subjects, subject);
    add_attached_keys(&subjects, &reliance->script, subject.lease);
    add_attached_keys(&subjects, &reliance->programs, subject.lease);
    return subjects;
}

static bool is_of_program(const struct script_reliance *reliance, const struct use *use, uint64_t machine)
{
    return use->user == machine || use->user == sim_host_of(reliance->world, (sim_machine_number)machine);
}

static void compare_program(struct script_reliance *reliance, uint64_t machine, const struct uses *subjects)
{
    for (size_t i = 0; i < reliance->programs.count; i++) {
        struct use *use = &reliance->programs.items[i];
        use->is_explained |= is_of_program(reliance, use, machine) && concerns(subjects, use);
    }
}

static bool is_program_explained(const struct script_reliance *reliance, uint64_t machine)
{
    bool has_use = false;
    for (size_t i = 0; i < reliance->programs.count; i++) {
        const struct use *use = &reliance->programs.items[i];
        if (is_of_program(reliance, use, machine)) {
            if (!use->is_explained) {
                return false;
            }
            has_use = true;
        }
    }
    return has_use;
}

static void forget_comparisons(struct uses *uses)
{
    for (size_t i = 0; i < uses->count; i++) {
        uses->items[i].is_explained = false;
    }
}

bool script_reliance_explains_program(struct script_reliance *reliance, sim_machine_number machine,
                                      struct script_known_findings findings)
{
    forget_comparisons(&reliance->programs);
    for (size_t slot = 0; slot < subject_count(findings); slot++) {
        struct uses subjects = subjects_of(reliance, subject_at(findings, slot));
        compare_program(reliance, machine, &subjects);
        free(subjects.items);
    }
    return is_program_explained(reliance, machine);
}

/* A key that is written without its lease no longer depends on it, until it is attached again. */
static void follow_attachment(struct uses *subjects, const struct use *use)
{
    for (size_t i = 0; use->key.size > 0 && i < subjects->count; i++) {
        struct use *subject = &subjects->items[i];
        bool is_change = use->is_detached || use->lease == subject->lease;
        if (subject->lease != 0 && is_change && base_bytes_equal(subject->key, use->key)) {
            subject->is_detached = use->is_detached;
        }
    }
}

static void compare_slice(struct script_reliance *reliance, struct use subject)
{
    struct uses subjects = subjects_of(reliance, subject);
    for (size_t i = 0; i < reliance->script.count; i++) {
        struct use *use = &reliance->script.items[i];
        follow_attachment(&subjects, use);
        if (use->is_in_slice && use->kind == USE_PROGRAM) {
            compare_program(reliance, use->object, &subjects);
        } else if (use->is_in_slice) {
            use->is_explained |= concerns(&subjects, use);
        }
    }
    free(subjects.items);
}

bool script_reliance_explains(struct script_reliance *reliance, struct script_known_findings findings)
{
    forget_comparisons(&reliance->script);
    forget_comparisons(&reliance->programs);
    for (size_t slot = 0; slot < subject_count(findings); slot++) {
        compare_slice(reliance, subject_at(findings, slot));
    }

    bool has_use = false;
    for (size_t i = 0; i < reliance->script.count; i++) {
        const struct use *use = &reliance->script.items[i];
        /* A task's own uses are in the slice too. */
        if (!use->is_in_slice || use->kind == USE_TASK || use->kind == USE_MEMBERS) {
            continue;
        }
        if (!(use->kind == USE_PROGRAM ? is_program_explained(reliance, use->object) : use->is_explained)) {
            return false;
        }
        has_use = true;
    }
    return has_use && !reliance->is_slice_partial;
}

bool script_reliance_has_any(const struct script_reliance *reliance)
{
    for (size_t i = 0; i < reliance->script.count; i++) {
        if (reliance->script.items[i].is_in_slice) {
            return true;
        }
    }
    return false;
}

bool script_reliance_may_need_members(const struct script_reliance *reliance)
{
    bool has_request = false;
    bool has_state = false;
    for (size_t i = 0; i < reliance->script.count; i++) {
        const struct use *use = &reliance->script.items[i];
        if (use->is_in_slice && use->kind == USE_PROGRAM) {
            return true;
        }
        has_state |= use->is_in_slice && use->kind == USE_MEMBERS;
        has_request |= use->is_in_slice && use->kind != USE_MEMBERS && use->kind != USE_TASK;
    }

    /* Every client comes from the cluster, so beside a request that use means nothing. */
    return has_state && !has_request;
}
