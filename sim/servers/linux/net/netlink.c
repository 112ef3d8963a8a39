/* Netlink, after rtnetlink(7): the links, addresses and routes, which cannot be changed. Other routing
 * tables are empty. sock_diag(7) has no modules, so ss reads /proc/net instead. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/net/subnets.h"

#include <assert.h>
#include <net/if.h>

#include <linux/if.h>
#include <linux/rtnetlink.h>

struct message {
    struct nlmsghdr header;
    uint8_t body[256];
};

struct request {
    struct linux_socket *socket;
    struct nlmsghdr header;
    struct base_bytes body;
    bool is_dump;
};

/* --- messages --- */

static void append(struct message *message, const void *bytes, size_t size)
{
    assert(message->header.nlmsg_len + size <= sizeof *message);
    memcpy(message->body + (message->header.nlmsg_len - sizeof message->header), bytes, size);
    message->header.nlmsg_len += (uint32_t)(size + 3) / 4 * 4;
}

static struct message begin(const struct request *request, uint16_t type, const void *body, size_t size)
{
    struct message message = {.header = {sizeof message.header, type, request->is_dump ? NLM_F_MULTI : 0,
                                         request->header.nlmsg_seq, request->socket->local.port}};
    append(&message, body, size);
    return message;
}

static void append_attribute(struct message *message, unsigned short type, const void *bytes, size_t size)
{
    struct rtattr attribute = {(unsigned short)(sizeof attribute + size), type};
    append(message, &attribute, sizeof attribute);
    append(message, bytes, size);
}

static void append_number(struct message *message, unsigned short type, int value)
{
    append_attribute(message, type, &value, sizeof value);
}

static void append_ip(struct message *message, unsigned short type, struct linux_ip ip)
{
    struct in6_addr raw = linux_ip_raw(ip);
    size_t size = linux_ip_is_v4(ip) ? sizeof(in_addr_t) : sizeof raw;
    append_attribute(message, type, raw.s6_addr + sizeof raw - size, size);
}

static void reply(const struct request *request, const struct message *message)
{
    linux_datagram_enqueue(request->socket, &(struct linux_address){.family = AF_NETLINK},
                           (struct linux_ancillary){0},
                           (struct base_bytes){(const uint8_t *)message, message->header.nlmsg_len});
}

/* Copies an attribute that follows `at` bytes of the body, and returns its size; 0 if there is none. */
static size_t read_attribute(const struct request *request, size_t at, int type, void *value, size_t capacity)
{
    struct rtattr attribute;
    for (; at + sizeof attribute <= request->body.size; at += (attribute.rta_len + 3u) / 4 * 4) {
        memcpy(&attribute, request->body.data + at, sizeof attribute);
        if (attribute.rta_len < sizeof attribute || attribute.rta_len > request->body.size - at) {
            break;
        }
        if (attribute.rta_type == type) {
            size_t size = linux_min(attribute.rta_len - sizeof attribute, capacity);
            memcpy(value, request->body.data + at + sizeof attribute, size);
            return size;
        }
    }
    return 0;
}

/* --- answers --- */

static void describe_link(const struct request *request, int index)
{
    const struct linux_interface *interface = linux_interface_at(index);
    struct ifinfomsg link = {.ifi_type = interface->hardware,
                             .ifi_index = index,
                             .ifi_flags = (unsigned)interface->flags | IFF_LOWER_UP};
    uint8_t hardware[IFHWADDRLEN];
    struct message message = begin(request, RTM_NEWLINK, &link, sizeof link);
    append_attribute(&message, IFLA_IFNAME, interface->name, strlen(interface->name) + 1);
    append_number(&message, IFLA_TXQLEN, LINUX_TRANSMIT_QUEUE_LENGTH);
    append_attribute(&message, IFLA_OPERSTATE, &(uint8_t){index == LINUX_LO ? IF_OPER_UNKNOWN : IF_OPER_UP},
                     1);
    append_attribute(&message, IFLA_LINKMODE, &(uint8_t){IF_LINK_MODE_DEFAULT}, 1);
    append_number(&message, IFLA_MTU, interface->mtu);
    append_number(&message, IFLA_GROUP, 0);
    append_attribute(&message, IFLA_QDISC, "noqueue", sizeof "noqueue");
    linux_interface_hardware(request->socket->file.kernel, index, hardware);
    append_attribute(&message, IFLA_ADDRESS, hardware, sizeof hardware);
    memset(hardware, index == LINUX_LO ? 0 : 0xff, sizeof hardware);
    append_attribute(&message, IFLA_BROADCAST, hardware, sizeof hardware);
    reply(request, &message);
}

