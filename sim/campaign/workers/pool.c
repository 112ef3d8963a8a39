/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/workers/pool.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/workers/sharing.h"
#include "sim/campaign/workers/worker.h"

#include <assert.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <time.h>

/* How far the newest task may be ahead of the oldest unfinished one, and how much
 * work one order should hold. */
enum { WINDOW_MAX = 1 << 16, CHUNK_MAX = 256, CHUNK_NS = 100000000, IDLE_MS = 200, DRAIN_MS = 2000 };

/* A finished task that waits for those before it. */
struct slot {
    bool is_finished;
    bool is_lost;
    bool is_interim;
    bool is_undone; /* Somebody was at it when all ended. */
    uint8_t *data;
    size_t size;
};

/* The waiting tasks of a worker's order, which an idle worker may take. */
struct offer {
    uint64_t made_ns; /* Real time; 0: there is no offer. */
    bool is_taken;    /* The worker does not know that its order has become shorter. */
};

struct run {
    const struct campaign_pool *pool;
    struct campaign_worker *workers;
    struct offer *offers; /* By worker. */
    struct slot *slots;   /* A ring of WINDOW_MAX, by task. */
    uint64_t next;        /* The first task that nobody was given. */
    uint64_t handed;      /* Tasks below were handed over; handed <= next. */
    uint64_t finished;    /* Tasks with a result. */
    uint64_t work_ns;     /* Real time the workers spent on `worked` tasks. */
    uint64_t worked;
    uint64_t *orphans; /* Tasks whose worker died before it came to them. */
    size_t orphan_count;
    bool is_over; /* No more is wanted. */
};

