/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/tallies.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static const char *const names[CHECK_TALLY_KIND_COUNT] = {
#define TALLY(id, name) name,
#include "sim/check/tallies.def"
};

struct check_tally_name check_tally_name(enum check_tally_kind kind, const char *subject)
{
    struct check_tally_name name;
    assert(kind < CHECK_TALLY_KIND_COUNT);
    (void)snprintf(name.text, sizeof name.text, "%s%.290s", names[kind], subject);
    return name;
}

void check_tally_add(struct check *check, enum check_tally_kind kind, const char *subject, uint64_t count)
{
    check_tally(check, check_tally_name(kind, subject).text, count);
}

const char *check_tally_subject(const char *name, enum check_tally_kind kind)
{
    assert(kind < CHECK_TALLY_KIND_COUNT);
    size_t size = strlen(names[kind]);
    return strncmp(name, names[kind], size) == 0 ? name + size : NULL;
}
