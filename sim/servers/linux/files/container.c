/* A container's mounts: where a path lives, and what a new volume starts with. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"

#include "sim/servers/linux/kernel.h"
#include "sim/world/disk/chosen_files.h"

#include <dirent.h>
#include <inttypes.h>

struct linux_mount_point *linux_mount_point_of(const struct linux_files *files, const char *path)
{
    struct linux_mount_point *found = NULL;
    for (uint32_t i = 0; files->container && i < files->container->point_count; i++) {
        struct linux_mount_point *point = &files->container->points[i];
        if (linux_path_after(path, point->path) && (!found || strlen(point->path) >= strlen(found->path))) {
            found = point;
        }
    }
    return found;
}

struct linux_volume *linux_volume_of(struct linux_files *files, const char *path)
{
    if (!files->container) {
        return files->data.disk && linux_path_after(path, LINUX_DISK_PATH) ? &files->data : &files->root;
    }
    struct linux_mount_point *point = linux_mount_point_of(files, path);
    if (point && point->mount.kind == LINUX_MOUNT_SHARED) {
        return &point->shared;
    }
    if (point && point->mount.kind == LINUX_MOUNT_DISK) {
        return &files->data;
    }
    bool is_in_memory = point ? point->mount.kind == LINUX_MOUNT_MEMORY
                              : linux_path_after(path, "/dev") || linux_proc_covers(path);
    return is_in_memory ? &files->root : &files->container->layer;
}

bool linux_volume_is_layer(const struct linux_volume *volume)
{
    const struct linux_container_files *container = volume->kernel->files->container;
    return container && volume == &container->layer;
}

int linux_container_check_writable(const struct linux_node *node)
{
    const struct linux_files *files = node->volume->kernel->files;
    if (!files->container || node->path[0] == '\0') {
        return 0;
    }
    const struct linux_mount_point *point = linux_mount_point_of(files, node->path);
    if (node->mount_link != 0 && point && point->mount.kept) {
        return node->mount_link == LINUX_READ_ONLY_MOUNT_LINK ? -EROFS : 0;
    }
    bool is_read_only = point ? point->mount.is_read_only
                              : files->container->settings.is_read_only &&
                                    !linux_path_after(node->path, "/dev") && !linux_proc_covers(node->path);
    return is_read_only ? -EROFS : 0;
}

const struct linux_container *linux_container_of(const struct linux_kernel *kernel)
{
    return kernel->files && kernel->files->container ? &kernel->files->container->settings : NULL;
}

void linux_mount_describe(const struct linux_container_mount *mount, struct sim_disk_attributes *attributes)
{
    if (mount->has_owner) {
        attributes->user = mount->user;
        attributes->group = mount->group;
    }
    if (mount->has_mode) {
        attributes->mode = (attributes->mode & S_IFMT) | (mount->mode & 07777);
    }
}

/* --- setting up --- */

static void set_attributes(struct linux_kernel *kernel, const char *path, struct sim_disk_attributes from)
{
    struct linux_node node;
    int error = linux_resolve(kernel, NULL, "/", path, 0, &node);
    struct sim_disk_attributes *to = error < 0 ? NULL : linux_attributes(node.volume, node.file, node.path);
    if (to) {
        to->mode = (to->mode & S_IFMT) | (from.mode & 07777);
        to->user = from.user;
        to->group = from.group;
    }
}

/* Missing parents get the permissions that a container engine gives them. */
static int make_folder(struct linux_kernel *kernel, const char *path, uint32_t mode)
{
    char *copy = linux_copy_text(path);
    int error = 0;
    for (char *end = copy; error == 0 && *end != '\0';) {
        end += 1 + strcspn(end + 1, "/");
        char kept = *end;
        *end = '\0';
        error = linux_files_install(kernel, copy, S_IFDIR | (kept ? 0755 : mode), (struct base_bytes){0});
        *end = kept;
    }
    free(copy);
    return error;
}

static int make_parents(struct linux_kernel *kernel, const char *path)
{
    char *parent = linux_copy_text(path);
    *strrchr(parent, '/') = '\0';
    int error = make_folder(kernel, parent, 0755);
    free(parent);
    return error;
}

int linux_kernel_install_file(struct linux_kernel *kernel, const char *path, uint32_t mode,
                              struct base_bytes bytes)
{
    return -linux_files_install(kernel, path, S_IFREG | mode, bytes);
}

