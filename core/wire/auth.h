/* Changes of users and roles, as the general operation "auth". */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WIRE_AUTH_H
#define CORE_WIRE_AUTH_H

#include "core/wire/wire.h"

/* What the action has no use for is empty. */
struct wire_auth_change {
    enum wire_auth action;
    struct base_bytes user;
    struct base_bytes role;
    struct base_bytes password;
    struct base_bytes key; /* A permission: as in struct kv_op, */
    struct base_bytes range_end;
    unsigned access; /* and bits of enum wire_access. */
};

/* The request borrows from `change` and from `arguments`, which must be empty. */
struct wire_request wire_auth_request(const struct wire_auth_change *change, struct base_buffer *arguments);
/* Returns false for any other request. `out` borrows from the request. */
bool wire_auth_read(const struct wire_request *request, struct wire_auth_change *out);

#endif
