/* The two volumes of every machine, their initial content, and the simulator's own access to them.
 *
 * Both are a sim_disk. The data volume is the machine's disk, with its latency and faults. A change to it starts
 * the write-back timer, which repeats while anything may be unsynced. The root volume is a second file system
 * on that disk: see root_volume.c. share.c has the further volumes of containers.
 *
 * A disk operation's token is the ticket of the thread that waits for it, or 0 if none does. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/strict.h"
#include "sim/world/disk/watcher.h"

static uint64_t no_time(void *context)
{
    (void)context;
    return 0;
}

static void no_event(void *context, uint64_t time_ns)
{
    (void)context;
    (void)time_ns;
}

const struct sim_disk_host linux_timeless_disk_host = {.now = no_time, .arm = no_event};

static void populate(struct linux_kernel *kernel)
{
    static const struct {
        const char *path;
        uint32_t mode;
        const char *text;
    } initial[] = {
        {"/dev/null", S_IFCHR | 0666, ""},
        {"/dev/zero", S_IFCHR | 0666, ""},
        {"/dev/full", S_IFCHR | 0666, ""},
        {"/dev/tty", S_IFCHR | 0666, ""},
        {"/dev/random", S_IFCHR | 0666, ""},
        {"/dev/urandom", S_IFCHR | 0666, ""},
        {"/dev/stdin", S_IFCHR | 0666, ""},
        {"/dev/stdout", S_IFCHR | 0666, ""},
        {"/dev/stderr", S_IFCHR | 0666, ""},
        {"/dev/fd", S_IFDIR | 0500, ""},
        {"/dev/shm", S_IFDIR | 0777, ""},
        {"/etc/passwd", S_IFREG | 0644, "root:x:0:0::/:/bin/sh\nserver:x:1000:1000::/tmp:/bin/sh\n"},
        {"/etc/group", S_IFREG | 0644, "root:x:0:\nserver:x:1000:\n"},
        {"/etc/nsswitch.conf", S_IFREG | 0644, "passwd: files\ngroup: files\nhosts: files dns\n"},
        {"/etc/resolv.conf", S_IFREG | 0644, "nameserver 10.0.255.53\n"},

        {"/proc", S_IFDIR | 0555, ""},
        {"/sys", S_IFDIR | 0555, ""},
        {"/var/tmp", S_IFDIR | 0777, ""},
        {"/run", S_IFDIR | 0777, ""},
        {"/var/run", S_IFLNK | 0777, "/run"},
        {"/tmp", S_IFDIR | 0777, ""},
        {LINUX_DISK_PATH, S_IFDIR | 0700, ""},
        {"/var/lib", S_IFDIR | 0777, ""},
        {"/var/log", S_IFDIR | 0777, ""},
    };
    static const char *const libraries[] = {"/lib", "/lib64", "/usr/lib", "/usr/lib64"};
    for (size_t i = 0; i < sizeof initial / sizeof initial[0]; i++) {
        (void)linux_files_install(kernel, initial[i].path, initial[i].mode, base_bytes_of(initial[i].text));
    }
    char text[160];
    uint32_t ip = kernel->options.address;
    (void)snprintf(text, sizeof text, "127.0.0.1 localhost\n%u.%u.%u.%u %s\n", ip >> 24, ip >> 16 & 255,
                   ip >> 8 & 255, ip & 255, kernel->host_name);
    (void)linux_kernel_write_file(kernel, "/etc/hosts", base_bytes_of(text));

    for (size_t i = 0; i < sizeof libraries / sizeof libraries[0]; i++) {
        linux_kernel_mount(kernel, libraries[i], libraries[i], false);
    }
}

static struct linux_volume new_volume(struct linux_kernel *kernel, struct sim_disk *disk, const char *prefix)
{
    struct linux_volume volume = {.kernel = kernel,
                                  .disk = disk,
                                  .prefix = prefix,
                                  .top = {.mode = S_IFDIR | 0700}};
    volume.top.modified_ns = volume.top.changed_ns = volume.top.accessed_ns =
        kernel->host.wall(kernel->host.context);
    return volume;
}

struct linux_files *linux_files_of(struct linux_kernel *kernel)
{
    if (!kernel->files) {
        struct linux_files *files = sim_allocate(sizeof *files);
        kernel->files = files;
        files->write_back_ns = LINUX_NEVER;
        sim_random_init(&files->root_random, ~kernel->options.seed, kernel->options.machine, 0, SIM_FOR_DISK);
        files->root_host = linux_timeless_disk_host;
        files->root = new_volume(kernel, sim_disk_new(&files->root_host, &files->root_random), "");
        sim_disk_use_journal(files->root.disk);
        if (kernel->options.disk) {
            sim_disk_attach(kernel->options.disk, files->root.disk, SIM_VOLUME_ROOT);
        }
        populate(kernel);
        linux_root_behave(files);
        files->data = new_volume(kernel, kernel->options.disk, LINUX_DISK_PATH);
    }
    return kernel->files;
}

/* POSIX shared memory and named semaphores are in memory. */
void linux_files_power_off(struct linux_kernel *kernel)
{
    linux_shares_power_off(kernel->files);
    if (kernel->files) {
        linux_root_power_off(kernel->files);
    }
    if (kernel->files && sim_disk_longest_below(kernel->files->root.disk, "dev/shm") > 0) {
        sim_disk_erase(kernel->files->root.disk, "dev/shm");
        (void)linux_files_install(kernel, "/dev/shm", S_IFDIR | 0777, (struct base_bytes){0});
    }
}

