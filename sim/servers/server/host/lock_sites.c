/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/host/lock_sites.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/check/evidence.h"
#include "sim/servers/server/host/active_holds.h"
#include "sim/servers/server/host/held_stacks.h"
#include "sim/servers/server/host/site_points.h"
#include "sim/servers/server/host/sites.h"
#include "sim/servers/server/state.h"
#include "sim/world/programs/application.h"

#include <stdio.h>
#include <stdlib.h>

/* `--server-binary base=PATH` is the server without the change that is being tested. */
static const char base_name[] = "base";

/* One call of hold_at that is not for the member's server alone. */
struct hold {
    char name[SYMBOLS_SITE_NAME_BYTES];
    struct sim_lock_hold wanted; /* Without its site. */
    uint64_t salt;
    uint32_t life; /* The machine's incarnation when the scenario asked for it. */
    bool is_found;
    bool is_reached;
    long nearest_line; /* Of a site in the named file; 0 if there is none. */
};

struct server_holds {
    struct hold *items;
    uint32_t count, capacity;
    struct server_call_sites calls;
    uint32_t life; /* The machine's incarnation in which those were passed. */
};

static struct server_holds *holds_of(struct server_node *node);

/* --- the kernel's questions --- */

static void announce(void *context, const struct linux_site_state *state)
{
    const struct server_node *node = context;
    const struct server_observer *observer = node->server->observer;
    const struct symbols_lock_site *site = state->description;
    if (!observer || !observer->held || (state->hold.times == 0 && !state->hold.is_paced)) {
        return;
    }

    bool is_survey = state->hold.rule == LINUX_HOLD_NONE;
    const char *name = is_survey ? site->name : server_shortest_site_name(node->server, site);
    observer->held(observer->context, name, site, is_survey ? 0 : state->hold.hold_ns, state->hold.is_paced);
}

static bool will_hold(void *context, const struct linux_site_state *state)
{
    struct server_node *node = context;
    const struct symbols_lock_site *site = state->description;
    if (node->world->is_healed || !node->machine->is_alive) {
        return false;
    }

    char text[SERVER_LINE_MAX];
    double length = (double)state->hold.hold_ns / 1e6;
    const char *unit = "ms";
    if (length >= 9999.5) { /* Four digits would need an exponent. */
        length /= 1000;
        unit = "s";
    }
    (void)snprintf(text, sizeof text, "a %s is held for %.4g %s at %s", site->is_go ? "goroutine" : "thread",
                   length, unit, site->name);
    if (site->is_go) {
        server_held_stack_record(node);
    }
    node->world->recorder.held_in = site->function;
    sim_lock_hold_begin(node->machine, state->hold.hold_ns, text);
    node->world->recorder.held_in = NULL;
    server_active_hold_add(
        node, (struct server_active_hold){.description = site, .name = site->name, .is_go = site->is_go},
        state->hold.hold_ns);
    for (struct hold *hold = node->holds->items; hold < node->holds->items + node->holds->count; hold++) {
        hold->is_reached |= sim_site_is_named(site->name, hold->name);
    }
    return true;
}

/* --- the member's server --- */

struct server_visit {
    struct server_node *node;
    bool uses_calls;

    sim_lock_site_visitor visit; /* For a poll. */
    void *context;

    const char *name; /* For a hold. */
    struct linux_hold hold;
    bool is_found;
};

/* Visits the code of one process that runs a binary of the server. Returns false if there is none. */
static bool visit_server(struct server_visit *visit, linux_code_visitor visitor)
{
    struct server_node *node = visit->node;
    if (sim_world_can(node->world, SIM_CAN_NATIVE)) {
        return false;
    }
    (void)holds_of(node);

    /* A script without lines often starts the server that has them. */
    const struct server_binaries *binaries = &node->server->binaries;
    for (int round = 0; round < 2; round++) {
        for (const struct server_binary *binary = binaries->items; binary < binaries->items + binaries->count;
             binary++) {
            visit->uses_calls =
                !binary->is_tool &&
                server_sites_lack_lines(server_sites_of_file(node->server, binary->host_path));
            if (!binary->is_tool && visit->uses_calls == (round == 1) &&
                linux_lock_sites_visit_one(node->kernel, binary->host_path, visitor, visit)) {
                return true;
            }
        }
    }
    return false;
}

