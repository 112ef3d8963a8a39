/* A store that appends "KEY VALUE" lines to the file of its argument, and answers a line "KEY" with the last value. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { LINE_BYTES = 256 };

static void serve(int client, FILE *log)
{
    char request[LINE_BYTES] = "";
    char reply[LINE_BYTES] = "\n";
    char line[LINE_BYTES];
    if (read(client, request, sizeof request - 1) <= 0) {
        return;
    }
    size_t key_size = strcspn(request, " \n");
    if (request[key_size] == ' ') {
        (void)fseek(log, 0, SEEK_END);
        (void)fputs(request, log);
        (void)fflush(log);
        sync();
    } else {
        (void)fseek(log, 0, SEEK_SET);
        while (fgets(line, sizeof line, log)) {
            if (strncmp(line, request, key_size) == 0 && line[key_size] == ' ') {
                (void)snprintf(reply, sizeof reply, "%s", line + key_size + 1);
            }
        }
    }
    (void)send(client, reply, strlen(reply), MSG_NOSIGNAL);
}

int main(int argc, char **argv)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    FILE *log = argc == 2 ? fopen(argv[1], "a+") : NULL;
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (!log || bind(listener, (const struct sockaddr *)&address, sizeof address) != 0 ||
        listen(listener, 8) != 0) {
        return 1;
    }
    for (;;) {
        int client = accept(listener, NULL, NULL);
        serve(client, log);
        (void)close(client);
    }
}
