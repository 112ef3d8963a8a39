/* store [FLAW]: a key-value server with a file per key in /data. Each flaw leaves one window in which a fault is fatal.
 * Requests are lines: "KEY" reads, and "KEY VALUE" writes. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PORT = 7000, LINE_BYTES = 256 };

static const char *flaw = "";
static volatile sig_atomic_t is_stopping;

static bool has_flaw(const char *name)
{
    return strcmp(flaw, name) == 0;
}

static int must(long result)
{
    if (result < 0) {
        perror("FATAL");
        exit(1);
    }
    return (int)result;
}

static bool exists(const char *name)
{
    return access(name, F_OK) == 0;
}

static void sync_directory(void)
{
    int fd = must(open(".", O_RDONLY));
    if (fsync(fd) < 0 && !has_flaw("ignores-directory")) {
        must(-1);
    }
    close(fd);
}

static void save(const char *name, const char *value)
{
    int fd = must(open("new", O_WRONLY | O_CREAT | O_TRUNC, 0644));
    while (*value != '\0' && !(is_stopping && has_flaw("abandons-write"))) {
        ssize_t size = write(fd, value, strlen(value));
        value += has_flaw("ignores-write") ? strlen(value) : (size_t)must(size);
    }
    if (has_flaw("ignores-sync")) {
        (void)fsync(fd);
    } else if (!has_flaw("no-sync")) {
        must(fsync(fd));
    }
    close(fd);
    must(rename("new", name));
    sync_directory();
}

static void load(const char *name, char value[LINE_BYTES])
{
    int fd = open(name, O_RDONLY);
    memset(value, 0, LINE_BYTES);
    if (fd >= 0) {
        must(read(fd, value, LINE_BYTES - 1));
        close(fd);
    }
}

static void bootstrap(void)
{
    if (exists("id") && !exists("peers") && has_flaw("refuses")) {
        fputs("FATAL: found id without peers\n", stderr);
        exit(1);
    }
    if (exists("id") && !exists("peers") && has_flaw("hangs")) {
        pause();
    }
    if (!exists("peers")) {
        save("id", "1");
        save("peers", "m1");
    }
}

static void rewrite(void)
{
    char value[LINE_BYTES];
    if (exists("first1")) {
        load("first1", value);
        must(unlink("first1"));
        save("first1", value);
    }
}

static void recover(void)
{
    sync_directory();
    if (has_flaw("dies-later") && exists("new")) {
        alarm(5);
    }
    if (has_flaw("rewrites")) {
        rewrite();
    }
}

static void note_stop(int number)
{
    is_stopping = number == SIGTERM;
}

static void serve(int client)
{
    char line[LINE_BYTES] = "";
    char value[LINE_BYTES];
    for (size_t size = 0; !strchr(line, '\n'); size = strlen(line)) {
        if (read(client, line + size, sizeof line - 1 - size) <= 0) {
            return;
        }
    }
    line[strcspn(line, "\n")] = '\0';
    char *space = strchr(line, ' ');
    if (!space) {
        load(line, value);
        dprintf(client, "%s\n", value);
        return;
    }
    *space = '\0';
    if (has_flaw("early-reply")) {
        dprintf(client, "ok\n");
        save(line, space + 1);
    } else {
        save(line, space + 1);
        dprintf(client, "ok\n");
    }
}

int main(int argc, char **argv)
{
    flaw = argc > 1 ? argv[1] : "";
    must(chdir(has_flaw("elsewhere") ? "/tmp" : "/data"));
    if (has_flaw("in-memory")) {
        must(chdir("/dev/shm"));
    }
    if (has_flaw("abandons-write") || has_flaw("rewrites-at-stop") || has_flaw("stops-slowly")) {
        must(sigaction(SIGTERM, &(struct sigaction){.sa_handler = note_stop}, NULL));
    } else if (has_flaw("ignores-stop")) {
        must(sigaction(SIGTERM, &(struct sigaction){.sa_handler = SIG_IGN}, NULL));
    }
    recover();
    bootstrap();
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    int listener = must(socket(AF_INET, SOCK_STREAM, 0));
    must(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)));
    must(bind(listener, (struct sockaddr *)&address, sizeof address));
    must(listen(listener, SOMAXCONN));
    while (!is_stopping) {
        int client = accept(listener, NULL, NULL);
        if (client >= 0 || !is_stopping) {
            serve(must(client));
            close(client);
        }
    }
    if (has_flaw("rewrites-at-stop")) {
        rewrite();
    } else if (has_flaw("stops-slowly")) { /* This one is sound. */
        save("stopped", "yes");
    }
}
