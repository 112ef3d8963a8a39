/* inotify(7), and the one place where an operation on a file becomes events and new times. A file is
 * reported to the directory of one of its names. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

enum { QUEUED_EVENTS_MAX = 16384 };

struct instance {
    struct linux_file file;
    struct linux_queue events;
    uint32_t event_count;
    size_t last_size; /* Of the newest event. */
    int last_descriptor;
};

struct linux_watch {
    struct linux_watch *next;
    struct instance *instance;
    uint64_t key;
    int descriptor;
    uint32_t mask;
};

static void enqueue(struct instance *instance, int descriptor, uint32_t mask, uint32_t cookie,
                    const char *name)
{
    struct inotify_event event = {descriptor, mask, cookie,
                                  name[0] == '\0' ? 0 : (uint32_t)strlen(name) / 16 * 16 + 16};
    uint8_t record[sizeof event + NAME_MAX + 1] = {0};
    if (instance->event_count >= QUEUED_EVENTS_MAX) {
        event = (struct inotify_event){-1, IN_Q_OVERFLOW, 0, 0};
    }
    size_t size = sizeof event + event.len;
    memcpy(record, &event, sizeof event);
    memcpy(record + sizeof event, name, strlen(name) + 1);
    struct linux_queue *events = &instance->events;
    if (instance->event_count > 0 && instance->last_size == size &&
        memcmp(events->front + events->size - size, record, size) == 0) {
        return; /* Equal events in a row are one. */
    }
    linux_queue_push(events, record, size);
    instance->event_count++;
    instance->last_size = size;
    linux_file_notify(&instance->file, LINUX_READABLE);
}

static void remove_watch(struct linux_watch **link)
{
    struct linux_watch *watch = *link;
    *link = watch->next;
    enqueue(watch->instance, watch->descriptor, IN_IGNORED, 0, "");
    free(watch);
}

static void publish_here(struct linux_files *files, uint64_t key, uint32_t mask, uint32_t cookie,
                         const char *name)
{
    for (struct linux_watch **link = &files->watches; *link;) {
        struct linux_watch *watch = *link;
        bool is_wanted = watch->key == key && (watch->mask & mask & IN_ALL_EVENTS);
        if (is_wanted) {
            enqueue(watch->instance, watch->descriptor, mask, cookie, name);
        }
        if ((is_wanted && (watch->mask & IN_ONESHOT)) || (watch->key == key && mask == IN_DELETE_SELF)) {
            remove_watch(link);
        } else {
            link = &watch->next;
        }
    }
}

/* A key names a file of a shared volume on all its machines. */
static void publish(struct linux_files *files, uint64_t key, uint32_t mask, const char *name)
{
    uint32_t cookie = mask & IN_MOVE ? files->last_cookie : 0;
    uint32_t slot = 0;
    const struct linux_volume *view;
    publish_here(files, key, mask, cookie, name);
    do {
        view = linux_share_next(files, &slot);
    } while (view && view->share->device != key % (1 << LINUX_DEVICE_BITS));
    for (view = view ? view->share->views : NULL; view; view = view->next_view) {
        if (view->kernel->files != files) {
            publish_here(view->kernel->files, key, mask, cookie, name);
        }
    }
}

/* --- events --- */

void linux_event_in_parent(const struct linux_node *node, uint32_t event)
{
    struct linux_kernel *kernel = node->volume->kernel;
    struct linux_node parent;
    const char *name = basename(node->path);
    bool changes_entries = event & (IN_CREATE | IN_DELETE | IN_MOVE);
    if (changes_entries) {
        linux_contact_path(kernel, node->path);
    }
    if (name[0] == '\0' || !(changes_entries || linux_files_are_watched(kernel->files))) {
        return;
    }
    (void)snprintf(parent.path, sizeof parent.path, "%.*s",
                   (int)linux_max((uint64_t)(name - node->path) - 1, 1), node->path);
    linux_lookup(kernel, &parent);
    linux_times_update(kernel, linux_attributes(parent.volume, parent.file, parent.path),
                       changes_entries ? event : 0);
    kernel->files->last_cookie += event == IN_MOVED_FROM;
    publish(kernel->files, linux_node_key(&parent), event | (S_ISDIR(node->mode) ? IN_ISDIR : 0), name);
}

void linux_event_on_self(const struct linux_node *node, uint32_t event)
{
    struct linux_kernel *kernel = node->volume->kernel;
    bool has_flag = S_ISDIR(node->mode) && event != IN_MOVE_SELF;
    linux_times_update(kernel, linux_attributes(node->volume, node->file, node->path), event);
    publish(kernel->files, linux_node_key(node), event | (has_flag ? IN_ISDIR : 0), "");
}