int linux_kernel_install_link(struct linux_kernel *kernel, const char *path, const char *target)
{
    return -linux_files_install(kernel, path, S_IFLNK | 0777, base_bytes_of(target));
}

void linux_kernel_set_owner(struct linux_kernel *kernel, const char *path, uint32_t user, uint32_t group)
{
    struct linux_node node;
    if (linux_resolve(kernel, NULL, "/", path, LINUX_FOLLOW, &node) == 0) {
        set_attributes(kernel, node.path,
                       (struct sim_disk_attributes){.mode = node.mode, .user = user, .group = group});
    }
}

/* What a container engine adds to an image. */
static void prepare_layer(struct linux_kernel *kernel)
{
    static const char *const in_memory[] = {"dev", "proc", "sys"};
    struct linux_volume *layer = &kernel->files->container->layer;
    set_attributes(kernel, "/", (struct sim_disk_attributes){.mode = 0755});
    for (size_t i = 0; i < sizeof in_memory / sizeof in_memory[0]; i++) { /* The root must list them. */
        disk_file folder = sim_disk_reserve(layer->disk);
        sim_disk_attributes(layer->disk, folder)->mode = S_IFDIR | 0755;
        sim_disk_install(layer->disk, folder, in_memory[i]);
        sim_disk_close(layer->disk, folder);
    }
    if (!linux_mount_point_of(kernel->files, "/tmp")) {
        (void)make_folder(kernel, "/tmp", 01777);
    }
    struct linux_node node = {.path = "/etc/resolv.conf"};
    if (linux_mount_point_of(kernel->files, node.path)) {
        return;
    }
    (void)make_folder(kernel, "/etc", 0755);
    struct linux_node table = {.path = "/etc/mtab"};
    linux_lookup(kernel, &table);
    if (table.mode == 0) {
        (void)linux_files_install(kernel, "/etc/mtab", S_IFLNK | 0777, base_bytes_of("/proc/mounts"));
    }
    linux_lookup(kernel, &node);
    if (node.mode != 0) { /* It may be a dangling link. */
        (void)linux_overlay_prepare(&node, LINUX_CHANGE_REMOVE);
        sim_disk_erase(layer->disk, "etc/resolv.conf");
    }
    (void)linux_kernel_install_file(kernel, "/etc/resolv.conf", 0644,
                                    base_bytes_of("nameserver 127.0.0.11\noptions ndots:0\n"));
}

static void replace_root(struct linux_kernel *kernel, const struct linux_container *container)
{
    struct linux_files *files = kernel->files;
    linux_mounts_free(files);
    if (container->root) {
        linux_kernel_mount(kernel, "/", container->root, true);
        files->mounts->is_image = true;
    }
    set_attributes(kernel, "/dev", (struct sim_disk_attributes){.mode = 0755});
    prepare_layer(kernel);
    if (container->memory_bytes != 0) { /* Entry scripts size heaps and caches by it. */
        char text[32];
        (void)snprintf(text, sizeof text, "%" PRIu64 "\n", container->memory_bytes);
        (void)linux_kernel_install_file(kernel, "/sys/fs/cgroup/memory.max", 0444, base_bytes_of(text));
    }
}

/* Sets the node's host path to the image's folder, even if an outer mount hides that; or else clears it. */
static void find_in_image(const struct linux_files *files, struct linux_node *node)
{
    const struct linux_mount *image = files->mounts;
    struct stat status;
    while (image && !image->is_image) {
        image = image->next;
    }
    if (!image || !linux_mount_translate(image, node->path, node->host_path) ||
        lstat(node->host_path, &status) != 0 || !S_ISDIR(status.st_mode)) {
        node->host_path[0] = '\0';
    }
}

