/* SPDX-License-Identifier: Apache-2.0 */
/* Fails when two random timeouts are equal: one time in eight. The counter and its thread play no part. */
#define _DEFAULT_SOURCE
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int started;

static void *count_start(void *unused)
{
    pthread_mutex_lock(&mutex);
    started++;
    pthread_mutex_unlock(&mutex);
    return unused;
}

int main(void)
{
    pthread_t thread;
    pthread_create(&thread, NULL, count_start, NULL);
    pthread_join(thread, NULL);

    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    srand(now.tv_nsec);
    int first = 150 + rand() % 8, second = 150 + rand() % 8;
    return first == second;
}
