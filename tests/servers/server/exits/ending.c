/* A server, application, service and client program that ends as matrix.py tells it.
 *
 *     ending plan WAY STATE   stores the plan in /data
 *     ending follow           listens on port 7000, and ends in that way once it is in that state
 *     ending client           answers requests, and ends in the way that a key names
 *     ending idle, healthy    do nothing: for ever, or not at all */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <arpa/inet.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static volatile sig_atomic_t is_asked_to_stop;

/* Returns if the text names no way of ending. */
static void end_as_named(const char *text)
{
    static const struct {
        const char *name;
        const char *output;
        int status;
        int signal;
    } ways[] = {{"success", "", 0, 0},
                {"failure", "", 1, 0},
                {"other_failure", "", 3, 0},
                {"status_143", "", 143, 0},
                {"exception", "Traceback (most recent call last):\nKeyError: 1\n", 1, 0},
                {"rust_panic", "thread 'main' panicked at src/wal.rs:10:5:\nindex is behind\n", 101, 0},
                {"go_panic", "panic: index is behind\ngoroutine 1 [running]:\nmain.flush()\n", 2, 0},
                {"abort", "", 0, SIGABRT},
                {"bad_access", "", 0, SIGSEGV}};
    for (size_t i = 0; i < sizeof ways / sizeof ways[0]; i++) {
        if (strncmp(text, ways[i].name, strlen(ways[i].name)) == 0) {
            (void)fputs(ways[i].output, stderr);
            (void)raise(ways[i].signal);
            exit(ways[i].status);
        }
    }
}

static void end_if_planned(const char *state)
{
    char plan[64] = "";
    FILE *file = fopen("/data/plan", "r");
    if (!file) {
        return;
    }
    bool is_due = fgets(plan, sizeof plan, file) && strstr(plan, state);
    (void)fclose(file);
    if (is_due) {
        end_as_named(plan);
    }
}

static void on_term(int signal)
{
    is_asked_to_stop = signal;
}

static int follow(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 64) != 0) {
        return 9;
    }
    (void)signal(SIGTERM, on_term);
    end_if_planned("restarted");
    while (!is_asked_to_stop) {
        (void)sleep(1);
        end_if_planned("running");
    }
    end_if_planned("stopping");
    (void)sleep(100);
    end_if_planned("lingering");
    return pause();
}

static int answer(void)
{
    char line[512];
    while (fgets(line, sizeof line, stdin)) {
        const char *key = strstr(line, "[\"");
        end_as_named(key ? key + 2 : "");
        (void)printf("%.*s,\"type\":\"ok\"}\n", (int)strcspn(line, ","), line); /* It starts with the id. */
        (void)fflush(stdout);
    }
    return 0;
}

int main(int argc, char **argv)
{
    if (argc == 4) {
        FILE *file = fopen("/data/plan", "w");
        return !file || fprintf(file, "%s %s", argv[2], argv[3]) < 0 || fclose(file) != 0;
    }
    if (strcmp(argv[1], "follow") == 0) {
        return follow();
    }
    if (strcmp(argv[1], "client") == 0) {
        return answer();
    }
    if (strcmp(argv[1], "idle") == 0) {
        (void)signal(SIGTERM, on_term); /* So that its sidecar ends first. */
        (void)pause();
        (void)sleep(105);
    }
    return 0;
}
