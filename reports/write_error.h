/* Why a file could not be written. `error` is an errno value. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_WRITE_ERROR_H
#define REPORTS_WRITE_ERROR_H

#include <stdbool.h>

/* True if the storage failed (exit status 3), false if the path is wrong (exit status 2). */
bool report_is_storage_error(int error);
const char *report_write_error_text(int error);
/* Prints "faultline COMMAND: PATH: cannot be written: CAUSE" and returns the exit status. */
int report_write_error(const char *command, const char *path, int error);

#endif
