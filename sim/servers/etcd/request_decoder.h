/* Decodes the requests that other clients send to etcd. Results live in the arena, or borrow from the input. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_REQUEST_DECODER_H
#define SIM_SERVERS_ETCD_REQUEST_DECODER_H

#include "core/wire/wire.h"

/* What a method's requests can change, which is also what one that cannot be decoded may have changed. */
enum etcd_effect {
    ETCD_IGNORED, /* Nothing, and the checkers have no use for the reply. */
    ETCD_READS,
    ETCD_CHANGES_ALARMS, /* No checker models them, but the trace shows who raised one. */
    ETCD_TRANSFERS,      /* While it tries, the leader drops proposals. */
    ETCD_WRITES,
    ETCD_COMPACTS,
    ETCD_CHANGES_MEMBERS,
    ETCD_CHANGES_USERS,
    ETCD_QUEUES,    /* Inside the server, it writes "NAME/LEASE" and renews the lease. */
    ETCD_UNLOCKS,   /* Likewise it deletes a key, */
    ETCD_PROCLAIMS, /* or changes one and renews its lease, */
    ETCD_RESIGNS,   /* or deletes one and renews its lease. */
    ETCD_CHANGES_ANYTHING
};

struct etcd_method {
    const char *name; /* Its path, without the slash in front. */
    enum etcd_effect effect;
    enum wire_request_kind kind; /* WIRE_REQUEST_KIND_COUNT if the checkers have no such request. */
    int variant;                 /* An enum kv_op_kind or an enum wire_auth. */
};

/* NULL unless the path belongs to one of etcd's gRPC services. */
const struct etcd_method *etcd_method_of(const char *path);
/* Returns false if the request is malformed, or uses what the checkers do not model. A watch's request has the
 * server's id of the watch in `watch`. */
bool etcd_decode_request(const struct etcd_method *method, struct base_bytes bytes, struct base_arena *arena,
                         struct wire_request *out);

#endif
