/* A read timeout would add a system call per line, a tenth of the protocol's cost. A signal checks once
 * per second instead. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* SIGRTMIN, sigaction */
#include "sim/world/guest/process/watchdog.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static volatile sig_atomic_t asked; /* The awaited process, or 0. */
static volatile sig_atomic_t seconds;
static volatile sig_atomic_t is_ended;

static void on_second(int signal)
{
    int error = errno;
    (void)signal;
    if (asked != 0 && ++seconds >= GUEST_SILENCE_S) {
        is_ended = 1;
        (void)kill(-(pid_t)asked, SIGKILL);
    }
    errno = error;
}

void guest_silence_watch(void)
{
    static pid_t owner; /* Timers do not survive fork. */
    if (owner == getpid()) {
        return;
    }
    owner = getpid();
    asked = 0;
    struct sigaction action = {.sa_handler = on_second, .sa_flags = SA_RESTART};
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMIN};
    const struct itimerspec second = {.it_interval = {.tv_sec = 1}, .it_value = {.tv_sec = 1}};
    timer_t timer;
    if (sigaction(SIGRTMIN, &action, NULL) != 0 || timer_create(CLOCK_MONOTONIC, &event, &timer) != 0 ||
        timer_settime(timer, 0, &second, NULL) != 0) {
        abort();
    }
}

void guest_silence_begin(pid_t process)
{
    seconds = 0;
    is_ended = 0;
    asked = process;
}

bool guest_silence_end(void)
{
    asked = 0;
    return is_ended != 0;
}
