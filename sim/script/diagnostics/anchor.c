/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/anchor.h"

#include "core/base/hash.h"
#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/check/finding/anchor.h"
#include "sim/script/state.h"
#include "sim/script/syntax/tree.h"

#include <stdlib.h>

/* Hashes the line's tokens, which leaves out spaces and comments. Equal lines are told apart by their order. */
static uint64_t hash_of_line(const struct script_tree *tree, uint32_t line)
{
    uint64_t *hashes = sim_allocate((line + 1) * sizeof *hashes);
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        if (node->token.size > 0 && node->token_line <= line) {
            hashes[node->token_line] = base_hash_bytes(hashes[node->token_line], node->token);
        }
    }

    uint64_t equal_count = 0;
    for (uint32_t earlier = 1; earlier < line; earlier++) {
        equal_count += hashes[earlier] == hashes[line];
    }

    uint64_t hash = base_hash_u64(hashes[line], equal_count);
    free(hashes);
    return hash;
}

void script_anchor_finding(const struct script_sources *sources, struct check_finding *finding)
{
    /* A finding without a location is a Lua error, which begins with its place. */
    const char *place = finding->location ? finding->location : finding->detail;
    for (uint32_t slot = 0; place && slot < sources->count; slot++) {
        const struct script_source *source = &sources->items[slot];
        const char *rest = sim_after_prefix(place, source->path);
        if (!rest) {
            rest = sim_after_prefix(place, source->short_path);
        }
        if (!rest || rest[0] != ':' || !source->tree) {
            continue;
        }

        uint32_t line = (uint32_t)strtoul(rest + 1, NULL, 10);
        if (line > 0 && line <= source->text.size) {
            check_finding_anchor(finding, source->path, line, hash_of_line(source->tree, line));
            return;
        }
    }
}
