/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/sharing.h"
#include "sim/campaign/workers/worker.h"

#include <criterion/criterion.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

/* What was handed over, and what is to happen on the way. */
struct seen {
    uint64_t next; /* The task expected next. */
    uint64_t lost;
    uint64_t stop_at;  /* Want no more after this one. */
    uint64_t crash_at; /* The worker dies over every task that this divides; 0 none. */
    bool is_out_of_order;
    bool is_false; /* A result was another's. */
    char why[CAMPAIGN_WHY_MAX];
};

static void work(void *context, uint64_t task, struct base_buffer *result)
{
    const struct seen *seen = context;
    struct timespec pause = {.tv_nsec = (long)(task * 7919 % 13) * 100000};
    (void)nanosleep(&pause, NULL);
    if (seen->crash_at != 0 && task % seen->crash_at == 3) {
        fprintf(stderr, "task %d is bad\n", (int)task);
        abort();
    }
    for (uint64_t i = 0; i <= task % 5; i++) {
        base_put_u64(result, task * task);
    }
}

static bool count(struct seen *seen, uint64_t task)
{
    seen->is_out_of_order = seen->is_out_of_order || task != seen->next;
    seen->next = task + 1;
    return task != seen->stop_at;
}

static bool done(void *context, uint64_t task, struct base_bytes result)
{
    struct seen *seen = context;
    struct base_reader reader;
    base_reader_init(&reader, result);
    bool is_right = result.size == 8 * (task % 5 + 1) && base_get_u64(&reader) == task * task;
    seen->is_false = seen->is_false || !is_right;
    return count(seen, task);
}

static bool lost(void *context, uint64_t task, const char *why)
{
    struct seen *seen = context;
    seen->lost++;
    (void)snprintf(seen->why, sizeof seen->why, "%s", why);
    return count(seen, task);
}

static uint64_t run(struct seen *seen, uint32_t workers, uint64_t tasks)
{
    struct campaign_pool pool = {
        .context = seen, .workers = workers, .tasks = tasks, .work = work, .done = done, .lost = lost};
    return campaign_pool_run(&pool);
}

Test(campaign_pool, results_come_in_order_whoever_made_them)
{
    struct seen seen = {.stop_at = UINT64_MAX};
    cr_assert_eq(run(&seen, 5, 500), 500);
    cr_assert_not(seen.is_out_of_order);
    cr_assert_not(seen.is_false);
}

Test(campaign_pool, more_workers_than_tasks_do_no_harm)
{
    struct seen seen = {.stop_at = UINT64_MAX};
    cr_assert_eq(run(&seen, 16, 3), 3);
    cr_assert_not(seen.is_false);
}

Test(campaign_pool, a_worker_that_dies_costs_one_task)
{
    struct seen seen = {.stop_at = UINT64_MAX, .crash_at = 40};
    cr_assert_eq(run(&seen, 3, 200), 200);
    cr_assert_eq(seen.lost, 5);
    cr_assert_not(seen.is_out_of_order);
    cr_assert_not(seen.is_false);
    cr_assert_str_eq(seen.why, "the worker was killed by signal 6: task 163 is bad");
}

Test(campaign_pool, stops_where_it_is_told)
{
    struct seen seen = {.stop_at = 77};
    cr_assert_eq(run(&seen, 4, 100000), 78);
    cr_assert_eq(seen.next, 78);
}

static bool may_begin(void *context)
{
    const struct seen *seen = context;
    return seen->next < 50;
}

Test(campaign_pool, without_end_until_nothing_may_begin)
{
    struct seen seen = {.stop_at = UINT64_MAX};
    struct campaign_pool pool = {.context = &seen,
                                 .workers = 2,
                                 .tasks = UINT64_MAX,
                                 .work = work,
                                 .done = done,
                                 .lost = lost,
                                 .may_begin = may_begin};
    uint64_t handed = campaign_pool_run(&pool);
    cr_assert_geq(handed, 50);
    cr_assert_not(seen.is_out_of_order);
}

static void hang(void *context, uint64_t task, struct base_buffer *result)
{
    (void)context;
    (void)result;
    while (task == 1) {
        (void)pause();
    }
}

static bool ignore(void *context, uint64_t task, struct base_bytes result)
{
    (void)context;
    (void)task;
    (void)result;
    return true;
}

Test(campaign_pool, a_worker_that_hangs_is_ended, .timeout = 30)
{
    struct seen seen = {.stop_at = UINT64_MAX};
    struct campaign_pool pool = {
        .context = &seen, .workers = 2, .tasks = 4, .work = hang, .done = ignore, .lost = lost};
    cr_assert_eq(campaign_pool_run(&pool), 4);
    cr_assert_eq(seen.lost, 1);
    cr_assert_str_eq(seen.why, "no simulation step in 10 s of real time");
}

/* Task 1 waits for longer than a step may take, task 2 computes for as long. */
static void dawdle(void *context, uint64_t task, struct base_buffer *result)
{
    struct timespec pause = {.tv_nsec = 400000000};
    (void)context;
    (void)result;
    if (task == 1) {
        while (nanosleep(&pause, &pause) != 0) {
        }
    }
    while (task == 2) {
    }
}

Test(campaign_pool, a_step_is_measured_in_processor_time, .timeout = 30)
{
    struct seen seen = {.stop_at = UINT64_MAX};
    struct campaign_pool pool = {.context = &seen,
                                 .workers = 1,
                                 .tasks = 4,
                                 .work = dawdle,
                                 .watch = {.step_ns = 200000000},
                                 .done = ignore,
                                 .lost = lost};
    cr_assert_eq(campaign_pool_run(&pool), 4);
    cr_assert_eq(seen.lost, 1);
    cr_assert_eq(seen.next, 3);
    cr_assert_str_eq(seen.why, "timed out: no step within 200ms of CPU time");
}