static int add_point(struct linux_kernel *kernel, const struct linux_container_mount *mount)
{
    struct linux_container_files *container = kernel->files->container;
    struct linux_node node;
    struct stat source;
    bool is_file = mount->host_path && stat(mount->host_path, &source) == 0 && !S_ISDIR(source.st_mode);
    assert(!is_file || mount->kind == LINUX_MOUNT_HOST);
    is_file |= linux_kept_is_file(kernel, mount);
    int error = is_file ? make_parents(kernel, mount->path) : make_folder(kernel, mount->path, 0755);
    if (error == 0 && is_file && mount->kept) { /* Its folder must list it. */
        error = linux_files_install(kernel, mount->path, S_IFREG | 0644, (struct base_bytes){0});
    }
    error = error < 0 ? error
                      : linux_resolve(kernel, NULL, "/", mount->path, LINUX_FOLLOW | LINUX_MAY_BE_NEW, &node);
    if (error < 0 || (is_file && S_ISDIR(node.mode))) {
        return error < 0 ? error : -EISDIR;
    }
    find_in_image(kernel->files, &node);
    if (mount->kind == LINUX_MOUNT_DISK) { /* What an outer volume has there would pass for its content. */
        sim_disk_erase(kernel->files->data.disk, node.path + 1);
    }
    const char *content = mount->host_path ? mount->host_path : mount->starts_empty ? "" : node.host_path;
    if (mount->kind == LINUX_MOUNT_HOST) {
        if (linux_volume_is_layer(node.volume)) {
            sim_disk_erase(node.volume->disk, linux_node_name(&node));
        }
        linux_overlay_forget(kernel->files, node.path);
        linux_kernel_mount(kernel, node.path, mount->host_path, true);
    }
    struct linux_mount_point *point = &container->points[container->point_count++];
    *point = (struct linux_mount_point){.mount = *mount,
                                        .path = linux_copy_text(node.path),
                                        .source = content[0] != '\0' ? linux_copy_text(content) : NULL};
    if (mount->kind == LINUX_MOUNT_SHARED) {
        point->shared = (struct linux_volume){.kernel = kernel, .prefix = point->path};
        linux_share_attach(mount->share, &point->shared);
    }
    return mount->kept ? linux_kept_mount(kernel, point) : 0;
}

/* --- filling volumes --- */

static int compare_entries(const struct dirent **a, const struct dirent **b)
{
    return strcmp((*a)->d_name, (*b)->d_name);
}

static int is_not_dots(const struct dirent *entry)
{
    return strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
}

static int copy_one(struct linux_kernel *kernel, const struct linux_mount_point *point, const char *path,
                    const char *host_path, const struct stat *status)
{
    const struct linux_container *settings = &kernel->files->container->settings;
    struct linux_node source = {.mode = status->st_mode, .size = (uint64_t)status->st_size};
    (void)snprintf(source.host_path, PATH_MAX, "%s", host_path);
    char *bytes = sim_allocate(S_ISREG(source.mode) ? source.size + 1 : PATH_MAX);
    int64_t size = S_ISREG(source.mode)   ? linux_host_read(host_path, 0, bytes, source.size)
                   : S_ISLNK(source.mode) ? (linux_node_target(&source, NULL, bytes), (int64_t)strlen(bytes))
                                          : 0;
    struct sim_disk_attributes attributes = {.mode = source.mode & S_IXUSR ? 0755 : 0644};
    if (point->mount.host_path) {
        attributes.user = LINUX_ANY_OWNER;
        attributes.group = LINUX_ANY_OWNER;
    } else {
        settings->describe(settings->context, host_path + strlen(settings->root), &attributes);
    }
    int error = size < 0 ? (int)size
                         : linux_files_install(kernel, path, source.mode & S_IFMT,
                                               (struct base_bytes){(const uint8_t *)bytes, (size_t)size});
    set_attributes(kernel, path, attributes);
    free(bytes);
    return error;
}

static int copy_tree(struct linux_kernel *kernel, const struct linux_mount_point *point, const char *path,
                     const char *host_path)
{
    struct stat status;
    struct dirent **entries = NULL;
    if (lstat(host_path, &status) != 0) {
        return -errno;
    }
    bool is_plain = S_ISREG(status.st_mode) || S_ISDIR(status.st_mode) || S_ISLNK(status.st_mode);
    if (!is_plain || linux_mount_point_of(kernel->files, path) != point) {
        return 0;
    }
    int error = copy_one(kernel, point, path, host_path, &status);
    int count = S_ISDIR(status.st_mode) ? scandir(host_path, &entries, is_not_dots, compare_entries) : 0;
    error = count < 0 ? -errno : error;
    for (int i = 0; i < count; i++) {
        char inner[2][PATH_MAX];
        (void)snprintf(inner[0], PATH_MAX, "%s/%s", path, entries[i]->d_name);
        (void)snprintf(inner[1], PATH_MAX, "%s/%s", host_path, entries[i]->d_name);
        error = error < 0 ? error : copy_tree(kernel, point, inner[0], inner[1]);
        free(entries[i]);
    }
    free(entries);
    return error;
}

