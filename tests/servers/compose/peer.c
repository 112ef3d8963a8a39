/* peer KIND FOLDER first|second: two containers meet through a shared folder. Exits with 0 if they did. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdbool.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static bool by_socket(bool is_first)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "socket"};
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);
    char byte = 0;
    if (!is_first) {
        return fd >= 0 && connect(fd, (struct sockaddr *)&address, sizeof address) == 0 &&
               write(fd, "x", 1) == 1 && read(fd, &byte, 1) == 1 && byte == 'x';
    }
    if (fd < 0 || bind(fd, (struct sockaddr *)&address, sizeof address) != 0 || listen(fd, 1) != 0) {
        return false;
    }
    fd = accept(fd, NULL, NULL);
    return fd >= 0 && read(fd, &byte, 1) == 1 && write(fd, &byte, 1) == 1;
}

/* They take turns to count to 6. */
static bool by_mapping(bool is_first)
{
    int fd = open("mapping", O_RDWR | O_CREAT, 0666);
    if (fd < 0 || ftruncate(fd, 1) != 0) {
        return false;
    }
    volatile char *count = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    while (count != MAP_FAILED && *count < 6) {
        if (*count % 2 != is_first) {
            ++*count;
        }
        (void)usleep(50000);
    }
    return count != MAP_FAILED;
}

static bool by_event(bool is_first)
{
    char bytes[256] = "";
    int fd = is_first ? inotify_init() : creat("event", 0600);
    return fd >= 0 && (!is_first ||
                       (inotify_add_watch(fd, ".", IN_CREATE) > 0 && read(fd, bytes, sizeof bytes - 1) > 0 &&
                        strcmp(bytes + sizeof(struct inotify_event), "event") == 0));
}

int main(int argc, char **argv)
{
    if (argc != 4 || chdir(argv[2]) != 0) {
        return 2;
    }
    bool is_first = strcmp(argv[3], "first") == 0;
    return !(argv[1][0] == 's' ? by_socket : argv[1][0] == 'm' ? by_mapping : by_event)(is_first);
}
