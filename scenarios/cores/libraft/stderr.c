/* Variables of the C library, for the archive alone. SPDX-License-Identifier: Apache-2.0
 *
 * Debian's libraft.a is compiled for executables and addresses these variables directly, which a shared
 * object cannot do. Hidden definitions satisfy the linker; they start as copies of the real ones. */
#define _GNU_SOURCE
#include <dlfcn.h>

__attribute__((visibility("hidden"))) void *stderr;
__attribute__((visibility("hidden"))) const char *__progname = "libraft";

__attribute__((constructor)) static void find_stderr(void)
{
    stderr = *(void **)dlsym(RTLD_DEFAULT, "stderr");
}
