/* A server that answers each request with one line. With -DCHANGED, its answer to "GET k" is wrong. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#ifdef CHANGED
static const char answer[] = "wrong";
#else
static const char answer[] = "right";
#endif

int main(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 8) != 0) {
        return 1;
    }
    for (;;) {
        char request[256] = "";
        int client = accept(listener, NULL, NULL);
        if (read(client, request, sizeof request - 1) > 0) {
            dprintf(client, "%s\n", strcmp(request, "GET k\n") == 0 ? answer : "right");
        }
        close(client);
    }
}