/* The folder on which an inner mount lies belongs to the outer volume, which must list it. */
static void add_inner_points(struct linux_kernel *kernel, const struct linux_mount_point *outer)
{
    struct linux_container_files *container = kernel->files->container;
    uint32_t count = container->point_count;
    for (uint32_t i = (uint32_t)(outer - container->points) + 1; i < count; i++) {
        container->point_count = i;
        bool is_on_same_disk =
            outer->mount.kind == LINUX_MOUNT_DISK && container->points[i].mount.kind == LINUX_MOUNT_DISK;
        if (!is_on_same_disk && linux_mount_point_of(kernel->files, container->points[i].path) == outer) {
            (void)make_folder(kernel, container->points[i].path, 0755);
        }
    }
    container->point_count = count;
}

/* As in Docker, a volume gets an image's files whenever it is mounted while it is empty. */
static int fill(struct linux_kernel *kernel, const struct linux_mount_point *point)
{
    struct linux_files *files = kernel->files;
    struct linux_share *share = point->mount.share;
    if (point->mount.kept) {
        add_inner_points(kernel, point);
        return 0;
    }
    if (point->mount.kind == LINUX_MOUNT_HOST ||
        (point->mount.kind == LINUX_MOUNT_DISK && sim_disk_find(files->data.disk, point->path + 1) != 0)) {
        return 0;
    }
    int error = 0;
    if (point->mount.kind == LINUX_MOUNT_MEMORY) {
        sim_disk_erase(files->root.disk, point->path + 1);
        struct sim_disk_attributes top = {.mode = 01777};
        linux_mount_describe(&point->mount, &top);
        error = make_folder(kernel, point->path, top.mode);
        set_attributes(kernel, point->path, top);
    } else if (!share || !share->is_filled ||
               (!point->mount.host_path && !files->container->has_started &&
                sim_disk_longest_below(share->disk, "") == 0)) {
        error = point->source ? copy_tree(kernel, point, point->path, point->source)
                              : make_folder(kernel, point->path, 0755);
    }
    if (share && !share->is_filled) {
        linux_mount_describe(&point->mount, &share->top);
        share->is_filled = true;
    }
    add_inner_points(kernel, point);
    return error;
}

static int add_mount(struct linux_kernel *kernel, const struct linux_container_mount *mount)
{
    struct linux_container_files *container = kernel->files->container;
    if (mount->link) {
        int error = make_parents(kernel, mount->path);
        return error < 0 ? error : linux_kept_link(kernel, mount);
    }
    int error = add_point(kernel, mount);
    return error < 0 ? error : fill(kernel, &container->points[container->point_count - 1]);
}

bool linux_kernel_use_container(struct linux_kernel *kernel, const struct linux_container *container,
                                struct linux_error *error)
{
    struct linux_files *files = linux_files_of(kernel);
    assert(!kernel->processes);
    assert(!files->container);
    assert(files->data.disk);
    files->container = sim_allocate(sizeof *files->container);
    files->container->settings = *container;
    files->container->settings.mounts = NULL;
    files->container->points = sim_allocate((container->mount_count + 1) * sizeof *files->container->points);
    files->container->links = sim_allocate((container->mount_count + 1) * sizeof *files->container->links);
    linux_overlay_init(files->container);
    files->container->layer = (struct linux_volume){.kernel = kernel, .prefix = ""};
    linux_share_attach(linux_share_new_layer(kernel), &files->container->layer);
    sim_disk_attach(files->data.disk, files->container->layer.disk, SIM_VOLUME_LAYER);
    files->data.prefix = "";
    files->image = (struct linux_image){.root = container->root, .directory = container->directory};
    (void)snprintf(kernel->host_name, sizeof kernel->host_name, "%s", container->host_name);
    replace_root(kernel, container);
    for (uint32_t i = 0; i < container->mount_count; i++) {
        int result = container->mounts[i].kept ? linux_kept_prepare(kernel, &container->mounts[i]) : 0;
        if (result < 0) {
            return linux_fail(error, "cannot create %s: %s", container->mounts[i].path, strerror(-result));
        }
    }
    for (uint32_t i = 0; i < container->mount_count; i++) {
        int result = add_mount(kernel, &container->mounts[i]);
        if (result < 0) {
            return linux_fail(error, "cannot mount %s: %s", container->mounts[i].path, strerror(-result));
        }
    }
    return true;
}

