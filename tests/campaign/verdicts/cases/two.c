/* Two bugs: the journal is never synced, and the counter is emptied before it is rewritten. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

int main(void)
{
    int journal = open("/data/journal", O_WRONLY | O_CREAT | O_APPEND, 0600);
    int counter = open("/data/counter", O_RDWR | O_CREAT, 0600), number = 0;
    fsync(open("/data", O_RDONLY));
    pread(counter, &number, sizeof number, 0);
    for (;; sleep(1)) {
        number++;
        ftruncate(counter, 0);
        pwrite(counter, &number, sizeof number, 0);
        fsync(counter);
        dprintf(1, "number %d\n", number);
        write(journal, "x", 1);
        dprintf(1, "record %ld\n", (long)lseek(journal, 0, SEEK_END));
    }
}
