/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/renewal_streams.h"

#include <assert.h>

static struct member_stream *find_stream(const struct member *member, uint64_t connection)
{
    const struct member_lessor *lessor = &member->lessor;
    for (uint32_t slot = 0; slot < lessor->stream_count; slot++) {
        if (lessor->streams[slot].connection == connection) {
            return &lessor->streams[slot];
        }
    }
    return NULL;
}

void member_stream_block(struct member *member, uint64_t connection)
{
    struct member_lessor *lessor = &member->lessor;
    if (!find_stream(member, connection)) {
        lessor->streams = base_grow(member->allocator, lessor->streams, &lessor->stream_capacity,
                                    lessor->stream_count, sizeof *lessor->streams);
        lessor->streams[lessor->stream_count++] = (struct member_stream){.connection = connection};
    }
}

bool member_stream_holds(struct member *member, uint64_t connection, const struct wire_request *request)
{
    assert(request->is_streamed);
    struct member_stream *stream = find_stream(member, connection);
    if (!stream) {
        return false;
    }

    if (stream->first > stream->end / 2) {
        stream->end -= stream->first;
        memmove(stream->waiting, stream->waiting + stream->first, stream->end * sizeof *stream->waiting);
        stream->first = 0;
    }
    stream->waiting = base_grow(member->allocator, stream->waiting, &stream->capacity, stream->end,
                                sizeof *stream->waiting);
    stream->waiting[stream->end++] =
        (struct member_renewal){.request_id = request->id, .lease = request->lease};
    return true;
}

void member_stream_close(struct member *member, uint64_t connection)
{
    struct member_lessor *lessor = &member->lessor;
    struct member_stream *stream = find_stream(member, connection);
    if (stream) {
        base_free(member->allocator, stream->waiting, stream->capacity * sizeof *stream->waiting);
        *stream = lessor->streams[--lessor->stream_count];
    }
}

bool member_stream_take(struct member *member, uint64_t connection, struct wire_request *out)
{
    struct member_stream *stream = find_stream(member, connection);
    if (!stream || stream->first == stream->end) {
        member_stream_close(member, connection);
        return false;
    }

    const struct member_renewal *next = &stream->waiting[stream->first++];
    *out = (struct wire_request){.id = next->request_id,
                                 .kind = WIRE_LEASE_KEEPALIVE,
                                 .is_streamed = true,
                                 .lease = next->lease};
    return true;
}

void member_streams_release(struct member *member)
{
    struct member_lessor *lessor = &member->lessor;
    while (lessor->stream_count > 0) {
        member_stream_close(member, lessor->streams[0].connection);
    }
    base_free(member->allocator, lessor->streams, lessor->stream_capacity * sizeof *lessor->streams);
}
