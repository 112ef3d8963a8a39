/* Real files for tests of writers: a temporary working folder, and writes that fail at a chosen size. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_WORLD_HOST_FILES_H
#define TESTS_WORLD_HOST_FILES_H

#include <stddef.h>

void host_files_enter(void);
/* Removes the folder of host_files_enter. */
void host_files_leave(void);

void host_files_write(const char *path, const char *text);
/* Returns the first 64 KiB as a string, which the next call overwrites; "" if the file is missing. */
const char *host_files_read(const char *path);
/* Makes writes beyond this size fail in any file. SIZE_MAX ends that. */
void host_files_limit(size_t size_bytes);

#endif
