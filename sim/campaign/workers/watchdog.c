/* A timer fires several times per limit, and at least once a second, to compare the step count and CPU
 * time with their previous values. A blocked process uses no CPU, so it is detected by consecutive real
 * seconds with almost none. A process on a busy machine still uses CPU whenever it is scheduled. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/campaign/workers/watchdog.h"

#include "sim/base/budget.h"
#include "sim/base/child_wait.h"
#include "sim/campaign/text.h"
#include "sim/campaign/workers/pool.h"
#include "sim/script/text.h"
#include "sim/world/target/target.h"
#include "sim/world/world.h"

#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/time.h>
#include <unistd.h>

#define SECOND_NS UINT64_C(1000000000)

enum { EXIT_STEP = 86, EXIT_RUN = 87, EXIT_BLOCKED = 88, TICK_MIN_NS = 10000000, BLOCKED_NS = 1000000 };

/* A program may wait for the host's disk, as when it first touches a large file. */
enum { CHILD_BLOCKED_SECONDS = 120 };

volatile uint64_t campaign_worker_steps;

/* The signal handler's state. CPU times are on the scale of `spent_ns`. */
static struct {
    struct campaign_watch limits;
    char step_text[80];
    char run_text[80];
    uint64_t tick_ns;
    uint64_t spent_ns;
    uint64_t known_ns;          /* The kernel's CPU time at the last tick. */
    uint64_t children_ns;       /* The servers' CPU time in this run, */
    uint64_t children_known_ns; /* and in all at the last tick. */
    uint64_t steps;
    uint64_t step_began_ns;
    uint64_t run_began_ns;
    uint64_t expired_ns;     /* The run's CPU time when it was found late; else 0. */
    uint64_t interrupted_ns; /* 0 until the run is interrupted. */
    uint64_t second_began_ns;
    uint64_t second_left_ns; /* Real time. */
    unsigned blocked_seconds;
} watch;

uint64_t campaign_seed_ns(const struct sim_target *target)
{
    return CAMPAIGN_SEED_NS * (target && sim_target_can(target, SIM_CAN_PROCESSES) ? 10 : 1);
}

bool campaign_seed_time_read(const char *text, uint64_t *seed_ns)
{
    if (!campaign_text_duration(text, seed_ns) || *seed_ns == 0) {
        return false;
    }
    sim_budget_set(*seed_ns);
    return true;
}

static uint64_t step_limit(const struct campaign_watch *limits)
{
    return limits->step_ns > 0 ? limits->step_ns : CAMPAIGN_STEP_NS;
}

void campaign_watch_init(const struct campaign_watch *limits)
{
    char text[32];
    uint64_t shortest_ns = step_limit(limits);
    watch.limits = *limits;
    script_text_duration(shortest_ns, text);
    (void)snprintf(watch.step_text, sizeof watch.step_text, "a step exceeded %s of CPU time", text);
    script_text_duration(limits->run_ns, text);
    (void)snprintf(watch.run_text, sizeof watch.run_text, "the run exceeded %s of CPU time", text);
    if (limits->run_ns > 0 && limits->run_ns < shortest_ns) {
        shortest_ns = limits->run_ns;
    }
    uint64_t tick_ns = shortest_ns / 10;
    watch.tick_ns = tick_ns < TICK_MIN_NS ? TICK_MIN_NS : tick_ns > SECOND_NS ? SECOND_NS : tick_ns;
}

_Noreturn static void give_up(int status)
{
    sim_children_exit(watch.limits.status != 0 ? watch.limits.status : status);
}

static void overdue(uint64_t now_ns, const char *why, int status)
{
    /* A run limit below the step limit must not turn an endless step into a lost worker. */
    bool is_stuck = watch.interrupted_ns != 0 && now_ns - watch.step_began_ns >= 2 * SECOND_NS;
    if (status == EXIT_STEP || is_stuck) {
        sim_core_overdue(); /* The only way to abort a call into an external core. */
    }
    if (watch.interrupted_ns == 0 && watch.limits.interrupt) {
        watch.interrupted_ns = now_ns;
        watch.limits.interrupt(why);
    } else if (!watch.limits.interrupt) {
        give_up(status);
    } else if (now_ns - watch.interrupted_ns >= 2 * SECOND_NS) {
        watch.limits.interrupt(why); /* A last chance to report. */
        give_up(status);
    }
}

