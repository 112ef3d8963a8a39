/* Follows each client's stream of renewals. A member serves a stream in order, so the time limits of a renewal start
 * only when the member has answered those before it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_RENEWAL_STREAMS_H
#define SIM_CHECK_LIVENESS_RENEWAL_STREAMS_H

#include "sim/check/liveness/pending_requests.h"

struct check;

void check_stream_request(struct check *check, uint64_t now, uint32_t member, uint32_t client,
                          const struct wire_request *request);
/* Call this after the other checkers have seen the response. */
void check_stream_response(struct check *check, uint64_t now, uint32_t member, uint32_t client,
                           const struct wire_response *response);

/* When the member could begin to serve the request: `now` if an earlier renewal of its stream is still unanswered. */
uint64_t check_stream_turn_ns(const struct check *check, uint64_t now, const struct check_question *request);
/* Whether the request is a renewal whose stream an earlier renewal's error has just ended. */
bool check_stream_has_failed(const struct check *check, uint64_t now, const struct check_question *request);
/* Whether a stream of the client was blocked in the TTL before `held_ns`, or since: by a renewal from before the
 * fault-free period, or by a queue of renewals that took a third of the TTL. */
bool check_stream_was_blocked(const struct check *check, uint64_t now, uint32_t client, uint64_t held_ns,
                              uint64_t ttl_ns);

#endif
