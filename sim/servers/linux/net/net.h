/* Sockets: TCP and UDP over IPv4 and IPv6, Unix sockets and netlink. No host socket is involved. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_NET_NET_H
#define SIM_SERVERS_LINUX_NET_NET_H

#include "core/base/map.h"
#include "sim/servers/linux/io/file.h"
#include "sim/servers/linux/io/queue.h"
#include "sim/servers/linux/net/ip.h"
#include "sim/servers/linux/stub/page.h"

#include <sys/queue.h>

enum {
    LINUX_SEGMENT_BYTES = 1 << 16,
    LINUX_MSS_BYTES = 1448,
    LINUX_UNIX_BUFFER_BYTES = 212992,
    LINUX_SOCKET_PATH_BYTES = 108,
    LINUX_RIGHTS_MAX = 253, /* Descriptors in one message. */
    LINUX_TRANSMIT_QUEUE_LENGTH = 1000
};

struct tcp_info;

struct linux_interface {
    const char *name;
    short flags;
    int mtu;
    unsigned short hardware; /* ARPHRD_ */
};

struct linux_address {
    int family; /* AF_UNSPEC if there is none. That of the socket, so AF_INET6 may have an IPv4 address. */
    struct linux_ip ip;
    uint16_t port;
    uint32_t path_size; /* An abstract name starts with a zero byte. */
    char path[LINUX_SOCKET_PATH_BYTES + 1];
    uint64_t key; /* Identifies the file or the abstract name. */
};

enum linux_packet_flag {
    LINUX_SYN = 1,
    LINUX_ACK = 2,
    LINUX_FIN = 4,
    LINUX_RST = 8,    /* With LINUX_UDP: port unreachable. */
    LINUX_PROBE = 16, /* Asks for an acknowledgement: keepalive, or a closed window. */
    LINUX_GAP = 32,   /* Later bytes have arrived than those acknowledged. */
    LINUX_FROM_INITIATOR = 64,
    LINUX_UDP = 128
};

/* Streams count bytes from 0, and FIN counts as one. Two identifiers, one chosen by each end, do
 * the work of initial sequence numbers and TIME_WAIT. */
struct linux_packet {
    uint32_t flags;
    struct linux_ip source;
    struct linux_ip destination;
    uint16_t source_port;
    uint16_t destination_port;
    uint64_t initiator_id;
    uint64_t acceptor_id;
    uint64_t sequence;
    uint64_t acknowledged;
    uint64_t sack_from; /* With LINUX_GAP: one block of those bytes (RFC 2018). */
    uint64_t sack_end;
    uint32_t stamp_us; /* The sender's time, and the latest that it has from its peer (RFC 7323). */
    uint32_t echo_us;
    uint64_t window_end;
    struct base_bytes data;
    uint8_t hops; /* The rest is only for UDP. */
    uint8_t traffic_class;
    bool skips_sender; /* Of a multicast. */
};

/* What control messages say about some bytes, apart from descriptors. */
struct linux_ancillary {
    struct linux_ip local; /* Where a datagram arrived; or the source that it is to have, if any. */
    uint8_t hops;
    uint8_t traffic_class;

    bool has_hops; /* For sending. */
    bool has_traffic_class;
    bool stays_whole;
    uint16_t segment_bytes;

    bool has_arrived; /* For receiving. */
    int interface;
    int pid;   /* Of the sender, on a Unix socket. */
    int error; /* In the error queue. */
    int64_t wall_ns;
};

/* The slots of options.def. */
enum linux_option {
#define LINUX_FLAG(level, name, ...) LINUX_##name,
#define LINUX_NUMBER(level, name, ...) LINUX_##name,
#define LINUX_HOPS(level, name, ...) LINUX_##name,
#define LINUX_CUSTOM(level, name, ...) LINUX_##name,
#define LINUX_REFUSED(level, name, ...) LINUX_##name,
#define LINUX_MISSING(level, name, ...) LINUX_##name,
#include "sim/servers/linux/net/options.def"
    LINUX_OPTION_COUNT
};

struct linux_socket;

