/* A one-member key-value server with a line protocol. Its arguments select planted faults. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static char **arguments;
static int *volatile nowhere;

static bool has(const char *word)
{
    char **at = arguments;
    while (*at && strcmp(*at, word) != 0) {
        at++;
    }
    return *at != NULL;
}

static _Noreturn void die(const char *message)
{
    (void)dprintf(2, "%s\n", message);
    exit(1);
}

/* A failed sync may have dropped the data, which a retry would not bring back, so the server exits. */
static void sync_path(const char *path)
{
    int fd = open(path, O_RDONLY);
    if (fd >= 0 && fsync(fd) != 0) {
        die("giving up");
    }
    (void)close(fd);
}

static void put(int client, const char *key, const char *value)
{
    int fd = open(".new", O_WRONLY | O_CREAT | O_TRUNC, 0600);
    bool is_written = fd >= 0 && dprintf(fd, "%s", value) >= 0;
    if (!is_written && has("--die-on-error")) {
        die("giving up");
    }
    (void)close(fd);
    sync_path(".new");
    is_written = is_written && rename(".new", key) == 0;
    sync_path(".");
    (void)dprintf(client, is_written ? "OK\n" : "ERROR\n");
}

static void get(int client, const char *key)
{
    char value[80] = "";
    int fd = open(key, O_RDONLY);
    if (fd < 0 || read(fd, value, sizeof value - 1) < 0) {
        (void)dprintf(client, "NONE\n");
    } else if (has("--check-values") && strcmp(value, "v") != 0) {
        die("bad record");
    } else {
        (void)dprintf(client, "VALUE %s\n", value);
    }
    (void)close(fd);
}

static void raise_again(int number)
{
    (void)signal(number, SIG_DFL);
    (void)raise(number);
}

static void serve(int client)
{
    char line[256] = "";
    char verb[8] = "";
    char key[80] = "";
    char value[80] = "";
    while (!strchr(line, '\n')) {
        if (read(client, line + strlen(line), sizeof line - 1 - strlen(line)) <= 0) {
            return;
        }
    }

    if (sscanf(line, "%7s %79s %79s", verb, key, value) < 2) {
        return;
    }
    for (char *slash; (slash = strchr(key, '/'));) {
        *slash = '_';
    }
    if (strcmp(key, "exit") == 0) {
        die("\033[31mERROR\033[0m key \xff\xfe");
    } else if (strcmp(key, "null") == 0) {
        *nowhere = 1;
    } else if (strcmp(key, "null2") == 0) {
        nowhere[2] = 2;
    } else if (strcmp(key, "handled") == 0) {
        (void)signal(SIGSEGV, raise_again);
        (void)dprintf(client, "%zu\n", strlen((const char *)nowhere));
    } else if (strcmp(key, "abort") == 0) {
        abort();
    } else if (verb[0] == 'P' && has("--fail-puts")) {
        (void)dprintf(client, "ERROR\n");
    } else if (verb[0] == 'P') {
        put(client, key, value);
    } else {
        get(client, key);
    }
}

static _Noreturn void burn(void)
{
    for (;;) {
        for (volatile long i = 0; i < 20000000; i++) {
        }
        (void)nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
    }
}

int main(int argc, char **argv)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    int on = 1;
    arguments = argv + (argc > 0);
    if (has("--two-crashes") && open(".started", O_CREAT | O_EXCL, 0600) < 0) {
        die(access("k", F_OK) == 0 ? "the stored value is odd" : "the store is empty");
    }
    while (has("--hang")) {
        (void)sleep(1);
    }
    if (has("--burn") && fork() == 0) {
        burn();
    }
    sync_path(".");
    (void)setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 64) != 0) {
        return 1;
    }
    for (;;) {
        int client = accept(listener, NULL, NULL);
        serve(client);
        (void)close(client);
    }
}