void linux_mounts_free(struct linux_files *files)
{
    while (files->mounts) {
        struct linux_mount *mount = files->mounts;
        files->mounts = mount->next;
        free(mount->path);
        free(mount->host_path);
        free(mount);
    }
}

void linux_files_free(struct linux_kernel *kernel)
{
    struct linux_files *files = kernel->files;
    if (!files) {
        return;
    }
    assert(!files->root.inodes);
    assert(!files->data.inodes);
    assert(!files->locks);
    assert(!files->watches);
    linux_container_free(files);
    linux_mounts_free(files);
    sim_disk_free(files->root.disk);
    free(files);
}

/* --- the disk's time --- */

void linux_volume_changed(struct linux_volume *volume)
{
    struct linux_files *files = volume->kernel->files;
    if (volume->share) {
        linux_share_changed(volume);
    }
    if (volume != &files->root) {
        files->write_back_ns =
            linux_min(files->write_back_ns, linux_now(volume->kernel) + LINUX_WRITE_BACK_NS);
        return;
    }
    linux_root_changed(files);
}

void linux_volume_complete(struct sim_disk *disk)
{
    struct sim_disk_done done;
    while (sim_disk_take(disk, &done)) {
        assert(done.token == 0);
    }
}

void linux_volume_ask_sync(struct linux_handle *handle, uint64_t token, bool is_data_only)
{
    struct sim_disk *disk = handle->volume->disk;
    if (S_ISDIR(handle->mode)) {
        const char *name = "";
        if (handle->inode) {
            name = sim_disk_name(disk, handle->inode->file);
        } else if (handle->path) { /* A folder of the host has no inode, but may have simulated entries. */
            name = handle->path + strlen(handle->volume->prefix);
            name += *name == '/';
        }
        sim_disk_sync_directory(disk, token, name);
    } else if (handle->inode) {
        linux_mirror_collect(handle->inode, 0, LINUX_FILE_BYTES_MAX);
        (is_data_only ? sim_disk_sync_data : sim_disk_sync)(disk, token, handle->inode->file);
    }
}

static void report_loss(void *context, disk_file file, uint64_t offset, uint64_t size_bytes)
{
    const struct linux_volume *view = context;
    const struct linux_host *host = &view->kernel->host;
    const char *name = sim_disk_name_of(view->disk, file);
    if (name && host->lost) {
        char path[2 * PATH_MAX];
        (void)snprintf(path, sizeof path, "%s/%s", view->prefix, name);
        host->lost(host->context, path, offset, size_bytes);
    }
}

void linux_volume_tear(struct linux_volume *volume, struct sim_disk_host *host, struct sim_random *random)
{
    struct sim_disk *own = volume->kernel->options.disk;
    sim_disk_watch(volume->disk, sim_disk_watcher_of(own));
    host->context = volume;
    host->lost = report_loss;
    sim_disk_power_loss(volume->disk, random);
    sim_disk_adopt_name_loss(own, volume->disk);
    *host = linux_timeless_disk_host;
}

const char *linux_emulated_kernel_spared_folder(const struct linux_kernel *kernel)
{
    return kernel->files && kernel->files->spared_folder[0] != '\0' ? kernel->files->spared_folder : NULL;
}

int linux_volume_result(struct linux_volume *volume)
{
    static const int errors[] = {
        [DISK_NOT_FOUND] = ENOENT, [DISK_EXISTS] = EEXIST, [DISK_FULL] = ENOSPC, [DISK_IO_ERROR] = EIO};
    linux_volume_changed(volume);
    /* The evidence that may excuse an exit is kept on the machine's own disk. */
    if (volume->share && !sim_disk_has_carrier(volume->disk)) {
        sim_disk_adopt_status(volume->kernel->options.disk, volume->disk);
    }
    return -errors[sim_disk_last_status(volume->disk)];
}

uint64_t linux_files_next(const struct linux_kernel *kernel)
{
    return kernel->files && !kernel->is_off ? kernel->files->write_back_ns : LINUX_NEVER;
}

