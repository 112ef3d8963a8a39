/* worker TTL WORD…: works under the lock of store.c. It renews its lease before each step, and gives up at an error.
 * The words change that:
 *
 *   fenced    prints its token                  deaf      ignores a renewal without a reply
 *   exits     exits when it loses the lock      lazy      never renews
 *   shares    releases the lock after a step    eager     takes a request without a reply for a grant
 *   logs      words its lines differently       once      never competes again after a loss
 *   constant  prints the token 7                falling   prints falling tokens
 *   reckless  works without asking              counter   prints a new number of the store at each step
 *   twice     prints two lines for each step    blind     ignores all that a renewal returns, for ten steps
 *   thrice    prints three                      forgetful never renews after its first term
 *   split     sets its lease in a second request
 *   drains    on SIGTERM, releases the lock and then finishes its work
 *   hopeful   renews seldom, and takes a renewal without a reply for done if the store then answers another request
 *   deadline  works until a deadline that counts from its last successful request, or with `reply` from the reply */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { NO_REPLY = -1, REFUSED = 0, TIMEOUT_MS = 300, STEP_MS = 700, FOREVER_S = 1000000 };

static char **words;
static struct addrinfo *store;
static long ttl_s;
static int term_count;
static volatile sig_atomic_t is_stopping;

static void stop(int number)
{
    is_stopping = number;
}

static long now_ms(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static bool is(const char *word)
{
    char **at = words;
    while (*at && strcmp(*at, word) != 0) {
        at++;
    }
    return *at != NULL;
}

static long call(const char *verb, long number)
{
    long reply = NO_REPLY;
    struct pollfd link = {.fd = socket(AF_INET, SOCK_DGRAM, 0), .events = POLLIN};
    bool is_sent = connect(link.fd, store->ai_addr, store->ai_addrlen) == 0 &&
                   dprintf(link.fd, "%s %ld", verb, number) > 0;
    int timeout_ms = is("deadline") ? (int)ttl_s * 700 : TIMEOUT_MS;
    if (is_sent && poll(&link, 1, timeout_ms) > 0 && read(link.fd, &reply, sizeof reply) < 0) {
        reply = NO_REPLY;
    }
    close(link.fd);
    return reply;
}

static void print_step(long token)
{
    if (is("logs")) {
        printf("INFO step (epoch 9000000000000000000%06ld)\n", token);
    } else if (is("constant")) {
        puts("working 7");
    } else if (is("falling")) {
        printf("working %ld\n", 1000 - token);
    } else if (is("counter")) {
        long number = call("count", 0);
        if (number > 0) {
            printf("working %ld\n", number);
        }
    } else if (is("fenced")) {
        printf("working %ld\n", token);
    } else {
        puts("working");
    }
}

static bool may_work(long token)
{
    if (is("lazy") || is("reckless") || (is("forgetful") && term_count > 1)) {
        return true;
    }
    long reply = call("renew", token);
    return reply == token || is("blind") || (reply == NO_REPLY && is("deaf"));
}

static void print_more_steps(long token, int count, int interval_ms)
{
    for (int line = 0; line < count; line++) {
        (void)poll(NULL, 0, interval_ms);
        print_step(token);
    }
}

static void work_until_deadline(long token)
{
    long deadline_ms = 0;
    do {
        long sent_ms = now_ms();
        if (call("renew", token) == token) {
            deadline_ms = (is("reply") ? now_ms() : sent_ms) + ttl_s * 950;
        }
        for (int step = 0; step < 3 && now_ms() < deadline_ms; step++) {
            print_step(token);
            (void)poll(NULL, 0, (int)ttl_s * 50);
        }
    } while (now_ms() < deadline_ms);
}

static bool assumes_renewal(long token)
{
    long reply = call("renew", token);
    if (reply != NO_REPLY) {
        return reply == token;
    }

    (void)poll(NULL, 0, TIMEOUT_MS);
    return call("count", 0) > 0;
}

static void lead(long token)
{
    term_count++;
    puts(is("logs") ? "INFO elected" : "became leader");
    if (is("job")) {
        print_step(token);
        (void)poll(NULL, 0, STEP_MS);
        (void)call("release", token);
        return;
    }

    if (is("deadline")) {
        work_until_deadline(token);
        return;
    }

    if (is("hopeful")) {
        do {
            print_more_steps(token, 7, (int)ttl_s * 100);
        } while (assumes_renewal(token));
        return;
    }

    for (int step = 0; (step < 10 || !is("blind")) && may_work(token); step++) {
        print_step(token);
        print_more_steps(token, is("twice") + 2 * is("thrice"), 50);
        if (is_stopping) {
            (void)call("release", token);
            print_more_steps(token, 3, STEP_MS);
            return;
        }
        if (is("shares")) {
            (void)call("release", token);
            return;
        }
        (void)poll(NULL, 0, STEP_MS);
    }

    if (is("exits")) {
        exit(1);
    }
    while (is("once")) {
        pause();
    }
}

int main(int count, char **arguments)
{
    if (count < 2 ||
        getaddrinfo(getenv("HOSTS"), "7000", &(struct addrinfo){.ai_family = AF_INET}, &store) != 0) {
        puts("usage: worker TTL");
        return 2;
    }
    words = arguments;
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    ttl_s = strtol(arguments[1], NULL, 10);
    if (is("drains")) {
        (void)signal(SIGTERM, stop);
    }

    while (!is_stopping) {
        long token = call("acquire", is("split") ? FOREVER_S : ttl_s);
        if (token > REFUSED && is("split")) {
            (void)call("expire", ttl_s);
        }
        if (token > REFUSED || (token == NO_REPLY && is("eager")) || is("reckless")) {
            lead(token);
        }
        (void)poll(NULL, 0, STEP_MS);
    }
}