uint64_t campaign_real_ns(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

uint64_t campaign_cpu_ns(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

static void check(const struct run *run)
{
    assert(run->handed <= run->next);
    assert(run->next <= run->pool->tasks);
    assert(run->next - run->handed <= WINDOW_MAX);
}

/* How many tasks the next order holds: some 100 ms of work, and towards the end
 * few enough that everybody has some. */
static uint64_t chunk(const struct run *run)
{
    uint64_t mean_ns = run->worked == 0 ? CHUNK_NS : run->work_ns / run->worked + 1;
    uint64_t count = CHUNK_NS / mean_ns;
    uint64_t left = run->pool->tasks - run->next;
    uint64_t fair = left / (2 * (uint64_t)run->pool->workers);
    uint64_t room = WINDOW_MAX - (run->next - run->handed);
    count = count > CHUNK_MAX ? CHUNK_MAX : count;
    count = count > fair ? fair : count;
    if (run->pool->together) { /* A worker's sharing must not leave the others idle. */
        uint64_t together = run->pool->together(run->pool->context, run->next);
        uint64_t share = (run->pool->tasks - 1) / run->pool->workers + 1;
        count = together < share ? together : share;
    }
    count = count == 0 ? 1 : count;
    count = count > left ? left : count;
    return count > room ? room : count;
}

static struct offer *offer_of(const struct run *run, const struct campaign_worker *worker)
{
    return &run->offers[worker - run->workers];
}

/* Half of the unfinished tasks, which never includes the current one. */
static uint64_t spare_count(const struct campaign_worker *owner)
{
    return (owner->count - owner->finished) / 2;
}

/* How much sooner the spare tasks would begin on a worker that must first repeat their shared beginning. Time only
 * decides where a task runs, which changes no result. */
static uint64_t gain_ns(const struct run *run, const struct campaign_worker *owner)
{
    uint64_t made_ns = offer_of(run, owner)->made_ns;
    if (made_ns == 0 || spare_count(owner) == 0) {
        return 0;
    }

    uint64_t beginning_ns = made_ns - owner->given_ns;
    uint64_t task_ns = (campaign_real_ns() - made_ns) / (owner->finished + 1);
    uint64_t wait_ns = task_ns * (owner->count - owner->finished - spare_count(owner));
    return wait_ns > beginning_ns ? wait_ns - beginning_ns : 0;
}

/* Returns NULL if no offer is worth taking. */
static struct campaign_worker *find_best_offer(const struct run *run)
{
    struct campaign_worker *owner = NULL;
    uint64_t best_ns = 0;
    for (uint32_t i = 0; i < run->pool->workers; i++) {
        uint64_t own_ns = gain_ns(run, &run->workers[i]);
        if (own_ns > best_ns) {
            best_ns = own_ns;
            owner = &run->workers[i];
        }
    }
    return owner;
}

static bool take_waiting_tasks(struct run *run, struct campaign_worker *idle)
{
    struct campaign_worker *owner = find_best_offer(run);
    if (!owner) {
        return false;
    }

    uint64_t count = spare_count(owner);
    owner->count -= count;
    offer_of(run, owner)->is_taken = true;
    assert(owner->finished < owner->count);
    return campaign_worker_order(idle, owner->first + owner->count, count);
}

/* Give an idle worker something to do. false: there is nothing now. */
static bool order(struct run *run, struct campaign_worker *worker)
{
    const struct campaign_pool *pool = run->pool;
    *offer_of(run, worker) = (struct offer){0};
    if (run->orphan_count > 0) {
        return campaign_worker_order(worker, run->orphans[--run->orphan_count], 1);
    }
    if (run->next == pool->tasks) {
        return take_waiting_tasks(run, worker);
    }
    if (pool->may_begin && !pool->may_begin(pool->context)) {
        return false;
    }
    uint64_t count = chunk(run);
    if (count == 0) {
        return false;
    }
    uint64_t first = run->next;
    run->next += count;
    check(run);
    return campaign_worker_order(worker, first, count);
}

static void finish(struct run *run, uint64_t task, const uint8_t *data, size_t size, bool is_lost)
{
    struct slot *slot = &run->slots[task % WINDOW_MAX];
    assert(!slot->is_finished);
    *slot =
        (struct slot){.is_finished = true, .is_lost = is_lost, .data = sim_allocate(size), .size = size};
    if (size > 0) {
        memcpy(slot->data, data, size);
    }
    run->finished++;
}

static void time_task(const struct run *run, struct campaign_worker *worker)
{
    uint64_t since_ns = worker->result_ns > worker->given_ns ? worker->result_ns : worker->given_ns;
    worker->result_ns = campaign_real_ns();
    if (run->pool->timed) {
        run->pool->timed(run->pool->context, worker->first + worker->finished, worker->result_ns - since_ns);
    }
}

/* Returns false if the worker has no interim result for its task. */
static bool finish_with_interim(struct run *run, const struct campaign_worker *worker)
{
    uint64_t task = worker->first + worker->finished;
    if (worker->finished == worker->count || worker->interim.size == 0) {
        return false;
    }
    finish(run, task, worker->interim.data, worker->interim.size, false);
    run->slots[task % WINDOW_MAX].is_interim = true;
    return true;
}

/* Hand over what is finished and has nothing unfinished before it; at the end, all that
 * is finished. */
static void hand_over(struct run *run, bool is_end)
{
    const struct campaign_pool *pool = run->pool;
    while (!run->is_over && run->handed < run->next &&
           (is_end || run->slots[run->handed % WINDOW_MAX].is_finished)) {
        struct slot slot = run->slots[run->handed % WINDOW_MAX];
        run->slots[run->handed % WINDOW_MAX] = (struct slot){0};
        uint64_t task = run->handed++;
        bool goes_on = true;
        if (!slot.is_finished) {
            if (slot.is_undone && pool->undone) {
                pool->undone(pool->context, task);
            }
        } else if (slot.is_interim) {
            goes_on = pool->cut_short(pool->context, task, (struct base_bytes){slot.data, slot.size});
        } else if (slot.is_lost) {
            goes_on = pool->lost(pool->context, task, (const char *)slot.data);
        } else {
            goes_on =
                pool->done(pool->context, task, (struct base_bytes){.data = slot.data, .size = slot.size});
        }
        free(slot.data);
        run->is_over = !goes_on;
    }
    check(run);
}

/* Its task is lost; what it was still to do others do. */
static void bury(struct run *run, struct campaign_worker *worker)
{
    uint64_t task = worker->first + worker->finished;
    uint64_t left = worker->count - worker->finished;
    char why[CAMPAIGN_WHY_MAX];
    bool has_result = finish_with_interim(run, worker);
    campaign_worker_end(worker, false, why);
    if (left > 0 && !has_result) {
        finish(run, task, (const uint8_t *)why, strlen(why) + 1, true);
    }
    for (uint64_t i = left; i > 1; i--) {
        run->orphans = campaign_grow(run->orphans, run->orphan_count, sizeof run->orphans[0]);
        run->orphans[run->orphan_count++] = task + i - 1;
    }
}

static void collect(struct run *run, struct campaign_worker *worker)
{
    bool is_alive = campaign_worker_read(worker);
    struct offer *offer = offer_of(run, worker);
    struct base_bytes result = {0};
    size_t at = 0;
    for (size_t start = 0; campaign_worker_next(worker, &at, &result); start = at) {
        assert(worker->finished < worker->count);
        if (campaign_worker_is_offer(worker, start)) {
            if (offer->made_ns == 0) {
                offer->made_ns = campaign_real_ns();
            }
            continue;
        }

        base_buffer_reset(&worker->interim);
        if (!campaign_worker_is_interim(worker, start)) {
            finish(run, worker->first + worker->finished, result.data, result.size, false);
            time_task(run, worker);
            worker->finished++;
        } else if (result.size > 0) {
            memcpy(base_buffer_extend(&worker->interim, result.size), result.data, result.size);
        }

        if (offer->is_taken &&
            worker->finished == worker->count) { /* The next task is another worker's now. */
            char why[CAMPAIGN_WHY_MAX];
            campaign_worker_end(worker, true, why);
            return;
        }
    }
    campaign_worker_consume(worker, at);
    if (worker->finished == worker->count && at > 0) {
        run->work_ns += campaign_real_ns() - worker->given_ns;
        run->worked += worker->count;
    }
    if (!is_alive) {
        bury(run, worker);
    }
}

static uint32_t busy_count(const struct run *run)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < run->pool->workers; i++) {
        count += run->workers[i].pid != 0 && run->workers[i].finished < run->workers[i].count;
    }
    return count;
}

