/* Names the code that makes a system call: the innermost functions outside the language's own library. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/machines.h"

#include "core/base/hash.h"
#include "sim/servers/debug/unwinder.h"

#include <inttypes.h>
#include <stdlib.h>

enum { NAME_COUNT = 3, FRAME_COUNT_MAX = 40, PROGRAM_COUNT = 8 };

struct names {
    char text[SERVER_LINE_MAX];
    uint32_t count;
    uint32_t frame_count;
};

static bool starts_with_any(const char *text, const char *const *prefixes)
{
    for (; text && *prefixes; prefixes++) {
        if (strncmp(text, *prefixes, strlen(*prefixes)) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_library(const struct symbols_frame *frame)
{
    static const char *const modules[] = {"libc.so", "libc.musl", "ld-musl", "libpthread", "libstdc++", NULL};
    static const char *const functions[] = {"runtime.", "runtime/", "syscall.", "internal/",         "os.",
                                            "io.",      "io/",      "bufio.",   "golang.org/x/sys/", "std::",
                                            "<std::",   "_start",   NULL};
    return !frame->module || starts_with_any(frame->module, modules) ||
           starts_with_any(frame->function, functions);
}

static bool add_name(void *context, const struct symbols_frame *frame)
{
    struct names *names = context;
    if (!is_library(frame)) {
        size_t used = strlen(names->text);
        const char *separator = names->count++ > 0 ? " < " : "";
        if (frame->function) {
            const char *slash = strrchr(frame->function, '/'); /* Ends the path of a Go package. */
            (void)snprintf(names->text + used, sizeof names->text - used, "%s%.64s", separator,
                           slash ? slash + 1 : frame->function);
        } else {
            (void)snprintf(names->text + used, sizeof names->text - used, "%s%.40s+%#" PRIx64, separator,
                           frame->module, frame->offset);
        }
    }
    return names->count < NAME_COUNT && ++names->frame_count < FRAME_COUNT_MAX;
}

/* Symbols take far longer to load than a run takes, so they stay for the life of the worker. */
static struct debug_unwinder *unwinder_for(const char *program)
{
    static struct debug_unwinder unwinders[PROGRAM_COUNT];
    static uint64_t programs[PROGRAM_COUNT];
    uint64_t hash = base_hash_bytes(0, base_bytes_of(program));
    size_t slot = 0;
    while (slot + 1 < PROGRAM_COUNT && unwinders[slot].symbols && programs[slot] != hash) {
        slot++;
    }
    programs[slot] = hash;
    return &unwinders[slot];
}

void debug_name_caller(struct sim_machine *machine, int tid, char *text, size_t size)
{
    struct linux_kernel *kernel = server_node_of(machine)->kernel;
    struct linux_thread_view *threads = NULL;
    uint32_t count = linux_inspect_threads(kernel, &threads);
    struct names names = {0};
    for (uint32_t i = 0; i < count; i++) {
        if (threads[i].tid == tid) {
            struct debug_unwinder *unwinder = unwinder_for(threads[i].program);
            debug_unwinder_prepare(unwinder, kernel, &threads[i]);
            debug_unwinder_walk(unwinder, kernel, &threads[i], add_name, &names);
        }
    }
    free(threads);
    (void)server_printable(base_bytes_of(names.text), text, size);
}
