/* Raft's rules on an unmodified server, from the messages on its sockets and the records of its write-ahead log.
 *
 * Report a member's records in the order of the file, and messages as they are written to a socket or arrive there.
 * `member` is a machine's number. Findings are deferred: see sim/check/deferred.h. state.h explains the method. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_OBSERVED_RULES_H
#define SIM_CHECK_RAFT_OBSERVED_RULES_H

#include "sim/check/check.h"

enum { CHECK_RULES_URLS_MAX = 8 };

struct check_rules;

/* An entry, or the log that ends with it. */
struct rules_place {
    raft_index index;
    raft_term term;
};

static inline uint64_t rules_min(uint64_t a, uint64_t b)
{
    if (a < b) {
        return a;
    }
    return b;
}

static inline uint64_t rules_max(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

enum check_change_kind {
    CHECK_CHANGE_ADD_VOTER,
    CHECK_CHANGE_ADD_LEARNER,
    CHECK_CHANGE_PROMOTE,
    CHECK_CHANGE_REMOVE,
    CHECK_CHANGE_UPDATE
};

/* Hashes of peer URLs. A full set stands for any URL. */
struct check_urls {
    uint32_t count;
    uint64_t hashes[CHECK_RULES_URLS_MAX];
};

/* What a configuration entry proposes. The members may still reject it when they apply it. */
struct check_proposed_change {
    enum check_change_kind kind;
    raft_id id;
    struct check_urls urls;
};

/* Returns false for an entry that it does not understand. */
typedef bool (*check_change_decoder)(const struct raft_entry *entry, struct check_proposed_change *out);

/* The state of this run, which is created on first use. Later calls on it happen at `now`. */
struct check_rules *check_rules_at(struct check *check, uint64_t now, check_change_decoder decode);
void check_rules_free(struct check_rules *rules);
/* Some messages or records are invisible, so the absence of one proves nothing. `why` is static. */
void check_rules_blind(struct check_rules *rules, const char *why);

/* --- the write-ahead log --- */

/* The member's process has ended or is about to start. It is ignored until it opens a log. */
void check_rules_closed(struct check_rules *rules, uint32_t member);
/* The records between these two calls are those that a starting process has found. */
void check_rules_opened(struct check_rules *rules, uint32_t member, uint64_t cluster_id, raft_id id);
void check_rules_recovered(struct check_rules *rules, uint32_t member, bool has_read_corruption);
void check_rules_entry(struct check_rules *rules, uint32_t member, const struct raft_entry *entry);
void check_rules_hard_state(struct check_rules *rules, uint32_t member, struct raft_hard_state state);
void check_rules_snapshot(struct check_rules *rules, uint32_t member, const struct raft_snapshot *snapshot,
                          bool has_configuration);
void check_rules_sync_begun(struct check_rules *rules, uint32_t member);
void check_rules_synced(struct check_rules *rules, uint32_t member);
/* The kernel has no unsynced data of the log. */
void check_rules_written_back(struct check_rules *rules, uint32_t member);
/* The last entry that the running process has written. Returns false if its log cannot be observed. */
bool check_rules_last_entry(struct check_rules *rules, uint32_t member, raft_term *term, raft_index *index);

/* --- messages --- */

void check_rules_sent(struct check_rules *rules, uint32_t member, const struct raft_message *message);
void check_rules_delivered(struct check_rules *rules, uint32_t member, uint32_t sender, uint64_t cluster_id,
                           const struct raft_message *message);

/* On a member's own clock. */
struct check_timers {
    uint64_t now_ns;
    uint64_t heartbeat_ns;
    uint64_t election_ns;
};

/* After check_rules_sent, for a heartbeat whose sender still considers itself the leader. */
void check_rules_heartbeat(struct check_rules *rules, uint32_t member, const struct raft_message *message,
                           struct check_timers timers);
/* Something may have restarted the period in which the leader waits for a quorum. */
void check_rules_timer_restarted(struct check_rules *rules, uint32_t member);

/* --- what a member says about itself --- */

void check_rules_switched(struct check_rules *rules, uint32_t member,
                          const struct raft_conf_state *configuration);
void check_rules_applied(struct check_rules *rules, uint32_t member, raft_index index);

#endif
