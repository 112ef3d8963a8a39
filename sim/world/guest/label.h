/* Maps a core's message labels to Raft message types, so that injection points match them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LABEL_H
#define SIM_WORLD_GUEST_LABEL_H

#include "core/raft/types.h"

/* A message with an unknown label has this reject_hint, which no append has, so that its events do not call it one.
 * The value leaves its encoded size as it is. */
enum { GUEST_UNKNOWN_LABEL_HINT = 1 };

/* An unknown or NULL label counts as an append. */
enum raft_message_type guest_label_type(const char *label);
bool guest_label_is_known(const char *label);

#endif
