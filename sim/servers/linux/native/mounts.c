/* Builds the file tree of a new process: the machine's own folder, with the host's files mounted read-only.
 *
 * Mounts merge as linux.h says. A host's folder is bound if its place is empty, merged entry by entry if the machine has
 * files of its own there, and overlaid if another host's folder is there already. This runs between fork and exec, so
 * what it opens needs no closing. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include "sim/servers/linux/native/kernel_headers.h"

#include <dirent.h>
#include <sys/stat.h>
#include <sys/syscall.h>

struct tree {
    int root;
    dev_t own_device;
};

struct descriptor_path {
    char text[32];
};

static struct descriptor_path path_of(int fd)
{
    struct descriptor_path path;
    (void)snprintf(path.text, sizeof path.text, "/proc/self/fd/%d", fd);
    return path;
}

static bool bind_read_only(const char *host_path, int place)
{
    struct mount_attr attributes = {.attr_set = MOUNT_ATTR_RDONLY};
    int copy = (int)syscall(SYS_open_tree, AT_FDCWD, host_path, OPEN_TREE_CLONE | AT_RECURSIVE);
    return copy >= 0 &&
           syscall(SYS_mount_setattr, copy, "", AT_EMPTY_PATH | AT_RECURSIVE, &attributes,
                   sizeof attributes) == 0 &&
           syscall(SYS_move_mount, copy, "", place, "", MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH) ==
               0;
}

static bool overlay(const char *host_path, int place)
{
    char options[96];
    (void)snprintf(options, sizeof options, "lowerdir=%s:%s", path_of(open(host_path, O_PATH)).text,
                   path_of(place).text);
    return mount("overlay", path_of(place).text, "overlay", MS_RDONLY, options) == 0;
}

/* A place inside a read-only folder comes from an overlay on the nearest folder that exists. */
static int make_place(const struct tree *tree, const char *path, bool is_directory)
{
    int place = native_create_in(tree->root, path, is_directory);
    if (place >= 0 || errno != EROFS) {
        return place;
    }

    char existing[PATH_MAX];
    (void)snprintf(existing, sizeof existing, "%s", path);
    for (char *slash; place < 0 && (slash = strrchr(existing, '/'));) {
        *slash = '\0';
        place = native_open_in(tree->root, existing, O_PATH);
    }

    char layer[] = NATIVE_SCRATCH "/layer-XXXXXX";
    bool is_made = mkdtemp(layer) &&
                   native_create_in(open(layer, O_PATH), path + strlen(existing), is_directory) >= 0 &&
                   overlay(layer, place);
    return is_made ? native_open_in(tree->root, path, O_PATH) : -1;
}

static int is_entry(const struct dirent *entry)
{
    return strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
}

static bool show(const struct tree *tree, const char *path, const char *host_path);

static bool merge(const struct tree *tree, const char *path, const char *host_path, int place)
{
    struct dirent **entries = NULL;
    int count = scandir(host_path, &entries, is_entry, alphasort);
    bool is_merged = count >= 0;
    for (int i = 0; is_merged && i < count; i++) {
        char inner[PATH_MAX];
        char host_inner[PATH_MAX];
        char target[PATH_MAX] = "";
        (void)snprintf(inner, sizeof inner, "%.3800s/%s", path, entries[i]->d_name);
        (void)snprintf(host_inner, sizeof host_inner, "%.3800s/%s", host_path, entries[i]->d_name);
        if (readlink(host_inner, target, sizeof target - 1) > 0) {
            is_merged = symlinkat(target, place, entries[i]->d_name) == 0 || errno == EEXIST;
        } else {
            is_merged = show(tree, inner, host_inner);
        }
    }
    return is_merged;
}

static bool show(const struct tree *tree, const char *path, const char *host_path)
{
    struct stat source;
    struct stat present;
    int place = stat(host_path, &source) == 0 ? make_place(tree, path, S_ISDIR(source.st_mode)) : -1;
    if (place < 0 || fstat(place, &present) != 0) {
        return false;
    }
    if (present.st_dev == source.st_dev && present.st_ino == source.st_ino) {
        return true;
    }

    bool is_own = present.st_dev == tree->own_device;
    if (!S_ISDIR(source.st_mode)) {
        bool is_replaced = is_own && present.st_size > 0; /* By a file that the machine has written. */
        return is_replaced || bind_read_only(host_path, place);
    }
    if (!is_own) {
        return overlay(host_path, place);
    }

    struct dirent **entries = NULL;
    bool is_empty = scandir(path_of(place).text, &entries, is_entry, NULL) == 0;
    return is_empty ? bind_read_only(host_path, place) : merge(tree, path, host_path, place);
}

/* Folders come first, because an overlay hides the mounts below it. */
static const char *show_all(const struct tree *tree, const struct native_machine *machine, bool wants_folders)
{
    for (uint32_t slot = 0; slot < machine->mount_count; slot++) {
        const struct native_mount *entry = &machine->mounts[slot];
        struct stat source;
        bool is_folder = stat(entry->host_path, &source) == 0 && S_ISDIR(source.st_mode);
        if (is_folder == wants_folders && !show(tree, entry->path, entry->host_path)) {
            return entry->host_path;
        }
    }
    return NULL;
}

const char *native_mounts_enter(const struct native_machine *machine)
{
    static const char *const devices[] = {"/dev/null", "/dev/zero", "/dev/random", "/dev/urandom"};
    struct stat own;
    if (mount(machine->folder, machine->folder, NULL, MS_BIND, NULL) != 0 ||
        stat(machine->folder, &own) != 0) {
        return "/";
    }

    const struct tree tree = {.root = open(machine->folder, O_PATH), .own_device = own.st_dev};
    const char *failed = show_all(&tree, machine, true);
    failed = failed ? failed : show_all(&tree, machine, false);
    for (size_t i = 0; !failed && i < sizeof devices / sizeof devices[0]; i++) {
        failed = show(&tree, devices[i], devices[i]) ? NULL : devices[i];
    }
    if (failed) {
        return failed;
    }

    /* Read-only, because the programs of a root user could otherwise change the host's sysctls. */
    int proc = native_create_in(tree.root, "/proc", true);
    if (mount("proc", path_of(proc).text, "proc", MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) != 0) {
        return "/proc";
    }
    bool is_root =
        fchdir(tree.root) == 0 && syscall(SYS_pivot_root, ".", ".") == 0 && umount2(".", MNT_DETACH) == 0;
    return is_root ? NULL : "/";
}
