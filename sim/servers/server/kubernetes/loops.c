/* Finds the command that a pod's script keeps repeating.
 *
 * An entry script may retry a command without a pause. Starting a program takes the simulation far longer than simulated
 * time advances, so such a run would not end in practice. Once a member has repeated a command for BUSY_NS at the rate of
 * BUSY_GAP_NS or faster, each further process of that command therefore starts late, as on a throttled node.
 * Until then, short delays keep a very fast loop from running thousands of times.
 * The loop stays free to end, and the report names it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/kubernetes/pods.h"

#include "core/base/hash.h"
#include "sim/base/environment.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/server/containers/inside.h"

#include <stdio.h>
#include <stdlib.h>

#define BUSY_NS (2 * SERVER_SECOND)
#define BUSY_GAP_NS (100 * SERVER_MS)
#define SHORT_DELAY_NS (20 * SERVER_MS)
#define DELAY_NS (2 * SERVER_SECOND)
#define RECENT_NS (60 * SERVER_SECOND)

enum { HEAD_BYTES = 80, TAIL_BYTES = 32, REPEATS_MIN = 3, FREE_REPEATS_MAX = 300 };

/* Values are hidden before the text is cut. The end stays, since a subcommand may follow long flags. */
static void write_command(struct base_bytes text, char out[SIM_POD_TEXT_MAX])
{
    char *hidden = sim_environment_hide(&text, SIM_HIDE_ALL);
    if (text.size < HEAD_BYTES + TAIL_BYTES) {
        (void)server_printable(text, out, HEAD_BYTES + TAIL_BYTES);
    } else {
        char head[HEAD_BYTES + 1];
        char tail[TAIL_BYTES + 1];
        (void)server_printable(text, head, sizeof head);
        (void)server_printable((struct base_bytes){text.data + text.size - TAIL_BYTES, TAIL_BYTES}, tail,
                               sizeof tail);
        (void)snprintf(out, SIM_POD_TEXT_MAX, "%s...%s", head, tail);
    }
    free(hidden);
}

/* A new command replaces the one that has not run for longest. */
static struct pod_command *find_command(struct pod_loops *loops, const struct linux_execution *execution)
{
    struct base_buffer text = {.allocator = &sim_memory};
    for (const char *const *word = execution->arguments; *word; word++) {
        server_buffer_add(&text, base_bytes_of(text.size > 0 ? " " : ""));
        server_buffer_add(&text, base_bytes_of(*word));
    }
    uint64_t hash = base_hash_bytes((uint64_t)execution->spawned_pid, base_buffer_view(&text));

    struct pod_command *command = loops->commands;
    for (uint32_t i = 0; i < POD_COMMANDS_MAX && command->hash != hash; i++) {
        if (loops->commands[i].hash == hash || loops->commands[i].last_ns < command->last_ns) {
            command = &loops->commands[i];
        }
    }
    if (command->hash != hash) {
        *command = (struct pod_command){.hash = hash, .is_of_entry = execution->spawned_pid == 1};
        write_command(base_buffer_view(&text), command->text);
    }
    base_buffer_release(&text);
    return command;
}

/* These only pace a loop, or format its text. */
static bool is_incidental(const char *program)
{
    static const char *const names[] = {"sleep", "usleep", "date", "tr",   "cut",
                                        "sed",   "awk",    "wc",   "head", "tail"};
    const char *slash = strrchr(program, '/');
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (strcmp(slash ? slash + 1 : program, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

void server_pod_see_execution(struct server_node *node, const struct linux_execution *execution)
{
    struct service_pod *pod = server_pod_of(node->machine);
    uint64_t now_ns = node->world->now_ns;
    if (!pod || !execution->arguments[0] || is_incidental(execution->arguments[0])) {
        return;
    }
    struct pod_command *command = find_command(&pod->loops, execution);
    uint64_t gap_max_ns = BUSY_GAP_NS + (command->is_delayed ? DELAY_NS : 0);
    if (command->count == 0 || now_ns - command->last_ns > gap_max_ns) {
        command->busy_since_ns = now_ns;
        command->busy_count = 0;
    }
    command->count++;
    command->busy_count++;
    command->last_ns = now_ns;

    /* An application's loop may be its workload. Of a loop's commands, only one is delayed. */
    struct pod_loops *loops = &pod->loops;
    bool is_its_turn = loops->delayed_hash == command->hash || now_ns > loops->delayed_until_ns + BUSY_GAP_NS;
    bool may_delay = (node->container || node->server->survey) && execution->delay_ns && is_its_turn;
    bool has_relapsed =
        loops->busy.count > 0 && loops->busy.hash == command->hash && command->busy_count > REPEATS_MIN;
    command->is_delayed = may_delay && (has_relapsed || now_ns - command->busy_since_ns >= BUSY_NS);
    if (command->is_delayed || (may_delay && command->busy_count > FREE_REPEATS_MAX)) {
        *execution->delay_ns = command->is_delayed ? DELAY_NS : SHORT_DELAY_NS;
        loops->delayed_hash = command->hash;
        loops->delayed_until_ns = now_ns + *execution->delay_ns;
    }
    if (command->is_delayed) {
        if (has_relapsed) {
            loops->busy.count++;
        } else if (command->is_of_entry) {
            loops->busy = *command;
        }
        check_limit(node->world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                    "a script of %s repeated `%s` without a pause, and was slowed to once in %d s",
                    pod->container->name, command->text, (int)(DELAY_NS / SERVER_SECOND));
    }
}

void pod_forget_loops(const struct server_node *node)
{
    struct pod_loops *loops = &pod_of(node->machine)->loops;
    *loops = (struct pod_loops){.busy = loops->busy};
}

uint32_t pod_describe_activity(const struct server_node *node, char out[SIM_POD_TEXT_MAX])
{
    const struct pod_loops *loops = &pod_of(node->machine)->loops;
    const struct pod_command *most = NULL;
    for (const struct pod_command *command = loops->commands; command < loops->commands + POD_COMMANDS_MAX;
         command++) {
        bool is_recent = !node->machine->is_alive || node->world->now_ns - command->last_ns < RECENT_NS;
        if (command->is_of_entry && is_recent && command->count >= (most ? most->count + 1 : REPEATS_MIN)) {
            most = command;
        }
    }
    most = loops->busy.count > 0 ? &loops->busy : most;
    if (most) {
        memcpy(out, most->text, sizeof most->text);
        return most->count;
    }

    out[0] = '\0';
    for (struct linux_listed_process process = {0}; linux_kernel_next_process(node->kernel, &process);) {
        if (process.spawned_pid == 1) {
            write_command(base_bytes_of(process.command), out);
        }
    }
    return 0;
}