struct linux_protocol {
    struct linux_file_type file;
    size_t size; /* Of its struct, which starts with a linux_socket. */
    /* Returns 0 or -errno; -EINPROGRESS and -EALREADY ask a blocking caller to wait and retry. */
    int (*connect)(struct linux_socket *socket, const struct linux_address *address);
    /* Acts on is_read_shut and is_write_shut. */
    void (*shutdown)(struct linux_socket *socket);
};

struct linux_socket {
    struct linux_file file;
    const struct linux_protocol *protocol;
    int type;
    struct linux_address local; /* Its family is the socket's. */
    struct linux_address peer;
    struct linux_destination virtual_peer; /* See redirect.c. */
    struct linux_destination real_peer;
    bool is_icmp;
    bool is_bound;
    bool has_bound_ip; /* Otherwise each connect chooses one. */
    bool is_listening;
    bool is_connected;
    bool is_read_shut;
    bool is_write_shut;
    int error; /* Reported once. */
    int pid;   /* Of the process that created it, or that listened. */
    int peer_pid;
    struct linux_queue received;
    struct linux_queue errors;    /* Datagrams for MSG_ERRQUEUE. */
    struct linux_queue writers;   /* Of a Unix stream: which process wrote which of the received bytes. */
    struct linux_socket *partner; /* The other end of a Unix connection or pair. */

    int options[LINUX_OPTION_COUNT];
    uint64_t timeouts_ns[2]; /* Receiving, sending. */
    struct linger linger;

    LIST_ENTRY(linux_socket) in_all;
    LIST_ENTRY(linux_socket) in_bound;
    STAILQ_ENTRY(linux_socket) in_backlog;
    STAILQ_HEAD(, linux_socket) backlog; /* Connections to accept; owned. */
    uint32_t backlog_count;
    uint32_t backlog_max;
    bool is_unaccepted; /* The listener closed while this socket was in its backlog. */
};

struct linux_network {
    LIST_HEAD(, linux_socket) sockets;
    LIST_HEAD(, linux_socket) bound;
    struct linux_membership *memberships;
    struct linux_name_reply *name_replies; /* On their way to this machine. */
    struct base_map streams;               /* TCP connections, by identifier. */
    uint64_t timer_ns;                     /* No TCP timer is due before this true time. */
    struct linux_stream **by_deadline;     /* The same streams, as a binary heap; see tcp_deadlines.c. */
    uint32_t by_deadline_count;
    uint32_t by_deadline_capacity;
    struct sim_random random;
    uint64_t id_count;
    uint32_t port_count;
    struct linux_queue loopback; /* Encoded packets, each after its size. */
    struct linux_rights *rights;
    struct base_buffer packet;
    TAILQ_HEAD(, linux_connection) connections;
    bool has_news; /* For one of the connections. */
};

extern const struct linux_protocol linux_tcp;
extern const struct linux_protocol linux_unix_stream;
extern const struct linux_protocol linux_datagram;

static inline bool linux_is_ip_family(int family)
{
    return family == AF_INET || family == AF_INET6;
}

static inline int linux_packet_interface(const struct linux_packet *packet)
{
    return linux_ip_is_loopback(packet->source) || linux_ip_is_loopback(packet->destination) ? LINUX_LO
                                                                                             : LINUX_ETH0;
}

/* --- network.c --- */

void linux_network_init(struct linux_network *network);
void linux_network_release(struct linux_kernel *kernel);
void linux_network_run(struct linux_kernel *kernel);
uint64_t linux_network_next(const struct linux_kernel *kernel);
/* Delivers the packets that the machine has sent to itself. */
void linux_network_loop_back(struct linux_kernel *kernel);
void linux_network_send(struct linux_kernel *kernel, const struct linux_packet *packet);
/* The answer to a packet that no socket wants; and sending it. */
struct linux_packet linux_network_refusal(const struct linux_packet *packet);
void linux_network_refuse(struct linux_kernel *kernel, const struct linux_packet *packet);
bool linux_network_is_local(const struct linux_kernel *kernel, struct linux_ip ip);
bool linux_network_is_broadcast(const struct linux_kernel *kernel, struct linux_ip ip);
/* IPv4 has a default route, and IPv6 has none. */
bool linux_network_has_route(struct linux_ip ip);
int linux_network_mtu(const struct linux_kernel *kernel, struct linux_ip to);
/* Finds the address from which a socket reaches `to`. Returns 0 or -errno. */
int linux_network_route(const struct linux_socket *socket, struct linux_ip to, struct linux_ip *source);
/* For the stub's hints. A remote address is the IPv4 address of one other machine. */
bool linux_network_is_remote(const struct linux_kernel *kernel, struct linux_ip ip);
bool linux_network_reaches_remote(const struct linux_socket *socket);
void linux_network_describe(const struct linux_kernel *kernel, struct linux_route_hint *routes);
/* Sets the hint's `peer` to an address of IPv4 or IPv6. */
void linux_address_describe(const struct linux_address *address, struct linux_hint *hint);

