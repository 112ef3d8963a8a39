/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/elf_file.h"

#include "sim/servers/linux/host/addresses.h"
#include "sim/servers/linux/host/tracee.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#define TRUNCATED "%s: the ELF file is truncated; download or build it again"
#define DAMAGED "%s: the ELF file has an invalid segment; download or build it again"

static bool add_loadable(struct linux_elf *elf, const Elf64_Phdr *segment)
{
    uint64_t start = segment->p_vaddr & PAGE_MASK;
    if (segment->p_vaddr >= LINUX_ADDRESS_END || segment->p_memsz >= LINUX_ADDRESS_END - segment->p_vaddr ||
        segment->p_filesz > segment->p_memsz ||
        (segment->p_filesz > 0 && (segment->p_vaddr - segment->p_offset) % PAGE_SIZE != 0)) {
        return false;
    }
    uint64_t end = (segment->p_vaddr + segment->p_memsz + PAGE_SIZE - 1) & PAGE_MASK;
    elf->start = start < elf->start ? start : elf->start;
    elf->end = end > elf->end ? end : elf->end;
    bool is_alignment = (segment->p_align & (segment->p_align - 1)) == 0 && segment->p_align <= INT32_MAX;
    elf->alignment = is_alignment && segment->p_align > elf->alignment ? segment->p_align : elf->alignment;
    return true;
}

static bool read_segments(struct linux_elf *elf, int fd, uint64_t size, const char *name,
                          struct linux_error *error)
{
    size_t table_size = elf->header.e_phnum * sizeof(Elf64_Phdr);
    if (table_size > sizeof elf->segments || elf->header.e_phentsize != sizeof(Elf64_Phdr)) {
        return linux_fail(error, DAMAGED, name);
    }
    if (pread(fd, elf->segments, table_size, (off_t)elf->header.e_phoff) != (ssize_t)table_size) {
        return linux_fail(error, TRUNCATED, name);
    }
    for (const Elf64_Phdr *segment = elf->segments; segment < elf->segments + elf->header.e_phnum;
         segment++) {
        if (segment->p_filesz > 0 &&
            (segment->p_offset > size || segment->p_filesz > size - segment->p_offset)) {
            return linux_fail(error, TRUNCATED, name);
        }
        if ((segment->p_type == PT_LOAD && !add_loadable(elf, segment)) ||
            (segment->p_type == PT_INTERP &&
             (segment->p_filesz >= sizeof elf->interpreter ||
              pread(fd, elf->interpreter, segment->p_filesz, (off_t)segment->p_offset) <= 0))) {
            return linux_fail(error, DAMAGED, name);
        }
    }
    return elf->start < elf->end || linux_fail(error, DAMAGED, name);
}

static bool read_headers(struct linux_elf *elf, int fd, const char *name, bool needs_entry,
                         struct linux_error *error)
{
    struct stat status;
    const Elf64_Ehdr *header = &elf->header;
    if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) {
        return linux_fail(error, "%s: not a regular file; name the server's executable", name);
    }
    if (read(fd, &elf->header, sizeof *header) != sizeof *header ||
        memcmp(header->e_ident, ELFMAG, SELFMAG) != 0) {
        return linux_fail(error, "%s: not an ELF program; %s", name,
                          memcmp(header->e_ident, "#!", 2) == 0
                              ? "name the executable that this script starts"
                              : "name the server's unpacked Linux executable");
    }
    if (header->e_ident[EI_CLASS] != ELFCLASS64 || header->e_machine != EM_X86_64) {
        return linux_fail(error, "%s: built for another architecture; use an x86-64 (amd64) build", name);
    }
    if ((header->e_type != ET_EXEC && header->e_type != ET_DYN) || (needs_entry && header->e_entry == 0) ||
        header->e_phnum == 0) {
        return linux_fail(error, "%s: a library or object file, not a program; name the server's executable",
                          name);
    }
    return read_segments(elf, fd, (uint64_t)status.st_size, name, error);
}

static bool read_file(struct linux_elf *elf, const char *host_path, const char *name, bool needs_entry,
                      struct linux_error *error)
{
    *elf = (struct linux_elf){.start = UINT64_MAX, .alignment = PAGE_SIZE};
    int fd = open(host_path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return linux_fail(error, "%s: %s; name the server's executable", name, strerror(errno));
    }
    bool is_usable = read_headers(elf, fd, name, needs_entry, error);
    (void)close(fd);
    return is_usable;
}

bool linux_elf_read(struct linux_elf *elf, const char *host_path, const char *name, struct linux_error *error)
{
    return read_file(elf, host_path, name, true, error);
}

bool linux_elf_read_code(struct linux_elf *elf, const char *host_path)
{
    struct linux_error ignored;
    return read_file(elf, host_path, host_path, false, &ignored);
}
