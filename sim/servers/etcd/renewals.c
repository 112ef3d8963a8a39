/* The stream that renews all of a client's leases, as in clientv3/lease.go. It requires a leader for as
 * long as it lasts, so a member that has been without one for three election timeouts ends it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/session.h"

#include "sim/base/memory.h"
#include "sim/servers/etcd/codec.h"

static void fail_pending(struct etcd_session *session, enum base_status status)
{
    struct etcd_renewals *renewals = &session->renewals;
    for (uint32_t i = 0; i < renewals->count; i++) {
        etcd_session_reply(session, renewals->pending[i].id, &(struct wire_response){.status = status});
    }
    renewals->count = 0;
}

static void on_message(struct etcd_receiver *receiver, struct base_bytes bytes)
{
    struct etcd_session *session = receiver->session;
    struct etcd_renewals *renewals = &session->renewals;
    struct wire_response response;
    if (!etcd_decode(WIRE_LEASE_KEEPALIVE, KV_RANGE, bytes, &session->arena, &response)) {
        return;
    }
    /* etcd replies in order, but its proxy does so only for each lease. */
    for (uint32_t i = 0; i < renewals->count; i++) {
        if (renewals->pending[i].lease == response.lease) {
            etcd_session_reply(session, renewals->pending[i].id, &response);
            memmove(&renewals->pending[i], &renewals->pending[i + 1],
                    (--renewals->count - i) * sizeof *renewals->pending);
            return;
        }
    }
}

static void on_finished(struct etcd_receiver *receiver, int code, const char *text)
{
    struct etcd_session *session = receiver->session;
    struct etcd_renewals *renewals = &session->renewals;
    if (etcd_status(code, text) == BASE_AUTH_TOKEN) {
        (void)etcd_login_refused(session, renewals->token_number);
    }
    renewals->stream = NULL;
    /* The client learns of the end only through a reply, so an idle stream repeats its last one. A
     * pending renewal may have reached the leader. */
    if (renewals->count == 0) {
        renewals->pending[renewals->count++].id = renewals->last_id;
    }
    fail_pending(session, BASE_UNAVAILABLE);
}

static const char *encode(struct etcd_session *session, uint32_t slot, struct base_bytes *out)
{
    const struct wire_request request = {.kind = WIRE_LEASE_KEEPALIVE,
                                         .lease = session->renewals.pending[slot].lease};
    return etcd_encode(&request, &session->arena, out);
}

static void write_from(struct etcd_session *session, uint32_t first)
{
    for (uint32_t slot = first; slot < session->renewals.count; slot++) {
        struct base_bytes message;
        (void)encode(session, slot, &message);
        grpc_stream_write(session->renewals.stream, message);
    }
}

static void open_stream(struct etcd_session *session)
{
    struct etcd_renewals *renewals = &session->renewals;
    struct grpc_request request = {.flag = "hasleader", .is_streaming = true, .call = &renewals->receiver};
    renewals->receiver = (struct etcd_receiver){on_message, on_finished, session};
    if (!etcd_login_authorize(session, &request, &renewals->token_number)) {
        return;
    }
    request.path = encode(session, 0, &request.message);
    renewals->stream = grpc_stream_open(session->channel, &request);
    if (renewals->stream) {
        write_from(session, 1);
    } else {
        fail_pending(session, BASE_UNAVAILABLE);
    }
}

void etcd_renewals_send(struct etcd_session *session, const struct wire_request *request)
{
    struct etcd_renewals *renewals = &session->renewals;
    renewals->pending =
        sim_grow(renewals->pending, &renewals->capacity, renewals->count + 1, sizeof *renewals->pending);
    renewals->pending[renewals->count++] = (struct etcd_renewal){request->id, request->lease};
    renewals->last_id = request->id;
    if (renewals->stream) {
        write_from(session, renewals->count - 1);
    } else {
        open_stream(session);
    }
}

void etcd_renewals_resume(struct etcd_session *session, enum base_status status)
{
    if (session->renewals.stream || session->renewals.count == 0) {
        return;
    }
    if (status == BASE_OK) {
        open_stream(session);
    } else {
        fail_pending(session, status);
    }
}
