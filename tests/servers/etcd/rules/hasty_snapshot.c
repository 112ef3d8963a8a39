/* Stands in for an etcd that records a snapshot in its WAL without having synced the snapshot's file. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#ifndef IS_LATE
#define IS_LATE 0 /* 1 writes the file only after the record. */
#endif

int main(int argc, char **argv)
{
    /* Member 1 of cluster 7, and a snapshot at index 9 of term 2. */
    static const char metadata[16] = {8, 0, 0, 0, 0, 0, 0, 0, 8, 1, 26, 4, 8, 1, 16, 7};
    static const char snapshot[16] = {8, 0, 0, 0, 0, 0, 0, 0, 8, 5, 26, 4, 8, 9, 16, 2};
    (void)argv;
    if (argc == 2) {
        return puts("etcd Version: 3.5.30") < 0;
    }
    int wal = creat("/data/0-0.wal", 0600);
    int file = creat("/data/0000000000000002-0000000000000009.snap", 0600);
    if (write(wal, metadata, sizeof metadata) < 0 || (!IS_LATE && write(file, "x", 1) < 0) ||
        write(wal, snapshot, sizeof snapshot) < 0 || (IS_LATE && write(file, "x", 1) < 0)) {
        return 1;
    }
    return pause();
}
