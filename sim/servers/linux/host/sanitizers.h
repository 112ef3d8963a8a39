/* Recognises programs that were built with a sanitizer, by the names in their dynamic symbol table. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_SANITIZERS_H
#define SIM_SERVERS_LINUX_HOST_SANITIZERS_H

#include "sim/servers/linux/host/elf_file.h"

struct linux_sanitizers {
    bool checks_threads; /* ThreadSanitizer, which accepts mappings only at certain addresses. */
    bool checks_leaks;   /* LeakSanitizer, alone or within AddressSanitizer. It needs ptrace. */
};

struct linux_sanitizers linux_sanitizers_of(const struct linux_elf *elf, const char *host_path);

#endif