bool linux_kernel_start_container(struct linux_kernel *kernel, struct linux_error *error)
{
    struct linux_container_files *container = kernel->files->container;
    assert(!kernel->processes);
    kernel->last_id = 0;
    linux_ipc_remove_all(kernel);
    sim_disk_erase(kernel->files->root.disk, "dev/shm");
    (void)make_folder(kernel, "/dev/shm", 01777);
    for (uint32_t i = 0; container->has_started && i < container->point_count; i++) {
        int result = fill(kernel, &container->points[i]);
        if (result < 0) {
            return linux_fail(error, "cannot fill %s: %s", container->points[i].path, strerror(-result));
        }
    }
    container->has_started = true;
    (void)make_folder(kernel, container->settings.directory, 0755);
    return true;
}

/* --- recreating --- */

static const struct linux_mount_point *point_of_name(const struct linux_files *files, const char *name)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "/%s", name);
    return linux_mount_point_of(files, path);
}

/* The layer also holds the changes to bound files, and the folders on which mounts lie. */
static bool is_own_file(void *files, const char *name)
{
    return !point_of_name(files, name);
}

static bool is_on_anonymous_volume(void *files, const char *name)
{
    const struct linux_mount_point *point = point_of_name(files, name);
    return point && point->mount.is_anonymous;
}

/* The next start fills the anonymous volumes again. */
void linux_kernel_recreate_container(struct linux_kernel *kernel)
{
    struct linux_files *files = kernel->files;
    struct linux_container_files *container = files->container;
    assert(!kernel->processes);
    sim_disk_erase_chosen(container->layer.disk, is_own_file, files);
    linux_overlay_reset(files);
    prepare_layer(kernel);
    for (uint32_t i = 0; i < container->point_count; i++) {
        (void)make_parents(kernel, container->points[i].path);
    }
    sim_disk_erase_chosen(files->data.disk, is_on_anonymous_volume, files);
}

void linux_kernel_set_address(struct linux_kernel *kernel, uint32_t address)
{
    assert(!kernel->processes);
    bool was_off = kernel->is_off;
    kernel->is_off = true; /* Nothing more leaves from the old address. */
    linux_network_abort(kernel);
    linux_name_server_run(kernel, LINUX_NEVER);
    kernel->is_off = was_off;
    kernel->options.address = address;
    if (linux_container_of(kernel)) {
        kernel->files->container->settings.addresses.items[0].address = address;
    }
}

/* --- programs --- */

static bool is_program(struct linux_kernel *kernel, const char *path)
{
    struct linux_node node;
    const char *base = kernel->files->container->settings.directory;
    return linux_resolve(kernel, NULL, "/", base, LINUX_FOLLOW, &node) == 0 &&
           linux_resolve(kernel, NULL, strcpy(linux_buffer(kernel, PATH_MAX), node.path), path, LINUX_FOLLOW,
                         &node) == 0 &&
           S_ISREG(node.mode) && (node.mode & 0111);
}

bool linux_kernel_find_program(struct linux_kernel *kernel, const char *name, const char *folders,
                               char out[LINUX_PATH_BYTES])
{
    if (strchr(name, '/')) {
        return snprintf(out, LINUX_PATH_BYTES, "%s", name) < LINUX_PATH_BYTES && is_program(kernel, out);
    }
    for (size_t size; *(folders += strspn(folders, ":")) != '\0'; folders += size) {
        size = strcspn(folders, ":");
        if (snprintf(out, LINUX_PATH_BYTES, "%.*s/%s", (int)size, folders, name) < LINUX_PATH_BYTES &&
            is_program(kernel, out)) {
            return true;
        }
    }
    return false;
}

void linux_container_free(struct linux_files *files)
{
    struct linux_container_files *container = files->container;
    if (!container) {
        return;
    }
    for (uint32_t i = 0; i < container->point_count; i++) {
        if (container->points[i].shared.share) {
            linux_share_detach(&container->points[i].shared);
        }
        free(container->points[i].path);
        free(container->points[i].source);
    }
    for (uint32_t i = 0; i < container->link_count; i++) {
        free(container->links[i]);
    }
    free(container->links);
    linux_share_detach(&container->layer);
    linux_share_free(container->layer.share);
    linux_overlay_free(container);
    free(container->points);
    free(container);
}
