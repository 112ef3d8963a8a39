/* Which sockets have joined which multicast groups. The network floods, so there is no IGMP or MLD. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

enum { MEMBERSHIP_COUNT_MAX = 20 }; /* Per socket: net.ipv4.igmp_max_memberships. */

struct linux_membership {
    struct linux_membership *next;
    const struct linux_socket *socket;
    struct linux_ip group;
    int interface;
};

/* A null socket and the interface 0 match any. */
static struct linux_membership **find(struct linux_kernel *kernel, const struct linux_socket *socket,
                                      struct linux_ip group, int interface)
{
    struct linux_membership **link = &kernel->network.memberships;
    while (*link && !((!socket || (*link)->socket == socket) && linux_ip_equals((*link)->group, group) &&
                      (interface == 0 || (*link)->interface == interface))) {
        link = &(*link)->next;
    }
    return link;
}

static void unlink_and_free(struct linux_membership **link)
{
    struct linux_membership *membership = *link;
    *link = membership->next;
    free(membership);
}

int linux_multicast_join(struct linux_socket *socket, struct linux_ip group, int interface)
{
    assert(linux_ip_is_multicast(group));
    struct linux_membership **link = find(socket->file.kernel, socket, group, interface);
    int count = 0;
    for (const struct linux_membership *other = socket->file.kernel->network.memberships; other;
         other = other->next) {
        count += other->socket == socket;
    }
    if (*link || count >= MEMBERSHIP_COUNT_MAX) {
        return *link ? -EADDRINUSE : -ENOBUFS;
    }
    *link = sim_allocate(sizeof **link);
    **link = (struct linux_membership){NULL, socket, group, interface};
    return 0;
}

int linux_multicast_leave(struct linux_socket *socket, struct linux_ip group, int interface)
{
    struct linux_membership **link = find(socket->file.kernel, socket, group, interface);
    if (!*link) {
        return -EADDRNOTAVAIL;
    }
    unlink_and_free(link);
    return 0;
}

void linux_multicast_leave_all(struct linux_socket *socket)
{
    for (struct linux_membership **link = &socket->file.kernel->network.memberships; *link;) {
        if ((*link)->socket == socket) {
            unlink_and_free(link);
        } else {
            link = &(*link)->next;
        }
    }
}

/* ip(7), IP_MULTICAST_ALL: by default a socket also gets the groups that others have joined. */
bool linux_multicast_accepts(const struct linux_socket *socket, struct linux_ip group, int interface)
{
    static const struct linux_ip all_nodes = {UINT64_C(0xff02) << 48, 1};
    bool takes_all =
        socket->options[linux_ip_is_v4(group) ? LINUX_IP_MULTICAST_ALL : LINUX_IPV6_MULTICAST_ALL];
    bool is_universal =
        linux_ip_equals(group, linux_ipv4(INADDR_ALLHOSTS_GROUP)) || linux_ip_equals(group, all_nodes);
    return (takes_all && is_universal) ||
           *find(socket->file.kernel, takes_all ? NULL : socket, group, interface);
}
