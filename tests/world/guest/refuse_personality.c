/* A preloaded library that refuses personality(), as Docker's default seccomp profile does. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <errno.h>
#include <sys/personality.h>

int personality(unsigned long persona)
{
    (void)persona;
    errno = EPERM;
    return -1;
}
