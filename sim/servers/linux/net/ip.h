/* IP addresses of both versions. An IPv4 address is kept in its mapped form, ::ffff:a.b.c.d.
 *
 * A machine has 127.0.0.0/8 and ::1 on lo. On eth0 it has 10.x.y.z/8, and the same 32 bits in fd00::/64. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_NET_IP_H
#define SIM_SERVERS_LINUX_NET_IP_H

#include <endian.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <string.h>

#define LINUX_IPV4_MASK UINT32_C(0xff000000)
#define LINUX_IPV6_PREFIX UINT64_C(0xfd00000000000000)

/* Their indexes. */
enum { LINUX_LO = 1, LINUX_ETH0 = 2, LINUX_INTERFACE_COUNT = 2 };

/* In host byte order. Zeros are "::". */
struct linux_ip {
    uint64_t high;
    uint64_t low;
};

static inline struct linux_ip linux_ipv4(uint32_t address)
{
    return (struct linux_ip){0, UINT64_C(0xffff) << 32 | address};
}

static inline bool linux_ip_is_v4(struct linux_ip ip)
{
    return ip.high == 0 && ip.low >> 32 == 0xffff;
}

static inline bool linux_ip_equals(struct linux_ip a, struct linux_ip b)
{
    return a.high == b.high && a.low == b.low;
}

/* The wildcard address of a socket family. */
static inline struct linux_ip linux_ip_any(int family)
{
    return family == AF_INET ? linux_ipv4(INADDR_ANY) : (struct linux_ip){0};
}

static inline bool linux_ip_is_any(struct linux_ip ip)
{
    return ip.high == 0 && (linux_ip_is_v4(ip) ? (uint32_t)ip.low : ip.low) == 0;
}

static inline bool linux_ip_is_loopback(struct linux_ip ip)
{
    return linux_ip_is_v4(ip) ? (uint32_t)ip.low >> 24 == IN_LOOPBACKNET : ip.high == 0 && ip.low == 1;
}

static inline bool linux_ip_is_multicast(struct linux_ip ip)
{
    return linux_ip_is_v4(ip) ? IN_MULTICAST((uint32_t)ip.low) : ip.high >> 56 == 0xff;
}

static inline struct linux_ip linux_ip_from(const struct in6_addr *raw)
{
    uint64_t halves[2];
    memcpy(halves, raw, sizeof halves);
    return (struct linux_ip){be64toh(halves[0]), be64toh(halves[1])};
}

static inline struct in6_addr linux_ip_raw(struct linux_ip ip)
{
    struct in6_addr raw;
    memcpy(&raw, (uint64_t[]){htobe64(ip.high), htobe64(ip.low)}, sizeof raw);
    return raw;
}

#endif