/* Called once per real second. */
static void detect_blocking(uint64_t now_ns)
{
    now_ns += watch.children_ns;
    bool is_blocked = now_ns - watch.second_began_ns < BLOCKED_NS;
    watch.blocked_seconds = is_blocked ? watch.blocked_seconds + 1 : 0;
    watch.second_began_ns = now_ns;
    watch.second_left_ns = SECOND_NS;
    bool is_overdue = sim_is_waiting_for_child
                          ? watch.blocked_seconds >= CHILD_BLOCKED_SECONDS
                          : watch.blocked_seconds >= CAMPAIGN_STEP_SECONDS && !watch.limits.may_wait;
    if (is_overdue) {
        give_up(EXIT_BLOCKED);
    }
}

/* A paused virtual machine charges the pause to the running process, so cap the CPU time per tick. */
static uint64_t spent(void)
{
    uint64_t now_ns = campaign_cpu_ns();
    uint64_t since_ns = now_ns - watch.known_ns;
    watch.known_ns = now_ns;
    watch.spent_ns += since_ns < 2 * watch.tick_ns ? since_ns : 2 * watch.tick_ns;
    return watch.spent_ns;
}

static uint64_t children_spent(void)
{
    uint64_t now_ns = sim_children_cpu_ns();
    uint64_t since_ns = now_ns > watch.children_known_ns ? now_ns - watch.children_known_ns : 0;
    watch.children_known_ns = now_ns;
    watch.children_ns += since_ns < 2 * watch.tick_ns ? since_ns : 2 * watch.tick_ns;
    return watch.children_ns;
}

static void on_tick(int signal)
{
    int error = errno;
    uint64_t now_ns = spent();
    (void)signal;
    if (watch.steps != campaign_worker_steps) {
        watch.steps = campaign_worker_steps;
        watch.step_began_ns = now_ns;
        watch.blocked_seconds = 0;
    }
    uint64_t used_ns = now_ns - watch.run_began_ns + children_spent();
    bool is_late = watch.limits.run_ns > 0 && used_ns >= watch.limits.run_ns;
    if (is_late && watch.expired_ns == 0) {
        watch.expired_ns = used_ns;
        sim_budget_expire(watch.run_text);
    }
    /* A busy program's kernel can say more than we can, so it gets the time to end the run first. */
    if (is_late && (watch.children_ns == 0 || used_ns >= watch.expired_ns + SECOND_NS / 2)) {
        overdue(now_ns, watch.run_text, EXIT_RUN);
    } else if (now_ns - watch.step_began_ns >= step_limit(&watch.limits)) {
        overdue(now_ns, watch.step_text, EXIT_STEP);
    }
    watch.second_left_ns -= watch.tick_ns < watch.second_left_ns ? watch.tick_ns : watch.second_left_ns;
    if (watch.second_left_ns == 0) {
        detect_blocking(now_ns);
    }
    errno = error;
}

static void set_timer(uint64_t tick_ns)
{
    struct timeval tick = {.tv_sec = (time_t)(tick_ns / SECOND_NS),
                           .tv_usec = (suseconds_t)(tick_ns % SECOND_NS / 1000)};
    (void)setitimer(ITIMER_REAL, &(struct itimerval){.it_interval = tick, .it_value = tick}, NULL);
}

void campaign_watch_begin(void)
{
    struct sigaction action = {.sa_handler = on_tick, .sa_flags = SA_RESTART | SA_NODEFER};
    set_timer(0);
    uint64_t now_ns = spent();
    watch.steps = campaign_worker_steps;
    watch.step_began_ns = now_ns;
    watch.run_began_ns = now_ns;
    watch.children_known_ns = sim_children_cpu_ns();
    watch.children_ns = 0;
    sim_budget_begin();
    watch.expired_ns = 0;
    watch.interrupted_ns = 0;
    watch.second_began_ns = now_ns;
    watch.second_left_ns = SECOND_NS;
    watch.blocked_seconds = 0;
    (void)sigaction(SIGALRM, &action, NULL);
    set_timer(watch.tick_ns);
}

void campaign_watch_end(void)
{
    set_timer(0);
}

void campaign_watch_explain(const struct campaign_watch *limits, int status, char *out, size_t size)
{
    char text[32];
    out[0] = '\0';
    if (status == EXIT_BLOCKED) {
        (void)snprintf(out, size, "no simulation step in %d s of real time", CAMPAIGN_STEP_SECONDS);
    } else if (status == EXIT_STEP || status == EXIT_RUN) {
        script_text_duration(status == EXIT_RUN ? limits->run_ns : step_limit(limits), text);
        (void)snprintf(out, size, "timed out: no %s within %s of CPU time",
                       status == EXIT_RUN ? "end" : "step", text);
    }
}
