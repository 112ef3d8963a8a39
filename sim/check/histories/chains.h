/* Groups a register's operations into the chains that zones.h describes.
 *
 * Times are the numbers of events, from 1; the initial value is written at time 0. A *version* is what one write or
 * swap leaves in the register, and the first version of a chain is its *head*. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_CHAINS_H
#define SIM_CHECK_HISTORIES_CHAINS_H

#include "sim/check/histories/search.h"

enum { CHECK_INITIAL_VERSION = 0 };
#define CHECK_NO_VERSION CHECK_TABLE_NONE

struct check_version {
    uint32_t call;
    bool is_swap;
    uint32_t parent; /* The version that a swap expects, or CHECK_NO_VERSION. */

    /* check_chains_link fills the remaining fields. */
    bool is_required;       /* The writer, or an operation that depends on it, has returned. */
    uint32_t head;          /* Set for a required version. */
    uint32_t next;          /* The required swap that expects it. */
    uint32_t optional_next; /* The earliest other swap that expects it. */
    uint32_t ready;         /* The last call that must precede it in its chain, including its own. */
    uint32_t released;      /* Likewise with its reads. It cannot be overwritten earlier. */

    /* Only a head has the following fields. */
    uint32_t first_return; /* CHECK_NEVER for an optional write. */
    uint32_t last_call;
    uint32_t tail;
};

enum check_chain_event_kind {
    CHECK_CHAIN_OTHER_CALL,
    CHECK_CHAIN_WRITE_CALL, /* The call of a plain write. */
    CHECK_CHAIN_WRITTEN,    /* The return of a write or swap. */
    CHECK_CHAIN_READ,       /* The return of a read. */
    CHECK_CHAIN_REFUSED     /* The return of a failed swap. */
};

/* An event, with the version that it writes, reads or expects. That is CHECK_NO_VERSION if nothing writes the value. */
struct check_chain_event {
    enum check_chain_event_kind kind;
    uint32_t version;
    uint32_t call;
};

struct check_chains {
    struct check_chain_event *events; /* By time. */
    uint32_t event_count;
    struct check_version *versions; /* In the order of their calls. */
    uint32_t version_count;
};

/* Returns false if the register has an append, or an observed value with two writers. Release `chains` in either case. */
bool check_chains_init(struct check_chains *chains, const struct check_recording *recording,
                       const struct check_act *acts, const struct check_act_event *events,
                       uint32_t event_count);
void check_chains_release(struct check_chains *chains);
/* Builds the chains of the events up to time `end`; operations that return later are optional. Returns false if a value
 * comes from nowhere, or two swaps replace the same one. */
bool check_chains_link(struct check_chains *chains, uint32_t end);

#endif
