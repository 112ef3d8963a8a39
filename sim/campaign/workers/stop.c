/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/workers/stop.h"

#include <errno.h>
#include <signal.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

static volatile sig_atomic_t came;

/* Ends the process that has caught the signal, if it is still there after the grace period. A child has no such timer. */
static struct {
    timer_t timer;
    pid_t owner;
    struct itimerspec grace;
} deadline;

/* A terminal signals the whole process group. Workers inherit this handler, so they run until the parent
 * ends them. */
static void on_signal(int number)
{
    int error = errno;
    if (came == 0 && deadline.owner == getpid()) {
        (void)timer_settime(deadline.timer, 0, &deadline.grace, NULL);
    }
    came = number;
    errno = error;
}

/* A message could block, as the process itself may have, so the exit status alone tells of the signal. */
static void on_deadline(int number)
{
    (void)number;
    (void)signal(came, SIG_DFL);
    (void)raise(came);
    _exit(128 + came);
}

void campaign_stop_set_grace(uint32_t grace_ms)
{
    deadline.grace.it_value =
        (struct timespec){.tv_sec = grace_ms / 1000, .tv_nsec = grace_ms % 1000 * 1000000L};
    if (deadline.owner == getpid()) {
        return;
    }
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMAX};
    (void)sigaction(SIGRTMAX, &(struct sigaction){.sa_handler = on_deadline}, NULL);
    if (timer_create(CLOCK_MONOTONIC, &event, &deadline.timer) == 0) {
        deadline.owner = getpid();
    }
}

void campaign_stop_catch(void)
{
    campaign_stop_set_grace(CAMPAIGN_STOP_GRACE_MS);
    struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_RESTART};
    struct sigaction ignore = {.sa_handler = SIG_IGN};
    struct sigaction before;
    (void)sigaction(SIGPIPE, &ignore, NULL);
    (void)sigaction(SIGINT, &action, NULL);
    (void)sigaction(SIGTERM, &action, NULL);
    if (sigaction(SIGHUP, NULL, &before) == 0 && before.sa_handler != SIG_IGN) {
        (void)sigaction(SIGHUP, &action, NULL);
    }
}

void campaign_stop_catch_quit(void)
{
    (void)sigaction(SIGQUIT, &(struct sigaction){.sa_handler = on_signal, .sa_flags = SA_RESTART}, NULL);
}

int campaign_stop_signal(void)
{
    return came;
}

const char *campaign_stop_name(int number)
{
    return number == SIGINT    ? "SIGINT"
           : number == SIGTERM ? "SIGTERM"
           : number == SIGQUIT ? "SIGQUIT"
                               : "SIGHUP";
}

void campaign_stop_with_parent(int parent)
{
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) {
        _exit(0); /* The parent died before prctl took effect. */
    }
}
