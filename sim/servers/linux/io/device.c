/* Character devices, and the standard output and error of spawned processes. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/file_events.h"
#include "sim/servers/linux/kernel.h"

#include <sys/syscall.h>

enum { LINE_BYTES_MAX = 1 << 22 }; /* Longer lines are split. */

struct output {
    struct linux_file file;
    int pid;
    int stream;
    struct linux_queue line;
};

static void end_line(struct output *output)
{
    const struct linux_host *host = &output->file.kernel->host;
    size_t size = output->line.size;
    linux_queue_push(&output->line, "", 1);
    if (host->output) {
        host->output(host->context, output->pid, output->stream,
                     (struct base_bytes){output->line.front, size});
    }
    linux_queue_pop(&output->line, size + 1);
}

static int64_t output_write(struct linux_file *file, struct linux_io *io)
{
    struct output *output = (struct output *)file;
    const struct linux_host *host = &file->kernel->host;
    if (host->wrote && output->stream != LINUX_REPORT_STREAM) {
        host->wrote(host->context, output->stream, (struct base_bytes){io->bytes, io->size});
    }
    if (host->note_writer) {
        host->note_writer(host->context, output->pid, io->thread->process->pid);
    }

    for (size_t at = 0, size; at < io->size; at += size + 1) {
        const uint8_t *newline = memchr(io->bytes + at, '\n', io->size - at);
        size = (newline ? (size_t)(newline - io->bytes) : io->size) - at;
        linux_queue_push(&output->line, io->bytes + at, size);
        if (newline || output->line.size >= LINE_BYTES_MAX) {
            end_line(output);
        }
    }
    return (int64_t)io->size;
}

/* Reads the program's memory directly, which keeps the hook out of the digest. */
static void peek_memory(struct linux_thread *thread, uint64_t address, uint64_t size,
                        struct linux_queue *text)
{
    char piece[4096];
    while (size > 0 && text->size < LINE_BYTES_MAX) {
        size_t count =
            linux_tracee_read(linux_tracee_of(thread), address, piece, linux_min(size, sizeof piece));
        if (count == 0) {
            return;
        }
        linux_queue_push(text, piece, count);
        address += count;
        size -= count;
    }
}

static void peek_written(struct linux_thread *thread, struct linux_queue *text)
{
    enum { VECTORS_MAX = 1024 };
    if (thread->call == SYS_write) {
        peek_memory(thread, thread->arg[1].u64, thread->arg[2].u64, text);
        return;
    }

    for (uint64_t slot = 0; slot < linux_min(thread->arg[2].u64, VECTORS_MAX); slot++) {
        uint64_t vector[2];
        uint64_t address = thread->arg[1].u64 + slot * sizeof vector;
        if (linux_tracee_read(linux_tracee_of(thread), address, vector, sizeof vector) != sizeof vector) {
            return;
        }
        peek_memory(thread, vector[0], vector[1], text);
    }
}

void linux_kernel_visit_next_lines(struct linux_kernel *kernel, linux_line_visitor visit, void *context)
{
    struct linux_thread *thread = kernel->scheduler.current;
    assert(thread && thread->is_in_call);
    bool is_write = thread->call == SYS_write || thread->call == SYS_writev;
    if (!is_write || !thread->file || thread->file->type->write != output_write ||
        linux_is_report_file(thread->file)) {
        return;
    }

    const struct output *output = (const struct output *)thread->file;
    struct linux_queue text = {0};
    if (output->line.size > 0) {
        linux_queue_push(&text, output->line.front, output->line.size);
    }
    peek_written(thread, &text);

    uint8_t *newline = NULL;
    while (text.size > 0 && (newline = memchr(text.front, '\n', text.size))) {
        *newline = '\0';
        if (newline > text.front && newline[-1] == '\r') {
            newline[-1] = '\0';
        }
        visit(context, (const char *)text.front);
        linux_queue_pop(&text, (size_t)(newline - text.front) + 1);
    }
    linux_queue_release(&text);
}

static uint32_t output_poll(struct linux_file *file)
{
    (void)file;
    return LINUX_WRITABLE;
}

static void output_close(struct linux_file *file)
{
    struct output *output = (struct output *)file;
    if (output->line.size > 0) {
        end_line(output);
    }
    linux_queue_release(&output->line);
    free(output);
}

static void output_describe(struct linux_file *file, struct linux_hint *hint)
{
    (void)file;
    hint->is_output = true;
}

