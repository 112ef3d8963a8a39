/* The reads that the client-side checkers need once all faults have healed: the whole store from each member,
 * page by page, repeated while a lease is about to expire, a watch lags or members differ. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_FINAL_READS_H
#define SIM_CHECK_CLIENT_FINAL_READS_H

#include "sim/check/check.h"

struct check_final_reader {
    uint64_t members;  /* Bit n - 1 for each member n that should serve reads. */
    uint64_t failed;   /* Those whose reads in the last round did not all succeed. */
    uint64_t limit_ns; /* For all rounds together. */
    /* Until then, a proxy's connections to the members may be backing off after a fault. */
    uint64_t proxy_ready_ns;
    /* Not 0 if followers are known to pass reads on. It is the member to ask for every key, best the leader. */
    uint32_t main_member;
    void *context;
    /* Starts a call from `client`, or from the reader's own client if that is 0. */
    void (*send)(void *context, uint32_t client, uint32_t member, const struct wire_request *request);
    /* Whether the client still wants the watch: without a connection, it cancels one silently. May be NULL. */
    bool (*has_watch)(void *context, uint32_t client, uint64_t watch);
};

/* Whether the checkers want another round. Call it when the reader's own calls have ended. With
 * `may_send`, it starts that round. */
bool check_final_round(struct check *check, uint64_t now, const struct check_final_reader *reader,
                       bool may_send);
/* Call it when the last of the reader's own calls has ended. It may start another. */
void check_final_continue(struct check *check, uint64_t now, const struct check_final_reader *reader);

#endif
