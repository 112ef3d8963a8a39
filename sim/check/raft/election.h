/* Who led each term (election), and whom everybody voted for (vote). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_ELECTION_H
#define SIM_CHECK_RAFT_ELECTION_H

#include "core/raft/raft.h"

struct check;
struct check_cluster;
struct check_identity;
struct check_member;

struct check_reign {
    raft_term term;
    struct check_identity *leader;
    uint64_t since_ns;
};

struct check_election {
    struct check_reign *reigns; /* By term. */
    uint32_t count;
    uint32_t capacity;
};

enum { CHECK_WEAK = 8 };

/* Those who lately asked a member whether they could win. */
struct check_weak {
    struct {
        raft_id from;
        raft_term term;
        bool is_weak;  /* Each time with a log that lacked what the member had. */
        bool is_bound; /* Each time when the member had a leader to keep to. */
    } asked[CHECK_WEAK];
    uint32_t next;
};

/* Who has told a member that it could win, and the highest term that each has granted. A restart can take the member
 * back to an earlier term, in which Raft also counts the late grants for a higher one. */
struct check_backing {
    bool is_needed; /* It asks before it stands for election (pre_vote). */
    raft_id by[RAFT_MEMBERS_MAX];
    raft_term terms[RAFT_MEMBERS_MAX];
    raft_term handed; /* A leader asked it to lead this one: it need not ask. */
};

void check_election_release(struct check_election *election);
void check_election_reset(struct check_election *election);
/* `member` leads its term from now on. */
void check_election_won(struct check *check, uint64_t now, struct check_member *member);
/* A client was told that `heir` leads now, as it had asked for at `asked_ns`. */
void check_election_moved(struct check *check, uint64_t now, uint32_t client, struct check_cluster *cluster,
                          raft_id heir, uint64_t asked_ns);
/* `member` is in `term`, in memory. */
void check_vote_term(struct check *check, uint64_t now, struct check_member *member, raft_term term);
void check_vote_cast(struct check *check, uint64_t now, struct check_member *member, raft_term term,
                     raft_id vote);
/* A vote that somebody may count from now on: it binds the id for ever. */
/* It asks for votes: what it says of its log is so. */
void check_vote_asked(struct check *check, uint64_t now, struct check_member *member,
                      const struct raft_message *message);
/* Somebody asks a member whether it could win, or is told so by it. */
void check_pre_vote_asked(const struct check *check, uint64_t now, struct check_member *member,
                          const struct raft_message *message);
void check_pre_vote_granted(struct check *check, uint64_t now, const struct check_member *member,
                            const struct raft_message *message);
/* A member hears what decides whether it may stand, and stands for its term. */
void check_backing_heard(struct check_member *member, const struct raft_message *message);
void check_backing_needed(struct check *check, uint64_t now, const struct check_member *member);
void check_vote_promised(struct check *check, uint64_t now, struct check_member *member, raft_term term,
                         raft_id vote);
/* A member begins with what its disk held. */
void check_vote_restarted(struct check *check, uint64_t now, struct check_member *member,
                          const struct raft_hard_state *state);

#endif
