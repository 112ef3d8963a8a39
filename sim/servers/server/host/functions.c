/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE
#include "sim/servers/server/host/functions.h"

#include "sim/base/exhaustion.h"
#include "sim/base/memory.h"
#include "sim/servers/server/host/active_holds.h"
#include "sim/servers/server/host/held_stacks.h"
#include "sim/servers/server/host/sites.h"
#include "sim/servers/server/state.h"
#include "sim/world/programs/processes.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>

#define SEARCH_HINT "`faultline list --points TEXT --server …` searches the names"

struct code {
    const struct server_binary *binary;
    struct symbols *symbols;
    struct linux_coverage coverage;
    struct symbols_go_parking parking;
};

struct server_functions {
    struct code codes[SERVER_BINARIES_MAX + 1];
    uint32_t count;
    const struct linux_coverage *coverage;
    struct linux_function watched[LINUX_BREAKPOINT_COUNT_MAX]; /* In this run. */
    uint32_t watched_count;
};

/* A driver's further programs are tools and interpreters, unless the user named them as versions. */
static bool is_server(const struct server *server, const struct server_binary *binary)
{
    size_t length = strlen(binary->name);
    bool is_named = binary == server->binaries.initial;
    for (uint32_t i = 0; i < server->options.binary_count; i++) {
        is_named |= strncmp(server->options.binaries[i], binary->name, length) == 0 &&
                    server->options.binaries[i][length] == '=';
    }
    return is_named && !binary->is_tool;
}

static struct server_functions *functions_of(struct server *server)
{
    if (!server->functions) {
        struct server_functions *functions = server->functions = sim_allocate(sizeof *functions);
        for (uint32_t i = 0; i < server->binaries.count && functions->count <= SERVER_BINARIES_MAX; i++) {
            if (is_server(server, &server->binaries.items[i])) {
                struct code *code = &functions->codes[functions->count++];
                code->binary = &server->binaries.items[i];
                code->symbols = symbols_read(code->binary->host_path);
                code->parking = symbols_read_go_parking(code->binary->host_path);
            }
        }
    }
    return server->functions;
}

bool server_code_at(const struct sim_target *target, uint32_t slot, struct server_code *out)
{
    const struct server_functions *functions = functions_of(target->context);
    if (slot < functions->count) {
        const struct code *code = &functions->codes[slot];
        *out = (struct server_code){code->binary->name, code->symbols, code->coverage.reached};
    }
    return slot < functions->count;
}

void server_functions_free(struct server *server)
{
    for (uint32_t i = 0; server->functions && i < server->functions->count; i++) {
        const struct code *code = &server->functions->codes[i];
        if (code->coverage.reached) {
            (void)munmap(code->coverage.reached, code->symbols->count + 1);
        }
        free(code->coverage.sites);
        symbols_free(code->symbols);
    }
    free(server->functions);
}

/* --- coverage --- */

static int compare_sites(const void *left, const void *right)
{
    const struct linux_site *a = left;
    const struct linux_site *b = right;
    return (a->address > b->address) - (a->address < b->address);
}

static void list_sites(struct code *code)
{
    struct linux_coverage *coverage = &code->coverage;
    uint32_t capacity = 0;
    for (uint32_t slot = 0; slot < code->symbols->count; slot++) {
        const struct symbols_function *function = &code->symbols->functions[slot];
        for (uint32_t i = 0; function->is_own && i < function->site_count; i++) {
            coverage->sites =
                sim_grow(coverage->sites, &capacity, coverage->count + 1, sizeof coverage->sites[0]);
            coverage->sites[coverage->count++] = (struct linux_site){function->sites[i].address, slot, 0};
        }
    }
    if (coverage->count > 0) {
        qsort(coverage->sites, coverage->count, sizeof coverage->sites[0], compare_sites);
    }
}

