/* Issues rising numbers, and keeps the last one in the file NAME. With -DIN_PLACE=N, it truncates that file for the Nth
 * number, so a crash can lose it. Otherwise it replaces the file safely. Its lines begin with PREFIX. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <unistd.h>

#ifndef NAME
#define NAME "/data/counter"
#endif
#ifndef PREFIX
#define PREFIX ""
#endif
#ifndef IN_PLACE
#define IN_PLACE 0
#endif

static bool save(long number)
{
    const char *path = number == IN_PLACE ? NAME : "/data/new";
    int file = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
    bool is_saved = write(file, &number, sizeof number) > 0 && fsync(file) == 0 && close(file) == 0;
    if (is_saved && number != IN_PLACE) {
        is_saved = rename(path, NAME) == 0 && fsync(open("/data", O_RDONLY)) == 0;
    }
    return is_saved;
}

int main(void)
{
    long number = 0;
    if (read(open(NAME, O_RDONLY), &number, sizeof number) == 0) {
        dprintf(STDOUT_FILENO, "state lost\n");
    }
    while (save(++number)) {
        dprintf(STDOUT_FILENO, PREFIX "issued %ld\n", number);
        usleep(500000);
    }
    return 1;
}
