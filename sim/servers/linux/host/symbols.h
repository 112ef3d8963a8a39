/* Function names from the symbol tables of an ELF file on the host. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_SYMBOLS_H
#define SIM_SERVERS_LINUX_HOST_SYMBOLS_H

#include <stdint.h>

enum { LINUX_SYMBOL_BYTES = 96 };

struct linux_symbol {
    char name[LINUX_SYMBOL_BYTES]; /* "" if there is none. */
    uint64_t address;              /* Of the byte that was asked for, as addr2line expects it. */
};

struct linux_symbol linux_symbol_at(const char *host_path, uint64_t file_offset);

#endif
