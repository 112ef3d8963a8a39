/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/sanitizers.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

struct extent {
    uint64_t offset;
    uint64_t size;
};

static uint64_t offset_of(const struct linux_elf *elf, uint64_t address)
{
    for (const Elf64_Phdr *segment = elf->segments; segment < elf->segments + elf->header.e_phnum;
         segment++) {
        if (segment->p_type == PT_LOAD && address - segment->p_vaddr < segment->p_filesz) {
            return segment->p_offset + (address - segment->p_vaddr);
        }
    }
    return 0;
}

/* The dynamic string table, which is empty in a static program. */
static struct extent find_names(const struct linux_elf *elf, int fd)
{
    enum { ENTRY_COUNT_MAX = 256 };
    struct extent names = {0};
    Elf64_Dyn entries[ENTRY_COUNT_MAX] = {0};
    for (const Elf64_Phdr *segment = elf->segments; segment < elf->segments + elf->header.e_phnum;
         segment++) {
        if (segment->p_type == PT_DYNAMIC &&
            pread(fd, entries, sizeof entries, (off_t)segment->p_offset) < 0) {
            return names;
        }
    }

    for (const Elf64_Dyn *entry = entries; entry < entries + ENTRY_COUNT_MAX && entry->d_tag != DT_NULL;
         entry++) {
        if (entry->d_tag == DT_STRTAB) {
            names.offset = offset_of(elf, entry->d_un.d_ptr);
        } else if (entry->d_tag == DT_STRSZ) {
            names.size = entry->d_un.d_val;
        }
    }
    return names;
}

static bool has_text(const char *bytes, size_t size, const char *text)
{
    return memmem(bytes, size, text, strlen(text)) != NULL;
}

struct linux_sanitizers linux_sanitizers_of(const struct linux_elf *elf, const char *host_path)
{
    enum { CHUNK_BYTES = 16384, OVERLAP_BYTES = 16 };
    struct linux_sanitizers found = {0};
    int fd = elf->interpreter[0] != '\0' ? open(host_path, O_RDONLY | O_CLOEXEC) : -1;
    if (fd < 0) {
        return found;
    }

    struct extent names = find_names(elf, fd);
    for (uint64_t at = 0; at < names.size; at += CHUNK_BYTES - OVERLAP_BYTES) {
        char chunk[CHUNK_BYTES];
        size_t wanted = names.size - at < sizeof chunk ? names.size - at : sizeof chunk;
        ssize_t size = pread(fd, chunk, wanted, (off_t)(names.offset + at));
        if (size <= 0) {
            break;
        }
        found.checks_threads |= has_text(chunk, (size_t)size, "__tsan_init");
        found.checks_leaks |= has_text(chunk, (size_t)size, "__asan_init") ||
                              has_text(chunk, (size_t)size, "__lsan_init") ||
                              has_text(chunk, (size_t)size, "liblsan.so");
    }
    (void)close(fd);
    return found;
}
