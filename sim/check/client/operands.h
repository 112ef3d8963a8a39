/* Turns what the client-side checkers know into the operands and the witness of a finding. The manual lists the names
 * of the operands, since catalogues use them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_OPERANDS_H
#define SIM_CHECK_CLIENT_OPERANDS_H

#include "sim/check/client/state.h"

/* The request must have its reply. */
static inline struct seen_witness check_witness_of(const struct seen_request *request,
                                                   enum seen_source source)
{
    return (struct seen_witness){source,           request->member,      request->client,
                                 request->sent_ns, request->returned_ns, request->is_rejected};
}

/* Adds the operands `client` and `proxied`. */
void check_add_client(struct check_clients *clients, struct check_finding *finding, uint32_t client,
                      uint32_t member);
/* Adds a reply to the witness, unless it is unknown or already there. `text` says what it showed. */
void check_add_reply(struct check_clients *clients, struct check_finding *finding, struct seen_witness reply,
                     const char *text);
/* Adds the request's operands, and the request with its `answer` to the witness. */
void check_add_request(struct check_clients *clients, struct check_finding *finding,
                       const struct seen_request *request, const char *answer);
/* Adds to the witness the reply that showed this version, and the write that made it. */
void check_add_origin(struct check_clients *clients, struct check_finding *finding,
                      const struct seen_cluster *cluster, const struct seen_key *key,
                      const struct seen_version *version);
/* The same, with operands whose names start with `prefix`. */
void check_add_version(struct check_clients *clients, struct check_finding *finding, const char *prefix,
                       const struct seen_cluster *cluster, const struct seen_key *key,
                       const struct seen_version *version);
/* Adds to the witness the first reply that had reached this revision. */
void check_add_revision(struct check_clients *clients, struct check_finding *finding,
                        const struct seen_cluster *cluster, int64_t revision);

/* Starts a finding about a wrong reply. Its detail begins with the request, and a space. */
struct check_finding *check_request_finding(struct check_clients *clients, enum check_judge checker,
                                            const struct seen_request *request, const char *rule,
                                            const char *answer);
/* Starts a finding about a version of a key. Its detail begins with that version and its source. */
struct check_finding *check_version_finding(struct check_clients *clients, enum check_judge checker,
                                            const struct seen_cluster *cluster, const struct seen_key *key,
                                            const struct seen_version *version, const char *rule);

/* Adds the reply that first showed the newest gap in (after, through]. No write sent later can have made that. */
void check_add_gap(struct check_clients *clients, struct check_finding *finding,
                   const struct seen_cluster *cluster, int64_t after, int64_t through);
/* Adds the replies from which the version number and the create revision are known. */
void check_add_counters(struct check_clients *clients, struct check_finding *finding,
                        const struct seen_cluster *cluster, const struct seen_key *key,
                        const struct seen_version *version);

#endif
