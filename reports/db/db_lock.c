/* The lock is on a file of its own, because the results file is replaced by renaming. It is a POSIX
 * record lock: those work over NFS, end with the process, and are not inherited by workers. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700 /* realpath */
#include "reports/db/db_lock.h"

#include "reports/write_error.h"
#include "sim/base/memory.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* FOLDER/.NAME.lock, after resolving symbolic links; for free(). */
static char *lock_path(const char *path)
{
    char *resolved = realpath(path, NULL);
    path = resolved ? resolved : path;
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    size_t size = strlen(path) + sizeof "..lock";
    char *out = sim_allocate(size);
    (void)snprintf(out, size, "%.*s.%s.lock", (int)(name - path), path, name);
    free(resolved);
    return out;
}

/* Returns the locked file, or -1. errno is EBUSY if another process holds the lock. */
static int open_locked(const char *path)
{
    for (;;) {
        struct stat opened;
        struct stat named;
        int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
        if (file < 0) {
            return -1;
        }
        if (fcntl(file, F_SETLK, &(struct flock){.l_type = F_WRLCK, .l_whence = SEEK_SET}) != 0) {
            int cause = errno == EAGAIN || errno == EACCES ? EBUSY : errno;
            (void)close(file);
            errno = cause;
            return -1;
        }
        if (fstat(file, &opened) == 0 && stat(path, &named) == 0 && opened.st_ino == named.st_ino) {
            return file;
        }
        (void)close(file); /* The previous holder removed it after it was opened here. */
    }
}

bool report_db_lock_take(struct report_db_lock *lock, const char *path, char error[REPORT_TEXT_MAX])
{
    struct stat facts;
    if (stat(path, &facts) == 0 && !S_ISREG(facts.st_mode)) {
        return true; /* Opening it as a results file fails with a better message. */
    }
    char *name = lock_path(path);
    int file = open_locked(name);
    if (file >= 0) {
        *lock = (struct report_db_lock){.path = name, .file = file};
        return true;
    }
    int cause = errno;
    if (cause == EBUSY) {
        (void)snprintf(error, REPORT_TEXT_MAX,
                       "%.400s: is in use by another faultline process; wait for it or choose another file",
                       path);
    } else {
        (void)snprintf(error, REPORT_TEXT_MAX, "%.400s: cannot be written: %s", path,
                       report_write_error_text(cause));
    }
    free(name);
    errno = cause;
    return false;
}

void report_db_lock_release(struct report_db_lock *lock)
{
    if (lock->path) {
        (void)unlink(lock->path);
        (void)close(lock->file);
        free(lock->path);
        lock->path = NULL;
    }
}
