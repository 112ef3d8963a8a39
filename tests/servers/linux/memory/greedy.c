/* greedy MODE MEBIBYTES: uses that much memory in one way, and then waits. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { MEBIBYTE = 1 << 20 };

static char *reserve(size_t size)
{
    return mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

int main(int count, char **arguments)
{
    const char *mode = count > 2 ? arguments[1] : "";
    size_t size = count > 2 ? strtoul(arguments[2], NULL, 10) * MEBIBYTE : 0;
    if (strcmp(mode, "leak") == 0 || (strcmp(mode, "child") == 0 && fork() == 0)) {
        for (size_t at = 0; at < size; at += MEBIBYTE, usleep(10000)) {
            memset(reserve(MEBIBYTE), 1, MEBIBYTE);
        }
    } else if (strcmp(mode, "once") == 0 || strcmp(mode, "zeros") == 0) {
        memset(reserve(size), mode[0] == 'o', size);
    } else if (strcmp(mode, "reserved") == 0) {
        char *block = reserve((size_t)16384 * MEBIBYTE);
        for (size_t at = 0; at < size; at += MEBIBYTE, usleep(10000)) {
            memset(block + at, 1, MEBIBYTE);
        }
    } else if (strcmp(mode, "reused") == 0) {
        char *block = reserve(size);
        for (size_t at = 0; at < size; at += MEBIBYTE, usleep(10000)) {
            madvise(memset(block + at, 1, MEBIBYTE), MEBIBYTE, MADV_DONTNEED);
        }
    } else if (strcmp(mode, "zombies") == 0) {
        int forked = 0;
        for (pid_t pid; (pid = fork()) >= 0; forked++, usleep(1000)) {
            if (pid == 0) {
                _exit(0);
            }
        }
        printf("%d forks\n", forked);
        return 1;
    }
    return pause();
}