/* --- binding.c --- */

uint16_t linux_network_free_port(struct linux_kernel *kernel);
/* The Unix listener or datagram socket with a name. */
struct linux_socket *linux_network_find(const struct linux_kernel *kernel, int type,
                                        const struct linux_address *address);
/* Could this listener or datagram socket take the packet? */
bool linux_network_matches(const struct linux_socket *socket, int type, const struct linux_packet *packet);
/* The one that matches best. Among sockets with SO_REUSEPORT, the packet's source decides. */
struct linux_socket *linux_network_choose(const struct linux_kernel *kernel, int type,
                                          const struct linux_packet *packet);
/* Does another socket rule out this one's use of an address? */
bool linux_network_is_taken(const struct linux_socket *socket, const struct linux_address *address);
/* Returns 0 or -errno. */
int linux_network_bind(struct linux_socket *socket, const struct linux_address *address);

/* --- name_server.c --- */

void linux_name_server_receive(struct linux_kernel *kernel, const struct linux_packet *packet);
/* The true time of the next reply. */
uint64_t linux_name_server_next(const struct linux_kernel *kernel);
/* Sends those that are due by then. */
void linux_name_server_run(struct linux_kernel *kernel, uint64_t until_ns);

/* --- echo.c --- */

bool linux_is_echo_packet(const struct linux_packet *packet);
void linux_echo_receive(struct linux_kernel *kernel, const struct linux_packet *packet);
/* Returns 0 or -errno. */
int linux_echo_send(struct linux_socket *socket, const struct linux_address *to, struct base_bytes message);

/* --- multicast.c; interfaces are indexes --- */

/* These two return 0 or -errno. Leaving takes 0 for any interface. */
int linux_multicast_join(struct linux_socket *socket, struct linux_ip group, int interface);
int linux_multicast_leave(struct linux_socket *socket, struct linux_ip group, int interface);
void linux_multicast_leave_all(struct linux_socket *socket);
bool linux_multicast_accepts(const struct linux_socket *socket, struct linux_ip group, int interface);

/* --- socket.c, address.c, options.c, interface.c --- */

struct linux_socket *linux_socket_new(struct linux_kernel *kernel, int family, int type, int flags);
struct linux_socket *linux_socket_of(struct linux_file *file);
/* Gives up the address, the backlog and unread bytes. */
void linux_socket_release(struct linux_socket *socket);
void linux_socket_free(struct linux_socket *socket);
/* Hands a connection to a listener, whose options it inherits. */
void linux_socket_enqueue(struct linux_socket *listener, struct linux_socket *socket);
/* Clears the pending error, and returns it negated; `otherwise` if there is none. */
int linux_socket_take_error(struct linux_socket *socket, int otherwise);
int64_t linux_socket_read_stream(struct linux_socket *socket, struct linux_io *io);
uint32_t linux_socket_poll(const struct linux_socket *socket, bool is_writable);
size_t linux_socket_available(struct linux_file *file);
/* How many written bytes the peer has not acknowledged, or not been sent. */
size_t linux_socket_queued(const struct linux_socket *socket, bool only_unsent);
/* Of an IP family; otherwise only the family is set. */
struct linux_address linux_address_decode(const struct sockaddr_storage *raw);
/* Returns its size. */
int linux_address_of_path(struct linux_kernel *kernel, const char *path, struct linux_address *address);
uint32_t linux_address_encode(const struct linux_address *address, struct sockaddr_storage *raw);
/* For thread->file. To bind a path creates its file. These return 0 or -errno. */
int linux_address_in(struct linux_thread *thread, struct linux_span span, struct linux_address *address);
int linux_address_out(struct linux_thread *thread, uint64_t to, uint64_t size_at,
                      const struct linux_address *address);
