/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/library/current_step.h"

#include <stddef.h>

static struct guest_within current;
static bool is_inside;
static uint64_t serial;
static guest_within_broke on_broken;

void guest_within_enter(const struct guest_within *inside)
{
    serial++;
    current = *inside;
    is_inside = true;
}

void guest_within_leave(void)
{
    is_inside = false;
}

bool guest_within_suspend(void)
{
    bool was_inside = is_inside;
    is_inside = false;
    return was_inside;
}

void guest_within_resume(bool was_inside)
{
    is_inside = was_inside;
}

uint64_t guest_within_serial(void)
{
    return serial;
}

const struct guest_within *guest_within(void)
{
    return is_inside ? &current : NULL;
}

void guest_within_on_broken(guest_within_broke broke)
{
    on_broken = broke;
}

void guest_within_broken(const char *what)
{
    is_inside = false;
    if (on_broken) {
        on_broken(what);
    }
}
