/* A stand-in server and application whose exits the tests choose. A request or argument is a list of steps:
 * "write", "sync", "synced-write", "say:TEXT", "sleep:SECONDS", "die:TEXT", "abort", "null", and "fork", after which a
 * child goes on. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <arpa/inet.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static int *volatile nowhere;

static void take_steps(char *steps)
{
    bool is_child = false;
    char *rest = NULL;
    for (char *step = strtok_r(steps, ";\n", &rest); step; step = strtok_r(NULL, ";\n", &rest)) {
        const char *text = strchr(step, ':') ? strchr(step, ':') + 1 : "";
        if (strcmp(step, "write") == 0) {
            int fd = open("/data/file", O_WRONLY | O_CREAT, 0600);
            (void)dprintf(2, fd >= 0 && write(fd, "x", 1) == 1 ? "written\n" : "handled\n");
            (void)close(fd);
        } else if (strcmp(step, "sync") == 0) {
            int fd = open("/data/file", O_WRONLY | O_CREAT, 0600);
            (void)dprintf(2, fd >= 0 && write(fd, "x", 1) == 1 && fsync(fd) == 0 ? "synced\n" : "handled\n");
            (void)close(fd);
        } else if (strcmp(step, "synced-write") == 0) {
            int fd = open("/data/file", O_WRONLY | O_CREAT | O_DSYNC, 0600);
            (void)dprintf(2, fd >= 0 && write(fd, "x", 1) == 1 ? "written\n" : "handled\n");
            (void)close(fd);
        } else if (strncmp(step, "say:", 4) == 0) {
            (void)dprintf(2, "%s\n", text);
        } else if (strncmp(step, "sleep:", 6) == 0) {
            (void)sleep((unsigned)strtoul(text, NULL, 10));
        } else if (strncmp(step, "die:", 4) == 0) {
            (void)dprintf(2, "%s\n", text);
            exit(1);
        } else if (strcmp(step, "abort") == 0) {
            abort();
        } else if (strcmp(step, "null") == 0) {
            *nowhere = 1;
        } else if (strcmp(step, "fork") == 0 && !(is_child = fork() == 0)) {
            (void)wait(NULL);
            return;
        }
    }
    if (is_child) {
        exit(0);
    }
}

int main(int argc, char **argv)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    (void)setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (argc > 1) {
        take_steps(argv[1]);
    }
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 64) != 0) {
        return argc > 1 ? 0 : 1;
    }
    for (;;) {
        char line[256] = "";
        int client = accept(listener, NULL, NULL);
        bool has_request = read(client, line, sizeof line - 1) > 0;
        if (has_request) {
            (void)dprintf(client, "OK\n");
        }
        (void)close(client);
        take_steps(line);
    }
}
