/* Socket addresses as programs pass and receive them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

#include "core/base/hash.h"

#include <linux/netlink.h>
#include <sys/un.h>

union raw_address {
    struct sockaddr_storage any;
    struct sockaddr_in inet;
    struct sockaddr_un local;
    struct sockaddr_nl netlink;
};

enum { PATH_OFFSET = offsetof(struct sockaddr_un, sun_path) };

static int find_socket_file(struct linux_thread *thread, struct linux_address *address)
{
    struct linux_node node;
    bool binds = thread->call == SYS_bind;
    int error =
        linux_resolve_at(thread, AT_FDCWD, address->path, binds ? LINUX_MAY_BE_NEW : LINUX_FOLLOW, &node);
    if (error == 0 && binds) {
        error = node.mode != 0 ? -EADDRINUSE
                               : linux_node_create(&node, S_IFSOCK | (0777 & ~thread->process->umask));
    }
    if (error == 0) {
        address->key = base_hash_bytes(linux_node_number(&node) << 8, base_bytes_of(node.volume->prefix));
    }
    return error;
}

/* unix(7): binding to no name chooses an abstract one of five hexadecimal digits. */
static void autobind(const struct linux_file *file, struct linux_address *address)
{
    address->path_size =
        1 + (uint32_t)snprintf(address->path + 1, sizeof address->path - 1, "%05x", file->number & 0xfffff);
    address->key =
        base_hash_bytes(0, (struct base_bytes){(const uint8_t *)address->path, address->path_size});
}

static int decode_unix(struct linux_thread *thread, const struct sockaddr_un *raw, size_t size,
                       struct linux_address *address)
{
    if (raw->sun_family == AF_UNIX && size == PATH_OFFSET && thread->call == SYS_bind) {
        autobind(thread->file, address);
        return 0;
    }
    if (raw->sun_family != AF_UNIX || size <= PATH_OFFSET || size > sizeof *raw) {
        return -EINVAL;
    }
    bool is_abstract = raw->sun_path[0] == '\0';
    size = is_abstract ? size - PATH_OFFSET : strnlen(raw->sun_path, size - PATH_OFFSET);
    memcpy(address->path, raw->sun_path, size);
    address->path_size = (uint32_t)size + !is_abstract;
    address->key = base_hash_bytes(0, (struct base_bytes){(const uint8_t *)address->path, size});
    return is_abstract ? 0 : find_socket_file(thread, address);
}

int linux_address_in(struct linux_thread *thread, struct linux_span span, struct linux_address *address)
{
    union raw_address raw = {0};
    size_t size = (uint32_t)span.size;
    int error = size > sizeof raw || size < PATH_OFFSET ? -EINVAL
                                                        : linux_copy_struct(thread, span.address, &raw, size);
    *address = (struct linux_address){.family = raw.any.ss_family};
    if (error < 0 || (address->family == AF_UNSPEC && thread->call == SYS_connect)) {
        return error;
    }
    if (linux_socket_of(thread->file)->local.family == AF_UNIX) {
        return decode_unix(thread, &raw.local, size, address);
    }
    if (linux_socket_of(thread->file)->local.family == AF_NETLINK) {
        return address->family == AF_NETLINK ? 0 : -EINVAL;
    }
    address->ip = ntohl(raw.inet.sin_addr.s_addr);
    address->ip = address->ip == INADDR_ANY && thread->call != SYS_bind ? INADDR_LOOPBACK : address->ip;
    address->port = ntohs(raw.inet.sin_port);
    linux_digest(thread->kernel, &raw, offsetof(struct sockaddr_in, sin_zero));
    return size < sizeof raw.inet ? -EINVAL : address->family == AF_INET ? 0 : -EAFNOSUPPORT;
}

int linux_address_out(struct linux_thread *thread, uint64_t to, uint64_t size_at,
                      const struct linux_address *address)
{
    union raw_address raw = {.any = {.ss_family = (sa_family_t)address->family}};
    uint32_t capacity;
    uint32_t size = 0;
    if (to == 0) {
        return 0;
    }
    if (address->family == AF_INET) {
        raw.inet.sin_port = htons(address->port);
        raw.inet.sin_addr.s_addr = htonl(address->ip);
        size = sizeof raw.inet;
    } else if (address->family == AF_NETLINK) {
        raw.netlink.nl_pid = address->port;
        size = sizeof raw.netlink;
    } else if (address->family == AF_UNIX) {
        memcpy(raw.local.sun_path, address->path, sizeof raw.local.sun_path);
        size = PATH_OFFSET + address->path_size;
    }
    int error = linux_copy_in(thread, size_at, &capacity, sizeof capacity);
    error = error < 0 ? error : linux_copy_out(thread, to, &raw, linux_min(size, capacity));
    return error < 0 ? error : linux_copy_out(thread, size_at, &size, sizeof size);
}
