/* A recorded history of a store that tells revisions (etcd's): every write has its
 * place in the order, so the answer needs a sort and one walk. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_REVISIONS_H
#define SIM_CHECK_HISTORIES_REVISIONS_H

#include "sim/check/histories/linear.h"

/* What a call says about its revision. Only etcd's reports have other kinds than the first. */
enum check_revised_kind {
    CHECK_REVISED_VALUE,     /* The key was written, or read. */
    CHECK_REVISED_PRESENT,   /* The key exists. */
    CHECK_REVISED_MET,       /* A condition on the key holds. */
    CHECK_REVISED_UNMET,     /* One of a transaction's conditions does not. */
    CHECK_REVISED_LIST,      /* A range has no other keys than those read. */
    CHECK_REVISED_GRANT,     /* Of a lease. */
    CHECK_REVISED_REVOKE,    /* Likewise. */
    CHECK_REVISED_HEADER,    /* Only that the store had this revision. */
    CHECK_REVISED_MALFORMED, /* The reply fits its request in no state of the store. */
};

struct check_revised_detail {
    enum check_revised_kind kind;
    int64_t lease;
    int64_t version; /* Puts since the key's creation; 0 if not told. */
    /* Of a list: the calls before it that are its keys. Of a transaction's last condition: how many it has. */
    uint32_t listed_count;
    int64_t total_count; /* Of a list: keys in its range, also beyond the limit; -1 if not told. */
    uint32_t start;      /* Of a list: slots in `names`. */
    uint32_t end;
};

/* The text of a key, or of a list's bound. */
struct check_revised_name {
    struct base_bytes text; /* Owned. */
    uint32_t key;           /* CHECK_NEVER for a bound. */
};

/* A range that ends with a zero byte has no end. */
static inline bool check_revised_is_endless(struct base_bytes end)
{
    return end.size == 1 && end.data[0] == 0;
}

/* One call. `revision` is the store's after it (its answer's header); a write made
 * it, a read saw its key as it was then. */
struct check_revised {
    uint32_t key;
    bool is_write;
    bool is_delete;
    uint32_t value; /* Written or read; CHECK_VALUE_NONE is an absent key. */
    int64_t revision;
    int64_t modified; /* A read's: the revision its value was put at; 0 not told. */
    uint32_t invoked;
    uint32_t returned; /* CHECK_NEVER: the outcome and revision are not known. */
    uint32_t line;
    uint32_t return_line;
    uint32_t event; /* Places among the events that were read. */
    uint32_t return_event;
    uint32_t transaction; /* Writes of one make one revision; 0 alone. */
    struct check_revised_detail detail;
};

struct check_revisions {
    struct check_revised *calls; /* In order of their beginning. */
    uint32_t count;
    uint32_t capacity;
    struct check_revised_name *names;
    uint32_t name_count;
    uint32_t name_capacity;
};

enum check_revised_fault {
    CHECK_REVISED_FINE,
    CHECK_REVISED_TWICE,   /* Two writes made one revision. */
    CHECK_REVISED_OLD,     /* Its revision had been passed before it began. */
    CHECK_REVISED_CONTENT, /* A read saw what was not there at its revision. */
    CHECK_REVISED_BRANCH,  /* A transaction took the wrong branch. */
    CHECK_REVISED_OMITTED, /* A list or its count disagrees with the keys in its range. */
    CHECK_REVISED_LEASE,   /* A key outlived its lease's revocation. */
    CHECK_REVISED_REPLY,   /* A call of the kind MALFORMED. */
};

struct check_revised_result {
    enum check_revised_fault fault;
    uint32_t culprit; /* The call that cannot be, */
    uint32_t witness; /* and the one that it contradicts; the same when there is none. */
};

struct check_revised *check_revisions_add(struct check_revisions *revisions);
/* Copies the text, and returns its slot. */
uint32_t check_revisions_add_name(struct check_revisions *revisions, struct base_bytes text, uint32_t key);
void check_revisions_release(struct check_revisions *revisions);
struct check_revised_result check_revisions_judge(const struct check_revisions *revisions);

#endif
