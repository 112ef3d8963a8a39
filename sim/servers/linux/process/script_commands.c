/* Decides whether a refused program was a command of a shell script, or only a probe.
 *
 * In a script that the host has spawned, every command counts. A shell that another program has started may be a probe
 * through system() or popen(), which reports the failure to that program. Its command therefore counts only if the shell
 * goes on after the failure: it starts another command, or exits with 0. A command whose errors go to /dev/null is expected
 * to fail, and counts only when it fails again in the same shell. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/process/refused.h"

static const char *const shells[] = {"sh", "ash", "bash", "busybox", "dash", "ksh", "mksh", "zsh", NULL};
static const char *const launchers[] = {"env",    "flock",   "nice",  "nohup", "setsid",
                                        "stdbuf", "timeout", "xargs", NULL};

static bool runs_one_of(const struct linux_process *process, const char *const *names)
{
    const char *slash = process->program ? strrchr(process->program, '/') : NULL;
    while (slash && *names && strcmp(*names, slash + 1) != 0) {
        names++;
    }
    return slash && *names;
}

/* A script may run its command in a subshell, or through a program that only runs its arguments. */
static bool runs_commands(const struct linux_process *process)
{
    return runs_one_of(process, shells) || runs_one_of(process, launchers);
}

static bool is_of_spawned_script(const struct linux_process *process)
{
    while (process->parent && runs_commands(process)) {
        process = process->parent;
    }
    return !process->parent && runs_one_of(process, shells);
}

void linux_refusal_note(struct linux_process *process, uint32_t slot)
{
    static_assert(LINUX_UNSUPPORTED_MAX <= 64, "each slot has a bit");
    uint64_t bit = UINT64_C(1) << slot;
    if (is_of_spawned_script(process)) {
        process->kernel->script_commands |= bit;
    } else if (runs_commands(process)) {
        bool is_silenced = linux_is_null_device(linux_descriptor_file(process, 2));
        *(is_silenced ? &process->refusals.silenced : &process->refusals.failed) |= bit;
    }
}

void linux_refusal_reap(struct linux_process *parent, const struct linux_process *child)
{
    if (child->status == 0 || !runs_commands(parent)) {
        return;
    }

    uint64_t repeated = parent->refusals.silenced & child->refusals.silenced;
    parent->refusals.failed |= child->refusals.failed | repeated;
    parent->refusals.silenced |= child->refusals.silenced;
}

void linux_refusal_go_on(struct linux_process *process)
{
    if (runs_one_of(process, shells)) {
        process->kernel->script_commands |= process->refusals.failed;
    }
}

bool linux_kernel_is_script_command(const struct linux_kernel *kernel, uint32_t slot)
{
    assert(slot < LINUX_UNSUPPORTED_MAX);
    return (kernel->script_commands >> slot & 1) != 0;
}
