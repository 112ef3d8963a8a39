/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/bugs.h"

#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

struct script_listed_bug *script_bugs_add(struct script_bugs *bugs, const char *id, const char *title,
                                          const char *fix, const char *link)
{
    bugs->items = sim_resize(bugs->items, (bugs->count + 1) * sizeof *bugs->items);
    struct script_listed_bug *bug = &bugs->items[bugs->count++];
    *bug = (struct script_listed_bug){.id = sim_copy_text(id),
                                      .title = sim_copy_text(title),
                                      .fix = sim_copy_text(fix),
                                      .link = sim_copy_text(link)};
    return bug;
}

void script_bug_add_claim(struct script_listed_bug *bug, const char *claim)
{
    bug->claims = sim_resize(bug->claims, (bug->claim_count + 1) * sizeof *bug->claims);
    bug->claims[bug->claim_count++] = sim_copy_text(claim);
}

const struct script_listed_bug *script_bugs_next(const struct script_bugs *bugs, const char *claim,
                                                 size_t *slot)
{
    while (bugs && *slot < bugs->count) {
        const struct script_listed_bug *bug = &bugs->items[(*slot)++];
        for (size_t i = 0; i < bug->claim_count; i++) {
            if (strcmp(bug->claims[i], claim) == 0) {
                return bug;
            }
        }
    }
    return NULL;
}

void script_bugs_release(struct script_bugs *bugs)
{
    for (size_t i = 0; i < bugs->count; i++) {
        struct script_listed_bug *bug = &bugs->items[i];
        for (size_t j = 0; j < bug->claim_count; j++) {
            free(bug->claims[j]);
        }
        free(bug->claims);
        free(bug->id);
        free(bug->title);
        free(bug->fix);
        free(bug->link);
    }
    free(bugs->items);
    *bugs = (struct script_bugs){0};
}
