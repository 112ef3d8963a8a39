/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/file.h"
#include "sim/base/memory.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

uint8_t *cmd_file_read(const char *path, const char *magic, size_t *size)
{
    FILE *file = fopen(path, "rb");
    if (!file) {
        return NULL;
    }
    size_t capacity = 1 << 16;
    size_t magic_size = strlen(magic);
    uint8_t *data = sim_allocate(capacity);
    *size = fread(data, 1, magic_size, file);
    bool is_it = *size == magic_size && memcmp(data, magic, magic_size) == 0;
    size_t got;
    while (is_it && (got = fread(data + *size, 1, capacity - *size, file)) > 0) {
        *size += got;
        if (*size == capacity) {
            capacity *= 2;
            data = sim_resize(data, capacity);
        }
    }
    bool is_good = ferror(file) == 0;
    (void)fclose(file);
    if (!is_good) {
        free(data);
        return NULL;
    }
    return data;
}

bool cmd_file_can_write(const char *path)
{
    bool is_there = access(path, F_OK) == 0;
    FILE *file = fopen(path, "ab");
    if (file) {
        (void)fclose(file);
    }
    if (file && !is_there) {
        (void)remove(path);
    }
    return file != NULL;
}
