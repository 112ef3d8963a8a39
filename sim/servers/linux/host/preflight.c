/* Checks that turn an unusable host or program into a message before any run starts. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/tracee.h"

#include "sim/servers/linux/host/elf_file.h"

#include <stdarg.h>
#include <stdio.h>
#include <unistd.h>

bool linux_fail(struct linux_error *error, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    (void)vsnprintf(error->text, sizeof error->text, format, list);
    va_end(list);
    return false;
}

bool linux_check_architecture(struct linux_error *error)
{
    (void)error;
    return true;
}

bool linux_check_host(struct linux_error *error)
{
    struct linux_arena arena = {0};
    if (!linux_arena_open(&arena, true, error)) {
        return false;
    }
    struct linux_context context;
    struct linux_tracee *tracee =
        linux_tracee_launch(&arena, (const char *[]){"faultline", NULL}, &context, error);
    bool is_usable = tracee != NULL;
    if (tracee) {
        linux_tracee_free(tracee);
    }
    linux_arena_close(&arena);
    return is_usable;
}

bool linux_check_program(const char *host_path, struct linux_error *error)
{
    struct linux_elf elf;
    return linux_elf_read(&elf, host_path, host_path, error) &&
           (access(host_path, X_OK) == 0 ||
            linux_fail(error, "%s: not executable; run `chmod +x` on it, on a file system without noexec",
                       host_path));
}
