/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/host/held_stacks.h"

#include "sim/base/memory.h"
#include "sim/servers/linux/lock_sites.h"
#include "sim/servers/server/state.h"
#include "sim/servers/symbols/go_stack.h"
#include "sim/world/trace/facts.h"

#include <stdio.h>
#include <stdlib.h>

/* A worker reads each binary once. */
struct server_go_program {
    struct server_go_program *next;
    char host_path[SERVER_PATH_MAX];
    struct symbols_go_program *symbols; /* NULL if its table cannot be read. */
};

struct walk {
    struct server_node *node;
    struct base_buffer functions;
};

static const struct symbols_go_program *program_of(struct server *server, const char *host_path)
{
    for (const struct server_go_program *known = server->go_programs; known; known = known->next) {
        if (strcmp(known->host_path, host_path) == 0) {
            return known->symbols;
        }
    }

    struct server_go_program *read = sim_allocate(sizeof *read);
    (void)snprintf(read->host_path, sizeof read->host_path, "%s", host_path);
    read->symbols = symbols_go_program_new(host_path);
    read->next = server->go_programs;
    server->go_programs = read;
    return read->symbols;
}

static bool read_stack(void *context, uint64_t address, uint64_t *word)
{
    const struct walk *walk = context;
    return linux_passer_read(walk->node->kernel, address, word);
}

static void add_function(void *context, const char *function)
{
    struct walk *walk = context;
    memcpy(base_buffer_extend(&walk->functions, strlen(function) + 1), function, strlen(function) + 1);
    walk->functions.data[walk->functions.size - 1] = '\n';
}

static void walk_stack(void *context, const struct linux_code *code, struct linux_passer_place passer)
{
    struct walk *walk = context;
    const struct symbols_go_program *program = program_of(walk->node->server, code->host_path);
    if (program) {
        symbols_go_walk(program, &(struct symbols_go_place){.address = passer.address,
                                                            .stack_pointer = passer.stack_pointer,
                                                            .bias = code->bias,
                                                            .context = walk,
                                                            .read = read_stack,
                                                            .visit = add_function});
    }
}

void server_held_stack_record(struct server_node *node)
{
    const struct sim_fact_sink *facts = node->world->recorder.facts;
    if (!facts) {
        return;
    }

    struct walk walk = {.node = node, .functions.allocator = &sim_memory};
    linux_passer_visit(node->kernel, walk_stack, &walk);
    if (walk.functions.size > 0) {
        walk.functions.data[walk.functions.size - 1] = '\0';
        facts->stack(facts->context, (const char *)walk.functions.data);
    }
    base_buffer_release(&walk.functions);
}

void server_held_stacks_free(struct server *server)
{
    while (server->go_programs) {
        struct server_go_program *first = server->go_programs;
        server->go_programs = first->next;
        symbols_go_program_free(first->symbols);
        free(first);
    }
}
