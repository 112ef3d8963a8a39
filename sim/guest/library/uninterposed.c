/* In place of interpose.c in a build with sanitizers: a core's calls into the C library are the
 * process's own. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/guest/library/interpose.h"

bool guest_interposes(void)
{
    return false;
}
