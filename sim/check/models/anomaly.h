/* What the checkers of this folder report: a verdict, and one example of each anomaly class found. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_MODELS_ANOMALY_H
#define SIM_CHECK_MODELS_ANOMALY_H

#include "sim/check/models/txns.h"

enum check_anomaly_kind {
#define X(constant, name, meaning) CHECK_ANOMALY_##constant,
#include "sim/check/models/anomalies.def"
#undef X
    CHECK_ANOMALY_COUNT
};

/* Why one transaction precedes another, strongest evidence first. */
enum check_edge_kind {
    CHECK_EDGE_WW, /* The other appended after it. */
    CHECK_EDGE_WR, /* The other read its append. */
    CHECK_EDGE_PROCESS,
    CHECK_EDGE_REALTIME,
    CHECK_EDGE_RW, /* It did not read the other's append: an anti-dependency. */
    CHECK_EDGE_NONE,
};

/* A transaction that takes part in an anomaly. Strings are printable UTF-8, and never NULL. */
struct check_party {
    uint32_t slot;
    uint64_t id;
    char *client;
    char *member; /* Empty if not known. */
    char *steps;  /* "append 3 to key 1; read key 2 -> [1 2]", abridged. */
    enum check_txn_outcome outcome;
    uint64_t invoked_ns;
    uint64_t completed_ns;     /* 0 while it is pending. */
    enum check_edge_kind edge; /* In a cycle: to the next party, or from the last to the first. */
    char *label;               /* Of that edge: "rw key 2". */
    char *reason;              /* "T1 read key 2 as [1], without T2's append of 2". */
};

struct check_anomaly {
    enum check_anomaly_kind kind;
    bool is_cycle;
    bool is_allowed; /* Worth showing, but not a violation. */
    uint64_t count;  /* Of occurrences; 1 for a cycle, because cycles are not counted. */
    char *message;   /* One line: the class, then the evidence with transactions, clients and members. */
    struct check_party *parties;
    uint32_t party_count;
    /* So many more follow the parties of a cycle: readers that show an order of appends, or a commit. */
    uint32_t observer_count;
    int64_t *keys; /* Those on which the evidence rests, each once. */
    uint32_t key_count;
};

enum check_txn_verdict {
    CHECK_TXN_HELD,
    CHECK_TXN_VIOLATED,
    CHECK_TXN_NOT_JUDGED, /* No violation, but see `why`. */
    CHECK_TXN_MALFORMED,  /* The history breaks the workload's rules at `malformed_slot`; see `why`. */
};

/* Owns everything that it points to, and outlives the history. */
struct check_anomalies {
    enum check_txn_verdict verdict;
    char why[200]; /* With another verdict: empty, or what limited the check. */
    uint32_t malformed_slot;
    struct check_anomaly *all; /* At most one of each class, most severe first, allowed ones last. */
    uint32_t count;
    bool is_exhausted; /* There may be shorter cycles, or cycles of further classes. */
    uint32_t ok_count;
    uint32_t failed_count;
    uint32_t unknown_count;
    uint32_t key_count;
    uint64_t evidence_count; /* Dependencies between transactions, or values that reads were tested for. */
};

void check_anomalies_release(struct check_anomalies *anomalies);
/* The class as a signature: "G2-item", "lost-write". */
const char *check_anomaly_name(enum check_anomaly_kind kind);
const char *check_anomaly_meaning(enum check_anomaly_kind kind);
/* "ww", "wr", "rw", "process" or "realtime". */
const char *check_edge_name(enum check_edge_kind kind);

#endif
