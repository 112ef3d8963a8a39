/* Asks a program for its version or usage. It runs simulated, so that a program that ignores the
 * argument and starts serving touches neither the network nor the files of the host. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/budget.h"
#include "sim/servers/server/host/binaries.h"
#include "sim/servers/server/host/clock.h"
#include "sim/servers/server/state.h"

#include <stdio.h>

enum { OUTPUT_BYTES_MAX = 1 << 20, RUNS_MAX = 2000 };

struct probe {
    struct server_clock clock; /* First: it is the host's context. */
    uint64_t now_ns;
    bool is_over;
    bool has_exited;
    struct base_buffer output;
};

static void discard(void *context, uint32_t address, struct base_bytes packet)
{
    (void)context;
    (void)address;
    (void)packet;
}

static void output(void *context, int pid, int stream, struct base_bytes line)
{
    struct probe *probe = context;
    (void)pid;
    (void)stream;
    server_buffer_add(&probe->output, line);
    base_put_u8(&probe->output, '\n');
    probe->is_over |= probe->output.size > OUTPUT_BYTES_MAX;
}

static void exited(void *context, int pid, int status, int signal)
{
    (void)pid;
    (void)status;
    (void)signal;
    ((struct probe *)context)->has_exited = true;
}

static void abandon(void *context, const char *reason)
{
    struct probe *probe = context;
    probe->is_over = true;
    const char *overrun = sim_budget_overrun();
    fprintf(stderr,
            "faultline: warning: a program that was asked for its version or usage did not end: %s%s%s\n",
            overrun ? overrun : "", overrun ? "; " : "", reason);
}

static struct linux_kernel *boot(struct probe *probe, const struct server_binary *binary)
{
    *probe = (struct probe){.now_ns = SERVER_SECOND, .output.allocator = &sim_memory};
    struct linux_host host = server_clock_host(&probe->clock, &probe->now_ns);
    host.transmit = discard;
    host.output = output;
    host.exited = exited;
    host.abandon = abandon;

    const struct linux_options options = {.machine = 1, .address = server_address(1, 0), .host_name = "m1"};
    struct linux_kernel *kernel = linux_kernel_new(&host, &options);
    server_binaries_mount(binary->owner, kernel);
    linux_kernel_mount(kernel, binary->path, binary->host_path, true);
    return kernel;
}

bool server_probe_check(const struct server_binary *binary, char error[SERVER_ERROR_MAX])
{
    struct probe probe;
    struct linux_error cause = {""};
    struct linux_kernel *kernel = boot(&probe, binary);
    bool is_usable = linux_kernel_check_program(kernel, binary->path, &cause);
    linux_kernel_free(kernel);
    (void)snprintf(error, SERVER_ERROR_MAX, "%s", cause.text);
    return is_usable;
}

static struct probe run(const struct server_binary *binary, const struct linux_command *command)
{
    struct probe probe;
    struct linux_error error;
    struct linux_kernel *kernel = boot(&probe, binary);
    sim_budget_begin_probe();
    probe.is_over = linux_kernel_spawn(kernel, command, &error) == 0;
    for (int i = 0; i < RUNS_MAX && !probe.is_over && probe.clock.due_ns != UINT64_MAX; i++) {
        probe.now_ns = probe.clock.due_ns;
        probe.clock.due_ns = UINT64_MAX;
        (void)linux_kernel_run(kernel);
    }
    linux_kernel_free(kernel);
    sim_budget_begin();
    base_put_u8(&probe.output, '\0');
    return probe;
}

char *server_probe(const struct server_binary *binary, const char *argument)
{
    const struct linux_command command = {.program = binary->path,
                                          .arguments = (const char *[]){binary->name, argument, NULL}};
    return (char *)run(binary, &command).output.data;
}

char *server_probe_command(const struct server_command *command)
{
    const struct linux_command start = server_kernel_command(command);
    return (char *)run(command->binary, &start).output.data;
}

char *server_probe_refusal(const struct server_command *command, struct base_bytes input)
{
    struct linux_command start = server_kernel_command(command);
    start.input = input;
    struct probe probe = run(command->binary, &start);
    if (!probe.has_exited) {
        base_buffer_release(&probe.output);
        return NULL;
    }
    return (char *)probe.output.data;
}
