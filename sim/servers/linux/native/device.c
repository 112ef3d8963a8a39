/* A machine's network card: a pair of veth devices inside its own namespace.
 *
 * "eth0" has the address. Its peer "wire" has none, and a packet socket takes what arrives there. A TUN device would be
 * simpler, but many hosts and most containers deny /dev/net/tun to ordinary users. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include <arpa/inet.h>
#include <net/if.h>

#include <linux/ethtool.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/rtnetlink.h>
#include <linux/sockios.h>
#include <linux/veth.h>
#include <sched.h>
#include <stddef.h>
#include <sys/ioctl.h>

enum { LOOPBACK_INDEX = 1, CARD_INDEX = 100, WIRE_INDEX = 101, CAPTURE_BYTES = 8 << 20 };

#define CARD_NAME "eth0"
#define WIRE_NAME "wire"
#define CARD_MAC 2, 0, 0, 0, 0, 1
#define NETMASK UINT32_C(0xff000000)

struct short_attribute {
    struct rtattr head;
    char value[8];
};

/* The layout of rtnetlink(7). Each bare head contains everything after it. */
struct pair_request {
    struct nlmsghdr head;
    struct ifinfomsg card;
    struct short_attribute card_name, card_mac;
    struct rtattr info;
    struct short_attribute kind;
    struct rtattr data, peer;
    struct ifinfomsg wire;
    struct short_attribute wire_name;
};

#define SIZE_FROM(field) (sizeof(struct pair_request) - offsetof(struct pair_request, field))

static bool create_pair(void)
{
    const struct pair_request request = {
        .head = {.nlmsg_len = sizeof request,
                 .nlmsg_type = RTM_NEWLINK,
                 .nlmsg_flags = NLM_F_REQUEST | NLM_F_CREATE | NLM_F_ACK},
        .card = {.ifi_index = CARD_INDEX},
        .card_name = {{RTA_LENGTH(sizeof CARD_NAME), IFLA_IFNAME}, CARD_NAME},
        .card_mac = {{RTA_LENGTH(ETH_ALEN), IFLA_ADDRESS}, {CARD_MAC}},
        .info = {SIZE_FROM(info), IFLA_LINKINFO},
        .kind = {{RTA_LENGTH(sizeof "veth"), IFLA_INFO_KIND}, "veth"},
        .data = {SIZE_FROM(data), IFLA_INFO_DATA},
        .peer = {SIZE_FROM(peer), VETH_INFO_PEER},
        .wire = {.ifi_index = WIRE_INDEX},
        .wire_name = {{RTA_LENGTH(sizeof WIRE_NAME), IFLA_IFNAME}, WIRE_NAME},
    };
    struct {
        struct nlmsghdr head;
        struct nlmsgerr result;
    } reply = {0};

    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    bool is_answered =
        fd >= 0 && send(fd, &request, sizeof request, 0) > 0 && recv(fd, &reply, sizeof reply, 0) > 0;
    native_close(&fd);
    if (is_answered) {
        errno = -reply.result.error;
    }
    return is_answered && reply.result.error == 0;
}

static bool control(int fd, const char *name, unsigned long command, struct ifreq request)
{
    (void)snprintf(request.ifr_name, sizeof request.ifr_name, "%s", name);
    return ioctl(fd, command, &request) == 0;
}

static bool set_address(int fd, unsigned long command, uint32_t address)
{
    const struct sockaddr_in value = {.sin_family = AF_INET, .sin_addr = {htonl(address)}};
    struct ifreq request = {0};
    memcpy(&request.ifr_addr, &value, sizeof value);
    return control(fd, CARD_NAME, command, request);
}

/* Without checksum offloading there is no segmentation offloading either, so packets are what a cable would carry. */
static bool configure(int fd, uint32_t address)
{
    struct ethtool_value no_offloading = {.cmd = ETHTOOL_STXCSUM};
    const struct ifreq up = {.ifr_flags = IFF_UP | IFF_NOARP};
    return control(fd, CARD_NAME, SIOCETHTOOL, (struct ifreq){.ifr_data = (void *)&no_offloading}) &&
           set_address(fd, SIOCSIFADDR, address) && set_address(fd, SIOCSIFNETMASK, NETMASK) &&
           control(fd, "lo", SIOCSIFFLAGS, up) && control(fd, WIRE_NAME, SIOCSIFFLAGS, up) &&
           control(fd, CARD_NAME, SIOCSIFFLAGS, up);
}

/* The socket sees all devices, because a tool may reach its own machine's server over loopback. */
static bool ignore_own_writes(int wire)
{
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_IFINDEX)),
        BPF_JUMP(BPF_JMP | BPF_JEQ, CARD_INDEX, 0, 1),
        BPF_STMT(BPF_RET, 0),
        BPF_STMT(BPF_RET, NATIVE_CHUNK_BYTES),
    };
    const struct sock_fprog filter = {sizeof steps / sizeof steps[0], steps};
    return setsockopt(wire, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0;
}

int native_device_new(uint32_t address, const char **failed)
{
    /* Listing the new namespace's sockets would otherwise walk the host's whole table, which takes milliseconds. */
    (void)native_write_at(AT_FDCWD, "/proc/sys/net/ipv4/tcp_child_ehash_entries", "512");
    *failed = "cannot create a network namespace";
    if (unshare(CLONE_NEWNET) != 0) {
        return -1;
    }

    /* Only IPv4 is carried. Servers may use any port, as in the emulation. */
    (void)native_write_at(AT_FDCWD, "/proc/sys/net/ipv6/conf/default/disable_ipv6", "1");
    (void)native_write_at(AT_FDCWD, "/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
    *failed = "cannot create a veth device";
    if (!create_pair()) {
        return -1;
    }

    *failed = "cannot configure a network device";
    int wire = socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, htons(ETH_P_IP));
    if (wire < 0 || !configure(wire, address) || !ignore_own_writes(wire)) {
        native_close(&wire);
        return -1;
    }
    (void)setsockopt(wire, SOL_SOCKET, SO_RCVBUF, &(int){CAPTURE_BYTES}, sizeof(int));
    return wire;
}

size_t native_device_read(int wire, uint8_t bytes[NATIVE_CHUNK_BYTES], bool *is_loopback)
{
    struct sockaddr_ll from = {0};
    ssize_t size =
        recvfrom(wire, bytes, NATIVE_CHUNK_BYTES, 0, (struct sockaddr *)&from, &(socklen_t){sizeof from});
    *is_loopback = from.sll_ifindex == LOOPBACK_INDEX;
    return size > 0 ? (size_t)size : 0;
}

void native_device_write(int wire, struct base_bytes packet)
{
    const struct sockaddr_ll to = {.sll_family = AF_PACKET,
                                   .sll_protocol = htons(ETH_P_IP),
                                   .sll_ifindex = WIRE_INDEX,
                                   .sll_halen = ETH_ALEN,
                                   .sll_addr = {CARD_MAC}};
    (void)sendto(wire, packet.data, packet.size, 0, (const struct sockaddr *)&to, sizeof to);
}
