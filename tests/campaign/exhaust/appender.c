/* appender [FLAW]: appends records of four pages to /data/log, each with one write. A sound one drops a record that
 * a power loss has left incomplete. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { RECORD_BYTES = 16384, RECORD_COUNT = 2 };

int main(int argc, char **argv)
{
    static char record[RECORD_BYTES];
    const char *flaw = argc > 1 ? argv[1] : "";
    int fd = open("/data/log", O_RDWR | O_CREAT | O_APPEND, 0600);
    off_t size = lseek(fd, 0, SEEK_END);
    off_t whole = size - size % RECORD_BYTES;
    printf("found %lld bytes\n", (long long)size);
    (void)fflush(stdout);
    if (size != whole && strcmp(flaw, "trusts-size") == 0) {
        fputs("fatal: the last record is short\n", stderr);
        return 1;
    }

    if (whole > 0 && pread(fd, record, RECORD_BYTES, whole - RECORD_BYTES) == RECORD_BYTES &&
        memchr(record, 0, RECORD_BYTES)) {
        if (record[0] == 0 && record[RECORD_BYTES - 1] != 0 && strcmp(flaw, "trusts-end") == 0) {
            fputs("fatal: a record has an end, but no beginning\n", stderr);
            return 1;
        }
        whole -= RECORD_BYTES;
    }
    if (whole != size && ftruncate(fd, whole) != 0) {
        return 1;
    }

    memset(record, 'x', sizeof record);
    for (int i = 0; i < RECORD_COUNT; i++) {
        if (write(fd, record, sizeof record) < 0 || fsync(fd) != 0) {
            return 1;
        }
    }
    pause();
}