void linux_options_init(struct linux_socket *socket);
int64_t linux_interface_control(struct linux_thread *thread);
/* NULL or 0 if there is none. */
const struct linux_interface *linux_interface_at(int index);
int linux_interface_named(const char *name);
struct linux_ip linux_interface_ip(const struct linux_kernel *kernel, int index, bool is_v4);
void linux_interface_hardware(const struct linux_kernel *kernel, int index, uint8_t address[6]);

/* --- control.c, rights.c --- */

/* Reads control messages into io->ancillary and io->rights, which the caller frees. Returns 0 or -errno. */
int linux_control_in(struct linux_thread *thread, struct linux_span span, struct linux_io *io);
/* Writes them from there, and returns their size or -errno. */
int linux_control_out(struct linux_thread *thread, struct linux_span span, const struct linux_io *io,
                      int *flags);
/* Adds an array of descriptors to io->rights. Returns 0 or -errno. */
int linux_rights_in(struct linux_thread *thread, struct base_bytes fds, struct linux_io *io);
/* Installs up to `*count` of io->rights, and stores how many. Returns whether those were all. */
bool linux_rights_out(struct linux_thread *thread, const struct linux_io *io, int fds[LINUX_RIGHTS_MAX],
                      size_t *count);
/* Moves io->rights to the last `size` bytes of the receiver's queue. */
void linux_rights_attach(struct linux_socket *receiver, struct linux_io *io, size_t size);
/* Before `size` bytes leave the queue: takes their rights, and returns how many may leave. */
size_t linux_rights_detach(struct linux_socket *receiver, struct linux_io *io, size_t size);
/* Closes what is in flight to a socket, or to any if that is NULL. */
void linux_rights_discard(struct linux_kernel *kernel, const struct linux_socket *receiver);
void linux_rights_free(struct linux_rights *rights);

/* --- protocols --- */

void linux_tcp_receive(struct linux_kernel *kernel, const struct linux_packet *packet);
void linux_tcp_fire_timers(struct linux_kernel *kernel);
/* Ends every TCP connection without a packet. */
void linux_network_abort(struct linux_kernel *kernel);
void linux_tcp_update(struct linux_socket *socket);
void linux_tcp_inspect(const struct linux_socket *socket, struct tcp_info *info);
size_t linux_tcp_queued(const struct linux_socket *socket, bool only_unsent);
void linux_udp_receive(struct linux_kernel *kernel, const struct linux_packet *packet);
/* These two return 0 or -errno. */
int linux_udp_route(const struct linux_socket *socket, struct linux_ip to, struct linux_ip *source);
int linux_udp_send(struct linux_socket *socket, const struct linux_address *to, const struct linux_io *io);
/* With an error, it goes to the error queue. */
void linux_datagram_enqueue(struct linux_socket *socket, const struct linux_address *source,
                            struct linux_ancillary ancillary, struct base_bytes bytes);
void linux_netlink_answer(struct linux_socket *socket, struct base_bytes bytes);
int linux_unix_connect(struct linux_socket *socket, const struct linux_address *address);
void linux_unix_pair(struct linux_socket *a, struct linux_socket *b);
/* For the simulator's own connections, which send without limit and receive all at once. */
void linux_unix_give(struct linux_socket *socket, struct base_bytes bytes);
struct linux_queue linux_unix_take(struct linux_socket *socket);
void linux_unix_shutdown(struct linux_socket *socket);
void linux_unix_close(struct linux_file *file);
/* Runs the callbacks of the simulator's connections. */
void linux_connections_report(struct linux_kernel *kernel);
void linux_connections_free(struct linux_kernel *kernel);

/* --- redirect.c --- */

/* Replaces a virtual address with a real one, and the other way round. */
void linux_redirect(struct linux_socket *socket, struct linux_address *address);
struct linux_address linux_apparent_address(const struct linux_socket *socket, struct linux_address real);

#endif