static int find_link(const struct request *request)
{
    struct ifinfomsg link;
    char name[IFNAMSIZ] = {0};
    if (request->body.size < sizeof link) {
        return -EINVAL;
    }
    memcpy(&link, request->body.data, sizeof link);
    (void)read_attribute(request, sizeof link, IFLA_IFNAME, name, sizeof name - 1);
    int index = link.ifi_index != 0 ? link.ifi_index : linux_interface_named(name);
    if (!linux_interface_at(index)) {
        return -ENODEV;
    }
    describe_link(request, index);
    return 0;
}

static void describe_address(const struct request *request, int index, struct linux_ip ip, uint8_t prefix)
{
    const char *name = linux_interface_at(index)->name;
    bool is_v4 = linux_ip_is_v4(ip);
    struct ifaddrmsg address = {is_v4 ? AF_INET : AF_INET6, prefix, IFA_F_PERMANENT,
                                index == LINUX_LO ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE, (uint32_t)index};
    struct ifa_cacheinfo lifetime = {.ifa_prefered = UINT32_MAX, .ifa_valid = UINT32_MAX};
    struct message message = begin(request, RTM_NEWADDR, &address, sizeof address);
    append_ip(&message, IFA_ADDRESS, ip);
    if (is_v4) {
        append_ip(&message, IFA_LOCAL, ip);
        if (index != LINUX_LO) {
            assert(prefix <= 32);
            append_ip(&message, IFA_BROADCAST,
                      linux_ipv4((uint32_t)ip.low | (uint32_t)((uint64_t)UINT32_MAX >> prefix)));
        }
        append_attribute(&message, IFA_LABEL, name, strlen(name) + 1);
    }
    append_attribute(&message, IFA_CACHEINFO, &lifetime, sizeof lifetime);
    reply(request, &message);
}

static void describe_route(const struct request *request, struct linux_ip to, uint8_t bit_count)
{
    const struct linux_kernel *kernel = request->socket->file.kernel;
    bool is_v4 = linux_ip_is_v4(to);
    bool is_local = linux_network_is_local(kernel, to);
    struct rtmsg route = {.rtm_family = is_v4 ? AF_INET : AF_INET6,
                          .rtm_dst_len = bit_count,
                          .rtm_table = RT_TABLE_MAIN,
                          .rtm_protocol = request->is_dump ? RTPROT_KERNEL : RTPROT_UNSPEC,
                          .rtm_scope = request->is_dump && is_v4 ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE,
                          .rtm_type = is_local ? RTN_LOCAL : RTN_UNICAST,
                          .rtm_flags = request->is_dump || !is_v4 ? 0 : RTM_F_CLONED};
    struct message message = begin(request, RTM_NEWROUTE, &route, sizeof route);
    append_number(&message, RTA_TABLE, RT_TABLE_MAIN);
    append_ip(&message, RTA_DST, to);
    append_ip(&message, RTA_PREFSRC,
              linux_source_for(kernel, linux_ip_is_loopback(to) ? LINUX_LO : LINUX_ETH0, to));
    append_number(&message, RTA_OIF, is_local ? LINUX_LO : LINUX_ETH0);
    reply(request, &message);
}

