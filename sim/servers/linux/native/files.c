/* A machine's own files: a folder on the command's tmpfs. Paths are resolved inside it, so a program's symbolic link
 * never leads the simulator to a file of the host. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include "sim/world/disk/posix.h"

#include <dirent.h>
#include <ftw.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>

enum { OPEN_FOLDERS_MAX = 16 };

int native_open_in(int root, const char *path, int flags)
{
    struct open_how how = {.flags = (unsigned)flags | O_CLOEXEC,
                           .mode = flags & O_CREAT ? 0755 : 0,
                           .resolve = RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS};
    long fd = -1;
    do { /* EAGAIN reports a concurrent rename or mount anywhere on the host. */
        fd = syscall(SYS_openat2, root, path, &how, sizeof how);
    } while (fd < 0 && errno == EAGAIN);
    return (int)fd;
}

/* Creates the path's folder, and sets `*name` to the rest. */
static int create_parent(int root, const char *path, const char **name)
{
    char parent[PATH_MAX];
    const char *slash = strrchr(path, '/');
    *name = slash ? slash + 1 : path;
    (void)snprintf(parent, sizeof parent, "%.*s", slash ? (int)(slash - path) : 0, path);
    return native_create_in(root, parent, true);
}

int native_create_in(int root, const char *path, bool is_directory)
{
    int fd = native_open_in(root, path[0] != '\0' ? path : "/", O_PATH);
    if (fd >= 0 || errno != ENOENT || path[0] == '\0') {
        return fd;
    }

    const char *name = NULL;
    int parent = create_parent(root, path, &name);
    if (parent < 0 || name[0] == '\0') {
        return parent;
    }
    int result = is_directory ? mkdirat(parent, name, 0755) : mknodat(parent, name, S_IFREG | 0755, 0);
    native_close(&parent);
    return result == 0 ? native_open_in(root, path, O_PATH) : -1;
}

static bool add_link(const struct native_machine *machine, const char *path, const char *target)
{
    const char *name = NULL;
    int parent = create_parent(machine->root, path, &name);
    bool is_linked = symlinkat(target, parent, name) == 0;
    native_close(&parent);
    return is_linked;
}

int linux_native_kernel_make_directory(struct native_machine *machine, const char *path)
{
    int fd = native_create_in(machine->root, path, true);
    int error = fd < 0 ? errno : 0;
    native_close(&fd);
    return error;
}

/* By a rename, because running programs read files such as /etc/hosts at any time. */
int linux_native_kernel_write_file(struct native_machine *machine, const char *path, struct base_bytes bytes)
{
    static const char temporary[] = ".faultline-new";
    const char *name = NULL;
    int parent = create_parent(machine->root, path, &name);
    int fd = parent < 0 ? -1 : native_open_in(machine->root, temporary, O_WRONLY | O_CREAT | O_TRUNC);
    if (fd >= 0) {
        errno = ENOSPC; /* For a short write. */
    }

    bool is_written =
        fd >= 0 && (bytes.size == 0 || write(fd, bytes.data, bytes.size) == (ssize_t)bytes.size);
    int error = is_written && renameat(machine->root, temporary, parent, name) == 0 ? 0 : errno;
    native_close(&fd);
    native_close(&parent);
    native_files_show_data(machine);
    return error;
}

