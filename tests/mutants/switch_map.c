/* Maps the switches from a file in $FAULTLINE_BLOCKS, so that all processes of a test share them. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L

#include "tests/mutants/switches.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static struct switch_cell unshared[SWITCH_COUNT_MAX];
volatile struct switch_cell *switch_cells = unshared;

__attribute__((constructor)) static void map_switches(void)
{
    const char *folder = getenv("FAULTLINE_BLOCKS");
    if (!folder) {
        return;
    }

    char path[4096];
    (void)snprintf(path, sizeof path, "%s/switches", folder);
    int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    if (file < 0) {
        return; /* The test has changed to another user or root folder. */
    }

    if (ftruncate(file, sizeof unshared) == 0) {
        void *mapping = mmap(NULL, sizeof unshared, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        if (mapping != MAP_FAILED) {
            switch_cells = mapping;
        }
    }
    (void)close(file);
}
