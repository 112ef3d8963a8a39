/* Writes the simulation's own packets as IP with TCP or UDP (RFC 791, 8200, 9293, 768). They have no sequence
 * numbers to start from, so those are derived from the connection. ICMP is left out. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/inspect/capture.h"

#include "core/base/hash.h"
#include "sim/servers/linux/inspect.h"

enum { TCP_FIN_BIT = 1, TCP_SYN_BIT = 2, TCP_RST_BIT = 4, TCP_PUSH_BIT = 8, TCP_ACK_BIT = 16 };
enum { WINDOW_SHIFT = 7, PIECE_BYTES = 1 << 15, HEADERS_BYTES_MAX = 64, HOPS = 64 };

static void (*capture)(uint64_t time_ns, struct base_bytes packet);

void linux_capture(void (*sent)(uint64_t time_ns, struct base_bytes packet))
{
    capture = sent;
}

static uint8_t *put(uint8_t *at, uint64_t value, size_t size)
{
    for (size_t i = size; i > 0; value >>= 8) {
        at[--i] = (uint8_t)value;
    }
    return at + size;
}

/* RFC 1071 */
static uint16_t checksum(uint64_t sum, const uint8_t *from, const uint8_t *end)
{
    for (const uint8_t *at = from; at < end; at++) {
        sum += (uint64_t)*at << ((at - from) % 2 == 0 ? 8 : 0);
    }
    while (sum > UINT16_MAX) {
        sum = (sum & UINT16_MAX) + (sum >> 16);
    }
    return (uint16_t)~sum;
}

static uint8_t *put_tcp(uint8_t *at, const struct linux_packet *packet, size_t offset, bool is_last)
{
    uint32_t flags = packet->flags;
    uint64_t own_start = base_hash_u64(packet->initiator_id, flags & LINUX_FROM_INITIATOR);
    uint64_t peer_start = base_hash_u64(packet->initiator_id, ~flags & LINUX_FROM_INITIATOR);
    uint64_t window =
        packet->window_end > packet->acknowledged ? packet->window_end - packet->acknowledged : 0;
    bool is_syn = flags & LINUX_SYN;
    bool is_probe = (flags & LINUX_PROBE) && packet->data.size == 0; /* Linux repeats a sequence number. */
    at = put(at, own_start + (is_syn ? 0 : 1 + packet->sequence + offset - is_probe), 4);
    at = put(at, flags & LINUX_ACK ? peer_start + 1 + packet->acknowledged : 0, 4);
    at = put(at, is_syn ? 0x60 : 0x50, 1);
    at = put(at,
             (is_syn ? TCP_SYN_BIT : 0) | (flags & LINUX_ACK ? TCP_ACK_BIT : 0) |
                 (flags & LINUX_RST ? TCP_RST_BIT : 0) | ((flags & LINUX_FIN) && is_last ? TCP_FIN_BIT : 0) |
                 (packet->data.size > 0 ? TCP_PUSH_BIT : 0),
             1);
    at = put(at, linux_min(is_syn ? window : (window + (1 << WINDOW_SHIFT) - 1) >> WINDOW_SHIFT, UINT16_MAX),
             2);
    at = put(at, 0, 4);
    return is_syn ? put(at, 0x01030300 | WINDOW_SHIFT, 4) : at;
}

static void note_piece(const struct linux_kernel *kernel, const struct linux_packet *packet, size_t offset,
                       size_t size)
{
    static uint8_t bytes[HEADERS_BYTES_MAX + UINT16_MAX];
    bool is_v4 = linux_ip_is_v4(packet->destination);
    bool is_udp = packet->flags & LINUX_UDP;
    uint64_t protocol = is_udp ? IPPROTO_UDP : IPPROTO_TCP;
    uint8_t *addresses = bytes + (is_v4 ? 12 : 8);
    uint8_t *segment = addresses;
    for (int i = 0; i < 2; i++) {
        struct linux_ip ip = i == 0 ? packet->source : packet->destination;
        if (linux_ip_is_loopback(ip)) { /* Or the connections of different machines would mix. */
            ip.low ^= (uint64_t)kernel->options.machine << 8;
        }
        segment = is_v4 ? put(segment, ip.low, 4) : put(put(segment, ip.high, 8), ip.low, 8);
    }
    uint8_t *at = put(put(segment, packet->source_port, 2), packet->destination_port, 2);
    at = is_udp ? put(put(at, 8 + size, 2), 0, 2)
                : put_tcp(at, packet, offset, offset + size == packet->data.size);
    assert(at <= bytes + HEADERS_BYTES_MAX && size <= UINT16_MAX);
    uint8_t *end = size > 0 ? mempcpy(at, packet->data.data + offset, size) : at;
    uint64_t length = (uint64_t)(end - segment);
    uint16_t sum = checksum(protocol + length, addresses, end);
    (void)put(segment + (is_udp ? 6 : 16), sum == 0 && is_udp ? UINT16_MAX : sum, 2);
    if (is_v4) {
        (void)put(put(put(put(bytes, 0x4500, 2), (uint64_t)(end - bytes), 2), 0x4000, 4),
                  (HOPS << 8 | protocol) << 16, 4);
        (void)put(bytes + 10, checksum(0, bytes, segment), 2);
    } else {
        (void)put(put(put(bytes, 0x60000000, 4), length, 2), protocol << 8 | HOPS, 2);
    }
    capture(linux_now(kernel), (struct base_bytes){bytes, (size_t)(end - bytes)});
}

void linux_capture_note(const struct linux_kernel *kernel, const struct linux_packet *packet)
{
    bool is_udp = packet->flags & LINUX_UDP;
    if (!capture || (is_udp && (packet->flags & LINUX_RST))) {
        return;
    }
    size_t offset = 0;
    do { /* A segment of the simulation may exceed IP's limit. */
        size_t size = is_udp ? packet->data.size : linux_min(packet->data.size - offset, PIECE_BYTES);
        note_piece(kernel, packet, offset, size);
        offset += size;
    } while (offset < packet->data.size);
}
