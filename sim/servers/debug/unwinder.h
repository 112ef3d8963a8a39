/* Walks the stack of a simulated thread from outside. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_UNWINDER_H
#define SIM_SERVERS_DEBUG_UNWINDER_H

#include "sim/servers/linux/inspect.h"
#include "sim/servers/symbols/debugging.h"

enum debug_runtime { DEBUG_RUNTIME_NONE, DEBUG_RUNTIME_GO, DEBUG_RUNTIME_JAVA };

/* Keeps the symbols of the last process, for others that map the same files. Zeros are a valid state. */
struct debug_unwinder {
    struct symbols_unwinder *symbols;
    uint64_t files_hash;
    enum debug_runtime runtime;
};

/* Gets the frames from the innermost outwards. Returning false ends the walk. */
typedef bool debug_frame_visitor(void *context, const struct symbols_frame *frame);

/* Loads the symbols of the thread's process. */
void debug_unwinder_prepare(struct debug_unwinder *unwinder, struct linux_kernel *kernel,
                            const struct linux_thread_view *thread);
void debug_unwinder_walk(const struct debug_unwinder *unwinder, struct linux_kernel *kernel,
                         const struct linux_thread_view *thread, debug_frame_visitor *visit, void *context);
void debug_unwinder_release(struct debug_unwinder *unwinder);

#endif
