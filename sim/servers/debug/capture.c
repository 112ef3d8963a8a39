/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/capture.h"

#include "sim/base/file_guard.h"
#include "sim/servers/linux/inspect.h"
#include "sim/servers/server/state.h"
#include "sim/servers/server/tls/key_log.h"

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

/* pcap-savefile(5), with nanoseconds, and packets that start with their IP header. */
#define PCAP_MAGIC 0xa1b23c4du
enum { PCAP_VERSION = 2 | 4 << 16, PCAP_PACKET_BYTES_MAX = 1 << 18, LINKTYPE_RAW = 101 };
enum { PACKETS, KEYS };

static struct {
    struct server_arguments paths;
    FILE *files[2];
    uint64_t packet_count;
    bool has_failed;
} capture;

static void write_header(void)
{
    const uint32_t header[] = {PCAP_MAGIC, PCAP_VERSION, 0, 0, PCAP_PACKET_BYTES_MAX, LINKTYPE_RAW};
    (void)fwrite(header, sizeof header, 1, capture.files[PACKETS]);
    capture.packet_count = 0;
}

static void write_packet(uint64_t time_ns, struct base_bytes packet)
{
    const uint32_t header[] = {(uint32_t)(time_ns / SERVER_SECOND), (uint32_t)(time_ns % SERVER_SECOND),
                               (uint32_t)packet.size, (uint32_t)packet.size};
    (void)fwrite(header, sizeof header, 1, capture.files[PACKETS]);
    (void)fwrite(packet.data, 1, packet.size, capture.files[PACKETS]);
    capture.packet_count++;
}

static void complain(int slot)
{
    fprintf(stderr, "faultline replay: %s: cannot be written: %s\n", capture.paths.items[slot],
            strerror(errno));
    capture.has_failed = true;
}

static void close_files(void)
{
    linux_capture(NULL);
    tls_key_log_use(NULL);
    for (int i = PACKETS; i <= KEYS; i++) {
        bool is_written = !capture.files[i] || !ferror(capture.files[i]);
        if (capture.files[i] && (fclose(capture.files[i]) != 0 || !is_written)) {
            complain(i);
        }
        capture.files[i] = NULL;
    }
}

static void skip_step(void *context, struct sim_world *world)
{
    (void)context;
    (void)world;
}

static void at_end(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    (void)context;
    (void)outcome;
    if (!world->target->preemption->must_repeat) {
        close_files();
        if (!capture.has_failed) {
            fprintf(stderr, "%s: %" PRIu64 " packets; the TLS keys are in %s\n", capture.paths.items[PACKETS],
                    capture.packet_count, capture.paths.items[KEYS]);
        }
        return;
    }
    for (int i = PACKETS; i <= KEYS; i++) {
        if (fseek(capture.files[i], 0, SEEK_SET) != 0 || ftruncate(fileno(capture.files[i]), 0) != 0) {
            complain(i);
        }
    }
    write_header();
}

const struct script_observer *debug_capture_begin(const char *path)
{
    static const struct script_observer observer = {NULL, skip_step, at_end};
    server_arguments_add(&capture.paths, "%s", path);
    server_arguments_add(&capture.paths, "%s.keys", path);
    for (int i = PACKETS; i <= KEYS; i++) {
        if (!(capture.files[i] = sim_guard_open(capture.paths.items[i], "wbe"))) {
            complain(i);
            return NULL;
        }
    }
    write_header();
    linux_capture(write_packet);
    tls_key_log_use(capture.files[KEYS]);
    return &observer;
}

bool debug_capture_end(void)
{
    if (capture.paths.count > 0) {
        close_files();
    }
    server_arguments_release(&capture.paths);
    return !capture.has_failed;
}