static const struct symbols_lock_sites *sites_of_base(struct server *server)
{
    for (uint32_t slot = 0; slot < server->binaries.count; slot++) {
        if (strcmp(server->binaries.items[slot].name, base_name) == 0) {
            return server_sites_of_file(server, server->binaries.items[slot].host_path);
        }
    }
    return NULL;
}

static bool has_function(const struct symbols_lock_sites *sites, uint64_t fingerprint)
{
    for (uint32_t slot = 0; slot < sites->count; slot++) {
        if (!sites->items[slot].is_for_applications && sites->items[slot].fingerprint == fingerprint) {
            return true;
        }
    }
    return false;
}

static void poll_code(void *context, const struct linux_code *code)
{
    const struct server_visit *visit = context;
    const struct symbols_lock_sites *sites = server_sites_of(visit->node->server, code);
    const struct symbols_lock_sites *base = code->is_program ? sites_of_base(visit->node->server) : NULL;
    if (code->is_program && visit->uses_calls) {
        linux_lock_sites_use_calls(code);
    }

    for (uint32_t slot = 0; slot < sites->count; slot++) {
        const struct symbols_lock_site *site = &sites->items[slot];
        const struct linux_code_site place = server_code_site(sites, slot);
        if (server_node_has_site(visit->node, site) && !site->is_plain &&
            linux_lock_site_poll(code, &place)) {
            visit->visit(visit->context, site->name, base && !has_function(base, site->fingerprint),
                         site->after_address != 0);
        }
    }
}

/* Plain holds and records end with the process. */
static struct server_call_sites *calls_of(struct server_node *node)
{
    struct server_holds *holds = node->holds;
    if (holds->life != node->machine->life) {
        server_call_sites_release(&holds->calls);
        holds->life = node->machine->life;
    }
    return &holds->calls;
}

bool server_lock_sites_poll(struct sim_machine *machine, sim_lock_site_visitor visit, void *context)
{
    struct server_node *node = server_node_of(machine);
    if (!visit_server(&(struct server_visit){.node = node, .visit = visit, .context = context}, poll_code)) {
        return false;
    }

    const struct server_call_sites *calls = calls_of(node);
    for (uint32_t slot = 0; slot < calls->count; slot++) {
        struct server_call_site *site = calls->items[slot];
        if (site->state.is_passed) {
            site->state.is_passed = false;
            visit(context, site->description.name, false, false);
        }
    }
    return true;
}

static void hold_in_code(void *context, const struct linux_code *code)
{
    struct server_visit *visit = context;
    const struct symbols_lock_sites *sites = server_sites_of(visit->node->server, code);
    for (uint32_t slot = 0; slot < sites->count; slot++) {
        if (server_node_has_site(visit->node, &sites->items[slot]) &&
            strcmp(sites->items[slot].name, visit->name) == 0) {
            const struct linux_code_site place = server_code_site(sites, slot);
            linux_lock_site_hold(code, &place, &visit->hold);
            visit->is_found = true;
        }
    }
}

const char *server_lock_site_hold(struct sim_machine *machine, const char *name, uint64_t hold_ns,
                                  uint32_t times)
{
    struct server_node *node = server_node_of(machine);
    struct server_visit visit = {.node = node,
                                 .name = name,
                                 .hold = {.rule = LINUX_HOLD_ONE_AT_A_TIME,
                                          .hold_ns = hold_ns,
                                          .times = times}};
    if (!visit_server(&visit, hold_in_code)) {
        return sim_refuse(machine->world, "%s runs none of the server's programs", machine->name);
    }

    const struct server_call_sites *calls = calls_of(node);
    for (uint32_t slot = 0; slot < calls->count; slot++) {
        if (strcmp(calls->items[slot]->description.name, name) == 0) {
            calls->items[slot]->state.hold = visit.hold;
            visit.is_found = true;
        }
    }
    if (!visit.is_found) {
        return sim_refuse(machine->world, "found \"%.80s\", expected a FOLDER/FILE:LINE of m:lock_sites()",
                          name);
    }
    return NULL;
}

/* --- holds in every process of a machine --- */

/* The folder may be that of the user's checkout, so it decides nothing. */
static uint64_t hash_of(uint64_t salt, const char *site)
{
    const char *slash = strchr(site, '/');
    return base_hash_u64(base_hash_bytes(salt, base_bytes_of(slash ? slash + 1 : site)), 0);
}

