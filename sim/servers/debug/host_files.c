/* gdb's "Host I/O" packets, by which it reads the program, its libraries and the files of `remote get` from
 * the machine. That covers images and mounts. A stripped Go program is served with symbols added. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/session.h"

#include "sim/servers/symbols/debugging.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define SYMBOLS_PREFIX "/.symbols"

enum { FILE_COUNT_MAX = 512, UNSTRIPPED_COUNT_MAX = 8 };
/* "File-I/O Remote Protocol Extension": its errno values equal Linux's below this one, and its stat. */
enum { GDB_ERRNO_LIMIT = 31, GDB_EUNKNOWN = 9999, GDB_STAT_BYTES = 64, STAT_MODE = 8, STAT_SIZE = 28 };

/* In shared memory, because gdb keeps files open while copies come and go. */
static struct files {
    struct open_file {
        enum { FILE_CLOSED, FILE_OF_HOST, FILE_OF_MACHINE, FILE_UNSTRIPPED } kind;
        uint32_t slot; /* Among the unstripped programs. */
        uint64_t size;
        char machine[DEBUG_NAME_BYTES];
        char path[LINUX_INSPECT_PATH_BYTES];
    } open[FILE_COUNT_MAX];
    char unstripped[UNSTRIPPED_COUNT_MAX][LINUX_INSPECT_PATH_BYTES]; /* Their host paths, or "". */
} * files;

/* Created before the first copy, for the same reason. */
static int unstripped_fds[UNSTRIPPED_COUNT_MAX];

void debug_files_init(void)
{
    files = debug_shared_allocate(sizeof *files);
    for (int i = 0; i < UNSTRIPPED_COUNT_MAX; i++) {
        unstripped_fds[i] = memfd_create("symbols", MFD_CLOEXEC);
    }
}

/* Returns its slot, or -1 if the file is no stripped Go program or there is no room. */
static int unstrip(const char *host_path)
{
    for (int slot = 0; slot < UNSTRIPPED_COUNT_MAX; slot++) {
        int fd = unstripped_fds[slot];
        if (files->unstripped[slot][0] == '\0') {
            if (symbols_go_kind(host_path) != SYMBOLS_GO_STRIPPED || lseek(fd, 0, SEEK_SET) != 0 ||
                symbols_write_unstripped(host_path, fd) != 0) {
                return -1;
            }
            (void)snprintf(files->unstripped[slot], sizeof files->unstripped[slot], "%s", host_path);
        }
        if (strcmp(files->unstripped[slot], host_path) == 0) {
            return slot;
        }
    }
    return -1;
}

/* The slot is part of the path, since gdb takes equal paths for one file, and a member may be upgraded. */
void debug_files_program_path(const char *program, char path[LINUX_INSPECT_PATH_BYTES])
{
    struct linux_file_view file;
    const struct server_node *node = debug_node();
    int slot = node && linux_inspect_file(node->kernel, program, &file) == 0 ? unstrip(file.host_path) : -1;
    if (slot >= 0) {
        (void)snprintf(path, LINUX_INSPECT_PATH_BYTES, SYMBOLS_PREFIX "/%d/%.255s", slot, basename(program));
    } else {
        (void)snprintf(path, LINUX_INSPECT_PATH_BYTES, "%s", program);
    }
}

static int describe(const char *path, struct open_file *file)
{
    const struct server_node *node = debug_node();
    const char *digit =
        strncmp(path, SYMBOLS_PREFIX "/", sizeof SYMBOLS_PREFIX) == 0 ? path + sizeof SYMBOLS_PREFIX : "";
    struct linux_file_view view;
    struct stat facts;
    if (*digit >= '0' && *digit < '0' + UNSTRIPPED_COUNT_MAX && digit[1] == '/') {
        uint32_t slot = (uint32_t)(*digit - '0');
        /* gdb also looks for scripts beside a program. */
        if (strstr(digit, "-gdb.") || fstat(unstripped_fds[slot], &facts) != 0 || facts.st_size == 0) {
            return ENOENT;
        }
        *file = (struct open_file){.kind = FILE_UNSTRIPPED, .slot = slot, .size = (uint64_t)facts.st_size};
        return 0;
    }
    int error = node ? linux_inspect_file(node->kernel, path, &view) : ENOENT;
    if (error != 0 || view.is_directory) {
        return error != 0 ? error : EISDIR;
    }
    *file = (struct open_file){.kind = view.host_path[0] != '\0' ? FILE_OF_HOST : FILE_OF_MACHINE,
                               .size = view.size};
    memcpy(file->machine, node->machine->name, sizeof file->machine);
    (void)snprintf(file->path, sizeof file->path, "%s", file->kind == FILE_OF_HOST ? view.host_path : path);
    return 0;
}

