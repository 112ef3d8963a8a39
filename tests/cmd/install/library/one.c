/* SPDX-License-Identifier: Apache-2.0 */
/* A cluster of one on the installed library, in C and in C++: it elects itself and commits. */
#include "core/library.h"

#include <stdio.h>
#include <stdlib.h>

static void *resize(void *context, void *block, size_t size_old, size_t size_new)
{
    (void)context, (void)size_old;
    void *moved = size_new > 0 ? realloc(block, size_new) : NULL;
    if (size_new == 0) {
        free(block);
    } else if (!moved) {
        abort();
    }
    return moved;
}

static uint64_t no_chance(void *context)
{
    (void)context;
    return 0;
}

int main(void)
{
    struct base_allocator memory = {resize, NULL};
    struct raft_config config;
    memset(&config, 0, sizeof config);
    config.id = 1;
    config.election_ticks = 10;
    config.heartbeat_ticks = 1;
    config.inflight_count_max = 8;
    config.random = no_chance;
    struct raft *raft = NULL;
    const raft_id peers[] = {1};
    const struct base_bytes contexts[] = {{NULL, 0}};
    if (raft_new(&config, &memory, &raft) != RAFT_OK ||
        raft_bootstrap(raft, peers, contexts, NULL, 1) != RAFT_OK || raft_start(raft, 0) != RAFT_OK) {
        return 1;
    }
    for (int round = 0; round < 40; round++) {
        raft_tick(raft, 1);
        if (round == 30 && raft_propose(raft, base_bytes_of("hello")) != RAFT_OK) {
            return 2;
        }
        while (raft_has_ready(raft)) {
            struct raft_ready ready;
            raft_ready(raft, &ready);
            for (uint32_t i = 0; i < ready.committed_count; i++) {
                const struct raft_entry *entry = &ready.committed[i];
                if (entry->type == RAFT_ENTRY_NORMAL && entry->size > 0) {
                    printf("committed %.*s\n", (int)entry->size, (const char *)entry->data);
                } else if (entry->type != RAFT_ENTRY_NORMAL) {
                    struct raft_conf_change change;
                    struct raft_conf_state state;
                    struct base_bytes data = {entry->data, entry->size};
                    if (raft_conf_change_decode(entry->type, data, &change) != RAFT_OK ||
                        raft_apply_conf_change(raft, &change, &state) != RAFT_OK) {
                        return 3;
                    }
                }
            }
            raft_advance(raft);
        }
    }
    raft_free(raft);
    return 0;
}
