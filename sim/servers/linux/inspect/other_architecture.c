/* Replaces this folder on hosts other than x86-64 Linux, where no kernel is ever created. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/inspect.h"

#include <stdlib.h>

#pragma GCC diagnostic ignored "-Wunused-parameter"
/* NOLINTBEGIN(misc-unused-parameters) */
#define UNREACHABLE(declaration)                                                                             \
    declaration                                                                                              \
    {                                                                                                        \
        abort();                                                                                             \
    }

UNREACHABLE(uint32_t linux_inspect_threads(struct linux_kernel *kernel, struct linux_thread_view **threads))
UNREACHABLE(uint64_t linux_inspect_descriptor_count(const struct linux_kernel *kernel))
UNREACHABLE(bool linux_inspect_registers(struct linux_kernel *kernel, int tid,
                                         struct linux_registers *registers))
UNREACHABLE(size_t linux_inspect_memory(struct linux_kernel *kernel, int pid, uint64_t address, void *bytes,
                                        size_t size))
UNREACHABLE(bool linux_inspect_is_code(struct linux_kernel *kernel, int pid, uint64_t address))
UNREACHABLE(bool linux_inspect_mapping(struct linux_kernel *kernel, int pid, uint64_t address,
                                       struct linux_mapping_view *mapping))
UNREACHABLE(size_t linux_inspect_auxv(struct linux_kernel *kernel, int pid,
                                      uint8_t bytes[LINUX_AUXV_BYTES_MAX]))
UNREACHABLE(int linux_inspect_write_core(struct linux_kernel *kernel, int tid, int fd))
UNREACHABLE(int linux_inspect_file(struct linux_kernel *kernel, const char *path,
                                   struct linux_file_view *file))
UNREACHABLE(int linux_inspect_read(struct linux_kernel *kernel, const char *path, uint64_t offset,
                                   void *bytes, size_t *size))
UNREACHABLE(int linux_inspect_list(struct linux_kernel *kernel, const char *path,
                                   void (*visit)(void *context, const char *name), void *context))
UNREACHABLE(const char *linux_inspect_root(const struct linux_kernel *kernel))
UNREACHABLE(void linux_capture(void (*sent)(uint64_t time_ns, struct base_bytes packet)))
UNREACHABLE(void linux_trace(const struct linux_tracer *tracer))
UNREACHABLE(int linux_checkpoint_nest(void))
UNREACHABLE(void linux_discard_trace(void))
UNREACHABLE(void linux_discard_maybe_release(struct linux_kernel *kernel))
UNREACHABLE(void linux_discard_open(struct linux_kernel *kernel))
UNREACHABLE(bool linux_discard_dump(struct linux_kernel *kernel, const struct linux_dump *dump))
/* NOLINTEND(misc-unused-parameters) */
