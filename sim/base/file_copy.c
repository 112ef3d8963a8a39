/* An extended attribute marks a copy with its size and time, so that it no longer counts as one once the user has
 * changed it. Some file systems have no such attributes, so a file that resembles the source may be replaced too. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/base/file_copy.h"

#include "sim/base/file_guard.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#define MARK_NAME "user.faultline.copy"

enum { MAGIC_BYTES = 16 };

struct mark {
    int64_t size, seconds, nanoseconds;
};

static struct mark mark_of(const struct stat *facts)
{
    return (struct mark){facts->st_size, facts->st_mtim.tv_sec, facts->st_mtim.tv_nsec};
}

static bool is_unchanged_copy(const char *path, const struct stat *facts)
{
    struct mark expected = mark_of(facts);
    struct mark found;
    return getxattr(path, MARK_NAME, &found, sizeof found) == (ssize_t)sizeof found &&
           memcmp(&found, &expected, sizeof found) == 0;
}

/* Texts of different kinds often begin alike, with a licence for example, so their whole heads must agree. A
 * checksum can follow the first byte of a binary file, which therefore suffices if the names are equal. */
static bool resembles(const char *path, const struct sim_copy_source *source)
{
    uint8_t head[sizeof source->head];
    FILE *file = fopen(path, "rbe");
    if (!file) {
        return false;
    }
    size_t size = fread(head, 1, sizeof head, file);
    (void)fclose(file);

    bool are_binary = memchr(head, 0, size) && memchr(source->head, 0, source->head_size);
    if (are_binary && head[0] == source->head[0] && strcmp(basename(path), basename(source->path)) == 0) {
        return true;
    }
    size_t compared = are_binary && size > MAGIC_BYTES ? MAGIC_BYTES : size;
    return compared <= source->head_size && memcmp(head, source->head, compared) == 0;
}

FILE *sim_copy_open(const char *path, const struct sim_copy_source *source, int flags)
{
    if (!sim_guard_may_write(path)) {
        return NULL;
    }

    struct stat facts;
    bool has_content = stat(path, &facts) == 0 && S_ISREG(facts.st_mode) && facts.st_size > 0;
    if (has_content && !sim_guard_is_stream(path) && !is_unchanged_copy(path, &facts) &&
        !resembles(path, source)) {
        errno = EEXIST;
        return NULL;
    }

    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | flags, 0666);
    return fd < 0 ? NULL : fdopen(fd, "wb");
}

bool sim_copy_close(FILE *file)
{
    struct stat facts;
    bool is_written = fflush(file) == 0 && !ferror(file);
    if (is_written && fstat(fileno(file), &facts) == 0) {
        struct mark mark = mark_of(&facts);
        (void)fsetxattr(fileno(file), MARK_NAME, &mark, sizeof mark, 0);
    }
    return fclose(file) == 0 && is_written;
}

const char *sim_copy_error_text(int error)
{
    if (error == SIM_GUARD_ERRNO) {
        return "is an input of this command; choose another name";
    }
    return error == EEXIST ? "would replace a file of another kind; choose another name" : strerror(error);
}
