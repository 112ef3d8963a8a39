/* The orders pipe carries pairs of words, (first, count); the results pipe, for each
 * task in order, a length and so many bytes. Both words are little-endian. A worker
 * ends when its orders do. Interim results may precede a task's own, with INTERIM in their length. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/workers/worker.h"

#include "sim/base/affinity.h"
#include "sim/base/child_wait.h"
#include "sim/base/memory.h"
#include "sim/campaign/workers/sharing.h"
#include "sim/campaign/workers/stop.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

enum { READ_SIZE = 65536, DISMISS_SIGNAL = SIGUSR2, DISMISS_MS = 2000 };

#define INTERIM (UINT64_C(1) << 63)
#define OFFER (UINT64_C(1) << 62) /* In place of a length: an offer of tasks (sharing.h). */

static int own_results = -1; /* In a worker. */

static bool write_all(int file, const uint8_t *data, size_t size)
{
    while (size > 0) {
        ssize_t written = write(file, data, size);
        if (written < 0 && errno == EINTR) {
            continue;
        }
        if (written <= 0) {
            return false;
        }
        data += written;
        size -= (size_t)written;
    }
    return true;
}

static bool read_all(int file, uint8_t *data, size_t size)
{
    while (size > 0) {
        ssize_t got = read(file, data, size);
        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got <= 0) {
            return false;
        }
        data += got;
        size -= (size_t)got;
    }
    return true;
}

static void on_dismissal(int signal)
{
    (void)signal;
    sim_children_exit(0);
}

static void send_marked(struct base_bytes result, uint64_t marks)
{
    assert(own_results >= 0);
    uint8_t length[8];
    base_store_u64(length, result.size | marks);
    if (!write_all(own_results, length, sizeof length) || !write_all(own_results, result.data, result.size)) {
        sim_children_exit(0);
    }
}

void campaign_worker_send_interim(struct base_bytes result)
{
    send_marked(result, INTERIM);
}

void campaign_worker_offer_tasks(void)
{
    send_marked((struct base_bytes){0}, OFFER);
}

/* A worker's life. */
static void serve(const struct campaign_pool *pool, int orders, int results)
{
    struct base_buffer result = {0};
    base_buffer_init(&result, &sim_memory);
    uint8_t order[16];
    own_results = results;
    campaign_watch_init(&pool->watch);
    (void)sigaction(DISMISS_SIGNAL, &(struct sigaction){.sa_handler = on_dismissal}, NULL);
    while (read_all(orders, order, sizeof order)) {
        uint64_t first = base_load_u64(order);
        uint64_t count = base_load_u64(order + 8);
        for (uint64_t task = first; task < first + count; task = campaign_sharing_finish()) {
            campaign_sharing_begin(task, first + count);
            base_buffer_reset(&result);
            base_put_u64(&result, 0);
            campaign_watch_begin();
            pool->work(pool->context, task, &result);
            campaign_watch_end();
            base_store_u64(result.data, result.size - 8);
            if (!write_all(results, result.data, result.size)) {
                sim_children_exit(0);
            }
        }
    }
    sim_children_exit(0);
}

static void close_others(const struct campaign_worker *others, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (others[i].pid != 0) {
            (void)close(others[i].orders);
            (void)close(others[i].results);
        }
    }
}

void campaign_worker_start(struct campaign_worker *worker, const struct campaign_pool *pool,
                           const struct campaign_worker *others, uint32_t other_count)
{
    assert(worker->pid == 0);
    int orders[2];
    int results[2];
    FILE *complaints = tmpfile();
    if (!complaints || pipe(orders) != 0 || pipe(results) != 0) {
        abort();
    }
    (void)fflush(NULL);
    pid_t parent = getpid();
    pid_t pid = fork();
    if (pid < 0) {
        abort();
    }
    if (pid == 0) {
        campaign_stop_with_parent(parent);
        sim_place_number((uint32_t)(worker - others));
        close_others(others, other_count);
        (void)close(orders[1]);
        (void)close(results[0]);
        (void)dup2(fileno(complaints), STDERR_FILENO);
        (void)fcntl(orders[0], F_SETFD, FD_CLOEXEC); /* A core's process may outlive the worker. */
        (void)fcntl(results[1], F_SETFD, FD_CLOEXEC);
        serve(pool, orders[0], results[1]);
    }
    (void)close(orders[0]);
    (void)close(results[1]);
    *worker = (struct campaign_worker){.pid = pid,
                                       .orders = orders[1],
                                       .results = results[0],
                                       .complaints = complaints,
                                       .watch = pool->watch};
    base_buffer_init(&worker->input, &sim_memory);
    base_buffer_init(&worker->interim, &sim_memory);
}

