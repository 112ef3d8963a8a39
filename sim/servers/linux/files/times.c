/* A file's three times, after inode(7) with the mount option relatime.
 *
 * Host files all show one fixed time, so that a run does not depend on when they were unpacked. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/host_uses.h"
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include <unistd.h>

enum { PYC_FLAGS = 4, PYC_TIME = 8, PYC_HEADER_BYTES = 12 };

#define DAY_NS INT64_C(86400000000000)

struct sim_disk_attributes *linux_attributes(struct linux_volume *volume, disk_file file, const char *path)
{
    if (file != 0) {
        return sim_disk_attributes(volume->disk, file);
    }
    if (strcmp(path, volume->prefix[0] == '\0' ? "/" : volume->prefix) == 0) {
        return volume->share ? &volume->share->top : &volume->top;
    }
    return linux_overlay_attributes(volume->kernel->files, path);
}

void linux_times_update(struct linux_kernel *kernel, struct sim_disk_attributes *attributes, uint32_t events)
{
    int64_t now = linux_clock_wall(kernel);
    if (!attributes) {
        return;
    }
    if (events & (IN_MODIFY | IN_CREATE | IN_DELETE | IN_MOVE)) {
        attributes->modified_ns = now;
        attributes->changed_ns = now;
    } else if (events & (IN_ATTRIB | IN_MOVE_SELF)) {
        attributes->changed_ns = now;
    } else if ((events & IN_ACCESS) && (attributes->accessed_ns <= attributes->modified_ns ||
                                        attributes->accessed_ns <= attributes->changed_ns ||
                                        attributes->accessed_ns < now - DAY_NS)) {
        attributes->accessed_ns = now;
    }
}

/* DIRECTORY/__pycache__/NAME.TAG.pyc caches DIRECTORY/NAME.py. */
static bool find_source(const char *cache, char source[PATH_MAX])
{
    static const char folder[] = "/__pycache__/";
    const char *name = basename(cache);
    const char *ending = strrchr(name, '.');
    int length = (int)(name - cache) - (int)strlen(folder);
    return ending && strcmp(ending, ".pyc") == 0 && length >= 0 &&
           strncmp(cache + length, folder, strlen(folder)) == 0 &&
           snprintf(source, PATH_MAX, "%.*s/%.*s.py", length, cache, (int)strcspn(name, "."), name) <
               PATH_MAX;
}

/* Python uses a cache only if its header holds the source's modification time (PEP 552). A header that
 * is valid on the host therefore gets the time that the source shows here. */
void linux_times_fix_cache(const char *host_path, uint64_t offset, uint8_t *bytes, size_t size)
{
    char source[PATH_MAX];
    uint8_t header[PYC_HEADER_BYTES];
    struct stat status;
    if (offset >= sizeof header || !find_source(host_path, source)) {
        return;
    }

    sim_host_uses_note(SIM_HOST_TIME, source);
    if (linux_host_read(host_path, 0, header, sizeof header) == sizeof header &&
        base_load_u32(header + PYC_FLAGS) == 0 && stat(source, &status) == 0 &&
        base_load_u32(header + PYC_TIME) == (uint32_t)status.st_mtime) {
        base_store_u32(header + PYC_TIME, LINUX_HOST_FILE_SECONDS);
        memcpy(bytes, header + offset, linux_min(size, sizeof header - offset));
    }
}