/* Every idle worker gets an order; a process is started when there is one to give. */
static void distribute(struct run *run)
{
    const struct campaign_pool *pool = run->pool;
    for (uint32_t i = 0; i < pool->workers; i++) {
        struct campaign_worker *worker = &run->workers[i];
        bool has_work = run->orphan_count > 0 || run->next < pool->tasks;
        if (worker->pid == 0 && (has_work || find_best_offer(run))) {
            campaign_worker_start(worker, pool, run->workers, pool->workers);
        }
        if (worker->pid != 0 && worker->finished == worker->count && !order(run, worker) &&
            worker->finished < worker->count) {
            bury(run, worker);
        }
    }
}

static void wait_for_results(struct run *run, struct pollfd *polls, int wait_ms)
{
    uint32_t workers = run->pool->workers;
    for (uint32_t i = 0; i < workers; i++) {
        bool is_alive = run->workers[i].pid != 0;
        polls[i] = (struct pollfd){.fd = is_alive ? run->workers[i].results : -1, .events = POLLIN};
    }
    if (poll(polls, workers, wait_ms) <= 0) {
        return;
    }
    for (uint32_t i = 0; i < workers; i++) {
        if (polls[i].revents != 0) {
            collect(run, &run->workers[i]);
        }
    }
}

/* A failure's result may be larger than the pipe, so one that has begun to arrive is read to its end. */
static void drain(struct run *run, struct campaign_worker *worker)
{
    const uint64_t task = worker->first + worker->finished;
    while (worker->pid != 0 && worker->input.size > 0 && worker->first + worker->finished == task &&
           poll(&(struct pollfd){.fd = worker->results, .events = POLLIN}, 1, DRAIN_MS) > 0) {
        collect(run, worker);
    }
}

/* What has been written so far counts; what is under way does not. */
static void stop(struct run *run, struct pollfd *polls)
{
    wait_for_results(run, polls, 0);
    for (uint32_t i = 0; i < run->pool->workers; i++) {
        struct campaign_worker *worker = &run->workers[i];
        drain(run, worker);
        if (worker->pid != 0 && worker->finished < worker->count && !finish_with_interim(run, worker)) {
            run->slots[(worker->first + worker->finished) % WINDOW_MAX].is_undone = true;
        }
    }
    hand_over(run, true);
    run->is_over = true;
}

static void release(struct run *run)
{
    char why[CAMPAIGN_WHY_MAX];
    for (uint32_t i = 0; i < run->pool->workers; i++) {
        struct campaign_worker *worker = &run->workers[i];
        if (worker->pid != 0) {
            campaign_worker_end(worker, worker->finished < worker->count, why);
        }
    }
    for (uint64_t task = run->handed; task < run->next; task++) {
        free(run->slots[task % WINDOW_MAX].data);
    }
    free(run->slots);
    free(run->orphans);
    free(run->offers);
    free(run->workers);
}

uint64_t campaign_pool_run(const struct campaign_pool *pool)
{
    assert(pool->workers > 0 && pool->workers <= CAMPAIGN_WORKERS_MAX);
    struct run run = {.pool = pool};
    run.workers = sim_allocate(pool->workers * sizeof run.workers[0]);
    run.offers = sim_allocate(pool->workers * sizeof run.offers[0]);
    run.slots = sim_allocate(WINDOW_MAX * sizeof run.slots[0]);
    struct pollfd *polls = sim_allocate(pool->workers * sizeof polls[0]);
    struct sigaction ignore = {.sa_handler = SIG_IGN};
    struct sigaction before;
    (void)sigaction(SIGPIPE, &ignore, &before);
    while (!run.is_over) {
        if (pool->is_over && pool->is_over(pool->context)) {
            stop(&run, polls);
            break;
        }
        distribute(&run);
        if (busy_count(&run) == 0) {
            hand_over(&run, false);
            break;
        }
        wait_for_results(&run, polls, IDLE_MS);
        hand_over(&run, false);
        if (pool->idle) {
            pool->idle(pool->context, run.finished);
        }
    }
    release(&run);
    (void)sigaction(SIGPIPE, &before, NULL);
    free(polls);
    return run.handed;
}
