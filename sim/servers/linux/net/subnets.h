/* The IPv4 addresses of eth0. Only a container has more than one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_NET_SUBNETS_H
#define SIM_SERVERS_LINUX_NET_SUBNETS_H

#include "sim/servers/linux/container.h"
#include "sim/servers/linux/net/ip.h"

static inline uint32_t linux_mask_of(struct linux_own_address own)
{
    return UINT32_MAX << (32 - own.prefix);
}

/* Slot 0 is the main one. The address is 0 after the last. */
struct linux_own_address linux_own_address_at(const struct linux_kernel *kernel, uint32_t slot);
/* The address in the narrowest subnet that has `to`, or else the interface's main one. */
struct linux_ip linux_source_for(const struct linux_kernel *kernel, int index, struct linux_ip to);

#endif
