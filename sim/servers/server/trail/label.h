/* Names a message of an unknown protocol by its readable start. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TRAIL_LABEL_H
#define SIM_SERVERS_SERVER_TRAIL_LABEL_H

#include "core/base/bytes.h"
#include "sim/world/trace/trail.h"

/* Writes one line of printable ASCII, in which known secrets are masked, and "…" stands for what is left out. A few binary
 * bytes may precede the text, as a length does. The header fields of HTTP are left out. Writes "" if nothing is readable. */
void server_message_label(struct base_bytes message, char out[SIM_LABEL_BYTES]);

#endif