/* The machine's own file, or else that of the last mount that has one. An empty own file may be a mount point. */
static int open_for_reading(const struct native_machine *machine, const char *path, char *host_path,
                            size_t size)
{
    struct stat status;
    int own = native_open_in(machine->root, path, O_RDONLY | O_NONBLOCK);
    int error = errno;
    bool has_content = own >= 0 && fstat(own, &status) == 0 && status.st_size > 0;

    for (uint32_t slot = machine->mount_count; !has_content && !strstr(path, "/..") && slot-- > 0;) {
        const struct native_mount *mount = &machine->mounts[slot];
        size_t length = strcmp(mount->path, "/") == 0 ? 0 : strlen(mount->path);
        if (strncmp(path, mount->path, length) != 0 || !strchr("/", path[length])) {
            continue;
        }
        (void)snprintf(host_path, size, "%s%s", mount->host_path, path + length);
        int fd = open(host_path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
        if (fd >= 0) {
            native_close(&own);
            return fd;
        }
    }

    host_path[0] = '\0';
    errno = error;
    return own;
}

int linux_native_inspect_file(struct native_machine *machine, const char *path, struct linux_file_view *file)
{
    struct stat status = {0};
    int fd = open_for_reading(machine, path, file->host_path, sizeof file->host_path);
    int error = fd >= 0 && fstat(fd, &status) == 0 ? 0 : errno;
    native_close(&fd);

    file->is_directory = S_ISDIR(status.st_mode);
    file->size = (uint64_t)status.st_size;
    file->inode = status.st_ino;
    return error == 0 && !file->is_directory && !S_ISREG(status.st_mode) ? ENOTSUP : error;
}

int linux_native_inspect_read(struct native_machine *machine, const char *path, uint64_t offset, void *bytes,
                              size_t *size)
{
    char host_path[PATH_MAX];
    int fd = open_for_reading(machine, path, host_path, sizeof host_path);
    ssize_t count = fd < 0 ? -1 : pread(fd, bytes, *size, (off_t)offset);
    int error = count < 0 ? errno : 0;
    native_close(&fd);
    *size = count < 0 ? 0 : (size_t)count;
    return error;
}

int linux_native_kernel_read_file(struct native_machine *machine, const char *path, uint8_t **bytes,
                                  size_t *size)
{
    struct linux_file_view file;
    int error = linux_native_inspect_file(machine, path, &file);
    if (error != 0) {
        return error;
    }

    uint8_t *content = sim_allocate(file.size + 1);
    *size = file.size;
    error = linux_native_inspect_read(machine, path, 0, content, size);
    if (error != 0) {
        free(content);
        return error;
    }
    *bytes = content;
    return 0;
}

int linux_native_inspect_list(struct native_machine *machine, const char *path,
                              void (*visit)(void *context, const char *name), void *context)
{
    int fd = native_open_in(machine->root, path, O_RDONLY | O_DIRECTORY);
    DIR *folder = fd < 0 ? NULL : fdopendir(fd);
    if (!folder) {
        native_close(&fd);
        return errno;
    }

    for (const struct dirent *entry; (entry = readdir(folder));) {
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0) {
            visit(context, entry->d_name);
        }
    }
    (void)closedir(folder);
    return 0;
}

void linux_native_kernel_add_report_file(struct native_machine *machine)
{
    native_close(&machine->report.fd);
    machine->report.fd = native_open_in(machine->root, LINUX_REPORT_PATH, O_RDONLY | O_CREAT);
}

void linux_native_kernel_link_report_file(struct native_machine *machine, const char *path)
{
    (void)add_link(machine, path, LINUX_REPORT_PATH);
}

void linux_native_kernel_mount(struct native_machine *machine, const char *path, const char *host_path,
                               bool is_executable)
{
    (void)is_executable; /* The emulation limits that only to know a run's inputs. */
    const struct native_mount *last =
        machine->mount_count > 0 ? &machine->mounts[machine->mount_count - 1] : NULL;
    char *resolved = realpath(host_path, NULL);
    if (!resolved || (last && strcmp(last->path, path) == 0 && strcmp(last->host_path, resolved) == 0)) {
        free(resolved);
        return;
    }

    machine->mounts = sim_grow(machine->mounts, &machine->mount_capacity, machine->mount_count + 1,
                               sizeof *machine->mounts);
    char *copy = memcpy(sim_allocate(strlen(path) + 1), path, strlen(path) + 1);
    machine->mounts[machine->mount_count++] = (struct native_mount){copy, resolved};
}

/* --- the whole folder --- */

/* On most hosts these are links into /usr, and must stay so for a package that is merged with it. */
static void add_system(struct native_machine *machine)
{
    static const char *const paths[] = {"/usr", "/bin", "/sbin", "/lib", "/lib64"};
    for (size_t i = 0; i < sizeof paths / sizeof paths[0]; i++) {
        char target[PATH_MAX] = "";
        if (i > 0 && readlink(paths[i], target, sizeof target - 1) > 0) {
            (void)add_link(machine, paths[i], target);
        } else {
            linux_native_kernel_mount(machine, paths[i], paths[i], true);
        }
    }
}

