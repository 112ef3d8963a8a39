/* SPDX-License-Identifier: Apache-2.0 */
/* Asks for io_uring and goes on without it, as libuv does. The lost update has nothing to do with that. */
#define _DEFAULT_SOURCE
#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>

static _Atomic int votes;

static void *vote(void *unused)
{
    int seen = votes;
    votes = seen + 1;
    return unused;
}

int main(void)
{
    char parameters[120] = {0};
    (void)syscall(SYS_io_uring_setup, 8, parameters);
    pthread_t a, b;
    pthread_create(&a, NULL, vote, NULL);
    pthread_create(&b, NULL, vote, NULL);
    pthread_join(a, NULL);
    pthread_join(b, NULL);
    return votes != 2;
}
