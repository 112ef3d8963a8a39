/* The one answer to "are these members enough?". Checkers, the end of a run, the audit and the fuzzers ask here, and
 * compute no majority themselves.
 *
 * A declaration gives one rule for elections and one for commits; scenarios/manual/guides/protocol-variants.md has its notation.
 * Every function takes NULL for no declaration, and then answers for majorities. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_QUORUMS_H
#define SIM_CHECK_QUORUMS_H

#include "core/raft/types.h"

enum { CHECK_QUORUMS_TEXT_MAX = 512, CHECK_QUORUMS_MESSAGE_MAX = 320 };

struct check;
struct check_quorums;

enum check_purpose {
    CHECK_TO_ELECT,
    CHECK_TO_COMMIT,
    CHECK_TO_SERVE, /* They can do both, so progress is due. */
    CHECK_TO_FENCE  /* The others cannot elect, which confirms a leader's read. */
};

/* The voters of one half of a configuration, and which of them count. */
struct check_poll {
    uint32_t voter_count, count;
    uint64_t voters, counted; /* Bit n - 1 stands for member n. */
};

/* --- declarations --- */

/* Returns false, and the cause in `error`, if the text is no declaration. Otherwise `*out` is for free(), or NULL if the
 * text is empty or asks for majorities. */
bool check_quorums_parse(const char *text, struct check_quorums **out, char error[CHECK_QUORUMS_MESSAGE_MAX]);
/* The declaration of the present run. */
const struct check_quorums *check_quorums_of(const struct check *check);
/* The highest member that a rule names, or 0. */
uint32_t check_quorums_last_named(const struct check_quorums *quorums);
/* Returns false unless each rule is one size, which is what the built-in core can follow. */
bool check_quorums_sizes(const struct check_quorums *quorums, struct raft_quorum_sizes *out);

/* --- polls --- */

/* External cores and drivers are the only targets whose rules may name members. There, a member's id is its number, or
 * after a replacement larger by a multiple of 64. On other targets, only the counts of a poll have a meaning. */
static inline uint64_t check_poll_bit(raft_id id)
{
    return UINT64_C(1) << (id - 1) % 64;
}

/* `id` may also be a member's number. */
static inline void check_poll_add(struct check_poll *poll, raft_id id, bool counts)
{
    poll->voter_count++;
    poll->voters |= check_poll_bit(id);
    if (counts) {
        poll->count++;
        poll->counted |= check_poll_bit(id);
    }
}

/* Both are sets of members. Those of `counted` that do not vote are left out. */
struct check_poll check_poll_of(uint64_t voters, uint64_t counted);
/* The members m1 to m`voter_count` vote. */
struct check_poll check_poll_of_first(uint32_t voter_count, uint64_t counted);
/* The same poll, in which one member that counted no longer does. */
struct check_poll check_poll_without(struct check_poll poll, raft_id id);

/* --- questions --- */

bool check_is_quorum(const struct check_quorums *quorums, enum check_purpose purpose, struct check_poll poll);
/* The largest f such that the voters still serve after any f of them have failed. */
uint32_t check_quorums_spare(const struct check_quorums *quorums, struct check_poll poll);
/* Whether each set that elects among one group of voters meets each set that elects or commits among the other. */
bool check_quorums_meet(const struct check_quorums *quorums, const struct raft_id_set *a,
                        const struct raft_id_set *b);
/* The same for configurations. A decision needs both halves of a joint one, so one pair of halves is enough. */
bool check_quorums_overlap(const struct check_quorums *quorums, const struct raft_conf_state *a,
                           const struct raft_conf_state *b);
/* Whether adding or removing one voter is safe at every size, as it is with majorities. */
bool check_quorums_allow_changes(const struct check_quorums *quorums);

/* --- for findings --- */

/* Returns true, with an example in `out`, if Raft cannot be safe with these quorums among the poll's voters. */
bool check_quorums_find_flaw(const struct check_quorums *quorums, struct check_poll poll,
                             char out[CHECK_QUORUMS_MESSAGE_MAX]);
/* Returns "" without a declaration, and otherwise a note that ends a sentence, in `out`. */
const char *check_quorums_note(const struct check_quorums *quorums, struct check_poll poll,
                               char out[CHECK_QUORUMS_MESSAGE_MAX]);

#endif
