/* ask WORD…: sends the words as a line to port 7000 of this simulated machine, and prints the reply's line. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <arpa/inet.h>
#include <stdio.h>

int main(int argc, char **argv)
{
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_port = htons(7000),
                                  .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int link = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(link, (struct sockaddr *)&address, sizeof address) != 0) {
        perror("connect");
        return 1;
    }

    FILE *stream = fdopen(link, "r+");
    for (int i = 1; i < argc; i++) {
        fprintf(stream, "%s%c", argv[i], i + 1 < argc ? ' ' : '\n');
    }
    char reply[4096];
    return fflush(stream) != 0 || !fgets(reply, sizeof reply, stream) || fputs(reply, stdout) < 0;
}
