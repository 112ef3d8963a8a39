/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/levels.h"

#include <stddef.h>

static const struct check_level levels[] = {
    {"read-uncommitted", CHECK_SHAPE_G0, CHECK_ORDER_NONE, false, false, false, NULL},
    {"read-committed", CHECK_SHAPE_G1C, CHECK_ORDER_NONE, false, false, false, NULL},
    {"cursor-stability", CHECK_SHAPE_G1C, CHECK_ORDER_NONE, false, false, true, NULL},
    {"monotonic-atomic-view", CHECK_SHAPE_G1C, CHECK_ORDER_NONE, true, false, false, NULL},
    {"read-atomic", CHECK_SHAPE_G1C, CHECK_ORDER_NONE, true, true, false, NULL},
    {"update-atomic", CHECK_SHAPE_G1C, CHECK_ORDER_NONE, true, true, true, NULL},
    {"consistent-view", CHECK_SHAPE_SINGLE, CHECK_ORDER_NONE, true, true, true, NULL},
    {"parallel-snapshot-isolation", CHECK_SHAPE_SINGLE, CHECK_ORDER_NONE, true, true, true, NULL},
    {"snapshot-isolation", CHECK_SHAPE_NONADJACENT, CHECK_ORDER_NONE, true, true, true, NULL},
    {"repeatable-read", CHECK_SHAPE_ANY, CHECK_ORDER_NONE, true, true, true, NULL},
    {"serializable", CHECK_SHAPE_ANY, CHECK_ORDER_NONE, true, true, true, NULL},
    {"strong-session-read-uncommitted", CHECK_SHAPE_G0, CHECK_ORDER_PROCESS, false, false, false, NULL},
    {"strong-session-read-committed", CHECK_SHAPE_G1C, CHECK_ORDER_PROCESS, false, false, false, NULL},
    {"strong-session-snapshot-isolation", CHECK_SHAPE_NONADJACENT, CHECK_ORDER_PROCESS, true, true, true,
     NULL},
    {"strong-session-serializable", CHECK_SHAPE_ANY, CHECK_ORDER_PROCESS, true, true, true, NULL},
    {"strong-read-uncommitted", CHECK_SHAPE_G0, CHECK_ORDER_REALTIME, false, false, false, NULL},
    {"strong-read-committed", CHECK_SHAPE_G1C, CHECK_ORDER_REALTIME, false, false, false, NULL},
    {"strong-snapshot-isolation", CHECK_SHAPE_NONADJACENT, CHECK_ORDER_REALTIME, true, true, true, NULL},
    {"strict-serializable", CHECK_SHAPE_ANY, CHECK_ORDER_REALTIME, true, true, true, NULL},
    {"monotonic-view", CHECK_SHAPE_G1C, CHECK_ORDER_NONE, true, false, false, "monotonic-atomic-view"},
    {"monotonic-snapshot-read", CHECK_SHAPE_G1C, CHECK_ORDER_NONE, false, false, false, "read-committed"},
    {"causal-cerone", CHECK_SHAPE_G1C, CHECK_ORDER_NONE, true, true, false, "read-atomic"},
    {"prefix", CHECK_SHAPE_G1C, CHECK_ORDER_NONE, true, true, false, "read-atomic"},
    {"forward-consistent-view", CHECK_SHAPE_SINGLE, CHECK_ORDER_NONE, true, true, true, "consistent-view"},
    {"update-serializable", CHECK_SHAPE_SINGLE, CHECK_ORDER_NONE, true, true, true, "consistent-view"},
};

static const char *const aliases[][2] = {
    {"strong-serializable", "strict-serializable"},
    {"linearizable", "strict-serializable"},
    {"conflict-serializable", "serializable"},
    {"view-serializable", "serializable"}, /* Lists record the order of writes, so these are the same. */
    {"1sr", "serializable"},
    {"session-serializable", "strong-session-serializable"},
    {"rola", "update-atomic"},
    {"strong-session-pl-1", "strong-session-read-uncommitted"},
    {"strong-session-pl-2", "strong-session-read-committed"},
    {"strong-pl-1", "strong-read-uncommitted"},
    {"strong-pl-2", "strong-read-committed"},
    {"pl-1", "read-uncommitted"},
    {"pl-2", "read-committed"},
    {"pl-cs", "cursor-stability"},
    {"pl-2l", "monotonic-view"},
    {"pl-msr", "monotonic-snapshot-read"},
    {"pl-2+", "consistent-view"},
    {"pl-fcv", "forward-consistent-view"},
    {"pl-si", "snapshot-isolation"},
    {"pl-2.99", "repeatable-read"},
    {"pl-3u", "update-serializable"},
    {"pl-3", "serializable"},
    {"pl-ss", "strict-serializable"},
};

static bool is_named(const char *given, const char *name)
{
    for (; *given != '\0'; given++, name++) {
        int c = *given == ' ' || *given == '_' ? '-' : *given;
        if ((c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c) != *name) {
            return false;
        }
    }
    return *name == '\0';
}

const struct check_level *check_level_at(uint32_t slot)
{
    return slot < sizeof levels / sizeof levels[0] ? &levels[slot] : NULL;
}

const struct check_level *check_level_find(const char *name)
{
    name += name[0] == ':';
    for (size_t i = 0; i < sizeof aliases / sizeof aliases[0]; i++) {
        name = is_named(name, aliases[i][0]) ? aliases[i][1] : name;
    }
    for (uint32_t i = 0; check_level_at(i); i++) {
        if (is_named(name, levels[i].name)) {
            return &levels[i];
        }
    }
    return NULL;
}
