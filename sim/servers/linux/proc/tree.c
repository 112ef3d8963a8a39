/* Maps paths under /proc and /sys to generated files. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <stdarg.h>

/* A path, taken apart. */
struct place {
    struct linux_proc_request request;
    const struct linux_proc_file *files;
    const char *rest; /* What to look for in `files`. */
    bool is_task;
};

void linux_proc_print(const struct linux_proc_request *request, const char *format, ...)
{
    char text[2 * PATH_MAX];
    va_list list;
    va_start(list, format);
    (void)vsnprintf(text, sizeof text, format, list);
    va_end(list);
    linux_queue_push(request->text, text, strlen(text));
}

bool linux_proc_covers(const char *path)
{
    return linux_path_after(path, "/proc") || linux_path_after(path, "/sys");
}

/* If `*path` starts with the directory and a number below it, moves past both. Otherwise returns -1. */
static int take_number(const char **path, const char *directory)
{
    const char *rest = linux_path_after(*path, directory);
    size_t size = rest && *rest == '/' ? strspn(rest + 1, "0123456789") : 0;
    if (size == 0 || size > 9 || (size > 1 && rest[1] == '0') ||
        (rest[size + 1] != '/' && rest[size + 1] != '\0')) {
        return -1;
    }
    *path = rest + size + 1;
    return atoi(rest + 1);
}

/* Returns false if the path names a process or thread that does not exist. */
static bool locate(struct linux_kernel *kernel, const char *path, struct place *place)
{
    struct linux_proc_request *request = &place->request;
    *place = (struct place){.request = {.kernel = kernel}, .files = linux_proc_machine_files, .rest = path};
    int pid = take_number(&place->rest, "/proc");
    if (pid < 0) {
        return true;
    }
    place->files = linux_proc_process_files;
    request->thread = linux_thread_find(kernel, pid);
    request->process = request->thread ? request->thread->process : linux_process_find(kernel, pid);
    int tid = take_number(&place->rest, "/task");
    if (tid >= 0) {
        place->is_task = true;
        request->thread = linux_thread_find(kernel, tid);
        return request->thread && request->thread->process == request->process;
    }
    return request->process != NULL;
}

static struct linux_file *descriptor_at(const struct place *place)
{
    const char *rest = place->rest;
    int fd = place->request.process ? take_number(&rest, "/fd") : -1;
    return fd >= 0 && *rest == '\0' ? linux_descriptor_file(place->request.process, fd) : NULL;
}

static bool is_own_link(const char *path)
{
    return strcmp(path, "/proc/self") == 0 || strcmp(path, "/proc/thread-self") == 0;
}

static uint32_t mode_at(const struct place *place)
{
    const char *rest = place->rest;
    for (const struct linux_proc_file *file = place->files; file->path; file++) {
        const char *below = linux_path_after(file->path, rest);
        if (below) {
            return *below != '\0' ? S_IFDIR | 0555 : file->mode != 0 ? file->mode : S_IFREG | 0444;
        }
    }
    if (is_own_link(rest) || descriptor_at(place)) {
        return S_IFLNK | 0777;
    }
    /* The link of a descriptor without a path leads here. It opens like a name in /dev/fd. */
    return place->request.process && linux_path_after(rest, "/fd") && strstr(rest, ":[") ? S_IFCHR | 0666 : 0;
}

/* Without a reader, /proc/self leads to /proc/0. What a driver puts there applies to every process. */
static bool find_override(struct linux_kernel *kernel, const struct place *place, struct linux_node *node)
{
    struct linux_node other;
    if (!place->request.process || *place->rest == '\0' || sim_disk_find(node->volume->disk, "proc/0") == 0) {
        return false;
    }
    (void)snprintf(other.path, sizeof other.path, "/proc/0%s", place->rest);
    linux_lookup(kernel, &other);
    if (other.mode != 0) {
        *node = other;
    }
    return other.mode != 0;
}

void linux_proc_lookup(struct linux_kernel *kernel, struct linux_node *node)
{
    struct place place;
    if (locate(kernel, node->path, &place) && !find_override(kernel, &place, node)) {
        node->mode = mode_at(&place);
    }
}

static void visit_number(void (*visit)(void *, const char *), void *visitor, int number)
{
    char name[16];
    (void)snprintf(name, sizeof name, "%d", number);
    visit(visitor, name);
}

