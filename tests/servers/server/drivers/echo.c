/* Answers each request on port 80 with its body, so that a driver can choose any HTTP response.
 * The argument "msgget" makes an unsupported system call, and "rdrand" makes it nondeterministic. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/msg.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

int main(int argc, char **argv)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (argc > 1 && strcmp(argv[1], "msgget") == 0) {
        if (msgget(IPC_PRIVATE, 0) < 0) {
            perror("msgget");
        }
    } else if (argc > 1) {
        unsigned long number;
        __asm__ volatile("rdrand %0" : "=r"(number));
        fprintf(stderr, "%lx\n", number);
    }
    if (bind(listener, (const struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 8) != 0) {
        return 1;
    }
    for (;;) {
        char request[4096] = "";
        int client = accept(listener, NULL, NULL);
        /* A peer that is cut off must not block the others for ever. */
        (void)setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 15},
                         sizeof(struct timeval));
        ssize_t size = read(client, request, sizeof request - 1);
        const char *body = strstr(request, "\r\n\r\n");
        if (body) {
            (void)send(client, body + 4, (size_t)(request + size - body - 4), MSG_NOSIGNAL);
        }
        (void)close(client);
    }
}