static int read_file(const struct open_file *file, uint64_t offset, void *bytes, size_t *size)
{
    if (file->kind == FILE_OF_MACHINE) {
        const struct server_node *node = debug_node_named(debug_state.world, file->machine);
        return node ? linux_inspect_read(node->kernel, file->path, offset, bytes, size) : ENOENT;
    }
    int fd = file->kind == FILE_OF_HOST ? open(file->path, O_RDONLY | O_CLOEXEC) : unstripped_fds[file->slot];
    ssize_t count = fd < 0 ? -1 : pread(fd, bytes, *size, (off_t)(offset & INT64_MAX));
    int error = count < 0 ? errno : 0;
    if (fd >= 0 && file->kind == FILE_OF_HOST) {
        (void)close(fd);
    }
    *size = count < 0 ? 0 : (size_t)count;
    return error;
}

static void send_bytes(const uint8_t *bytes, size_t size)
{
    char text[32];
    (void)snprintf(text, sizeof text, "F%zx;", size);
    debug_link_send(text, (struct base_bytes){bytes, size}, false);
}

static void store_big_endian(uint8_t *at, uint64_t value, size_t size)
{
    for (; size > 0; value >>= 8) {
        at[--size] = (uint8_t)value;
    }
}

/* Replies, or returns an errno value. */
static int serve(const struct gdb_request *request)
{
    static uint8_t bytes[GDB_PACKET_BYTES];
    if (request->kind == GDB_FILE_OPEN) {
        uint32_t fd = 0;
        while (fd < FILE_COUNT_MAX && files->open[fd].kind != FILE_CLOSED) {
            fd++;
        }
        int error = request->type != 0     ? EROFS
                    : fd == FILE_COUNT_MAX ? EMFILE
                                           : describe(request->text, &files->open[fd]);
        if (error == 0) {
            debug_link_reply("F%" PRIx32, fd);
        }
        return error;
    }
    struct open_file *file = &files->open[request->fd % FILE_COUNT_MAX];
    if (request->fd >= FILE_COUNT_MAX || file->kind == FILE_CLOSED) {
        return EBADF;
    }
    size_t size = request->size < sizeof bytes ? request->size : sizeof bytes;
    int error = request->kind == GDB_FILE_READ ? read_file(file, request->address, bytes, &size) : 0;
    if (request->kind == GDB_FILE_CLOSE) {
        file->kind = FILE_CLOSED;
        debug_link_reply("F0");
    } else if (request->kind == GDB_FILE_STATUS) {
        memset(bytes, 0, GDB_STAT_BYTES);
        store_big_endian(bytes + STAT_MODE, S_IFREG | 0444, 4);
        store_big_endian(bytes + STAT_SIZE, file->size, 8);
        send_bytes(bytes, GDB_STAT_BYTES);
    } else if (error == 0) {
        send_bytes(bytes, size);
    }
    return error;
}

void debug_files_serve(const struct gdb_request *request)
{
    int error = request->kind == GDB_FILE_SYSTEM ? 0 : serve(request);
    if (error != 0) {
        debug_link_reply("F-1,%x", error < GDB_ERRNO_LIMIT ? error : GDB_EUNKNOWN);
    } else if (request->kind == GDB_FILE_SYSTEM) {
        debug_link_reply("F0");
    }
}
