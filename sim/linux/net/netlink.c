/* Routing netlink, as far as getifaddrs and Go's net.Interfaces need it: dumps of the links and
 * their addresses. Every other dump is empty, and nothing can be changed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/ioctl.h>

struct message {
    struct nlmsghdr header;
    uint8_t body[128];
};

static void append(struct message *message, const void *bytes, size_t size)
{
    memcpy(message->body + (message->header.nlmsg_len - sizeof message->header), bytes, size);
    message->header.nlmsg_len += (uint32_t)(size + 3) / 4 * 4;
}

static void append_attribute(struct message *message, unsigned short type, const void *bytes, size_t size)
{
    struct rtattr attribute = {(unsigned short)(sizeof attribute + size), type};
    append(message, &attribute, sizeof attribute);
    append(message, bytes, size);
}

static void describe_link(const struct linux_kernel *kernel, int slot, struct message *message)
{
    struct ifreq hardware;
    struct ifreq other;
    (void)linux_interface_describe(kernel, slot, SIOCGIFHWADDR, &hardware);
    (void)linux_interface_describe(kernel, slot, SIOCGIFFLAGS, &other);
    struct ifinfomsg link = {.ifi_type = hardware.ifr_hwaddr.sa_family,
                             .ifi_index = slot + 1,
                             .ifi_flags = (unsigned)other.ifr_flags};
    (void)linux_interface_describe(kernel, slot, SIOCGIFMTU, &other);
    message->header.nlmsg_type = RTM_NEWLINK;
    append(message, &link, sizeof link);
    append_attribute(message, IFLA_IFNAME, other.ifr_name, strlen(other.ifr_name) + 1);
    append_attribute(message, IFLA_MTU, &other.ifr_mtu, sizeof other.ifr_mtu);
    append_attribute(message, IFLA_ADDRESS, hardware.ifr_hwaddr.sa_data, IFHWADDRLEN);
}

static void describe_address(const struct linux_kernel *kernel, int slot, struct message *message)
{
    struct ifreq answer;
    (void)linux_interface_describe(kernel, slot, SIOCGIFADDR, &answer);
    struct ifaddrmsg address = {AF_INET, 8, IFA_F_PERMANENT, slot == 0 ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE,
                                (uint32_t)slot + 1};
    const char *ip = answer.ifr_addr.sa_data + sizeof(in_port_t);
    message->header.nlmsg_type = RTM_NEWADDR;
    append(message, &address, sizeof address);
    append_attribute(message, IFA_ADDRESS, ip, sizeof(in_addr_t));
    append_attribute(message, IFA_LOCAL, ip, sizeof(in_addr_t));
    append_attribute(message, IFA_LABEL, answer.ifr_name, strlen(answer.ifr_name) + 1);
}

int linux_netlink_answer(struct linux_socket *socket, struct base_bytes request)
{
    struct nlmsghdr header;
    if (request.size <= sizeof header) {
        return -EINVAL;
    }
    memcpy(&header, request.data, sizeof header);
    if ((header.nlmsg_flags & NLM_F_DUMP) == 0) {
        return linux_unsupported(socket->file.kernel, EOPNOTSUPP, "netlink request %d", header.nlmsg_type);
    }
    for (int slot = 0; slot <= LINUX_INTERFACE_COUNT; slot++) {
        struct message message = {
            .header = {sizeof header, NLMSG_DONE, NLM_F_MULTI, header.nlmsg_seq, socket->local.port}};
        if (slot == LINUX_INTERFACE_COUNT) {
            append(&message, &(int){0}, sizeof(int));
        } else if (header.nlmsg_type == RTM_GETLINK) {
            describe_link(socket->file.kernel, slot, &message);
        } else if (header.nlmsg_type == RTM_GETADDR && request.data[sizeof header] != AF_INET6) {
            describe_address(socket->file.kernel, slot, &message);
        } else {
            continue;
        }
        linux_datagram_enqueue(socket, &(struct linux_address){.family = AF_NETLINK},
                               (struct base_bytes){(const uint8_t *)&message, message.header.nlmsg_len});
    }
    return 0;
}