struct linux_file *linux_output_open(struct linux_kernel *kernel, int pid, int stream)
{
    static const struct linux_file_type type = {.mode = S_IFIFO,
                                                .write = output_write,
                                                .poll = output_poll,
                                                .close = output_close,
                                                .describe = output_describe};
    static const struct linux_file_type report_type = {.mode = S_IFCHR,
                                                       .write = output_write,
                                                       .poll = output_poll,
                                                       .close = output_close};
    struct output *output = linux_file_new(kernel, stream == LINUX_REPORT_STREAM ? &report_type : &type,
                                           sizeof *output, O_WRONLY);
    output->pid = pid;
    output->stream = stream;
    return &output->file;
}

void linux_emulated_kernel_add_report_file(struct linux_kernel *kernel)
{
    (void)linux_files_install(kernel, LINUX_REPORT_PATH, S_IFCHR | 0666, base_bytes_of(""));
}

void linux_emulated_kernel_link_report_file(struct linux_kernel *kernel, const char *path)
{
    (void)linux_files_install(kernel, path, S_IFLNK | 0777, base_bytes_of(LINUX_REPORT_PATH));
}

bool linux_is_report_file(const struct linux_file *file)
{
    return file->type->write == output_write && ((const struct output *)file)->stream == LINUX_REPORT_STREAM;
}

static int64_t discard(struct linux_file *file, struct linux_io *io)
{
    (void)file;
    return (int64_t)io->size;
}

static int64_t read_nothing(struct linux_file *file, struct linux_io *io)
{
    (void)file;
    (void)io;
    return 0;
}

static int64_t read_zeros(struct linux_file *file, struct linux_io *io)
{
    (void)file;
    memset(io->bytes, 0, io->size);
    return (int64_t)io->size;
}

bool linux_is_zero_device(const struct linux_file *file)
{
    return file && file->type->read == read_zeros && file->type->write == discard;
}

static int64_t refuse(struct linux_file *file, struct linux_io *io)
{
    (void)file;
    (void)io;
    return -ENOSPC;
}

/* `name` is the target of a link in /proc/PID/fd, such as "pipe:[7]". */
static struct linux_file *find_by_number(const struct linux_process *process, const char *name, int flags)
{
    for (uint32_t fd = 0; fd < process->descriptor_capacity; fd++) {
        struct linux_file *file = process->descriptors[fd].file;
        if (file && file->number == strtoul(strchr(name, '[') + 1, NULL, 10) &&
            ((file->flags & O_ACCMODE) == O_RDWR || ((file->flags ^ flags) & O_ACCMODE) == 0)) {
            return file;
        }
    }
    return NULL;
}

static int64_t read_random(struct linux_file *file, struct linux_io *io)
{
    linux_random_bytes(file->kernel, io->bytes, io->size);
    return (int64_t)io->size;
}

bool linux_is_null_device(const struct linux_file *file)
{
    return file && file->type->read == read_nothing && file->type->write == discard;
}

struct linux_file *linux_device_open(struct linux_process *process, const char *name, int flags)
{
    static const char *const streams[] = {"stdin", "stdout", "stderr"};
    static const struct {
        const char *name;
        struct linux_file_type type;
    } devices[] = {
        {"null", {.mode = S_IFCHR, .read = read_nothing, .write = discard}},
        {"zero", {.mode = S_IFCHR, .read = read_zeros, .write = discard}},
        {"full", {.mode = S_IFCHR, .read = read_zeros, .write = refuse}},
        {"random", {.mode = S_IFCHR, .read = read_random, .write = discard}},
        {"urandom", {.mode = S_IFCHR, .read = read_random, .write = discard}},
    };
    for (size_t i = 0; i < sizeof devices / sizeof devices[0]; i++) {
        if (strcmp(name, devices[i].name) == 0) {
            return linux_file_new(process->kernel, &devices[i].type, sizeof(struct linux_file), flags);
        }
    }
    if (strcmp(name, strrchr(LINUX_REPORT_PATH, '/') + 1) == 0) {
        return linux_output_open(process->kernel, 0, LINUX_REPORT_STREAM);
    }
    for (int fd = 0; fd < 3; fd++) {
        if (strcmp(name, streams[fd]) == 0) {
            return linux_file_keep(linux_descriptor_file(process, fd));
        }
    }
    if (strchr(name, '[')) {
        struct linux_file *file = find_by_number(process, name, flags);
        for (const struct linux_process *other = process->kernel->processes; other && !file;
             other = other->next) {
            file = find_by_number(other, name, flags);
        }
        return linux_file_keep(file);
    }
    bool is_number = strlen(name) <= 5 && name[strspn(name, "0123456789")] == '\0';
    return is_number ? linux_file_keep(linux_descriptor_file(process, atoi(name))) : NULL;
}
