/* The name server at LINUX_NAME_SERVER, after RFC 1035. It speaks UDP, and knows addresses, their reverse
 * names and SRV records. The host decides each answer and its delay. It is no machine, so network faults do not
 * affect it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <ctype.h>

enum {
    TTL_SECONDS = 5,
    PENDING_COUNT_MAX = 4096,
    EXTENDED_BYTES = 1232, /* What resolvers that use EDNS(0) accept. */
    IS_RESPONSE = 0x80,
    IS_AUTHORITATIVE = 4,
    WANTS_RECURSION = 1,
    OPCODE_MASK = 0x78,
    OFFERS_RECURSION = 0x80
};

/* Only names with this ending have an IPv6 address, so that other programs keep to IPv4. */
static const char ipv6_suffix[] = ".ipv6";

struct linux_name_reply {
    struct linux_name_reply *next; /* Ascending by time. */
    uint64_t due_ns;
    struct linux_packet packet;
    size_t size;
    size_t size_max;
    uint8_t bytes[EXTENDED_BYTES];
};

struct question {
    char name[NS_MAXCDNAME + 1]; /* In lower case, without the final dot. */
    int type;
    size_t end; /* In the message. */
};

static bool read_question(struct base_bytes query, struct question *question)
{
    size_t at = NS_HFIXEDSZ;
    size_t length = 0;
    if (query.data[4] != 0 || query.data[5] != 1) {
        return false;
    }
    for (; at < query.size && query.data[at] != 0; at += query.data[at] + 1u) {
        size_t size = query.data[at];
        if (size > NS_MAXLABEL || size >= query.size - at || length + size + 2 > NS_MAXCDNAME) {
            return false;
        }
        for (size_t i = 1; i <= size; i++) { /* No known name has a dot or a zero within a label. */
            int letter = query.data[at + i];
            question->name[length++] = (char)(letter == '.' || letter == '\0' ? '?' : tolower(letter));
        }
        question->name[length++] = '.';
    }
    question->name[length > 0 ? length - 1 : 0] = '\0';
    question->end = at + 1 + NS_QFIXEDSZ;
    if (question->end > query.size) {
        return false;
    }
    question->type = query.data[at + 1] << 8 | query.data[at + 2];
    return true;
}

static bool cut_suffix(char *name, const char *suffix)
{
    size_t size = strlen(name);
    bool has_it = size > strlen(suffix) && strcmp(name + size - strlen(suffix), suffix) == 0;
    name[has_it ? size - strlen(suffix) : size] = '\0';
    return has_it;
}

static void put(struct linux_name_reply *reply, const void *bytes, size_t size)
{
    assert(reply->size + size <= sizeof reply->bytes);
    memcpy(reply->bytes + reply->size, bytes, size);
    reply->size += size;
}

/* Its name refers to that of the question. */
static void put_record(struct linux_name_reply *reply, int type, const void *data, size_t size)
{
    const uint8_t head[] = {
        NS_CMPRSFLGS,         NS_HFIXEDSZ,  0, (uint8_t)type, 0, ns_c_in, 0, 0, 0, TTL_SECONDS,
        (uint8_t)(size >> 8), (uint8_t)size};
    put(reply, head, sizeof head);
    put(reply, data, size);
    reply->bytes[7]++;
}

/* An address that does not fit is left out, because a client could not repeat its question over TCP. */
static void put_address(struct linux_name_reply *reply, int type, uint32_t address)
{
    struct in6_addr raw = linux_ip_raw((struct linux_ip){LINUX_IPV6_PREFIX, address});
    size_t size = type == ns_t_aaaa ? sizeof raw : sizeof(in_addr_t);
    if (reply->size + NS_INT16SZ + NS_RRFIXEDSZ + size <= NS_PACKETSZ) {
        put_record(reply, type, raw.s6_addr + sizeof raw - size, size);
    }
}

/* Writes the labels of a name, without compression. Returns their size. */
static size_t write_labels(const char *host, uint8_t out[NS_MAXCDNAME + 2])
{
    size_t size = 0;
    assert(strlen(host) <= NS_MAXCDNAME);
    while (*host != '\0') {
        size_t length = strcspn(host, ".");
        out[size] = (uint8_t)length;
        memcpy(out + size + 1, host, length);
        size += 1 + length;
        host += length + (host[length] == '.');
    }
    out[size] = 0;
    return size + 1;
}

/* RFC 2782: priority, weight, port and an uncompressed name. Returns false if it does not fit. */
static bool put_service(struct linux_name_reply *reply, const char *host, uint16_t port)
{
    enum { FIXED_BYTES = 6 };
    uint8_t data[FIXED_BYTES + NS_MAXCDNAME + 2] = {0, 0, 0, 0, (uint8_t)(port >> 8), (uint8_t)port};
    size_t size = FIXED_BYTES + write_labels(host, data + FIXED_BYTES);
    if (reply->size + NS_INT16SZ + NS_RRFIXEDSZ + size > reply->size_max) {
        return false;
    }
    put_record(reply, ns_t_srv, data, size);
    return true;
}

