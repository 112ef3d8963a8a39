/* What a network device can read in a packet's header. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_LINUX_NET_FLOW_H
#define SIM_LINUX_NET_FLOW_H

#include "core/base/bytes.h"

/* Both ports of a transmitted packet, which tell apart the connections between two machines. */
uint32_t linux_packet_flow(struct base_bytes packet);

#endif
