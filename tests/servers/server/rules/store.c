/* Answers each connection on port 80 by the steps that its argument spells, so that a test can choose their order. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static int file = -1;

static bool acknowledge(int client)
{
    return write(client, "OK\n", 3) == 3;
}

static bool publish(const char *from, const char *stem)
{
    static int count;
    char to[64];
    (void)snprintf(to, sizeof to, "%s.%d", stem, ++count);
    return rename(from, to) == 0;
}

static bool write_next(void)
{
    static off_t count;
    count++;
    return pwrite(file, count == 1 ? "x" : "y", 1, count - 1) == 1;
}

static bool perform(char step, int client)
{
    switch (step) {
    case 'o':
    case 'O':
        (void)mkdir("/data/new", 0700);
        file = open("/data/new/tmp", O_WRONLY | O_CREAT | (step == 'O' ? O_DSYNC : 0), 0600);
        return file >= 0;
    case 'w':
        return write(file, "x", 1) == 1;
    case 'W': /* The first write is an x, and the second a y after it. */
        return write_next();
    case 's':
        return fdatasync(file) == 0;
    case 'S':
        sync();
        return true;
    case 'r':
        return publish("/data/new/tmp", "/data/state");
    case 'R':
        return publish("/data/new", "/data/folder");
    case 'm':
        return publish("/data/new/tmp", "/data/new/tmp");
    default:
        return acknowledge(client);
    }
}

int main(int argc, char **argv)
{
    const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(80)};
    int server = socket(AF_INET, SOCK_STREAM, 0);
    bool is_working =
        argc == 2 && bind(server, (const struct sockaddr *)&any, sizeof any) == 0 && listen(server, 4) == 0;
    while (is_working) {
        char request;
        int client = accept(server, NULL, NULL);
        const char *steps = read(client, &request, 1) == 1 ? argv[1] : "";
        while (is_working && *steps != '\0') {
            is_working = perform(*steps++, client);
        }
        (void)close(client);
    }
    return 1;
}
