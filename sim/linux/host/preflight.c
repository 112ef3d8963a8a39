/* Checks that turn an unusable host or program into a message before any run starts. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/host/tracee.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

bool linux_fail(struct linux_error *error, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    (void)vsnprintf(error->text, sizeof error->text, format, list);
    va_end(list);
    return false;
}

bool linux_check_host(struct linux_error *error)
{
    struct linux_arena arena = {0};
    if (!linux_arena_open(&arena, true, error)) {
        return false;
    }
    /* Any program serves: none of its instructions runs. */
    const char *const words[] = {"faultline", NULL};
    struct linux_launch launch = {.host_path = "/proc/self/exe",
                                  .arguments = words,
                                  .environment = words + 1};
    struct linux_context context;
    struct linux_tracee *tracee = linux_tracee_launch(&arena, &launch, &context, error);
    bool is_usable = tracee != NULL;
    if (tracee) {
        linux_tracee_free(tracee);
    }
    linux_arena_close(&arena);
    return is_usable;
}

static bool check_segment(int fd, const char *path, uint64_t size, uint64_t at, struct linux_error *error)
{
    Elf64_Phdr segment;
    if (pread(fd, &segment, sizeof segment, (off_t)at) != sizeof segment ||
        (segment.p_filesz > 0 && (segment.p_offset > size || segment.p_filesz > size - segment.p_offset))) {
        return linux_fail(error, "%s: the ELF file is truncated; download or build it again", path);
    }
    char loader[PATH_MAX] = {0};
    if (segment.p_type == PT_INTERP &&
        (pread(fd, loader, sizeof loader - 1, (off_t)segment.p_offset) <= 0 || access(loader, X_OK) != 0)) {
        return linux_fail(error,
                          "%s: its loader %s is missing; install it or use a build for this distribution",
                          path, loader);
    }
    return true;
}

static bool check_elf(int fd, const char *path, struct linux_error *error)
{
    struct stat status;
    Elf64_Ehdr header = {0};
    if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) {
        return linux_fail(error, "%s: not a regular file; name the server's executable", path);
    }
    if (read(fd, &header, sizeof header) != sizeof header || memcmp(header.e_ident, ELFMAG, SELFMAG) != 0) {
        return linux_fail(error, "%s: not an ELF program; %s", path,
                          memcmp(header.e_ident, "#!", 2) == 0
                              ? "name the executable that this script starts"
                              : "name the server's unpacked Linux executable");
    }
    if (header.e_ident[EI_CLASS] != ELFCLASS64 || header.e_machine != EM_X86_64) {
        return linux_fail(error, "%s: built for another architecture; use an x86-64 (amd64) build", path);
    }
    if ((header.e_type != ET_EXEC && header.e_type != ET_DYN) || header.e_entry == 0 || header.e_phnum == 0) {
        return linux_fail(error, "%s: a library or object file, not a program; name the server's executable",
                          path);
    }
    for (uint64_t i = 0; i < header.e_phnum; i++) {
        if (!check_segment(fd, path, (uint64_t)status.st_size, header.e_phoff + i * sizeof(Elf64_Phdr),
                           error)) {
            return false;
        }
    }
    return access(path, X_OK) == 0 ||
           linux_fail(error, "%s: not executable; run `chmod +x` on it, on a file system without noexec",
                      path);
}

bool linux_check_program(const char *host_path, struct linux_error *error)
{
    int fd = open(host_path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return linux_fail(error, "%s: %s; name the server's executable", host_path, strerror(errno));
    }
    bool is_usable = check_elf(fd, host_path, error);
    (void)close(fd);
    return is_usable;
}
