/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* dladdr */
#include "sim/world/guest/library/source_location.h"

#include <dlfcn.h>
#include <elf.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

static const char *file_of(const Dl_info *object)
{
    const char *slash = strrchr(object->dli_fname, '/');
    return slash ? slash + 1 : object->dli_fname;
}

static bool is_runtime(const Dl_info *object)
{
    Dl_info own = {0};
    (void)dladdr((const void *)(uintptr_t)guest_place, &own);
    return object->dli_fbase == own.dli_fbase || strncmp(file_of(object), "libc.", 5) == 0 ||
           strncmp(file_of(object), "libmimalloc", 11) == 0;
}

void guest_place(const void *address, char *out, size_t size)
{
    Dl_info from = {0};
    if (dladdr(address, &from) == 0 || !from.dli_fname) {
        (void)snprintf(out, size, "an invalid code address");
        return;
    }
    const char *file = file_of(&from);
    if (is_runtime(&from)) {
        (void)snprintf(out, size, "malloc, free, memcpy or a similar function");
    } else if (from.dli_sname) {
        (void)snprintf(out, size, "%.100s in %.100s", from.dli_sname, file);
    } else {
        (void)snprintf(out, size, "%.100s+0x%zx", file,
                       (size_t)((const char *)address - (const char *)from.dli_fbase));
    }
}

static bool read_at(FILE *file, uint64_t offset, void *out, size_t size)
{
    return fseek(file, (long)offset, SEEK_SET) == 0 && fread(out, size, 1, file) == 1;
}

/* Leaves the file at the name of the function that contains the offset. The installed library cannot use sim/servers/symbols,
 * which needs elfutils. */
static bool seek_function_name(FILE *file, uint64_t offset)
{
    Elf64_Ehdr header;
    Elf64_Shdr table = {0};
    Elf64_Shdr names;
    if (!read_at(file, 0, &header, sizeof header)) {
        return false;
    }
    for (uint32_t slot = 0; table.sh_type != SHT_SYMTAB; slot++) {
        if (slot == header.e_shnum ||
            !read_at(file, header.e_shoff + slot * sizeof table, &table, sizeof table)) {
            return false;
        }
    }
    if (!read_at(file, header.e_shoff + table.sh_link * sizeof names, &names, sizeof names)) {
        return false;
    }

    Elf64_Sym symbol;
    for (uint64_t at = 0; at < table.sh_size && read_at(file, table.sh_offset + at, &symbol, sizeof symbol);
         at += sizeof symbol) {
        if (ELF64_ST_TYPE(symbol.st_info) == STT_FUNC && offset - symbol.st_value < symbol.st_size) {
            return fseek(file, (long)(names.sh_offset + symbol.st_name), SEEK_SET) == 0;
        }
    }
    return false;
}

void guest_function_note(const void *address, char *out, size_t size)
{
    Dl_info from = {0};
    out[0] = '\0';
    if (dladdr(address, &from) == 0 || !from.dli_fname || from.dli_sname || is_runtime(&from)) {
        return;
    }
    FILE *file = fopen(from.dli_fname, "rb");
    if (!file) {
        return;
    }

    char name[160];
    uint64_t offset = (uint64_t)((const char *)address - (const char *)from.dli_fbase);
    if (seek_function_name(file, offset) && fgets(name, sizeof name, file)) {
        (void)snprintf(out, size, "; note: that is in the function %s", name);
    }
    (void)fclose(file);
}