/* A site's fate depends only on the seed and its name, so a run needs no earlier one to list the sites. Returns 0 if the
 * hold is not for this site. */
static uint64_t duration_at(const struct hold *hold, const struct symbols_lock_site *site)
{
    enum { PPM = 1000000, LENGTH_COUNT = 4 };
    const struct sim_lock_hold *wanted = &hold->wanted;
    if (wanted->share_ppm == 0) {
        return sim_site_is_named(site->name, hold->name) ? wanted->hold_ns : 0;
    }
    uint64_t hash = hash_of(hold->salt, site->name);

    /* One line of a header stands for all waits of a program, and a lost wake-up needs it to outlast other delays. */
    if (site->is_wait) {
        return hash % PPM < (PPM + wanted->share_ppm) / 2 ? wanted->hold_ns : 0;
    }

    bool is_chosen =
        hash % PPM < wanted->share_ppm && (wanted->has_all_lines || !site->is_plain) && !site->needs_name;
    return is_chosen ? wanted->hold_ns >> (hash / PPM % LENGTH_COUNT) : 0;
}

/* The rule does not depend on how the site was chosen, so naming a drawn site repeats its holds. */
static struct linux_hold rule_at(const struct server_node *node, const struct hold *hold, const char *site,
                                 uint64_t hold_ns)
{
    static const enum linux_hold_rule rules[] = {LINUX_HOLD_ONE_AT_A_TIME, LINUX_HOLD_EVERY_PASS,
                                                 LINUX_HOLD_THIRD_OF_PASSES};
    uint64_t salt = hash_of(base_hash_u64(node->world->seed, node->machine->number), site);
    switch (hold->wanted.passes) {
    case SIM_PASSES_NEXT:
        break;
    case SIM_PASSES_ALL:
        return (
            struct linux_hold){.rule = LINUX_HOLD_EVERY_PASS, .hold_ns = hold_ns, .times = LINUX_HOLD_ALWAYS};
    case SIM_PASSES_SOME:
        return (struct linux_hold){rules[salt % (sizeof rules / sizeof rules[0])], hold_ns, LINUX_HOLD_ALWAYS,
                                   true, salt};
    case SIM_PASSES_NONE:
        return (struct linux_hold){.rule = LINUX_HOLD_NONE, .is_paced = true};
    }
    return (
        struct linux_hold){.rule = LINUX_HOLD_ONE_AT_A_TIME, .hold_ns = hold_ns, .times = hold->wanted.times};
}

static void apply(struct server_node *node, struct hold *hold, const struct linux_code *code)
{
    const struct symbols_lock_sites *sites = server_sites_of(node->server, code);
    bool names_call = server_site_names_call(hold->name);
    if (code->is_program && server_sites_lack_lines(sites) && (hold->wanted.share_ppm > 0 || names_call)) {
        linux_lock_sites_use_calls(code);
        hold->is_found = true;
    }

    for (uint32_t slot = 0; slot < sites->count; slot++) {
        const struct symbols_lock_site *site = &sites->items[slot];
        uint64_t hold_ns = server_node_has_site(node, site) ? duration_at(hold, site) : 0;
        if (hold_ns > 0) {
            const struct linux_code_site place = server_code_site(sites, slot);
            const struct linux_hold rule = rule_at(node, hold, site->name, hold_ns);
            linux_lock_site_hold(code, &place, &rule);
            hold->is_found = true;
        } else if (hold->wanted.share_ppm == 0 && !hold->is_found && server_node_has_site(node, site)) {
            server_site_note_if_nearest(site->name, hold->name, &hold->nearest_line);
        }
    }
}

static void apply_to_call(const struct server_node *node, const struct hold *hold,
                          struct server_call_site *site)
{
    uint64_t hold_ns = duration_at(hold, &site->description);
    if (hold_ns > 0) {
        site->state.hold = rule_at(node, hold, site->description.name, hold_ns);
        site->state.is_announced = false;
    }
}

static void apply_newest(void *context, const struct linux_code *code)
{
    struct server_node *node = context;
    apply(node, &node->holds->items[node->holds->count - 1], code);
}

static bool still_applies(const struct server_node *node, const struct hold *hold)
{
    return hold->wanted.is_lasting && !node->world->is_healed;
}

static void apply_lasting(void *context, const struct linux_code *code)
{
    struct server_node *node = context;
    for (uint32_t slot = 0; slot < node->holds->count; slot++) {
        if (still_applies(node, &node->holds->items[slot])) {
            apply(node, &node->holds->items[slot], code);
        }
    }
    server_site_points_load(node, code);
}

