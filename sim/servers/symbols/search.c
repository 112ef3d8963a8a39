/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/symbols.h"

#include "sim/base/memory.h"
#include "sim/base/nearest.h"
#include "sim/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SUGGESTION_COUNT_MAX = 3 };
/* The end of a name means one of the program's own functions rather than one of the standard library. */
enum { EXACT, OWN, ANY };

const char *symbols_first_host(const struct symbols_function *function)
{
    for (uint32_t i = 0; i < function->site_count; i++) {
        if (function->sites[i].host) {
            return function->sites[i].host;
        }
    }
    return NULL;
}

static bool ends_with_part(const char *full, const char *name)
{
    size_t size = strlen(full);
    const char *end = size > strlen(name) ? full + size - strlen(name) : NULL;
    return end && strcmp(end, name) == 0 && strchr("/.: ", end[-1]);
}

static const char *last_part(const char *name)
{
    const char *part = name + strlen(name);
    while (part > name && !strchr("/.:", part[-1])) {
        part--;
    }
    return part;
}

/* Lists the first few functions whose names end with `ending`. Returns how many there are. */
static uint32_t list_matches(const struct symbols *symbols, const char *ending, char *out, size_t size)
{
    uint32_t count = 0;
    for (int is_own = 1; is_own >= 0; is_own--) {
        for (const struct symbols_function *at = symbols->functions; at < symbols->functions + symbols->count;
             at++) {
            if (at->is_own == is_own && (strcmp(at->name, ending) == 0 || ends_with_part(at->name, ending)) &&
                count++ < SUGGESTION_COUNT_MAX) {
                sim_text_append(out, size, "%s%.150s", count > 1 ? ", " : "", at->name);
            }
        }
    }
    return count;
}

static void suggest(const struct symbols *symbols, const char *name, char *error, size_t size)
{
    char list[512] = "";
    const char **parts = sim_allocate((symbols->count + 1) * sizeof parts[0]);
    for (uint32_t i = 0; i < symbols->count; i++) {
        parts[i] = last_part(symbols->functions[i].name);
    }
    const char *part = last_part(name);
    if (list_matches(symbols, part, list, sizeof list) == 0 &&
        (part = sim_nearest(part, parts, symbols->count))) {
        (void)list_matches(symbols, part, list, sizeof list);
    }
    free(parts);
    (void)snprintf(error, size, "found no function '%.150s'%s%s%s", name, list[0] ? "; did you mean " : ".",
                   list, list[0] ? "?" : "");
}

const struct symbols_function *symbols_find(const struct symbols *symbols, const char *name, char *error,
                                            size_t size)
{
    const struct symbols_function *found = NULL;
    uint32_t count = 0;
    for (int round = EXACT; round <= ANY && count == 0; round++) {
        for (const struct symbols_function *at = symbols->functions; at < symbols->functions + symbols->count;
             at++) {
            if (round == EXACT ? strcmp(at->name, name) == 0
                               : (at->is_own || round == ANY) && ends_with_part(at->name, name)) {
                found = at;
                count++;
            }
        }
    }
    char list[512] = "";
    if (symbols->hides_inlining) {
        (void)snprintf(error, size,
                       "cannot read which functions this Go program has inlined, so calls of '%.150s' could "
                       "pass unseen. Faultline reads the tables of Go 1.18 to 1.27.",
                       name);
    } else if (!found) {
        suggest(symbols, name, error, size);
    } else if (count > 1) {
        (void)list_matches(symbols, name, list, sizeof list);
        (void)snprintf(error, size, "found %u functions for '%.150s', expected one: %s%s.", count, name, list,
                       count > SUGGESTION_COUNT_MAX ? " and others" : "");
    } else if (symbols_first_host(found)) {
        (void)snprintf(error, size,
                       "'%.150s' is inlined, so it has no single entry; name a caller, such as %.200s.", name,
                       symbols_first_host(found));
    } else {
        return found;
    }
    return NULL;
}
