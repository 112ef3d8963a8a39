/* Keeps a run in step with real time, and measures how well the host manages that.
 *
 * The world's time never runs ahead of real time, but may lag behind it. A request therefore counts from no later
 * than it was sent. A packet or an exit waits until the world has reached the real time at which it was seen, so a
 * reply counts from no earlier than it was given. Lag can only widen an operation's interval, which is why safety is
 * checked on a busy host too. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include <dirent.h>
#include <poll.h>
#include <sys/epoll.h>
#include <time.h>

/* Report files wake no machine, so each is run this often. */
#define TICK_NS (250 * NATIVE_MS)

enum { READY_MAX = 64 };

struct native_wait {
    long thread;
    uint64_t waited_ns; /* For a CPU, since the thread began. */
};

static uint64_t clock_ns(clockid_t clock)
{
    struct timespec time;
    (void)clock_gettime(clock, &time);
    return (uint64_t)time.tv_sec * NATIVE_SECOND + (uint64_t)time.tv_nsec;
}

uint64_t native_now(const struct linux_native_run *run)
{
    return clock_ns(CLOCK_MONOTONIC) - run->origin_ns;
}

static void reset_clock(struct linux_native_run *run)
{
    run->origin_ns = clock_ns(CLOCK_MONOTONIC);
    run->epoch_ns = (int64_t)clock_ns(CLOCK_REALTIME);
}

struct linux_native_run *linux_native_run_new(uint64_t window_ns)
{
    /* Linux may share the CPUs out by session, and each program has its own. This process carries all their packets, so it
     * must not get less. */
    (void)setsid();

    struct linux_native_run *run = sim_allocate(sizeof *run);
    reset_clock(run);
    run->epoll = epoll_create1(EPOLL_CLOEXEC);
    run->window_ns = window_ns;
    native_flows_init(run);
    return run;
}

void linux_native_run_free(struct linux_native_run *run)
{
    assert(LIST_EMPTY(&run->machines));
    for (uint32_t i = 0; i < run->retired_count; i++) {
        native_close(&run->retired[i]);
    }
    native_close(&run->epoll);
    native_flows_release(run);
    free(run->retired);
    free(run->waits);
    free(run);
}

int64_t linux_native_epoch_ns(const struct linux_native_run *run)
{
    return run->epoch_ns;
}

/* --- waits for a CPU --- */

/* The second number of schedstat, as in the kernel's sched-stats.rst. */
static uint64_t read_wait_ns(int pid, long thread)
{
    char path[64];
    char text[96] = "";
    (void)snprintf(path, sizeof path, "/proc/%d/task/%ld/schedstat", pid, thread);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    bool is_read = fd >= 0 && read(fd, text, sizeof text - 1) > 0;
    native_close(&fd);
    return is_read ? strtoull(text + strcspn(text, " "), NULL, 10) : 0;
}

static void compare_wait(struct linux_native_run *run, struct native_wait now)
{
    for (uint32_t i = 0; i < run->wait_count; i++) {
        const struct native_wait *before = &run->waits[i];
        if (before->thread == now.thread && now.waited_ns > before->waited_ns + run->current.cpu_wait_ns) {
            run->current.cpu_wait_ns = now.waited_ns - before->waited_ns;
        }
    }
}

static void sample_waits(struct linux_native_run *run)
{
    struct native_wait *waits = NULL;
    uint32_t count = 0;
    uint32_t capacity = 0;
    for (struct native_machine *machine = LIST_FIRST(&run->machines); machine;
         machine = LIST_NEXT(machine, link)) {
        for (int pid = 0; (pid = native_next_pid(machine, pid)) != 0;) {
            char path[32];
            (void)snprintf(path, sizeof path, "/proc/%d/task", pid);
            DIR *threads = opendir(path);
            for (const struct dirent *entry; threads && (entry = readdir(threads));) {
                long thread = strtol(entry->d_name, NULL, 10);
                waits = sim_grow(waits, &capacity, count + 1, sizeof *waits);
                waits[count] = (struct native_wait){thread, read_wait_ns(pid, thread)};
                compare_wait(run, waits[count++]);
            }
            if (threads) {
                (void)closedir(threads);
            }
        }
    }

    free(run->waits);
    run->waits = waits;
    run->wait_count = count;
}