bool native_files_init(struct native_machine *machine)
{
    static const char *const folders[] = {LINUX_DISK_PATH, "/tmp", "/var/tmp", "/var/lib",
                                          "/var/log",      "/run", "/proc",    "/dev/shm"};
    static const char *const links[][2] = {{"/var/run", "/run"},
                                           {"/dev/fd", "/proc/self/fd"},
                                           {"/dev/stdin", "fd/0"},
                                           {"/dev/stdout", "fd/1"},
                                           {"/dev/stderr", "fd/2"}};
    static const char *const texts[][2] = {{"/etc/passwd",
                                            "root:x:0:0::/:/bin/sh\nserver:x:1000:1000::/tmp:/bin/sh\n"},
                                           {"/etc/group", "root:x:0:\nserver:x:1000:\n"},
                                           {"/etc/nsswitch.conf",
                                            "passwd: files\ngroup: files\nhosts: files\n"}};

    (void)snprintf(machine->folder, sizeof machine->folder, NATIVE_SCRATCH "/XXXXXX");
    machine->root = mkdtemp(machine->folder) ? open(machine->folder, O_PATH | O_CLOEXEC) : -1;
    bool is_complete = machine->root >= 0;
    for (size_t i = 0; is_complete && i < sizeof folders / sizeof folders[0]; i++) {
        is_complete = linux_native_kernel_make_directory(machine, folders[i]) == 0;
    }
    for (size_t i = 0; is_complete && i < sizeof links / sizeof links[0]; i++) {
        is_complete = add_link(machine, links[i][0], links[i][1]);
    }
    for (size_t i = 0; is_complete && i < sizeof texts / sizeof texts[0]; i++) {
        is_complete = linux_native_kernel_write_file(machine, texts[i][0], base_bytes_of(texts[i][1])) == 0;
    }

    if (is_complete) {
        add_system(machine);
    }
    return is_complete;
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status;
    (void)kind;
    (void)place;
    return remove(path);
}

static void remove_tree(const struct native_machine *machine, const char *path)
{
    char whole[sizeof machine->folder + sizeof LINUX_DISK_PATH];
    assert(machine->init_pid == 0); /* A running program could swap a folder for a link meanwhile. */
    if (machine->root >= 0) {
        (void)snprintf(whole, sizeof whole, "%s%s", machine->folder, path);
        (void)nftw(whole, remove_entry, OPEN_FOLDERS_MAX, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
    }
}

void linux_native_wipe(struct linux_kernel *kernel)
{
    struct native_machine *machine = (struct native_machine *)kernel;
    assert(machine->backend == LINUX_NATIVE);
    remove_tree(machine, LINUX_DISK_PATH);
    (void)linux_native_kernel_make_directory(machine, LINUX_DISK_PATH);
    sim_disk_wipe(machine->disk);
}

static void note_name(void *has_any, const char *name)
{
    (void)name;
    *(bool *)has_any = true;
}

void native_files_show_data(struct native_machine *machine)
{
    bool has_data = false;
    if (!machine->disk || sim_disk_used_bytes(machine->disk) > 0) {
        return;
    }

    (void)linux_native_inspect_list(machine, LINUX_DISK_PATH, note_name, &has_data);
    if (has_data) {
        disk_file file = sim_disk_reserve(machine->disk);
        sim_disk_fill(machine->disk, file, base_bytes_of("native"));
        sim_disk_install(machine->disk, file, "native");
        sim_disk_close(machine->disk, file);
    }
}

void native_files_free(struct native_machine *machine)
{
    remove_tree(machine, "");
    native_close(&machine->root);
    native_close(&machine->report.fd);
    linux_queue_release(&machine->report.line);
    for (uint32_t slot = 0; slot < machine->mount_count; slot++) {
        free(machine->mounts[slot].path);
        free(machine->mounts[slot].host_path);
    }
    free(machine->mounts);
}
