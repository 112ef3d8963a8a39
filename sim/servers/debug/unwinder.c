/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/unwinder.h"

#include "core/base/hash.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* Advances to the next file of the host whose start is mapped. */
static bool next_file(struct linux_kernel *kernel, int pid, struct linux_mapping_view *mapping,
                      struct linux_file_view *file)
{
    while (linux_inspect_mapping(kernel, pid, mapping->end, mapping)) {
        if (mapping->offset == 0 && linux_inspect_file(kernel, mapping->path, file) == 0 &&
            file->host_path[0] != '\0') {
            return true;
        }
    }
    return false;
}

static int open_with_symbols(const char *path, enum symbols_go go)
{
    int fd = go == SYMBOLS_GO_STRIPPED ? memfd_create("symbols", MFD_CLOEXEC) : -1;
    if (fd >= 0 && symbols_write_unstripped(path, fd) == 0) {
        return fd;
    }
    if (fd >= 0) {
        (void)close(fd);
    }
    return open(path, O_RDONLY | O_CLOEXEC);
}

void debug_unwinder_release(struct debug_unwinder *unwinder)
{
    symbols_unwinder_free(unwinder->symbols);
    *unwinder = (struct debug_unwinder){0};
}

void debug_unwinder_prepare(struct debug_unwinder *unwinder, struct linux_kernel *kernel,
                            const struct linux_thread_view *thread)
{
    struct linux_file_view file;
    uint64_t hash = 1;
    for (struct linux_mapping_view mapping = {0}; next_file(kernel, thread->pid, &mapping, &file);) {
        hash = base_hash_bytes(base_hash_u64(hash, mapping.start), base_bytes_of(file.host_path));
    }
    if (unwinder->symbols && hash == unwinder->files_hash) {
        return;
    }
    debug_unwinder_release(unwinder);
    unwinder->symbols = symbols_unwinder_new();
    unwinder->files_hash = hash;
    for (struct linux_mapping_view mapping = {0}; next_file(kernel, thread->pid, &mapping, &file);) {
        const char *name = basename(mapping.path);
        enum symbols_go go =
            strcmp(mapping.path, thread->program) == 0 ? symbols_go_kind(file.host_path) : SYMBOLS_NOT_GO;
        if (go != SYMBOLS_NOT_GO) {
            unwinder->runtime = DEBUG_RUNTIME_GO;
        } else if (strcmp(name, "libjvm.so") == 0) {
            unwinder->runtime = DEBUG_RUNTIME_JAVA;
        }
        symbols_unwinder_add(unwinder->symbols, name, open_with_symbols(file.host_path, go), mapping.start);
    }
}

struct walk {
    struct linux_kernel *kernel;
    int pid;
    debug_frame_visitor *visit;
    void *context;
};

static bool read_word(void *context, uint64_t address, uint64_t *word)
{
    const struct walk *walk = context;
    return linux_inspect_memory(walk->kernel, walk->pid, address, word, sizeof *word) == sizeof *word;
}

static bool pass_frame(void *context, const struct symbols_frame *frame)
{
    const struct walk *walk = context;
    return walk->visit(walk->context, frame);
}

void debug_unwinder_walk(const struct debug_unwinder *unwinder, struct linux_kernel *kernel,
                         const struct linux_thread_view *thread, debug_frame_visitor *visit, void *context)
{
    struct walk walk = {kernel, thread->pid, visit, context};
    struct linux_registers r = {0};
    (void)linux_inspect_registers(kernel, thread->tid, &r);
    symbols_unwind(unwinder->symbols,
                   &(struct symbols_thread){{r.rax, r.rdx, r.rcx, r.rbx, r.rsi, r.rdi, r.rbp, r.rsp, r.r8,
                                             r.r9, r.r10, r.r11, r.r12, r.r13, r.r14, r.r15, r.rip},
                                            &walk,
                                            read_word,
                                            pass_frame});
}
