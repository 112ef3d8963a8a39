/* The machine's two network interfaces, as ioctl describes them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

#include <linux/sockios.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>

#define NETWORK_MASK UINT32_C(0xff000000)

static const struct {
    char name[IFNAMSIZ];
    short flags;
    int mtu;
    unsigned short hardware;
} interfaces[LINUX_INTERFACE_COUNT] = {
    {"lo", IFF_UP | IFF_RUNNING | IFF_LOOPBACK, 65536, ARPHRD_LOOPBACK},
    {"eth0", IFF_UP | IFF_RUNNING | IFF_BROADCAST, 1500, ARPHRD_ETHER},
};

static uint32_t ip_of(const struct linux_kernel *kernel, int slot)
{
    return slot == 0 ? INADDR_LOOPBACK : kernel->options.address;
}

static void set_address(struct ifreq *answer, uint32_t ip)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(ip)}};
    memcpy(&answer->ifr_addr, &address, sizeof address);
}

bool linux_interface_describe(const struct linux_kernel *kernel, int slot, uint32_t request,
                              struct ifreq *answer)
{
    uint32_t ip = ip_of(kernel, slot);
    memset(answer, 0, sizeof *answer);
    memcpy(answer->ifr_name, interfaces[slot].name, IFNAMSIZ);
    switch (request) {
    case SIOCGIFADDR:
        set_address(answer, ip);
        return true;
    case SIOCGIFNETMASK:
        set_address(answer, NETWORK_MASK);
        return true;
    case SIOCGIFBRDADDR:
        set_address(answer, slot == 0 ? 0 : ip | ~NETWORK_MASK);
        return true;
    case SIOCGIFHWADDR: /* The last four bytes are the IP address. */
        set_address(answer, slot == 0 ? 0 : ip);
        answer->ifr_hwaddr.sa_family = interfaces[slot].hardware;
        return true;
    case SIOCGIFFLAGS:
        answer->ifr_flags = interfaces[slot].flags;
        return true;
    case SIOCGIFMTU:
        answer->ifr_mtu = interfaces[slot].mtu;
        return true;
    default:
        answer->ifr_ifindex = slot + 1;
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
        (void)linux_interface_describe(thread->kernel, slot, SIOCGIFADDR, &answers[slot]);
    }
    size_t size = list.ifc_buf ? linux_min(LINUX_INTERFACE_COUNT, (size_t)list.ifc_len / sizeof answers[0]) *
                                     sizeof answers[0]
                               : sizeof answers;
    int error = linux_copy_out_optional(thread, (uintptr_t)list.ifc_buf, answers, size);
    return error < 0 ? error : linux_copy_out(thread, address, &(int){(int)size}, sizeof(int));
}

static size_t queued_bytes(const struct linux_socket *socket, bool only_unsent)
{
    if (socket->protocol == &linux_tcp) {
        return linux_tcp_queued(socket, only_unsent);
    }
    return socket->partner ? socket->partner->received.size : 0;
}

int64_t linux_interface_control(struct linux_thread *thread)
{
    uint32_t request = thread->arg[1].u32;
    uint64_t address = thread->arg[2].u64;
    if (request == SIOCOUTQ || request == SIOCOUTQNSD || request == SIOCATMARK) {
        size_t size =
            request == SIOCATMARK ? 0 : queued_bytes(linux_socket_of(thread->file), request == SIOCOUTQNSD);
        return linux_copy_out(thread, address, &(int){(int)size}, sizeof(int));
    }
    if (request == SIOCGIFCONF) {
        return list_interfaces(thread, address);
    }
    for (int slot = 0; slot < LINUX_INTERFACE_COUNT; slot++) {
        struct ifreq question;
        struct ifreq answer;
        if (!linux_interface_describe(thread->kernel, slot, request, &answer)) {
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