static int find_route(const struct request *request)
{
    struct in6_addr raw = {0};
    bool is_v4 = read_attribute(request, sizeof(struct rtmsg), RTA_DST, &raw, sizeof raw) < sizeof raw;
    struct linux_ip to = is_v4 ? linux_ipv4(ntohl(raw.s6_addr32[0])) : linux_ip_from(&raw);
    if (!linux_network_has_route(to)) {
        return -ENETUNREACH;
    }
    describe_route(request, to, is_v4 ? 32 : 128);
    return 0;
}

/* No default route is listed: etcd would advertise its address instead of localhost, which drivers rely on. */
static void dump(const struct request *request)
{
    int type = request->header.nlmsg_type;
    const struct linux_kernel *kernel = request->socket->file.kernel;
    int family = request->body.data[0];
    bool wants_v4 = family == AF_UNSPEC || family == AF_INET;
    bool wants_v6 = family == AF_UNSPEC || family == AF_INET6;
    for (int index = 1; type == RTM_GETLINK && index <= LINUX_INTERFACE_COUNT; index++) {
        describe_link(request, index);
    }
    if (type == RTM_GETADDR && wants_v4) {
        describe_address(request, LINUX_LO, linux_ipv4(INADDR_LOOPBACK), 8);
    }
    struct linux_own_address own;
    for (uint32_t slot = 0; wants_v4 && (own = linux_own_address_at(kernel, slot)).address != 0; slot++) {
        if (type == RTM_GETADDR) {
            describe_address(request, LINUX_ETH0, linux_ipv4(own.address), own.prefix);
        } else if (type == RTM_GETROUTE) {
            describe_route(request, linux_ipv4(own.address & linux_mask_of(own)), own.prefix);
        }
    }
    for (int index = 1; type == RTM_GETADDR && wants_v6 && index <= LINUX_INTERFACE_COUNT; index++) {
        describe_address(request, index, linux_interface_ip(kernel, index, false),
                         index == LINUX_LO ? 128 : 64);
    }
    if (type == RTM_GETROUTE && wants_v6) {
        describe_route(request, (struct linux_ip){LINUX_IPV6_PREFIX, 0}, 64);
    }
    struct message done = begin(request, NLMSG_DONE, &(int){0}, sizeof(int));
    reply(request, &done);
}

/* Returns 0 or -errno. */
static int answer(const struct request *request)
{
    int type = request->header.nlmsg_type;
    if (request->socket->options[LINUX_SO_PROTOCOL] == NETLINK_SOCK_DIAG) {
        return -ENOENT;
    }
    if (type < RTM_BASE || request->body.size == 0) {
        return 0;
    }
    if (type % 4 != RTM_GETLINK % 4) { /* Each object has four types: new, delete, get and set. */
        return -EPERM;
    }
    if (request->is_dump) {
        dump(request);
        return 0;
    }
    return type == RTM_GETLINK ? find_link(request)
           : type == RTM_GETROUTE
               ? find_route(request)
               : linux_unsupported(request->socket->file.kernel, EOPNOTSUPP, "netlink request %d", type);
}

void linux_netlink_answer(struct linux_socket *socket, struct base_bytes bytes)
{
    struct request request = {.socket = socket};
    for (size_t at = 0; at + sizeof request.header <= bytes.size;
         at += (request.header.nlmsg_len + 3) / 4 * 4) {
        memcpy(&request.header, bytes.data + at, sizeof request.header);
        if (request.header.nlmsg_len < sizeof request.header || request.header.nlmsg_len > bytes.size - at) {
            return;
        }
        request.body = (struct base_bytes){bytes.data + at + sizeof request.header,
                                           request.header.nlmsg_len - sizeof request.header};
        request.is_dump = request.header.nlmsg_flags & NLM_F_DUMP;
        struct nlmsgerr outcome = {answer(&request), request.header};
        if (outcome.error != 0 || (!request.is_dump && (request.header.nlmsg_flags & NLM_F_ACK))) {
            struct message message = begin(&request, NLMSG_ERROR, &outcome, sizeof outcome);
            message.header.nlmsg_flags = NLM_F_CAPPED;
            reply(&request, &message);
        }
    }
}