static struct linux_native_delays worse(struct linux_native_delays a, struct linux_native_delays b)
{
    return (struct linux_native_delays){.lateness_ns =
                                            a.lateness_ns > b.lateness_ns ? a.lateness_ns : b.lateness_ns,
                                        .cpu_wait_ns =
                                            a.cpu_wait_ns > b.cpu_wait_ns ? a.cpu_wait_ns : b.cpu_wait_ns};
}

static void end_window(struct linux_native_run *run, uint64_t now_ns)
{
    /* A window ends at a tick, and so is longer than it should be. */
    double scale = (double)run->window_ns / (double)(now_ns - run->sampled_ns);
    assert(scale <= 1);
    sample_waits(run);
    run->current.cpu_wait_ns = (uint64_t)((double)run->current.cpu_wait_ns * scale);
    run->sampled_ns = now_ns;

    run->worst = worse(run->worst, run->current);
    run->previous = run->current;
    run->current = (struct linux_native_delays){0};
}

struct linux_native_delays linux_native_delays(const struct linux_native_run *run, bool is_recent)
{
    return worse(run->current, is_recent ? run->previous : run->worst);
}

void linux_native_forget_cpu_waits(struct linux_native_run *run)
{
    run->worst.cpu_wait_ns = 0;
}

/* --- waiting --- */

static void note_lateness(struct linux_native_run *run, uint64_t due_ns, uint64_t now_ns)
{
    if (now_ns > due_ns && now_ns - due_ns > run->current.lateness_ns) {
        run->current.lateness_ns = now_ns - due_ns;
    }
}

static void tick(struct linux_native_run *run, uint64_t now_ns)
{
    run->ticked_ns = now_ns;
    for (struct native_machine *machine = LIST_FIRST(&run->machines); machine;
         machine = LIST_NEXT(machine, link)) {
        native_arm(machine, now_ns);
    }

    if (now_ns - run->sampled_ns >= run->window_ns) {
        end_window(run, now_ns);
    }
}

static void wake_ready(struct linux_native_run *run)
{
    struct epoll_event ready[READY_MAX];
    int count = epoll_wait(run->epoll, ready, READY_MAX, 0);
    run->polled_ns = native_now(run);
    for (int i = 0; i < count; i++) {
        native_arm(ready[i].data.ptr, run->polled_ns);
    }
}

bool linux_native_wait(struct linux_native_run *run, uint64_t next_ns)
{
    if (LIST_EMPTY(&run->machines) && next_ns == UINT64_MAX) { /* Nothing can happen any more. */
        return true;
    }

    /* Creating machines and installing their data is no delay. No packet passes before the clock has started. */
    if (!run->has_started) {
        reset_clock(run);
        run->has_started = next_ns > 0;
        return next_ns == 0;
    }

    uint64_t now_ns = native_now(run);
    bool is_due = next_ns <= now_ns;
    note_lateness(run, next_ns, now_ns);

    if (now_ns - run->ticked_ns >= TICK_NS) {
        tick(run, now_ns);
    } else if (!is_due) {
        uint64_t wait_ns = next_ns - now_ns < TICK_NS ? next_ns - now_ns : TICK_NS;
        const struct timespec timeout = {.tv_nsec = (long)wait_ns};
        if (ppoll(&(struct pollfd){.fd = run->epoll, .events = POLLIN}, 1, &timeout, NULL) > 0) {
            wake_ready(run);
        }
        note_lateness(run, now_ns + wait_ns, native_now(run)); /* Packets may have waited meanwhile. */
    } else if (now_ns - run->polled_ns >= NATIVE_MS) { /* A backlog of events must not starve the machines. */
        wake_ready(run);
    }
    return is_due;
}