static struct linux_site_state *find_call_site(void *context, const char *call, uint32_t number,
                                               uint64_t depth)
{
    struct server_node *node = context;
    bool is_new = false;
    struct server_call_site *site = server_call_site_at(calls_of(node), call, number, depth, &is_new);
    for (const struct hold *hold = node->holds->items;
         is_new && hold < node->holds->items + node->holds->count; hold++) {
        if (still_applies(node, hold) || hold->life == node->machine->life) {
            apply_to_call(node, hold, site);
        }
    }
    if (is_new) {
        site->state.is_point = server_site_is_point(node, site->description.name, false);
    }
    return &site->state;
}

void server_holds_update_call_points(struct server_node *node)
{
    const struct server_call_sites *calls = calls_of(node);
    for (uint32_t slot = 0; slot < calls->count; slot++) {
        calls->items[slot]->state.is_point =
            server_site_is_point(node, calls->items[slot]->description.name, false);
    }
}

void server_holds_attach(struct server_node *node)
{
    if (!node->holds && sim_is_member(node->machine) && server_site_points_exist(node->world)) {
        node->holds = sim_allocate(sizeof *node->holds);
    }
    if (node->holds) {
        linux_lock_sites_host(node->kernel,
                              &(struct linux_site_host){node, apply_lasting, find_call_site, announce,
                                                        will_hold, server_site_point_reached});
    }
}

static struct server_holds *holds_of(struct server_node *node)
{
    if (!node->holds) {
        node->holds = sim_allocate(sizeof *node->holds);
        server_holds_attach(node);
    }
    return node->holds;
}

void server_holds_add(struct sim_machine *machine, const struct sim_lock_hold *wanted)
{
    struct server_node *node = server_node_of(machine);
    struct server_holds *holds = holds_of(node);
    struct sim_random random;
    sim_random_init(&random, node->world->seed, machine->number, holds->count + 1, SIM_FOR_WORLD);
    holds->items = sim_grow(holds->items, &holds->capacity, holds->count + 1, sizeof *holds->items);
    struct hold *hold = &holds->items[holds->count++];
    *hold = (struct hold){.wanted = *wanted,
                          .salt = sim_random_below(&random, UINT64_MAX),
                          .life = machine->life};
    hold->wanted.site = NULL;
    (void)snprintf(hold->name, sizeof hold->name, "%s", wanted->site);

    linux_lock_sites_visit(node->kernel, apply_newest, node);
    const struct server_call_sites *calls = calls_of(node);
    for (uint32_t slot = 0; slot < calls->count; slot++) {
        apply_to_call(node, hold, calls->items[slot]);
    }
}

static void check_named_hold(const struct server_node *node, const struct hold *hold)
{
    if (!hold->is_found) {
        char hint[64] = "";
        if (hold->nearest_line != 0) {
            (void)snprintf(hint, sizeof hint, "; the nearest such line is %ld", hold->nearest_line);
        }
        const struct sim_machine *machine = node->machine;
        bool is_test = !sim_is_member(machine) && machine->as_app.options->is_test;
        sim_world_halt(node->world, SIM_HALT_USAGE,
                       "cannot hold at %s: no program of %s has a site there%s%s", hold->name, machine->name,
                       hint,
                       is_test ? ". If a fix has moved or removed the line, run faultline test without --hold"
                               : "");
        return;
    }

    if (!hold->is_reached) {
        check_skipped(node->world->check, CHECK_EVIDENCE_SKIPPED_HOLD, hold->name,
                      strstr(hold->name, ".go:") ? "goroutine" : "thread");
    }
}

void server_holds_conclude(struct sim_world *world)
{
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        const struct server_node *node = machine->target_state;
        bool has_run_no_test = node && server_runner_log_is_empty(&node->tests.log);
        for (uint32_t slot = 0; node && !has_run_no_test && node->holds && slot < node->holds->count;
             slot++) {
            if (node->holds->items[slot].wanted.share_ppm == 0) {
                check_named_hold(node, &node->holds->items[slot]);
            }
        }
    }
}

void server_holds_free(struct server_node *node)
{
    if (node->holds) {
        server_call_sites_release(&node->holds->calls);
        free(node->holds->items);
        free(node->holds);
        node->holds = NULL;
    }
}
