/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/symbols.h"

#include <elf.h>
#include <fcntl.h>
#include <stdbool.h>
#include <unistd.h>

enum { BATCH = 512 };

static bool read_at(int fd, uint64_t offset, void *bytes, size_t size)
{
    return pread(fd, bytes, size, (off_t)offset) == (ssize_t)size;
}

static bool read_section(int fd, const Elf64_Ehdr *header, uint64_t slot, Elf64_Shdr *section)
{
    return slot < header->e_shnum &&
           read_at(fd, header->e_shoff + slot * sizeof *section, section, sizeof *section);
}

static void search(int fd, const Elf64_Shdr *table, const Elf64_Shdr *strings, struct linux_symbol *symbol)
{
    Elf64_Sym entries[BATCH];
    for (uint64_t at = 0; at < table->sh_size; at += sizeof entries) {
        size_t size = table->sh_size - at < sizeof entries ? table->sh_size - at : sizeof entries;
        if (!read_at(fd, table->sh_offset + at, entries, size)) {
            return;
        }
        for (const Elf64_Sym *entry = entries; entry < entries + size / sizeof *entry; entry++) {
            if (ELF64_ST_TYPE(entry->st_info) == STT_FUNC &&
                symbol->address - entry->st_value < entry->st_size) {
                (void)read_at(fd, strings->sh_offset + entry->st_name, symbol->name, sizeof symbol->name - 1);
                return;
            }
        }
    }
}

struct linux_symbol linux_symbol_at(const char *host_path, uint64_t file_offset)
{
    struct linux_symbol symbol = {.address = file_offset};
    Elf64_Ehdr header = {0};
    Elf64_Shdr section;
    Elf64_Shdr strings;
    int fd = open(host_path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return symbol;
    }
    (void)read_at(fd, 0, &header, sizeof header);
    for (uint64_t i = 0; read_section(fd, &header, i, &section); i++) {
        if ((section.sh_flags & SHF_EXECINSTR) && file_offset - section.sh_offset < section.sh_size) {
            symbol.address = section.sh_addr + (file_offset - section.sh_offset);
        }
    }
    for (uint64_t i = 0; symbol.name[0] == '\0' && read_section(fd, &header, i, &section); i++) {
        if ((section.sh_type == SHT_SYMTAB || section.sh_type == SHT_DYNSYM) &&
            read_section(fd, &header, section.sh_link, &strings)) {
            search(fd, &section, &strings, &symbol);
        }
    }
    (void)close(fd);
    return symbol;
}