bool linux_volume_write_back(struct linux_volume *volume)
{
    bool has_stores = false;
    for (struct linux_inode *inode = volume->inodes; inode; inode = inode->next) {
        linux_mirror_collect(inode, 0, LINUX_FILE_BYTES_MAX);
        has_stores = has_stores || inode->has_stores;
    }
    return sim_disk_write_back(volume->disk) || has_stores;
}

static bool write_back_all(struct linux_files *files)
{
    bool is_dirty = linux_volume_write_back(&files->data);
    uint32_t slot = 0;
    for (struct linux_volume *view; (view = linux_share_next(files, &slot));) {
        is_dirty |= view->share->writer == view->kernel && linux_volume_write_back(view);
    }
    return is_dirty;
}

void linux_files_run(struct linux_kernel *kernel)
{
    struct linux_files *files = kernel->files;
    if (!files || !files->data.disk) {
        return;
    }
    linux_shares_publish(files);
    if (linux_files_next(kernel) <= linux_now(kernel)) {
        files->write_back_ns = write_back_all(files) ? linux_now(kernel) + LINUX_WRITE_BACK_NS : LINUX_NEVER;
    }
    sim_disk_settle(files->data.disk);
}

static void refresh_mirrors(const struct linux_volume *volume)
{
    for (struct linux_inode *inode = volume->inodes; inode; inode = inode->next) {
        if (!inode->has_stores) { /* Dirty pages stay in memory, whatever happens to the medium. */
            linux_mirror_refresh(inode, 0, LINUX_FILE_BYTES_MAX);
        }
    }
}

void linux_emulated_kernel_disk_changed(struct linux_kernel *kernel)
{
    if (kernel->files) {
        refresh_mirrors(&kernel->files->data);
        refresh_mirrors(&kernel->files->root);
    }
}

void linux_emulated_kernel_disk_done(struct linux_kernel *kernel, uint64_t token, enum disk_status status)
{
    if (token == 0) {
        return;
    }
    if (sim_disk_behaviour(kernel->options.disk)->misdirect_ppm > 0) {
        linux_kernel_disk_changed(kernel);
    }
    for (struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->wait.ticket == token) {
            thread->wait.is_done = true;
            thread->wait.error = status == DISK_OK ? 0 : EIO;
            linux_wake(thread);
        }
    }
    linux_settle(kernel);
}

int64_t linux_sys_sync(struct linux_thread *thread)
{
    struct linux_volume *volume = &thread->kernel->files->data;
    if (thread->call == SYS_syncfs) {
        const struct linux_handle *handle = linux_handle_of(thread->file);
        if (thread->file->flags & O_PATH) {
            return -EBADF;
        }
        if (!handle) {
            return 0;
        }
        if (handle->volume->disk != volume->disk && !handle->volume->share) {
            volume = handle->volume;
        }
    }
    if (!volume->disk) {
        return 0;
    }
    int64_t result = linux_handle_sync(thread, &(struct linux_handle){.mode = S_IFDIR, .volume = volume});
    if (result == 0 && thread->call == SYS_sync) {
        linux_root_sync(thread->kernel->files);
    }
    for (int round = 0; round < 2 && result == 0; round++) { /* The first only ages recent changes. */
        (void)linux_volume_write_back(volume);
        uint32_t slot = 0;
        for (struct linux_volume *view; (view = linux_share_next(thread->kernel->files, &slot));) {
            (void)linux_volume_write_back(view);
        }
    }
    return result == -EIO && thread->call == SYS_sync ? 0 : result;
}

/* --- the simulator's access --- */

static int install_one(struct linux_kernel *kernel, const char *path, uint32_t mode, struct base_bytes bytes)
{
    struct linux_node node;
    int error = linux_resolve(kernel, NULL, "/", path, LINUX_FOLLOW | LINUX_MAY_BE_NEW, &node);
    if (error < 0 || (S_ISDIR(mode) && S_ISDIR(node.mode))) {
        return error;
    }
    if (node.mode != 0 && (S_ISDIR(mode) || S_ISDIR(node.mode))) {
        return S_ISDIR(mode) ? -ENOTDIR : -EISDIR;
    }
    struct sim_disk *disk = node.volume->disk;
    uint64_t old_key = linux_node_key(&node);
    disk_file file = sim_disk_reserve(disk);
    struct sim_disk_attributes *attributes = sim_disk_attributes(disk, file);
    attributes->mode = mode;
    attributes->modified_ns = attributes->changed_ns = attributes->accessed_ns =
        kernel->host.wall(kernel->host.context);
    sim_disk_fill(disk, file, bytes);
    if (sim_disk_has_carrier(disk)) {
        sim_disk_mark_installed(disk, file);
    }
    sim_disk_install(disk, file, linux_node_name(&node));
    sim_disk_close(disk, file);
    if (kernel->files->watches) {
        linux_lookup(kernel, &node);
        linux_event_in_parent(&node, IN_CREATE);
        linux_event_in_parent(&node, S_ISDIR(mode) ? IN_ATTRIB : IN_MODIFY);
        linux_event_in_parent(&node, S_ISDIR(mode) ? IN_ATTRIB : IN_CLOSE_WRITE);
        linux_event_deleted(kernel->files, old_key);
        linux_settle(kernel);
    }
    return 0;
}

