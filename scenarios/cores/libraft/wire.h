/* Message serialisation, which the library leaves to its backend. SPDX-License-Identifier: Apache-2.0 */
#ifndef CORES_LIBRAFT_WIRE_H
#define CORES_LIBRAFT_WIRE_H

#include <faultline/core.h>
#include <raft.h>

/* The fields of a message that appear in traces. */
struct wire_summary {
    const char *label;
    uint64_t term, index;
};

struct wire_summary wire_summary(const struct raft_message *message);

/* The caller frees the result. */
struct fl_bytes wire_encode(const struct raft_message *message);

/* Fills `message` except for the sender. The library takes ownership of its buffers, which come from
 * raft_malloc(). Returns false for malformed input. */
bool wire_decode(struct fl_bytes bytes, struct raft_message *message);

/* The library's snapshot metadata: a configuration and its index. */
struct fl_bytes wire_encode_configuration(const struct raft_configuration *configuration, raft_index index);
bool wire_decode_configuration(struct fl_bytes bytes, struct raft_configuration *configuration,
                               raft_index *index);

#endif
