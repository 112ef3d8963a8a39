/* Writes copies of a simulated machine's files. They have any content, so their format cannot tell an earlier copy from a
 * user's file, as it does for reports. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_FILE_COPY_H
#define SIM_BASE_FILE_COPY_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct sim_copy_source {
    const char *path; /* On its machine. */
    uint8_t head[512];
    size_t head_size;
};

/* Opens the copy, with further `flags` of open(2). Returns NULL with EEXIST if it would replace a file of another kind. */
FILE *sim_copy_open(const char *path, const struct sim_copy_source *source, int flags);
/* Closes it, and marks it as a copy. Returns false if it was not written whole. */
bool sim_copy_close(FILE *file);
/* strerror for these two. */
const char *sim_copy_error_text(int error);

#endif
