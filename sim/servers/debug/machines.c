/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/machines.h"

#include "sim/base/child_wait.h"
#include "sim/base/duration.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/mman.h>

struct server_node *debug_node_named(const struct sim_world *world, const char *name)
{
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        if (strcmp(machine->name, name) == 0) {
            return machine->target_state;
        }
    }
    return NULL;
}

/* The first member or application that the text names. */
static struct server_node *node_in_text(const struct sim_world *world, const char *text)
{
    for (const char *at = text; *at != '\0'; at++) {
        char name[DEBUG_NAME_BYTES];
        size_t size = 1 + strspn(at + 1, "0123456789");
        if ((*at == 'm' || *at == 'a') && (at == text || at[-1] == ' ' || at[-1] == '(') &&
            size < sizeof name && !isalnum((unsigned char)at[size])) {
            (void)snprintf(name, sizeof name, "%.*s", (int)size, at);
            if (debug_node_named(world, name)) {
                return debug_node_named(world, name);
            }
        }
    }
    return NULL;
}

struct server_node *debug_node_blamed(const struct sim_world *world, const struct script_outcome *outcome)
{
    if (outcome->verdict != SCRIPT_VIOLATED) {
        return node_in_text(world, outcome->error);
    }
    const struct sim_machine *machine = sim_machine_find(world, outcome->violation.machine);
    return machine && machine->role != SIM_ROLE_CLIENT && machine->target_state
               ? machine->target_state
               : node_in_text(world, outcome->violation.sentence);
}

const char *debug_default_machine(const struct sim_world *world)
{
    if (world->member_count > 0) {
        return "m1";
    }

    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        if (machine->role == SIM_ROLE_APPLICATION && machine->target_state) {
            return machine->name;
        }
    }
    return "";
}

void debug_complain_of_machine(FILE *out, const struct sim_world *world, const char *name)
{
    fprintf(out, "found %s, expected a machine that has started by then:", name[0] != '\0' ? name : "none");
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        const struct server_node *node = machine->target_state;
        struct linux_thread_view thread;
        if (node && (machine->role != SIM_ROLE_CLIENT || debug_find_process(node, 0, &thread))) {
            fprintf(out, " %s", machine->name);
        }
    }
    fputc('\n', out);
}

/* A driver's shell script only starts the server. */
static int rank_of(const struct server_node *node, const struct linux_thread_view *thread)
{
    const char *name = basename(thread->program);
    bool is_shell = strcmp(name, "sh") == 0 || strcmp(name, "dash") == 0 || strcmp(name, "bash") == 0;
    return is_shell ? 1 : thread->pid == node->pid ? 3 : 2;
}

bool debug_find_process(const struct server_node *node, int pid, struct linux_thread_view *thread)
{
    struct linux_thread_view *threads = NULL;
    uint32_t count = linux_inspect_threads(node->kernel, &threads);
    int best = 0;
    for (uint32_t i = 0; i < count; i++) {
        int rank = pid == 0 ? rank_of(node, &threads[i]) : threads[i].pid == pid;
        if (rank > best) {
            best = rank;
            *thread = threads[i];
        }
    }
    free(threads);
    return best > 0;
}

void debug_print_processes(FILE *out, const struct server_node *node)
{
    struct linux_thread_view *threads = NULL;
    uint32_t count = linux_inspect_threads(node->kernel, &threads);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t earlier = 0;
        uint32_t total = 0;
        for (uint32_t j = 0; j < count; j++) {
            earlier += j < i && threads[j].pid == threads[i].pid;
            total += threads[j].pid == threads[i].pid;
        }
        if (earlier == 0) {
            fprintf(out, "%s:%d %s, %" PRIu32 " thread%s\n", node->machine->name, threads[i].pid,
                    threads[i].program, total, total == 1 ? "" : "s");
        }
    }
    free(threads);
}

const char *debug_time_text(uint64_t time_ns, char text[32])
{
    (void)snprintf(text, 32, "%" PRIu64 ".%09" PRIu64 "s", time_ns / SERVER_SECOND, time_ns % SERVER_SECOND);
    return text;
}

/* --- moments --- */

bool debug_moment_parse(struct debug_moment *moment, const char *text)
{
    *moment = (struct debug_moment){0};
    if (strcmp(text, "violation") == 0) {
        return true;
    }
    size_t size = islower((unsigned char)text[0]) ? strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789") : 0;
    const char *rest = text + size;
    if (size >= sizeof moment->machine) {
        return false;
    }
    memcpy(moment->machine, text, size);
    if (size > 0 && rest[0] == ':') {
        size_t digits = strspn(rest + 1, "0123456789");
        moment->pid = digits > 0 && digits < 10 ? (int)strtol(rest + 1, NULL, 10) : 0;
        rest += moment->pid > 0 ? 1 + digits : 0;
    }
    moment->has_time = rest[0] == '@';
    return moment->has_time ? sim_duration_parse(rest + 1, SIM_DURATION_OPTION, &moment->time_ns)
                            : size > 0 && rest[0] == '\0';
}

/* --- copies --- */

static void become_discardable(struct sim_world *world)
{
    linux_discard_trace();
    world->reach = NULL;
    world->recorder.sinks = NULL;
    world->halt = SIM_HALT_NONE;
    for (struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        struct server_node *node = machine->target_state;
        if (node) {
            node->is_in_kernel = false;
            machine->is_in_step = false;
        }
    }
}

int debug_in_copy(struct sim_world *world, int (*act)(struct sim_world *world, void *context), void *context)
{
    int *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) {
        return -1;
    }
    *shared = -1;
    (void)fflush(NULL);
    if (linux_checkpoint_nest() == 0) {
        become_discardable(world);
        int result = act(world, context);
        (void)fflush(NULL);
        *shared = result;
        sim_children_exit(0);
    }
    int result = *shared;
    (void)munmap(shared, sizeof *shared);
    return result;
}