/* Tasks 1 and 3 come to no end; once the others have, all is over. */
static void stall(void *context, uint64_t task, struct base_buffer *result)
{
    (void)context;
    base_put_u64(result, task);
    while (task == 1 || task == 3) {
        (void)pause();
    }
}

struct ending {
    uint64_t finished;
    uint64_t handed; /* Decimal digits, one a task, in order. */
    uint64_t undone;
};

static bool take(void *context, uint64_t task, struct base_bytes result)
{
    struct ending *ending = context;
    (void)result;
    ending->handed = ending->handed * 10 + task;
    return true;
}

static void leave(void *context, uint64_t task)
{
    struct ending *ending = context;
    ending->undone = ending->undone * 10 + task;
}

static void note(void *context, uint64_t finished)
{
    struct ending *ending = context;
    ending->finished = finished;
}

static bool are_others_done(void *context)
{
    const struct ending *ending = context;
    return ending->finished == 4;
}

Test(campaign_pool, what_is_finished_outlives_the_end, .timeout = 30)
{
    struct ending ending = {.finished = 0};
    struct campaign_pool pool = {.context = &ending,
                                 .workers = 3,
                                 .tasks = 6,
                                 .work = stall,
                                 .done = take,
                                 .is_over = are_others_done,
                                 .undone = leave,
                                 .idle = note};
    (void)campaign_pool_run(&pool);
    cr_assert_eq(ending.handed, 245); /* And 0 before them. */
    cr_assert_eq(ending.undone, 13);
}

/* Task 0 dies after an interim result, task 1 after withdrawing one, and task 2 replaces its own. Task 3 never ends, and
 * its interim result is larger than a pipe. */
enum { LARGE_BYTES = 1 << 20 };

struct endings {
    char text[8];
    int sent[2]; /* A pipe, on which task 3 says that it has sent its result. */
};

static void work_with_interim(void *context, uint64_t task, struct base_buffer *result)
{
    static const uint8_t bytes[LARGE_BYTES];
    const struct endings *endings = context;
    campaign_worker_send_interim((struct base_bytes){bytes, task == 3 ? LARGE_BYTES : 1});
    if (task == 1) {
        campaign_worker_send_interim((struct base_bytes){0});
    }
    if (task < 2) {
        abort();
    }
    if (task == 3 && write(endings->sent[1], "", 1) == 1) {
        (void)pause();
    }
    base_put_u8(result, 0);
}

static bool end_done(void *context, uint64_t task, struct base_bytes result)
{
    (void)result;
    ((struct endings *)context)->text[task] = 'd';
    return true;
}

static bool end_lost(void *context, uint64_t task, const char *why)
{
    (void)why;
    ((struct endings *)context)->text[task] = 'l';
    return true;
}

static bool end_cut_short(void *context, uint64_t task, struct base_bytes interim)
{
    ((struct endings *)context)->text[task] = interim.size == (task == 3 ? LARGE_BYTES : 1) ? 'i' : '?';
    return true;
}

static bool has_sent(void *context)
{
    return poll(&(struct pollfd){.fd = ((struct endings *)context)->sent[0], .events = POLLIN}, 1, 0) > 0;
}

Test(campaign_pool, an_interim_result_stands_unless_it_is_replaced_or_withdrawn)
{
    struct endings endings = {.text = ""};
    cr_assert_eq(pipe(endings.sent), 0);
    struct campaign_pool pool = {.context = &endings,
                                 .workers = 1,
                                 .tasks = 4,
                                 .work = work_with_interim,
                                 .done = end_done,
                                 .lost = end_lost,
                                 .cut_short = end_cut_short,
                                 .is_over = has_sent};
    cr_assert_eq(campaign_pool_run(&pool), 4);
    cr_assert_str_eq(endings.text, "ildi");
}

enum { BOOT_TASKS = 4 };

static int finished_tasks[2]; /* A pipe. */

static uint64_t count_boot(void *context, uint64_t task)
{
    (void)context;
    return BOOT_TASKS - task % BOOT_TASKS;
}

/* Task 0 ends only after the other tasks of its order, which another worker must therefore take. */
static void work_after_others(void *context, uint64_t task, struct base_buffer *result)
{
    char byte = 0;
    campaign_worker_offer_tasks();
    for (int i = 1; task == 0 && i < BOOT_TASKS; i++) {
        while (read(finished_tasks[0], &byte, 1) != 1) {
        }
    }
    if (task > 0 && task < BOOT_TASKS && write(finished_tasks[1], &byte, 1) != 1) {
        abort();
    }
    work(context, task, result);
}

Test(campaign_pool, idle_workers_take_waiting_tasks)
{
    for (uint32_t workers = 2; workers <= 4; workers++) {
        cr_assert_eq(pipe(finished_tasks), 0);
        struct seen seen = {.stop_at = UINT64_MAX};
        struct campaign_pool pool = {.context = &seen,
                                     .workers = workers,
                                     .tasks = 40,
                                     .work = work_after_others,
                                     .done = done,
                                     .lost = lost,
                                     .together = count_boot};
        cr_assert_eq(campaign_pool_run(&pool), 40);
        cr_assert_eq(seen.lost, 0);
        cr_assert_not(seen.is_out_of_order);
        cr_assert_not(seen.is_false);
        (void)close(finished_tasks[0]);
        (void)close(finished_tasks[1]);
    }
}
