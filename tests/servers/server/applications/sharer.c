/* sharer file|anonymous|wipe: three processes mix random bytes into shared and private memory, and print it. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <unistd.h>

enum { BYTES = 1 << 20, WORDS = BYTES / sizeof(unsigned) };

int main(int count, char **words)
{
    const char *mode = count > 1 ? words[1] : "";
    int fd = open("/tmp/shared", O_RDWR | O_CREAT, 0600);
    int flags = MAP_SHARED | (strcmp(mode, "anonymous") == 0 ? MAP_ANONYMOUS : 0);
    unsigned *shared = mmap(NULL, BYTES, PROT_READ | PROT_WRITE, flags, fd, 0);
    unsigned *own = mmap(NULL, BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (ftruncate(fd, BYTES) != 0 || shared == MAP_FAILED || own == MAP_FAILED ||
        (strcmp(mode, "wipe") == 0 && madvise(own, BYTES, MADV_WIPEONFORK) != 0)) {
        return 1;
    }
    (void)fork();
    for (unsigned draw; getrandom(&draw, sizeof draw, 0) == sizeof draw; (void)usleep(50000)) {
        pid_t child = fork();
        if (child == 0) {
            shared[0] = shared[0] * 31 + draw;
            shared[draw % WORDS]++;
            _exit(0);
        }
        (void)waitpid(child, NULL, 0);
        own[0] += shared[0];
        (void)dprintf(STDOUT_FILENO, "%u %u\n", shared[0], own[0]);
    }
    return 1;
}
