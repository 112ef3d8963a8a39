/* Prints "issued N" every half second, and keeps N in /data. With "broken", it issues its third number twice, and exits
 * with status 1 a little later. With "once", it ends after that third number instead of going on. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static bool has(char **arguments, const char *word)
{
    while (*arguments && strcmp(*arguments, word) != 0) {
        arguments++;
    }
    return *arguments != NULL;
}

static bool save(int folder, int number)
{
    int file = open("/data/new", O_WRONLY | O_CREAT | O_TRUNC, 0600);
    bool is_written = write(file, &number, sizeof number) == sizeof number && fsync(file) == 0;
    (void)close(file);
    return is_written && rename("/data/new", "/data/number") == 0 && fsync(folder) == 0;
}

int main(int argc, char **argv)
{
    int number = 0;
    int folder = open("/data", O_RDONLY);
    int file = open("/data/number", O_RDONLY);
    while (file >= 0 && pread(file, &number, sizeof number, 0) < 0) {
        (void)sleep(1);
    }

    for (int count = 1; argc > 0; count++) {
        if (save(folder, ++number)) {
            (void)dprintf(1, "issued %d\n", number);
        }
        if (count == 3 && has(argv, "broken")) {
            (void)dprintf(1, "issued %d\n", number);
            (void)sleep(1);
            return 1;
        }
        if (count == 3 && has(argv, "once")) {
            return 0;
        }
        (void)nanosleep(&(struct timespec){.tv_nsec = 500000000}, NULL);
    }
}
