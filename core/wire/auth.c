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

/* Programs written for 0.3.0 name no function, and spread the change over other fields. */
static struct wire_auth_change read_released(const struct wire_request *request)
{
    return (struct wire_auth_change){.action = (enum wire_auth)request->alarm,
                                     .user = request->member.name,
                                     .role = request->member.peer_url,
                                     .password = request->op.value,
                                     .key = request->op.key,
                                     .range_end = request->op.range_end,
                                     .access = (unsigned)request->watch};
}

bool wire_auth_read(const struct wire_request *request, struct wire_auth_change *out)
{
    if (request->kind != WIRE_OPERATION) {
        return false;
    }
    if (request->operation.function.size == 0) {
        *out = read_released(request);
        return request->alarm < WIRE_AUTH_COUNT;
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
