/* counter MODE: issues rising numbers, and keeps the last in a file. It exits with status 1 on SIGTERM.
 * "unchecked" ignores errors of its disk, and "fragile" exits with status 1 at its second start. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static void stop(int number)
{
    (void)number;
    _exit(1);
}

int main(int count, char **arguments)
{
    const char *mode = arguments[count - 1];
    long number = 0;
    int file = open("/data/counter", O_RDWR | O_CREAT, 0600);
    (void)signal(SIGTERM, stop);
    if (read(file, &number, sizeof number) > 0 && strcmp(mode, "fragile") == 0) {
        return 1;
    }

    for (;; (void)poll(NULL, 0, 500)) {
        number++;
        errno = EIO; /* For a short write. */
        bool is_stored = pwrite(file, &number, sizeof number, 0) == sizeof number && fsync(file) == 0;
        if (!is_stored && strcmp(mode, "unchecked") != 0) {
            perror("counter");
            return 1;
        }
        (void)dprintf(STDOUT_FILENO, "issued %ld\n", number);
    }
}
