/* Sockets: TCP and UDP over IPv4, and Unix sockets. No host socket is involved. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_LINUX_NET_NET_H
#define SIM_LINUX_NET_NET_H

#include "core/base/map.h"
#include "sim/linux/io/file.h"
#include "sim/linux/io/queue.h"

#include <netinet/in.h>
#include <sys/queue.h>

enum {
    LINUX_SEGMENT_BYTES = 1 << 16,
    LINUX_MSS_BYTES = 1448,
    LINUX_UNIX_BUFFER_BYTES = 212992,
    LINUX_SOCKET_PATH_BYTES = 108,
    LINUX_INTERFACE_COUNT = 2
};

struct ifreq;

struct linux_address {
    int family; /* AF_UNSPEC if there is none. */
    uint32_t ip;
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
    uint32_t source;
    uint32_t destination;
    uint16_t source_port;
    uint16_t destination_port;
    uint64_t initiator_id;
    uint64_t acceptor_id;
    uint64_t sequence;
    uint64_t acknowledged;
    uint64_t window_end;
    struct base_bytes data;
};

/* Integer options. Those from LINUX_NO_DELAY on are stored and have no effect. */
enum linux_option {
    LINUX_REUSE_ADDRESS,
    LINUX_REUSE_PORT,
    LINUX_KEEPALIVE,
    LINUX_KEEP_IDLE,
    LINUX_KEEP_INTERVAL,
    LINUX_KEEP_COUNT,
    LINUX_USER_TIMEOUT,
    LINUX_SEND_BUFFER,
    LINUX_RECEIVE_BUFFER,
    LINUX_NO_DELAY,
    LINUX_OPTION_COUNT = 32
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
    bool is_bound;
    bool is_listening;
    bool is_connected;
    bool is_read_shut;
    bool is_write_shut;
    int error; /* Reported once. */
    int pid;   /* Of the process that created it, or that listened. */
    int peer_pid;
    struct linux_queue received;
    struct linux_socket *partner; /* The other end of a Unix connection or pair. */

    int options[LINUX_OPTION_COUNT];
    uint64_t timeouts_ns[2]; /* Receiving, sending. */
    struct linger linger;

    LIST_ENTRY(linux_socket) in_bound;
    STAILQ_ENTRY(linux_socket) in_backlog;
    STAILQ_HEAD(, linux_socket) backlog; /* Connections to accept; owned. */
    uint32_t backlog_count;
    uint32_t backlog_max;
};

struct linux_network {
    LIST_HEAD(, linux_socket) bound;
    struct base_map streams; /* TCP connections, by identifier. */
    uint64_t timer_ns;       /* No TCP timer is due before this true time. */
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

/* --- network.c --- */

void linux_network_init(struct linux_network *network);
void linux_network_release(struct linux_kernel *kernel);
void linux_network_run(struct linux_kernel *kernel);
uint64_t linux_network_next(const struct linux_kernel *kernel);
/* Delivers the packets that the machine has sent to itself. */
void linux_network_loop_back(struct linux_kernel *kernel);
void linux_network_send(struct linux_kernel *kernel, const struct linux_packet *packet);
/* Answers a packet that no socket wants. */
void linux_network_refuse(struct linux_kernel *kernel, const struct linux_packet *packet);
bool linux_network_is_local(const struct linux_kernel *kernel, uint32_t ip);
/* The address from which a socket reaches `ip`. */
uint32_t linux_network_source(const struct linux_socket *socket, uint32_t ip);
uint16_t linux_network_free_port(struct linux_kernel *kernel);
/* The listener or datagram socket at an address. */
struct linux_socket *linux_network_find(const struct linux_kernel *kernel, int type,
                                        const struct linux_address *address);
/* The same for a packet. Among sockets with SO_REUSEPORT, its source decides. */
struct linux_socket *linux_network_choose(const struct linux_kernel *kernel, int type,
                                          const struct linux_address *address,
                                          const struct linux_address *source);
/* Returns 0 or -errno. */
int linux_network_bind(struct linux_socket *socket, const struct linux_address *address);

/* --- socket.c, address.c, options.c, interface.c --- */

struct linux_socket *linux_socket_new(struct linux_kernel *kernel, int family, int type, int flags);
struct linux_socket *linux_socket_of(struct linux_file *file);
/* Gives up the address, the backlog and unread bytes. */
void linux_socket_release(struct linux_socket *socket);
/* Hands a connection to a listener, whose options it inherits. */
void linux_socket_enqueue(struct linux_socket *listener, struct linux_socket *socket);
/* Clears the pending error, and returns it negated; `otherwise` if there is none. */
int linux_socket_take_error(struct linux_socket *socket, int otherwise);
int64_t linux_socket_read_stream(struct linux_socket *socket, struct linux_io *io);
uint32_t linux_socket_poll(const struct linux_socket *socket, bool is_writable);
size_t linux_socket_available(struct linux_file *file);
/* For thread->file. To bind a path creates its file. These return 0 or -errno. */
int linux_address_in(struct linux_thread *thread, struct linux_span span, struct linux_address *address);
int linux_address_out(struct linux_thread *thread, uint64_t to, uint64_t size_at,
                      const struct linux_address *address);
void linux_options_init(struct linux_socket *socket);
int64_t linux_interface_control(struct linux_thread *thread);
/* Returns false for an unknown request. */
bool linux_interface_describe(const struct linux_kernel *kernel, int slot, uint32_t request,
                              struct ifreq *answer);

/* --- rights.c --- */

/* Reads a control message into io->rights, which the caller frees. Returns 0 or -errno. */
int linux_rights_in(struct linux_thread *thread, struct linux_span span, struct linux_io *io);
/* Installs io->rights, and returns the size of their control message or -errno. */
int linux_rights_out(struct linux_thread *thread, struct linux_span span, const struct linux_io *io,
                     int *flags);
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
/* How many written bytes the peer has not acknowledged, or not been sent. */
size_t linux_tcp_queued(const struct linux_socket *socket, bool only_unsent);
void linux_udp_receive(struct linux_kernel *kernel, const struct linux_packet *packet);
void linux_datagram_enqueue(struct linux_socket *socket, const struct linux_address *source,
                            struct base_bytes bytes);
int linux_netlink_answer(struct linux_socket *socket, struct base_bytes request);
void linux_unix_pair(struct linux_socket *a, struct linux_socket *b);
void linux_unix_shutdown(struct linux_socket *socket);
void linux_unix_close(struct linux_file *file);
/* Runs the callbacks of the simulator's connections. */
void linux_connections_report(struct linux_kernel *kernel);
void linux_connections_free(struct linux_kernel *kernel);

#endif
