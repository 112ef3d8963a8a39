/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/campaign/workers/load_watchdog.h"

#include "sim/campaign/workers/stop.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

enum { LIMIT_SECONDS = 10, TICKS_A_SECOND = 4, STATUS_WRONG = 2, STATUS_STOPPED = 3 };

static int limit_seconds = LIMIT_SECONDS;
static volatile sig_atomic_t ticks;
static const char *loading;
static char overdue[80];
static struct sigaction previous;

_Noreturn static void give_up(const char *message, int status)
{
    (void)!write(STDERR_FILENO, loading, strlen(loading));
    (void)!write(STDERR_FILENO, message, strlen(message));
    _exit(status);
}

/* An ordinary file loads before the first tick, so a stopped campaign still writes its reports. */
static void on_tick(int number)
{
    (void)number;
    if (campaign_stop_signal() != 0) {
        give_up(": stopped by a signal while loading\n", STATUS_STOPPED);
    }
    if (++ticks >= limit_seconds * TICKS_A_SECOND) {
        give_up(overdue, STATUS_WRONG);
    }
}

void campaign_load_watch_limit(uint64_t run_ns)
{
    uint64_t seconds = run_ns == 0 ? LIMIT_SECONDS : (run_ns - 1) / 1000000000 + 1;
    limit_seconds = seconds < LIMIT_SECONDS ? (int)seconds : LIMIT_SECONDS;
}

void campaign_load_watch_begin(const char *path)
{
    const struct sigaction action = {.sa_handler = on_tick, .sa_flags = SA_RESTART};
    const struct timeval tick = {.tv_usec = 1000000 / TICKS_A_SECOND};
    loading = path;
    ticks = 0;
    (void)snprintf(overdue, sizeof overdue, ": loading the file exceeds the limit of %d s of CPU time\n",
                   limit_seconds);
    (void)sigaction(SIGVTALRM, &action, &previous);
    (void)setitimer(ITIMER_VIRTUAL, &(struct itimerval){tick, tick}, NULL);
}

void campaign_load_watch_end(void)
{
    (void)setitimer(ITIMER_VIRTUAL, &(struct itimerval){0}, NULL);
    (void)sigaction(SIGVTALRM, &previous, NULL);
}