bool campaign_worker_order(struct campaign_worker *worker, uint64_t first, uint64_t count)
{
    assert(worker->count == worker->finished);
    assert(count > 0);
    uint8_t order[16];
    base_store_u64(order, first);
    base_store_u64(order + 8, count);
    worker->first = first;
    worker->count = count;
    worker->finished = 0;
    worker->given_ns = campaign_real_ns();
    return write_all(worker->orders, order, sizeof order);
}

bool campaign_worker_read(struct campaign_worker *worker)
{
    size_t size = worker->input.size;
    uint8_t *at = base_buffer_extend(&worker->input, READ_SIZE);
    ssize_t got = read(worker->results, at, READ_SIZE);
    worker->input.size = size + (got > 0 ? (size_t)got : 0);
    return got > 0 || (got < 0 && errno == EINTR);
}

bool campaign_worker_next(const struct campaign_worker *worker, size_t *at, struct base_bytes *result)
{
    const struct base_buffer *input = &worker->input;
    if (input->size - *at < 8) {
        return false;
    }
    uint64_t size = base_load_u64(input->data + *at) & ~(INTERIM | OFFER);
    if (input->size - *at - 8 < size) {
        return false;
    }
    *result = (struct base_bytes){.data = input->data + *at + 8, .size = size};
    *at += 8 + size;
    return true;
}

bool campaign_worker_is_interim(const struct campaign_worker *worker, size_t at)
{
    return worker->input.size - at >= 8 && (base_load_u64(worker->input.data + at) & INTERIM) != 0;
}

bool campaign_worker_is_offer(const struct campaign_worker *worker, size_t at)
{
    return worker->input.size - at >= 8 && (base_load_u64(worker->input.data + at) & OFFER) != 0;
}

void campaign_worker_consume(struct campaign_worker *worker, size_t size)
{
    struct base_buffer *input = &worker->input;
    assert(size <= input->size);
    memmove(input->data, input->data + size, input->size - size);
    input->size -= size;
}

/* The last line a worker complained with, without its end; "" when it said nothing. */
static void last_complaint(FILE *complaints, char *out, size_t size)
{
    out[0] = '\0';
    char line[CAMPAIGN_WHY_MAX / 2 - 8];
    rewind(complaints);
    while (fgets(line, sizeof line, complaints)) {
        line[strcspn(line, "\n")] = '\0';
        if (line[0] != '\0') {
            (void)snprintf(out, size, ": %s", line);
        }
    }
}

/* SIGKILL alone would leave the worker no chance to reap its servers, whose CPU time would go uncounted. */
static void dismiss(const struct campaign_worker *worker)
{
    (void)kill(worker->pid, DISMISS_SIGNAL);
    (void)poll(&(struct pollfd){.fd = worker->results}, 1, DISMISS_MS); /* Until it hangs up. */
    (void)kill(worker->pid, SIGKILL);
}

void campaign_worker_end(struct campaign_worker *worker, bool kill_it, char why[CAMPAIGN_WHY_MAX])
{
    assert(worker->pid != 0);
    int status = 0;
    if (kill_it) {
        dismiss(worker);
    }
    (void)close(worker->orders);
    (void)close(worker->results);
    while (waitpid(worker->pid, &status, 0) < 0 && errno == EINTR) {
    }
    char complaint[CAMPAIGN_WHY_MAX / 2];
    last_complaint(worker->complaints, complaint, sizeof complaint);
    char watched[80];
    campaign_watch_explain(&worker->watch, WIFEXITED(status) ? WEXITSTATUS(status) : 0, watched, sizeof watched);
    if (watched[0] != '\0') {
        (void)snprintf(why, CAMPAIGN_WHY_MAX, "%s%s", watched, complaint);
    } else if (WIFSIGNALED(status)) {
        (void)snprintf(why, CAMPAIGN_WHY_MAX, "the worker was killed by signal %d%s", WTERMSIG(status),
                       complaint);
    } else {
        (void)snprintf(why, CAMPAIGN_WHY_MAX, "the worker exited with status %d%s", WEXITSTATUS(status),
                       complaint);
    }
    (void)fclose(worker->complaints);
    base_buffer_release(&worker->input);
    base_buffer_release(&worker->interim);
    *worker = (struct campaign_worker){0};
}