void linux_event_on_node(const struct linux_node *node, uint32_t event)
{
    linux_event_in_parent(node, event);
    linux_event_on_self(node, event);
}

void linux_event_on_handle(struct linux_handle *handle, uint32_t event)
{
    struct linux_kernel *kernel = handle->file.kernel;
    if (event == IN_MODIFY) {
        linux_contact_file(&handle->file);
    }
    if (linux_files_are_watched(kernel->files)) { /* Finding the path is slow. */
        struct linux_node node;
        linux_node_of_file(&handle->file, &node);
        linux_event_on_node(&node, event);
    } else if (handle->inode) {
        linux_times_update(kernel, sim_disk_attributes(handle->volume->disk, handle->inode->file), event);
    }
}

void linux_event_deleted(struct linux_files *files, uint64_t key)
{
    publish(files, key, IN_DELETE_SELF, "");
}

/* --- calls --- */

static int64_t instance_read(struct linux_file *file, struct linux_io *io)
{
    struct instance *instance = (struct instance *)file;
    struct inotify_event event;
    size_t size = 0;
    while (linux_queue_peek(&instance->events, &event, sizeof event) > 0 &&
           size + sizeof event + event.len <= io->size) {
        size += linux_queue_peek(&instance->events, io->bytes + size, sizeof event + event.len);
        linux_queue_pop(&instance->events, sizeof event + event.len);
        instance->event_count--;
    }
    return size > 0 ? (int64_t)size : instance->event_count > 0 ? -EINVAL : -EAGAIN;
}

static size_t instance_available(struct linux_file *file)
{
    return ((struct instance *)file)->events.size;
}

static uint32_t instance_poll(struct linux_file *file)
{
    return instance_available(file) > 0 ? LINUX_READABLE : 0;
}

static void instance_close(struct linux_file *file)
{
    for (struct linux_watch **link = &file->kernel->files->watches; *link;) {
        if (&(*link)->instance->file == file) {
            remove_watch(link);
        } else {
            link = &(*link)->next;
        }
    }
    linux_queue_release(&((struct instance *)file)->events);
    free(file);
}

static const struct linux_file_type instance_type = {.read = instance_read,
                                                     .poll = instance_poll,
                                                     .available = instance_available,
                                                     .close = instance_close};

int64_t linux_sys_inotify_init1(struct linux_thread *thread)
{
    int flags = thread->call == SYS_inotify_init1 ? thread->arg[0].i32 : 0;
    if (flags & ~(O_NONBLOCK | O_CLOEXEC)) {
        return -EINVAL;
    }
    return linux_descriptor_add(thread->process,
                                linux_file_new(thread->kernel, &instance_type, sizeof(struct instance),
                                               flags),
                                flags);
}

int64_t linux_sys_inotify_add_watch(struct linux_thread *thread)
{
    struct instance *instance = (struct instance *)thread->file;
    uint32_t mask = thread->arg[2].u32;
    struct linux_node node;
    char path[PATH_MAX];
    if (thread->file->type != &instance_type || mask == 0 ||
        ((mask & IN_MASK_ADD) && (mask & IN_MASK_CREATE))) {
        return -EINVAL;
    }
    int error = linux_copy_string(thread, thread->arg[1].u64, path, sizeof path);
    error = error < 0
                ? error
                : linux_resolve_at(thread, AT_FDCWD, path, mask & IN_DONT_FOLLOW ? 0 : LINUX_FOLLOW, &node);
    if (error == 0) {
        error = linux_permit(thread->process, &node, R_OK);
    }
    if (error < 0 || ((mask & IN_ONLYDIR) && !S_ISDIR(node.mode))) {
        return error < 0 ? error : -ENOTDIR;
    }
    struct linux_watch **link = &thread->kernel->files->watches;
    while (*link && ((*link)->instance != instance || (*link)->key != linux_node_key(&node))) {
        link = &(*link)->next;
    }
    if (!*link) {
        *link = sim_allocate(sizeof **link);
        **link = (struct linux_watch){NULL, instance, linux_node_key(&node), ++instance->last_descriptor, 0};
    } else if (mask & IN_MASK_CREATE) {
        return -EEXIST;
    }
    (*link)->mask = mask | (mask & IN_MASK_ADD ? (*link)->mask : 0);
    return (*link)->descriptor;
}

int64_t linux_sys_inotify_rm_watch(struct linux_thread *thread)
{
    for (struct linux_watch **link = &thread->kernel->files->watches; *link; link = &(*link)->next) {
        if (&(*link)->instance->file == thread->file && (*link)->descriptor == thread->arg[1].i32) {
            remove_watch(link);
            return 0;
        }
    }
    return -EINVAL;
}
