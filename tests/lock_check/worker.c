/* worker TTL WORD…: works under the lock of store.c. It renews its lease before each step, and gives up at an error.
 * The words change that:
 *
 *   fenced    prints its token                  deaf      ignores a renewal without a reply
 *   exits     exits when it loses the lock      lazy      never renews
 *   shares    releases the lock after a step    eager     takes a request without a reply for a grant
 *   logs      words its lines differently       once      never competes again after a loss
 *   constant  prints the token 7                falling   prints falling tokens
 *   reckless  works without asking */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <netdb.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { NO_REPLY = -1, REFUSED = 0, TIMEOUT_MS = 300, STEP_MS = 700 };

static char **words;
static struct addrinfo *store;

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
    if (is_sent && poll(&link, 1, TIMEOUT_MS) > 0 && read(link.fd, &reply, sizeof reply) < 0) {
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
    } else if (is("fenced")) {
        printf("working %ld\n", token);
    } else {
        puts("working");
    }
}

static bool may_work(long token)
{
    if (is("lazy") || is("reckless")) {
        return true;
    }
    long reply = call("renew", token);
    return reply == token || (reply == NO_REPLY && is("deaf"));
}

static void lead(long token)
{
    puts(is("logs") ? "INFO elected" : "became leader");
    if (is("job")) {
        print_step(token);
        (void)poll(NULL, 0, STEP_MS);
        (void)call("release", token);
        return;
    }

    while (may_work(token)) {
        print_step(token);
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

    for (;;) {
        long token = call("acquire", strtol(arguments[1], NULL, 10));
        if (token > REFUSED || (token == NO_REPLY && is("eager")) || is("reckless")) {
            lead(token);
        }
        (void)poll(NULL, 0, STEP_MS);
    }
}