/* May also visit names that do not exist, and some twice. */
void linux_proc_list(struct linux_kernel *kernel, const char *path, void (*visit)(void *, const char *),
                     void *visitor)
{
    struct place place;
    if (!locate(kernel, path, &place)) {
        return;
    }
    for (const struct linux_proc_file *file = place.files; file->path; file++) {
        const char *below = linux_path_after(file->path, place.rest);
        if (below && *below == '/') {
            char name[NAME_MAX + 1];
            (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(below + 1, "/"), below + 1);
            visit(visitor, name);
        }
    }
    const struct linux_process *process = place.request.process;
    if (strcmp(path, "/proc") == 0) {
        visit(visitor, "self");
        visit(visitor, "thread-self");
        for (process = kernel->processes; process; process = process->next) {
            visit_number(visit, visitor, process->pid);
        }
    } else if (process && strcmp(place.rest, "/fd") == 0) {
        for (uint32_t fd = 0; fd < process->descriptor_capacity; fd++) {
            visit_number(visit, visitor, (int)fd);
        }
    } else if (process && !place.is_task && strcmp(place.rest, "/task") == 0) {
        for (const struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
            visit_number(visit, visitor, thread->tid);
        }
    }
}

static void print_descriptor(const struct linux_proc_request *request, struct linux_file *file)
{
    char path[PATH_MAX];
    linux_file_path(file, path);
    if (path[0] != '\0') {
        linux_proc_print(request, "%s", path);
    } else {
        uint32_t mode = file->type->mode;
        linux_proc_print(request, "%s:[%u]",
                         S_ISFIFO(mode)   ? "pipe"
                         : S_ISSOCK(mode) ? "socket"
                                          : "anon_inode",
                         file->number);
    }
}

int linux_proc_read(struct linux_kernel *kernel, const struct linux_process *reader, const char *path,
                    struct linux_queue *text)
{
    struct place place;
    if (!locate(kernel, path, &place)) {
        return -ESRCH;
    }
    place.request.text = text;
    if (is_own_link(path)) {
        linux_proc_print(&place.request, "%d", reader ? reader->pid : 0);
        if (reader && kernel->scheduler.current && strcmp(path, "/proc/self") != 0) {
            linux_proc_print(&place.request, "/task/%d", kernel->scheduler.current->tid);
        }
    } else if (descriptor_at(&place)) {
        print_descriptor(&place.request, descriptor_at(&place));
    }
    for (const struct linux_proc_file *file = place.files; file->path; file++) {
        if (strcmp(file->path, place.rest) == 0 && file->generate) {
            file->generate(&place.request);
        } else if (strcmp(file->path, place.rest) == 0) {
            linux_queue_push(text, file->text, strlen(file->text));
        }
    }
    return 0;
}

bool linux_proc_is_memory(const char *path)
{
    if (take_number(&path, "/proc") < 0) {
        return false;
    }
    (void)take_number(&path, "/task");
    return strcmp(path, "/mem") == 0;
}

/* Follows mem_rw in Linux's fs/proc/base.c, but cannot read a page without PROT_READ. The stub's data counts as
 * unmapped, because its bytes depend on the host. */
int64_t linux_proc_read_memory(struct linux_kernel *kernel, const char *path, uint64_t address, void *bytes,
                               size_t size)
{
    struct place place;
    assert(linux_proc_is_memory(path));
    if (size == 0 || !locate(kernel, path, &place) || !place.request.process->memory) {
        return 0;
    }
    if (address - LINUX_PAGE_ADDRESS < LINUX_PAGE_BYTES) {
        return -EIO;
    }

    size_t count = linux_tracee_read(place.request.process->memory->tracee, address, bytes, size);
    if (count == 0) {
        return -EIO;
    }
    return (int64_t)count;
}

struct linux_file *linux_proc_descriptor(struct linux_kernel *kernel, const char *path)
{
    struct place place;
    return locate(kernel, path, &place) ? descriptor_at(&place) : NULL;
}

int64_t linux_proc_target(const struct linux_node *node, const struct linux_process *reader,
                          char target[PATH_MAX])
{
    struct linux_queue text = {0};
    (void)linux_proc_read(node->volume->kernel, reader, node->path, &text);
    size_t size = linux_queue_peek(&text, target, PATH_MAX - 1);
    linux_queue_release(&text);
    return (int64_t)size;
}
