/* The machine's two network interfaces, and the ioctl requests that describe them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/net/subnets.h"

#include <linux/sockios.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>

static const struct linux_interface interfaces[LINUX_INTERFACE_COUNT] = {
    {"lo", IFF_UP | IFF_RUNNING | IFF_LOOPBACK, 65536, ARPHRD_LOOPBACK},
    {"eth0", IFF_UP | IFF_RUNNING | IFF_BROADCAST | IFF_MULTICAST, 1500, ARPHRD_ETHER},
};

const struct linux_interface *linux_interface_at(int index)
{
    return index >= 1 && index <= LINUX_INTERFACE_COUNT ? &interfaces[index - 1] : NULL;
}

int linux_interface_named(const char *name)
{
    int index = LINUX_INTERFACE_COUNT;
    while (index > 0 && strncmp(name, interfaces[index - 1].name, IFNAMSIZ) != 0) {
        index--;
    }
    return index;
}

struct linux_ip linux_interface_ip(const struct linux_kernel *kernel, int index, bool is_v4)
{
    if (index == LINUX_LO) {
        return is_v4 ? linux_ipv4(INADDR_LOOPBACK) : (struct linux_ip){0, 1};
    }
    return is_v4 ? linux_ipv4(kernel->options.address)
                 : (struct linux_ip){LINUX_IPV6_PREFIX, kernel->options.address};
}

struct linux_own_address linux_own_address_at(const struct linux_kernel *kernel, uint32_t slot)
{
    if (kernel->files && kernel->files->container &&
        slot < kernel->files->container->settings.addresses.count) {
        return kernel->files->container->settings.addresses.items[slot];
    }
    return (struct linux_own_address){slot == 0 ? kernel->options.address : 0, LINUX_USUAL_PREFIX};
}

struct linux_ip linux_source_for(const struct linux_kernel *kernel, int index, struct linux_ip to)
{
    struct linux_ip source = linux_interface_ip(kernel, index, linux_ip_is_v4(to));
    struct linux_own_address own;
    uint8_t longest = 0;
    if (index == LINUX_LO || !linux_ip_is_v4(to)) {
        return source;
    }
    for (uint32_t slot = 0; (own = linux_own_address_at(kernel, slot)).address != 0; slot++) {
        if (((own.address ^ to.low) & linux_mask_of(own)) == 0 && own.prefix > longest) {
            source = linux_ipv4(own.address);
            longest = own.prefix;
        }
    }
    return source;
}

/* The last four bytes are the IPv4 address. */
void linux_interface_hardware(const struct linux_kernel *kernel, int index, uint8_t address[6])
{
    memset(address, 0, 2);
    memcpy(address + 2, &(uint32_t){index == LINUX_LO ? 0 : htonl(kernel->options.address)},
           sizeof(uint32_t));
}

static void set_address(struct ifreq *answer, uint32_t ip)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(ip)}};
    memcpy(&answer->ifr_addr, &address, sizeof address);
}

/* netdevice(7). Returns false for an unknown request. */
static bool describe(const struct linux_kernel *kernel, int index, uint32_t request, struct ifreq *answer)
{
    const struct linux_interface *interface = &interfaces[index - 1];
    uint32_t ip = (uint32_t)linux_interface_ip(kernel, index, true).low;
    uint32_t mask = index == LINUX_LO ? LINUX_IPV4_MASK : linux_mask_of(linux_own_address_at(kernel, 0));
    memset(answer, 0, sizeof *answer);
    memcpy(answer->ifr_name, interface->name, strlen(interface->name));
    switch (request) {
    case SIOCGIFADDR:
    case SIOCGIFDSTADDR:
        set_address(answer, ip);
        return true;
    case SIOCGIFNETMASK:
        set_address(answer, mask);
        return true;
    case SIOCGIFBRDADDR:
        set_address(answer, index == LINUX_LO ? 0 : ip | ~mask);
        return true;
    case SIOCGIFHWADDR:
        linux_interface_hardware(kernel, index, (uint8_t *)answer->ifr_hwaddr.sa_data);
        answer->ifr_hwaddr.sa_family = interface->hardware;
        return true;
    case SIOCGIFFLAGS:
        answer->ifr_flags = interface->flags;
        return true;
    case SIOCGIFMTU:
        answer->ifr_mtu = interface->mtu;
        return true;
    case SIOCGIFTXQLEN:
        answer->ifr_qlen = LINUX_TRANSMIT_QUEUE_LENGTH;
        return true;
    case SIOCGIFMETRIC:
    case SIOCGIFMAP:
        return true;
    default:
        answer->ifr_ifindex = index;
        return request == SIOCGIFINDEX || request == SIOCGIFNAME;
    }
}

static int list_interfaces(struct linux_thread *thread, uint64_t address)
{
    struct ifconf list;
    struct ifreq answers[LINUX_INTERFACE_COUNT];
    if (linux_copy_struct(thread, address, &list, sizeof list) < 0) {
        return -EFAULT;
    }
    for (int slot = 0; slot < LINUX_INTERFACE_COUNT; slot++) {
        (void)describe(thread->kernel, slot + 1, SIOCGIFADDR, &answers[slot]);
    }
    size_t size = list.ifc_buf ? linux_min(LINUX_INTERFACE_COUNT, (size_t)list.ifc_len / sizeof answers[0]) *
                                     sizeof answers[0]
                               : sizeof answers;
    int error = linux_copy_out_optional(thread, (uintptr_t)list.ifc_buf, answers, size);
    return error < 0 ? error : linux_copy_out(thread, address, &(int){(int)size}, sizeof(int));
}

int64_t linux_interface_control(struct linux_thread *thread)
{
    uint32_t request = thread->arg[1].u32;
    uint64_t address = thread->arg[2].u64;
    if (request == SIOCOUTQ || request == SIOCOUTQNSD || request == SIOCATMARK) {
        size_t size = request == SIOCATMARK
                          ? 0
                          : linux_socket_queued(linux_socket_of(thread->file), request == SIOCOUTQNSD);
        return linux_copy_out(thread, address, &(int){(int)size}, sizeof(int));
    }
    if (request == SIOCETHTOOL) {
        return -EOPNOTSUPP; /* As from a driver without it. */
    }
    if (request == SIOCGIFCONF) {
        return list_interfaces(thread, address);
    }
    for (int slot = 0; slot < LINUX_INTERFACE_COUNT; slot++) {
        struct ifreq question;
        struct ifreq answer;
        if (!describe(thread->kernel, slot + 1, request, &answer)) {
            return linux_unsupported(thread->kernel, ENOTTY, "ioctl %#x", request);
        }
        if (linux_copy_struct(thread, address, &question, sizeof question) < 0) {
            return -EFAULT;
        }
        if (request == SIOCGIFNAME ? question.ifr_ifindex == slot + 1
                                   : strncmp(question.ifr_name, answer.ifr_name, IFNAMSIZ) == 0) {
            return linux_copy_out(thread, address, &answer, sizeof answer);
        }
    }
    return -ENODEV;
}
