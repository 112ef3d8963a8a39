/* SPDX-License-Identifier: Apache-2.0 */
#include "core/wire/auth.h"

#include <assert.h>

#define FUNCTION "auth"

struct wire_request wire_auth_request(const struct wire_auth_change *change, struct base_buffer *arguments)
{
    assert(arguments->size == 0);
    assert(change->action < WIRE_AUTH_COUNT);
    base_put_u8(arguments, (uint8_t)change->action);
    base_put_u8(arguments, (uint8_t)change->access);
    base_put_bytes(arguments, change->user);
    base_put_bytes(arguments, change->role);
    base_put_bytes(arguments, change->password);
    base_put_bytes(arguments, change->range_end);
    return (struct wire_request){.kind = WIRE_OPERATION,
                                 .op.key = change->key,
                                 .operation = {base_bytes_of(FUNCTION), base_buffer_view(arguments)}};
}

bool wire_auth_read(const struct wire_request *request, struct wire_auth_change *out)
{
    if (request->kind != WIRE_OPERATION) {
        return false;
    }
    struct base_reader reader;
    base_reader_init(&reader, request->operation.arguments);
    out->action = (enum wire_auth)base_get_u8(&reader);
    out->access = base_get_u8(&reader);
    out->user = base_get_bytes(&reader);
    out->role = base_get_bytes(&reader);
    out->password = base_get_bytes(&reader);
    out->range_end = base_get_bytes(&reader);
    out->key = request->op.key;
    return base_bytes_equal(request->operation.function, base_bytes_of(FUNCTION)) && !reader.failed &&
           out->action < WIRE_AUTH_COUNT;
}
