/* The headers of an ELF program on the host, checked so that it can be loaded. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_ELF_FILE_H
#define SIM_SERVERS_LINUX_HOST_ELF_FILE_H

#include "sim/servers/linux/linux.h"

#include <elf.h>
#include <limits.h>

enum { LINUX_SEGMENT_COUNT_MAX = 64 };

struct linux_elf {
    Elf64_Ehdr header;
    Elf64_Phdr segments[LINUX_SEGMENT_COUNT_MAX];
    uint64_t start; /* Of the pages of all loadable segments, before relocation. */
    uint64_t end;
    uint64_t alignment;
    char interpreter[PATH_MAX]; /* "" for a static program. */
};

/* Errors call the file `name`. */
bool linux_elf_read(struct linux_elf *elf, const char *host_path, const char *name,
                    struct linux_error *error);
/* Also accepts a library, which has no entry point. */
bool linux_elf_read_code(struct linux_elf *elf, const char *host_path);

#endif
