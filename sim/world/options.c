/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/options.h"

#include "sim/world/target/target.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define MS UINT64_C(1000000)

/* A default as scenarios write it, by the type of its option. */
#define VALUE_BOOL(value, most) value
#define VALUE_EITHER(value, most) strcmp(value, most) == 0
#define VALUE_U32(value, most) value
#define VALUE_PPM(value, most) (uint32_t)((value) * 1e6 + 0.5)
#define VALUE_U64(value, most) value
#define VALUE_NS(value, most) value
#define VALUE_BYTES(value, most) value
#define VALUE_NAME(value, most) value
#define VALUE_WORDS VALUE_NAME
#define VALUE_DELAY(value, most)                                                                             \
    {                                                                                                        \
        .a_ns = value                                                                                        \
    }

static struct sim_cluster_options cluster_defaults(void)
{
    const uint64_t ms = MS;
    const uint64_t s = 1000 * ms;
    const uint64_t min = 60 * s;
    const uint64_t KiB = 1024;
    const uint64_t MiB = 1024 * KiB;
    enum { nil = 0 };
    return (struct sim_cluster_options){
#define CLUSTER_OPTION(name, type, field, value, least, most, text) .field = VALUE_##type(value, most),
#define MEMBER_OPTION CLUSTER_OPTION
#include "sim/world/options.def"
    };
}

void sim_options_init(struct sim_options *options)
{
    memset(options, 0, sizeof *options);
    options->cluster = cluster_defaults();
    options->network = (struct sim_link_options){
        .latency = {.kind = SIM_DIST_UNIFORM, .a_ns = MS / 2, .b = 2 * MS},
        .queue_frames = 4096,
        .window_bytes = 64 * 1024,
        .is_tcp = true,
    };
    options->disk = (struct sim_disk_options){
        .write = {.kind = SIM_DIST_CONSTANT},
        .sync = {.kind = SIM_DIST_UNIFORM, .a_ns = MS / 2, .b = 3 * MS},
    };
    options->cpu = (struct sim_cpu_options){.message_ns = 5000, .entry_ns = 5000, .request_ns = 20000};
    options->limit_ns = UINT64_C(24) * 3600 * 1000 * MS;
}

/* Of one member the bounds of strict_timing are its own affair: it will not start. */
static const char *cluster_check(const struct sim_target *target, const struct sim_cluster_options *cluster,
                                 bool is_member, char *text, uint32_t size)
{
    bool is_driver = target && target->hooks;
    bool is_builtin = !target || sim_target_can(target, SIM_CAN_MODEL);
    uint64_t tick_ns = cluster->tick_ns == 0 ? cluster->heartbeat_ns : cluster->tick_ns;
    uint32_t count = cluster->members + cluster->learners;
    if (cluster->members == 0 || count > SIM_MEMBERS_MAX) {
        snprintf(text, size, "members and learners: found %" PRIu32 ", expected 1 to %d", count,
                 SIM_MEMBERS_MAX);
    } else if (cluster->heartbeat_ns == 0 || tick_ns == 0) {
        snprintf(text, size, "heartbeat and tick must be more than 0");
    } else if (cluster->heartbeat_ns % tick_ns != 0 || cluster->election_ns % tick_ns != 0) {
        snprintf(text, size, "heartbeat and election must be whole ticks of %" PRIu64 " us", tick_ns / 1000);
    } else if (cluster->election_ns <= cluster->heartbeat_ns) {
        snprintf(text, size,
                 "election must be greater than heartbeat: found %" PRIu64 " ms, expected more than %" PRIu64
                 " ms",
                 cluster->election_ns / MS, cluster->heartbeat_ns / MS);
    } else if (!is_member && cluster->strict_timing && cluster->election_ns > 50000 * MS) {
        snprintf(text, size,
                 "election must be at most 50 s with strict_timing: found %" PRIu64 " ms, expected 50000 ms",
                 cluster->election_ns / MS);
    } else if (!is_member && cluster->strict_timing && cluster->election_ns < 5 * cluster->heartbeat_ns) {
        snprintf(text, size,
                 "election must be at least 5 heartbeats with strict_timing: found %" PRIu64
                 " ms, expected %" PRIu64 " ms",
                 cluster->election_ns / MS, 5 * cluster->heartbeat_ns / MS);
    } else if (cluster->compact_period_ns > 0 && cluster->compact_revisions > 0) {
        snprintf(text, size, "found compact_period and compact_revisions, expected one of them");
    } else if (cluster->candidate_timeout.kind != SIM_DIST_CONSTANT &&
               cluster->candidate_timeout.kind != SIM_DIST_UNIFORM) {
        snprintf(text, size, "candidate_timeout: found a distribution, expected a duration or {a, b}");
    } else if (cluster->election_ns / tick_ns > INT32_MAX && !is_driver) {
        snprintf(text, size, "election: found %" PRIu64 " ticks, expected at most %d; lengthen the tick",
                 cluster->election_ns / tick_ns, INT32_MAX);
    } else if (is_builtin && cluster->read_lease && !cluster->check_quorum) {
        snprintf(text, size,
                 "found read = \"lease\" with check_quorum = false, expected check_quorum = true, on which "
                 "the leader's lease relies");
    } else if (cluster->max_inflight == 0) {
        snprintf(text, size, "max_inflight: found 0, expected 1 or more");
    } else {
        return NULL;
    }
    return text;
}

/* A driver's server has timers of its own, which the built-in core's rules do not bind. */
static const char *target_check(const struct sim_options *options, struct sim_cluster_options cluster,
                                bool is_member, char *text, uint32_t size)
{
    if (options->target && options->target->hooks) {
        cluster.tick_ns = 1;
        cluster.strict_timing = false;
    }
    return cluster_check(options->target, &cluster, is_member, text, size);
}

const char *sim_options_check(const struct sim_options *options, char *text, uint32_t size)
{
    const char *wrong = target_check(options, options->cluster, false, text, size);
    for (uint32_t number = 1; !wrong && number <= SIM_MEMBERS_MAX; number++) {
        if (options->has_member[number]) {
            wrong = target_check(options, options->member[number], true, text, size);
        }
    }
    return wrong;
}
