/* Replaces interpose.c in sanitizer builds, where a core calls the C library directly. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/library/interpose.h"

bool guest_interposes(void)
{
    return false;
}
