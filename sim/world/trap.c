/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* sigaltstack, REG_RIP */
#include "sim/world/trap.h"

#include "sim/world/guest/library/source_location.h"
#include "sim/world/guest/library/current_step.h"
#include "sim/world/world.h"

#include <assert.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <ucontext.h>

#ifdef __has_feature
#if __has_feature(address_sanitizer)
#define __SANITIZE_ADDRESS__ 1
#endif
#endif

static struct sim_trap *armed;

/* Who waits, and nobody from now on. A core's step is over with it: what the testbed allocates
 * behind it is the testbed's own again. */
static struct sim_trap *spring(void)
{
    struct sim_trap *trap = armed;
    armed = NULL;
    guest_within_leave();
    return trap;
}

void sim_trap_broken(const char *what)
{
    static char kept[300];
    if (armed) {
        struct sim_trap *trap = spring();
        (void)snprintf(kept, sizeof kept, "%s", what);
        trap->assertion = kept;
        trap->file = NULL;
        longjmp(trap->place, 1);
    }
}

void sim_trap_watch(const struct sim_world *world)
{
    if (armed) {
        armed->world = world;
    }
}

void sim_trap_overdue(const char *what)
{
    if (armed && armed->world && sim_world_is_in_step(armed->world)) {
        sim_trap_broken(what);
    }
}

_Noreturn void sim_trap_die(int number)
{
    (void)signal(number, SIG_DFL);
    (void)raise(number);
    abort();
}

void sim_trap_signal(const struct sim_trap *trap, char *out, size_t size)
{
    char place[220] = "";
    char note[220] = "";
    if (trap->at) {
        guest_place(trap->at, place, sizeof place);
        guest_function_note(trap->at, note, sizeof note);
    }
    (void)snprintf(out, size, "signal %d%s%s%s", trap->signal, trap->at ? " in " : "", place, note);
}

static const void *instruction_of(const void *context)
{
    const ucontext_t *interrupted = context;
#if defined __x86_64__
    return (const void *)(uintptr_t)interrupted->uc_mcontext.gregs[REG_RIP];
#elif defined __aarch64__
    return (const void *)(uintptr_t)interrupted->uc_mcontext.pc;
#else
    (void)interrupted;
    return NULL;
#endif
}

/* Only ever of the instruction under way: as good as a call. */
static void on_signal(int number, siginfo_t *info, void *context)
{
    (void)info;
    if (!armed) {
        sim_trap_die(number);
    }
    const void *at = guest_within() ? instruction_of(context) : NULL;
    struct sim_trap *trap = spring();
    trap->signal = number;
    trap->at = at;
    longjmp(trap->place, 1);
}

/* On a stack of its own: the usual one may be what has run out. */
static void catch_signals(void)
{
    enum { STACK_BYTES = 64 << 10 };
    static const int caught[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL};
    static char stack[STACK_BYTES];
    const stack_t other = {.ss_sp = stack, .ss_size = sizeof stack};
    struct sigaction action = {.sa_sigaction = on_signal, .sa_flags = SA_ONSTACK | SA_NODEFER | SA_SIGINFO};
    (void)sigaltstack(&other, NULL);
    for (size_t i = 0; i < sizeof caught / sizeof caught[0]; i++) {
        (void)sigaction(caught[i], &action, NULL);
    }
}

void sim_trap_arm(struct sim_trap *trap)
{
    static bool is_ready;
#ifdef __SANITIZE_ADDRESS__
    is_ready = true; /* The sanitizer's own handlers say more than ours. */
#endif
    if (!is_ready) {
        is_ready = true;
        catch_signals();
    }
    armed = trap;
}

/* Paths are as the compiler was given them, from the root or from elsewhere. */
static bool is_of_core(const char *file)
{
    return strncmp(file, "core/", 5) == 0 || strstr(file, "/core/");
}

/* The C library calls this for a broken assert(); a program's own comes before the
 * library's. The name and its shape are glibc's. */
_Noreturn void __assert_fail(const char *assertion, const char *file, unsigned line, const char *function)
{
    if (armed && (is_of_core(file) || guest_within())) {
        struct sim_trap *trap = spring();
        trap->assertion = assertion;
        trap->file = file;
        trap->line = line;
        longjmp(trap->place, 1);
    }
    (void)fprintf(stderr, "%s:%u: %s: Assertion `%s' failed.\n", file, line, function, assertion);
    abort();
}
