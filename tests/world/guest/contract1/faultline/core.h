/* The declarations of core contract 1, as released. Do not update. SPDX-License-Identifier: Apache-2.0 */
#ifndef FAULTLINE_CORE_H
#define FAULTLINE_CORE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

enum { FL_CORE_VERSION = 1 };

enum fl_status { FL_OK, FL_REFUSED, FL_LOST, FL_IO_ERROR, FL_UNREACHABLE };
enum fl_role { FL_FOLLOWER, FL_CANDIDATE, FL_LEADER, FL_LEARNER, FL_REMOVED };

struct fl_bytes {
    const void *data;
    size_t size;
};
struct fl_done {
    void (*call)(struct fl_done *done, enum fl_status status);
};
struct fl_entry {
    uint64_t index, term;
    uint32_t kind;
    struct fl_bytes bytes;
};

struct fl_snapshot {
    uint64_t index, term;
    struct fl_bytes own;
    struct fl_bytes state;
};

struct fl_host {
    size_t size;
    void *context;
    uint64_t (*now)(void *context);
    uint64_t (*random)(void *context);
    void (*after)(void *context, uint64_t delay_ns, struct fl_done *done);
    void (*send)(void *context, uint64_t to, struct fl_bytes message, const char *label, uint64_t term,
                 uint64_t index, struct fl_done *done);
    void (*log)(void *context, const char *text);
    void (*stop)(void *context, const char *reason);
    void (*set_vote)(void *context, uint64_t term, uint64_t vote, uint64_t commit, struct fl_done *done);
    void (*append)(void *context, const struct fl_entry *entries, size_t count, struct fl_done *done);
    void (*truncate)(void *context, uint64_t from, struct fl_done *done);
    void (*save)(void *context, const struct fl_snapshot *snapshot, uint64_t first_kept,
                 struct fl_done *done);
    void (*apply)(void *context, const struct fl_entry *entry);
    struct fl_bytes (*take)(void *context);
    void (*restore)(void *context, const struct fl_snapshot *snapshot);
    void (*answer)(void *context, uint64_t request, enum fl_status status);
};

struct fl_start {
    size_t size;
    uint64_t id;
    bool is_new;
    const uint64_t *peers;
    size_t peer_count;
    uint64_t tick_ns, heartbeat_ns, election_ns;
    uint64_t snapshot_entries, kept_entries;
    bool pre_vote;
    const char *options;
    uint64_t term, vote, commit;
    const struct fl_snapshot *snapshot;
    const struct fl_entry *entries;
    size_t entry_count;
};
struct fl_state {
    enum fl_role role;
    uint64_t term, vote, leader, last, stored, commit, applied;
};

struct fl_core {
    uint32_t version;
    const char *name;
    void *(*start)(const struct fl_host *host, const struct fl_start *start);
    void (*receive)(void *node, uint64_t from, struct fl_bytes message);
    void (*propose)(void *node, uint64_t request, struct fl_bytes command);
    void (*read)(void *node, uint64_t request);
    void (*change)(void *node, uint64_t request, uint64_t id, enum fl_role role);
    void (*transfer)(void *node, uint64_t request, uint64_t to);
    void (*leave)(void *node);
    void (*state)(const void *node, struct fl_state *state);
};

#ifdef __cplusplus
}
#endif

#endif