/* Adds the answer, if the name has one of that type, and returns what the host said. */
static struct linux_lookup look_up(struct linux_kernel *kernel, struct question *question,
                                   struct linux_name_reply *reply)
{
    struct linux_lookup lookup = {.outcome = LINUX_NAME_UNKNOWN, .wants_srv = question->type == ns_t_srv};
    struct in_addr reversed;
    bool is_reverse = cut_suffix(question->name, ".in-addr.arpa");
    bool is_ipv6 = !is_reverse && cut_suffix(question->name, ipv6_suffix);
    if (is_reverse && inet_pton(AF_INET, question->name, &reversed) == 1) {
        lookup.address = le32toh(reversed.s_addr);
    } else if (!is_reverse && strlen(question->name) < sizeof lookup.name) {
        memcpy(lookup.name, question->name, strlen(question->name) + 1);
    }
    if (kernel->host.resolve) {
        kernel->host.resolve(kernel->host.context, &lookup);
    }
    int type = is_reverse ? ns_t_ptr : is_ipv6 ? ns_t_aaaa : ns_t_a;
    if (lookup.srv_count > 0) {
        type = ns_t_srv;
        lookup.outcome = is_ipv6 ? LINUX_NAME_UNKNOWN : lookup.outcome;
    }
    if (lookup.outcome != LINUX_NAME_FOUND || (question->type != type && question->type != ns_t_any)) {
        return lookup;
    }
    if (is_reverse) {
        uint8_t labels[NS_MAXCDNAME + 2];
        put_record(reply, type, labels, write_labels(lookup.name, labels));
        for (uint32_t i = 0; i < lookup.further_name_count; i++) {
            size_t size = write_labels(lookup.further_names[i], labels);
            if (reply->size + NS_INT16SZ + NS_RRFIXEDSZ + size <= reply->size_max) {
                put_record(reply, type, labels, size);
            }
        }
    } else if (type == ns_t_srv) {
        for (uint32_t i = 0; i < lookup.srv_count; i++) {
            if (!put_service(reply, lookup.srv_hosts[i], lookup.srv_ports[i])) {
                linux_abandon(kernel, "the SRV records of %s need DNS over TCP, which is not supported",
                              question->name);
                break;
            }
        }
    } else {
        put_address(reply, type, lookup.address);
        for (uint32_t i = 0; i < lookup.further_count; i++) {
            put_address(reply, type, lookup.further_addresses[i]);
        }
    }
    return lookup;
}

/* Returns false if there is to be no reply. */
static bool compose(struct linux_kernel *kernel, struct base_bytes query, struct linux_name_reply *reply)
{
    if (query.size < NS_HFIXEDSZ || (query.data[2] & IS_RESPONSE)) {
        return false;
    }
    struct question question;
    uint8_t kept = query.data[2] & (OPCODE_MASK | WANTS_RECURSION);
    const uint8_t header[NS_HFIXEDSZ] = {query.data[0], query.data[1], kept | IS_RESPONSE | IS_AUTHORITATIVE,
                                         OFFERS_RECURSION};
    put(reply, header, sizeof header);
    reply->due_ns = linux_now(kernel) + LINUX_NAME_SERVER_LATENCY_NS;
    if ((kept & OPCODE_MASK) || !read_question(query, &question)) {
        reply->bytes[3] |= kept & OPCODE_MASK ? ns_r_notimpl : ns_r_formerr;
        return true;
    }
    reply->bytes[5] = 1;
    reply->size_max = query.size > question.end ? EXTENDED_BYTES : NS_PACKETSZ; /* An OPT record follows. */
    put(reply, query.data + NS_HFIXEDSZ, question.end - NS_HFIXEDSZ);
    struct linux_lookup lookup = look_up(kernel, &question, reply);
    reply->bytes[3] |= lookup.outcome == LINUX_NAME_UNKNOWN ? ns_r_nxdomain
                       : lookup.outcome == LINUX_NAME_FAILS ? ns_r_servfail
                                                            : ns_r_noerror;
    reply->due_ns += lookup.delay_ns;
    return lookup.outcome != LINUX_NAME_SILENT;
}

void linux_name_server_receive(struct linux_kernel *kernel, const struct linux_packet *packet)
{
    struct linux_name_reply *reply = sim_allocate(sizeof *reply);
    reply->packet = linux_network_refusal(packet);
    reply->packet.data = (struct base_bytes){0};
    reply->due_ns = linux_now(kernel) + LINUX_NAME_SERVER_LATENCY_NS;
    bool replies = !(packet->flags & LINUX_RST);
    if (replies && (packet->flags & LINUX_UDP) && packet->destination_port == NS_DEFAULTPORT) {
        replies = compose(kernel, packet->data, reply);
        reply->packet.flags = LINUX_UDP;
        reply->packet.data = (struct base_bytes){reply->bytes, reply->size};
    }
    uint32_t count = 0;
    struct linux_name_reply **link = &kernel->network.name_replies;
    for (; *link && (*link)->due_ns <= reply->due_ns; link = &(*link)->next) {
        count++;
    }
    if (replies && count < PENDING_COUNT_MAX) {
        reply->next = *link;
        *link = reply;
    } else {
        free(reply);
    }
}

uint64_t linux_name_server_next(const struct linux_kernel *kernel)
{
    return kernel->network.name_replies ? kernel->network.name_replies->due_ns : LINUX_NEVER;
}

void linux_name_server_run(struct linux_kernel *kernel, uint64_t until_ns)
{
    for (struct linux_name_reply *reply;
         (reply = kernel->network.name_replies) && reply->due_ns <= until_ns;) {
        kernel->network.name_replies = reply->next;
        linux_network_send(kernel, &reply->packet);
        free(reply);
    }
}
