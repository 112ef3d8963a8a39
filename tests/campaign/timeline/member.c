/* A server that only waits, and the tools that its scenarios run. The argument chooses which. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Large enough for its hash to be cached. */
char padding[1 << 19] = "padding";

__attribute__((noinline)) static void mode_early(void)
{
    puts("early");
}

__attribute__((noinline)) static void mode_late(void)
{
    puts("late");
}

/* Prints /data/script once it exists. Its last line is "exit" or "abort". */
static void follow_script(void)
{
    char line[256];
    FILE *script = fopen("/data/script", "r");
    while (script && fgets(line, sizeof line, script)) {
        if (strcmp(line, "exit\n") == 0) {
            exit(1);
        } else if (strcmp(line, "abort\n") == 0) {
            abort();
        } else if (strcmp(line, "wait\n") == 0) {
            sleep(6);
        } else {
            fputs(line, stderr);
        }
    }
}

int main(int argc, char **argv)
{
    const char *mode = argc > 1 ? argv[1] : "";
    if (strcmp(mode, "unsupported") == 0) {
        return syscall(SYS_msgget, 1, 0) >= 0;
    }
    if (strcmp(mode, "write") == 0) { /* Without a sync. */
        FILE *file = fopen(argv[2], "w");
        return !file || fputs(argv[3], file) < 0 || fclose(file) != 0;
    }
    if (strcmp(mode, "sync-names") == 0) {
        return fsync(open("/data", O_RDONLY)) != 0;
    }
    if (strcmp(mode, "tool") == 0) {
        return 0;
    }
    (strcmp(mode, "late") == 0 ? mode_late : mode_early)();
    for (;;) {
        (void)fflush(stdout);
        sleep(1);
        follow_script();
    }
}