/* What the simulator installs belongs to root, and a container's other users need it too. */
static uint32_t readable_mode(const struct linux_kernel *kernel, uint32_t mode)
{
    uint32_t shared = linux_container_of(kernel) ? mode & (S_IRUSR | S_IXUSR) : 0;
    return mode | shared >> 3 | shared >> 6;
}

static int install_parents(struct linux_kernel *kernel, const char *path)
{
    char *copy = linux_copy_text(path);
    int error = 0;
    for (char *slash = strchr(copy, '/'); slash && error == 0; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        error = slash == copy ? 0
                              : install_one(kernel, copy, readable_mode(kernel, S_IFDIR | 0700),
                                            (struct base_bytes){0});
        *slash = '/';
    }
    free(copy);
    return error;
}

int linux_files_install(struct linux_kernel *kernel, const char *path, uint32_t mode, struct base_bytes bytes)
{
    int error = install_parents(kernel, path);
    return error < 0 ? error : install_one(kernel, path, mode, bytes);
}

int linux_emulated_kernel_write_file(struct linux_kernel *kernel, const char *path, struct base_bytes bytes)
{
    bool is_script = bytes.size >= 2 && memcmp(bytes.data, "#!", 2) == 0;
    return -linux_files_install(kernel, path, readable_mode(kernel, S_IFREG | (is_script ? 0700 : 0600)),
                                bytes);
}

void linux_emulated_kernel_replace_library(struct linux_kernel *kernel, const char *path,
                                           struct base_bytes bytes)
{
    (void)linux_files_install(kernel, path, S_IFREG | 0755, bytes);
    linux_files_of(kernel)->replaced_library = path;
}

int linux_emulated_kernel_make_directory(struct linux_kernel *kernel, const char *path)
{
    return -linux_files_install(kernel, path, readable_mode(kernel, S_IFDIR | 0700), (struct base_bytes){0});
}

int linux_kernel_remove_tree(struct linux_kernel *kernel, const char *path)
{
    struct linux_node node;
    int error = linux_resolve(kernel, NULL, "/", path, 0, &node);
    if (error == 0) {
        sim_disk_erase(node.volume->disk, linux_node_name(&node));
    }
    return -error;
}

int linux_emulated_kernel_read_file(struct linux_kernel *kernel, const char *path, uint8_t **bytes,
                                    size_t *size)
{
    struct linux_node node;
    int error = linux_resolve(kernel, NULL, "/", path, LINUX_FOLLOW, &node);
    if (error < 0 || S_ISDIR(node.mode)) {
        return error < 0 ? -error : EISDIR;
    }
    if (node.file == 0 && node.host_path[0] == '\0') {
        struct linux_queue text = {0};
        error = linux_proc_read(kernel, NULL, node.path, &text);
        *bytes = sim_allocate(text.size + 1);
        *size = linux_queue_peek(&text, *bytes, text.size);
        linux_queue_release(&text);
        return -error;
    }
    for (struct linux_inode *inode = node.volume->inodes; inode; inode = inode->next) {
        linux_mirror_collect(inode, 0, inode->file == node.file ? node.size : 0);
    }
    uint8_t *content = sim_allocate(node.size + 1);
    int64_t count = linux_node_read(&node, 0, content, node.size);
    if (count < 0) {
        free(content);
        return (int)-count;
    }
    *bytes = content;
    *size = (size_t)count;
    return 0;
}

void linux_emulated_kernel_mount(struct linux_kernel *kernel, const char *path, const char *host_path,
                                 bool is_executable)
{
    struct linux_files *files = linux_files_of(kernel);
    struct linux_node node;
    if (install_parents(kernel, path) < 0 ||
        linux_resolve(kernel, NULL, "/", path, LINUX_MAY_BE_NEW, &node) < 0) {
        return; /* A lookup of the path fails for the same reason. */
    }
    struct linux_mount *mount = sim_allocate(sizeof *mount);
    *mount = (struct linux_mount){files->mounts, linux_copy_text(node.path[1] == '\0' ? "" : node.path),
                                  linux_copy_text(host_path), is_executable, false};
    files->mounts = mount;
}
