/* Socket addresses as programs pass and receive them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "core/base/hash.h"

#include <linux/netlink.h>
#include <sys/un.h>

union raw_address {
    struct sockaddr_storage any;
    struct sockaddr_in inet;
    struct sockaddr_in6 inet6;
    struct sockaddr_un local;
    struct sockaddr_nl netlink;
};

enum { PATH_OFFSET = offsetof(struct sockaddr_un, sun_path) };

int linux_address_of_path(struct linux_kernel *kernel, const char *path, struct linux_address *address)
{
    struct linux_node node;
    size_t size = strlen(path);
    *address = (struct linux_address){.family = AF_UNIX, .path_size = (uint32_t)size + (path[0] != '@')};
    if (size >= sizeof address->path) {
        return -ENAMETOOLONG;
    }
    memcpy(address->path, path, size);
    if (path[0] == '@') {
        address->path[0] = '\0';
        address->key = base_hash_bytes(0, (struct base_bytes){(const uint8_t *)address->path, size});
        return 0;
    }
    int error = linux_resolve(kernel, NULL, "/", path, LINUX_FOLLOW, &node);
    address->key = error == 0 ? linux_node_key(&node) : 0;
    return error;
}

static int find_socket_file(struct linux_thread *thread, struct linux_address *address)
{
    struct linux_node node;
    bool binds = thread->call == SYS_bind;
    int error =
        linux_resolve_at(thread, AT_FDCWD, address->path, binds ? LINUX_MAY_BE_NEW : LINUX_FOLLOW, &node);
    if (error == 0 && binds) {
        error = node.mode != 0 ? -EADDRINUSE
                               : linux_node_create(&node, S_IFSOCK | (0777 & ~thread->process->umask));
    } else if (error == 0) {
        error = linux_permit(thread->process, &node, W_OK);
    }
    if (error == 0) {
        address->key = linux_node_key(&node);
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

struct linux_address linux_address_decode(const struct sockaddr_storage *raw)
{
    union raw_address copy = {.any = *raw};
    struct linux_address address = {.family = raw->ss_family};
    if (linux_is_ip_family(address.family)) {
        address.port = ntohs(copy.inet.sin_port);
        address.ip = address.family == AF_INET ? linux_ipv4(ntohl(copy.inet.sin_addr.s_addr))
                                               : linux_ip_from(&copy.inet6.sin6_addr);
    }
    return address;
}

/* An IPv6 datagram socket also takes a destination in the form of IPv4. */
static int decode_ip(struct linux_thread *thread, const union raw_address *raw, size_t size,
                     struct linux_address *address)
{
    const struct linux_socket *socket = linux_socket_of(thread->file);
    bool binds = thread->call == SYS_bind;
    bool may_be_v4 = socket->local.family == AF_INET || (socket->type == SOCK_DGRAM && !binds);
    int family = may_be_v4 && raw->any.ss_family == AF_INET ? AF_INET : socket->local.family;
    if (size < (family == AF_INET ? sizeof raw->inet : offsetof(struct sockaddr_in6, sin6_scope_id))) {
        return -EINVAL;
    }
    if (raw->any.ss_family != family) {
        return -EAFNOSUPPORT;
    }
    *address = linux_address_decode(&raw->any);
    address->family = socket->local.family;
    if (linux_ip_is_any(address->ip) && !binds) {
        address->ip = linux_interface_ip(thread->kernel, LINUX_LO, linux_ip_is_v4(address->ip));
    }
    uint64_t fields[] = {address->ip.high, address->ip.low, address->port};
    linux_digest(thread->kernel, fields, sizeof fields);
    return 0;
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
    return decode_ip(thread, &raw, size, address);
}

uint32_t linux_address_encode(const struct linux_address *address, struct sockaddr_storage *out)
{
    union raw_address raw = {.any = {.ss_family = (sa_family_t)address->family}};
    uint32_t size = 0;
    if (address->family == AF_INET) {
        raw.inet.sin_port = htons(address->port);
        raw.inet.sin_addr.s_addr = htonl((uint32_t)address->ip.low);
        size = sizeof raw.inet;
    } else if (address->family == AF_INET6) {
        raw.inet6.sin6_port = htons(address->port);
        raw.inet6.sin6_addr = linux_ip_raw(address->ip);
        size = sizeof raw.inet6;
    } else if (address->family == AF_NETLINK) {
        raw.netlink.nl_pid = address->port;
        size = sizeof raw.netlink;
    } else if (address->family == AF_UNIX) {
        memcpy(raw.local.sun_path, address->path, sizeof raw.local.sun_path);
        size = PATH_OFFSET + address->path_size;
    }
    *out = raw.any;
    return size;
}

void linux_address_describe(const struct linux_address *address, struct linux_hint *hint)
{
    struct sockaddr_storage raw;
    hint->peer_size = linux_address_encode(address, &raw);
    assert(hint->peer_size <= sizeof hint->peer);
    memcpy(hint->peer, &raw, sizeof hint->peer);
}

int linux_address_out(struct linux_thread *thread, uint64_t to, uint64_t size_at,
                      const struct linux_address *address)
{
    struct sockaddr_storage raw;
    uint32_t capacity;
    if (to == 0) {
        return 0;
    }
    uint32_t size = linux_address_encode(address, &raw);
    int error = linux_copy_in(thread, size_at, &capacity, sizeof capacity);
    error = error < 0 ? error : linux_copy_out(thread, to, &raw, linux_min(size, capacity));
    return error < 0 ? error : linux_copy_out(thread, size_at, &size, sizeof size);
}
