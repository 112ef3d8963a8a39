/* Echoes the first bytes of each connection: on port 80, on /tmp/idle.sock and on the abstract socket "idle". */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include <netinet/in.h>
#include <poll.h>
#include <stddef.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static struct pollfd listen_on(const void *address, socklen_t size)
{
    int fd = socket(((const struct sockaddr *)address)->sa_family, SOCK_STREAM, 0);
    if (bind(fd, address, size) != 0 || listen(fd, 64) != 0) {
        _exit(1);
    }
    return (struct pollfd){.fd = fd, .events = POLLIN};
}

int main(void)
{
    const struct sockaddr_in inet = {.sin_family = AF_INET, .sin_port = htons(80)};
    const struct sockaddr_un file = {AF_UNIX, "/tmp/idle.sock"};
    const struct sockaddr_un abstract = {AF_UNIX, "\0idle"};
    (void)unlink(file.sun_path);
    struct pollfd listeners[] = {listen_on(&file, sizeof file),
                                 listen_on(&abstract, offsetof(struct sockaddr_un, sun_path) + 5),
                                 listen_on(&inet, sizeof inet)};
    while (poll(listeners, 3, -1) != 0) {
        for (int i = 0; i < 3; i++) {
            char bytes[256];
            struct pollfd client = {listeners[i].revents ? accept(listeners[i].fd, NULL, NULL) : -1, POLLIN,
                                    0};
            ssize_t size =
                client.fd >= 0 && poll(&client, 1, 100) > 0 ? read(client.fd, bytes, sizeof bytes) : 0;
            if (size > 0) {
                (void)send(client.fd, bytes, (size_t)size, MSG_NOSIGNAL);
            }
            (void)close(client.fd);
        }
    }
    return 1;
}
