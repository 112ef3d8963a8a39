/* SPDX-License-Identifier: Apache-2.0 */
/* A proposal that arrives while the node stops is never answered. No system call lies between its two critical sections. */
#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>

bool stop_answers_all(void);

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static bool is_stopped;
static int pending;

static void *propose(void *unused)
{
    pthread_mutex_lock(&mutex);
    bool was_stopped = is_stopped;
    pthread_mutex_unlock(&mutex);

    pthread_mutex_lock(&mutex); /* second */
    pending += !was_stopped;
    pthread_mutex_unlock(&mutex);
    return unused;
}

static void *stop(void *unused)
{
    pthread_mutex_lock(&mutex);
    is_stopped = true;
    pending = 0;
    pthread_mutex_unlock(&mutex);
    return unused;
}

bool stop_answers_all(void)
{
    pthread_t proposer;
    pthread_t stopper;
    is_stopped = false;
    pthread_create(&proposer, NULL, propose, NULL);
    pthread_create(&stopper, NULL, stop, NULL);
    pthread_join(proposer, NULL);
    pthread_join(stopper, NULL);
    return pending == 0;
}