/* Workers share the flags, so a function that one has reached costs the others nothing. */
void server_cover(const struct sim_target *target)
{
    struct server_functions *functions = functions_of(target->context);
    for (struct code *code = functions->codes; code < functions->codes + functions->count; code++) {
        void *flags =
            mmap(NULL, code->symbols->count + 1, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        if (flags == MAP_FAILED) {
            sim_out_of_memory();
        }
        code->coverage = (struct linux_coverage){.next = functions->coverage,
                                                 .host_path = code->binary->host_path,
                                                 .reached = flags};
        list_sites(code);
        functions->coverage = code->coverage.count > 0 ? &code->coverage : functions->coverage;
    }
}

/* --- injection points --- */

static bool entered(void *context, const char *name, uint64_t *hold_ns)
{
    struct server_node *node = context;
    const struct sim_point point = {.when = SIM_POINT_BEFORE,
                                    .verb = SIM_VERB_FUNCTION,
                                    .machine = node->machine->number,
                                    .function = name,
                                    .hold_ns = hold_ns};
    if (node->machine->is_alive && sim_machine_pass(node->machine, &point) && *hold_ns > 0) {
        char text[SERVER_LINE_MAX];
        (void)snprintf(text, sizeof text, "a goroutine is held for %.10g ms before %s",
                       (double)*hold_ns / 1e6, name);
        sim_note_held_goroutine(node->machine, *hold_ns);
        server_active_hold_add(node,
                               (struct server_active_hold){
                                   .description = name, .name = name, .is_function = true, .is_go = true},
                               *hold_ns);
        server_held_stack_record(node);
        node->world->recorder.span_ns = (int64_t)*hold_ns;
        node->world->recorder.held_in = name;
        sim_emit_text(node->world, SIM_EVENT_NOTE, node->machine->number, NULL, base_bytes_of(text));
        node->world->recorder.span_ns = 0;
        node->world->recorder.held_in = NULL;
    }
    return node->machine->doom != SIM_DOOM_NONE || node->deferred != 0;
}

void server_functions_attach(struct server_node *node)
{
    const struct server_functions *functions = node->server->functions;
    if (!functions || !sim_is_member(node->machine)) {
        return;
    }
    linux_kernel_cover(node->kernel, functions->coverage);
    for (uint32_t i = 0; i < functions->watched_count; i++) {
        struct linux_function function = functions->watched[i];
        function.context = node;
        linux_kernel_watch_function(node->kernel, &function);
    }
}

void server_functions_begin_run(struct server *server)
{
    if (server->functions) {
        server->functions->watched_count = 0;
    }
}

static bool add_watch(struct server_functions *functions, const struct linux_function *function)
{
    uint32_t slot = 0;
    while (slot < functions->watched_count && (functions->watched[slot].address != function->address ||
                                               functions->watched[slot].host_path != function->host_path)) {
        slot++;
    }
    if (slot == functions->watched_count && slot < LINUX_BREAKPOINT_COUNT_MAX) {
        functions->watched[functions->watched_count++] = *function;
    }
    return slot < LINUX_BREAKPOINT_COUNT_MAX;
}

/* Returns NULL, or why the function cannot be watched. */
static const char *watch(struct server_functions *functions, const struct code *code,
                         const struct symbols_function *function, bool may_hold)
{
    for (const struct symbols_site *site = function->sites; site < function->sites + function->site_count;
         site++) {
        if (may_hold && site->stack_check == 0) {
            return "`hold` needs a Go function that checks its stack, as all but the smallest do";
        }
        if (!add_watch(functions, &(struct linux_function){.host_path = code->binary->host_path,
                                                           .address = site->stack_check ? site->stack_check
                                                                                        : site->address,
                                                           .is_stack_check = site->stack_check != 0,
                                                           .name = function->name,
                                                           .entered = entered,
                                                           .parking = server_go_parking(&code->parking)})) {
            return "a run can watch at most 64 functions";
        }
    }
    return NULL;
}

void server_functions_watch(struct sim_world *world, const struct sim_point_match *match)
{
    struct server_functions *functions = functions_of(world->target->context);
    char error[768] = "the server's binary has no symbols.";
    bool is_found = false;
    for (const struct code *code = functions->codes; code < functions->codes + functions->count; code++) {
        const struct symbols_function *function =
            code->symbols->count > 0 ? symbols_find(code->symbols, match->function, error, sizeof error)
                                     : NULL;
        const char *refusal = function ? watch(functions, code, function, match->may_hold) : NULL;
        if (refusal) {
            sim_world_halt(world, SIM_HALT_USAGE, "at: %s: %s", match->function, refusal);
            return;
        }
        is_found |= function != NULL;
    }
    if (!is_found) {
        sim_world_halt(world, SIM_HALT_USAGE, "at: %s " SEARCH_HINT, error);
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        server_functions_attach(server_node_of(world->machines[number]));
    }
}
