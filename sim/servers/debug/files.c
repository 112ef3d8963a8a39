/* Reads a machine's files for scenarios and for --copy. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/machines.h"

#include "sim/base/compare.h"
#include "sim/base/file_copy.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { CHUNK_BYTES = 1 << 16, DEPTH_MAX = 64 };

static struct linux_kernel *kernel_of(const struct sim_world *world, uint32_t number)
{
    const struct server_node *node = sim_machine_at(world, number)->target_state;
    return node ? node->kernel : NULL;
}

static void add_name(void *context, const char *name)
{
    server_arguments_add(context, "%s", name);
}

static int list_sorted(struct linux_kernel *kernel, const char *path, struct server_arguments *names)
{
    int error = linux_inspect_list(kernel, path, add_name, names);
    if (names->count > 0) {
        qsort(names->items, names->count, sizeof names->items[0], sim_compare_texts);
    }
    return error;
}

/* A scenario must not see the host's files, which no replay line would account for. */
static int find_own(struct linux_kernel *kernel, const char *path, struct linux_file_view *file)
{
    int error = kernel ? linux_inspect_file(kernel, path, file) : ENOENT;
    return error == 0 && file->host_path[0] != '\0' ? EACCES : error;
}

int debug_read_file(struct sim_world *world, uint32_t machine, const char *path, struct base_buffer *bytes)
{
    struct linux_kernel *kernel = kernel_of(world, machine);
    struct linux_file_view file;
    int error = find_own(kernel, path, &file);
    if (error != 0 || file.is_directory || file.size > SIM_READ_BYTES_MAX) {
        return error != 0 ? error : file.is_directory ? EISDIR : EFBIG;
    }
    size_t size = file.size;
    return linux_inspect_read(kernel, path, 0, base_buffer_extend(bytes, size), &size);
}

int debug_list_files(struct sim_world *world, uint32_t machine, const char *path, struct base_buffer *names)
{
    struct linux_kernel *kernel = kernel_of(world, machine);
    struct linux_file_view file;
    struct server_arguments sorted = {0};
    int error = find_own(kernel, path, &file);
    error = error != 0 ? error : list_sorted(kernel, path, &sorted);
    for (uint32_t i = 0; i < sorted.count; i++) {
        server_buffer_add(names, base_bytes_of(sorted.items[i]));
        base_put_u8(names, '\0');
    }
    server_arguments_release(&sorted);
    return error;
}

int debug_stat_file(struct sim_world *world, uint32_t machine, const char *path, uint64_t *size,
                    uint64_t *inode)
{
    struct linux_file_view file;
    int error = find_own(kernel_of(world, machine), path, &file);
    if (error != 0) {
        return error;
    }
    if (file.is_directory) {
        return EISDIR;
    }

    *size = file.size;
    *inode = file.inode;
    return 0;
}

/* --- copying --- */

struct copy {
    const struct debug_subject *subject;
    uint32_t file_count;
    uint64_t size;
};

static bool complain(const struct copy *copy, bool is_on_machine, const char *path, int error)
{
    fprintf(copy->subject->errors, "faultline: cannot copy: %s%s%s: %s\n",
            is_on_machine ? copy->subject->node->machine->name : "", is_on_machine ? ":" : "", path,
            error == ENOTSUP ? "not a regular file or directory" : sim_copy_error_text(error));
    return false;
}

static bool copy_file(struct copy *copy, const char *path, const char *host_path, uint32_t depth)
{
    struct sim_copy_source source = {.path = path, .head_size = sizeof source.head};
    int error = linux_inspect_read(copy->subject->node->kernel, path, 0, source.head, &source.head_size);
    if (error != 0) {
        return complain(copy, true, path, error);
    }

    /* Below the top, names are the machine's choice, and must not lead through a link on the host. */
    FILE *file = sim_copy_open(host_path, &source, depth > 0 ? O_NOFOLLOW : 0);
    if (!file) {
        return complain(copy, false, host_path, errno);
    }
    uint64_t offset = 0;
    for (size_t size = CHUNK_BYTES; size == CHUNK_BYTES && error == 0 && !ferror(file); offset += size) {
        uint8_t bytes[CHUNK_BYTES];
        error = linux_inspect_read(copy->subject->node->kernel, path, offset, bytes, &size);
        (void)fwrite(bytes, 1, error == 0 ? size : 0, file);
    }
    copy->file_count++;
    copy->size += offset;
    if (!sim_copy_close(file)) {
        return complain(copy, false, host_path, errno);
    }
    return error == 0 || complain(copy, true, path, error);
}

static bool copy_tree(struct copy *copy, const char *path, const char *host_path, uint32_t depth)
{
    struct linux_kernel *kernel = copy->subject->node->kernel;
    struct linux_file_view file;
    int error = depth < DEPTH_MAX ? linux_inspect_file(kernel, path, &file) : ELOOP;
    if (depth > 0 && (error == ENOTSUP || error == ENOENT)) { /* A socket, or a link to nothing. */
        return true;
    }
    if (error != 0 || !file.is_directory) {
        return error != 0 ? complain(copy, true, path, error) : copy_file(copy, path, host_path, depth);
    }
    if (depth == 0 && file.host_path[0] != '\0') {
        fprintf(copy->subject->errors, "faultline: cannot copy: %s is the host's folder %s\n", path,
                file.host_path);
        return false;
    }
    if (mkdir(host_path, 0777) != 0 && errno != EEXIST) {
        return complain(copy, false, host_path, errno);
    }
    struct server_arguments names = {0};
    bool is_copied = list_sorted(kernel, path, &names) == 0;
    for (uint32_t i = 0; is_copied && i < names.count; i++) {
        struct server_arguments paths = {0};
        server_arguments_add(&paths, "%s/%s", path, names.items[i]);
        server_arguments_add(&paths, "%s/%s", host_path, names.items[i]);
        is_copied = copy_tree(copy, paths.items[0], paths.items[1], depth + 1);
        server_arguments_release(&paths);
    }
    server_arguments_release(&names);
    return is_copied;
}

bool debug_copy_out(const struct debug_subject *subject, const char *request)
{
    struct copy copy = {.subject = subject};
    const char *equals = strchr(request, '=');
    char path[PATH_MAX];
    if (!equals || request[0] != '/' || equals[1] == '\0' || equals - request >= PATH_MAX) {
        fprintf(subject->errors, "faultline: cannot copy: found \"%s\", expected /PATH=FILE\n", request);
        return false;
    }
    (void)snprintf(path, sizeof path, "%.*s", (int)(equals - request), request);
    bool is_copied = copy_tree(&copy, path, equals + 1, 0);
    if (is_copied) {
        fprintf(subject->errors, "%s: %" PRIu32 " file%s, %" PRIu64 " bytes, from %s:%s\n", equals + 1,
                copy.file_count, copy.file_count == 1 ? "" : "s", copy.size, subject->node->machine->name,
                path);
    }
    return is_copied;
}
