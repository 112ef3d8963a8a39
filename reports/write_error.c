/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/write_error.h"

#include "sim/base/file_guard.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

bool report_is_storage_error(int error)
{
    return error == ENOSPC || error == EDQUOT || error == EFBIG || error == EIO;
}

const char *report_write_error_text(int error)
{
    switch (error) {
    case ENOSPC:
        return "the disk is full";
    case EDQUOT:
        return "the disk is full (quota exceeded)";
    case EFBIG:
        return "the disk is full (file size limit reached)";
    case SIM_GUARD_ERRNO:
        return sim_guard_conflict() ? sim_guard_conflict() : "it is an input of this command";
    case EBUSY:
        return "another process has locked it";
    default:
        return strerror(error != 0 ? error : EIO);
    }
}

int report_write_error(const char *command, const char *path, int error)
{
    fprintf(stderr, "faultline %s: %s: cannot be written: %s\n", command, path,
            report_write_error_text(error));
    return report_is_storage_error(error) ? 3 : 2;
}
