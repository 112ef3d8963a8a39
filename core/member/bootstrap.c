/* Who a member is when it starts (core/member/README.md §4.1, §4.2; etcd: bootstrap.go).
 *
 *   a log on disk ──▶ restart.c, whatever the configuration says of a cluster
 *   no log ──▶ configuration ──(at fault)──▶ stops, and says what is wrong
 *                 ├─ backup ──▶ restore.c
 *                 ├─ "existing" ──▶ join.c
 *                 ├─ discovery token ──▶ discovery.c ──▶ the initial cluster
 *                 ▼
 *              founding.c */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/bootstrap.h"

#include "core/member/boot.h"
#include "core/member/discovery.h"
#include "core/member/founding.h"
#include "core/member/join.h"
#include "core/member/restart.h"
#include "core/member/restore.h"
#include "core/member/self.h"

/* --- is the configuration at fault? --- */

static bool check_timing(struct member *member)
{
    const struct member_config *config = &member->config;
    uint64_t election_ms = config->election_ticks * config->tick_ns / 1000000;
    uint64_t heartbeat_ms = config->heartbeat_ticks * config->tick_ns / 1000000;
    struct wal_text text = {0};
    if (config->election_ticks < 5 * config->heartbeat_ticks) {
        wal_text_put(&text, "--election-timeout[");
        wal_text_put_decimal(&text, election_ms);
        wal_text_put(&text, "ms] should be at least as 5 times as --heartbeat-interval[");
        wal_text_put_decimal(&text, heartbeat_ms);
        wal_text_put(&text, "ms]");
    } else if (election_ms > MEMBER_ELECTION_MS_MAX) {
        wal_text_put(&text, "--election-timeout[");
        wal_text_put_decimal(&text, election_ms);
        wal_text_put(&text, "ms] is too long, and should be set less than ");
        wal_text_put_decimal(&text, MEMBER_ELECTION_MS_MAX);
        wal_text_put(&text, "ms");
    } else {
        return true;
    }
    member_stop(member, MEMBER_END_BOOTSTRAP, text.bytes);
    return false;
}

static bool check_sources(struct member *member)
{
    const struct member_config *config = &member->config;
    bool has_discovery = config->discovery[0] != '\0';
    struct base_bytes state = base_bytes_of(config->state);
    if (state.size > 0 && !base_bytes_equal(state, base_bytes_of("new")) &&
        !base_bytes_equal(state, base_bytes_of("existing"))) {
        struct wal_text text = {0};
        wal_text_put(&text, "unknown initial-cluster-state \"");
        wal_text_put(&text, config->state);
        wal_text_put(&text, "\", expected \"new\" or \"existing\"");
        member_stop(member, MEMBER_END_BOOTSTRAP, text.bytes);
        return false;
    }
    if (has_discovery && base_bytes_equal(state, base_bytes_of("existing"))) {
        member_stop(member, MEMBER_END_BOOTSTRAP,
                    "discovery should not be set when joining existing initial cluster");
        return false;
    }
    if (config->peer_count > 0 && has_discovery) {
        member_stop(member, MEMBER_END_BOOTSTRAP,
                    "multiple discovery or bootstrap flags are set: choose one of initial-cluster and "
                    "discovery");
        return false;
    }
    if (config->peer_count == 0 && !has_discovery) {
        member_stop(member, MEMBER_END_BOOTSTRAP, "initial cluster unset and no discovery endpoints found");
        return false;
    }
    return true;
}

/* --- the ways in --- */

void member_bootstrap(struct member *member)
{
    if (member->config.strict_timing && !check_timing(member)) {
        return;
    }
    switch (member_restart(member)) {
    case MEMBER_FOUND_LOG:
        if (member->config.backup.size > 0) {
            member_stop(member, MEMBER_END_RESTORE, "the data directory is not empty");
            return;
        }
        member_boot_done(member);
        return;
    case MEMBER_FOUND_DAMAGE:
        return;
    case MEMBER_FOUND_NOTHING:
        break;
    }
    if (member->config.force_new_cluster) {
        member_stop(member, MEMBER_END_BOOTSTRAP, "no log to force a new cluster from");
        return;
    }
    if (!check_sources(member)) {
        return;
    }
    member->boot.peers = member->config.peers;
    member->boot.peer_count = member->config.peer_count;
    member->boot.token = member->config.token;
    member_boot_step(member, "configured");
    if (member->config.backup.size > 0) {
        if (member_boot_check_list(member)) {
            member_restore(member);
        }
        return;
    }
    if (base_bytes_equal(base_bytes_of(member->config.state), base_bytes_of("existing"))) {
        member_join(member);
    } else if (member->config.discovery[0] != '\0') {
        member_discover(member);
    } else {
        member_boot_peers(member);
    }
}

static bool is_open_probe(const struct member_boot *boot, uint64_t call)
{
    uint64_t age = boot->call - call;
    return boot->state == MEMBER_BOOT_PROBE && age < RAFT_MEMBERS_MAX && (boot->probing >> age & 1) != 0;
}

void member_boot_answered(struct member *member, const struct wire_message *message)
{
    const struct member_boot *boot = &member->boot;
    bool is_late = boot->state == MEMBER_BOOT_JOIN && message->response.id >= boot->join.first_call;
    if (message->response.id != boot->call && !is_late && !is_open_probe(boot, message->response.id)) {
        return; /* Of a question that was given up. */
    }
    if (boot->state == MEMBER_BOOT_PROBE && message->kind == WIRE_PEER_ANSWER) {
        member_probe_answered(member, &message->response);
    } else if (boot->state == MEMBER_BOOT_DISCOVER && message->kind == WIRE_RESPONSE) {
        member_discover_answered(member, &message->response);
    } else if (boot->state == MEMBER_BOOT_JOIN && message->kind == WIRE_PEER_ANSWER) {
        member_join_answered(member, &message->response);
    }
}

void member_boot_unanswered(struct member *member, uint64_t call)
{
    if (is_open_probe(&member->boot, call)) {
        member->boot.probing ^= UINT64_C(1) << (member->boot.call - call);
        if (member->boot.probing == 0) {
            member_probe_next(member);
        }
    } else if (call != member->boot.call) {
        return;
    } else if (member->boot.state == MEMBER_BOOT_DISCOVER) {
        member_discover_failed(member);
    } else if (member->boot.state == MEMBER_BOOT_JOIN) {
        member_join_unanswered(member, true);
    }
}

void member_boot_due(struct member *member)
{
    struct member_boot *boot = &member->boot;
    if (boot->state == MEMBER_BOOT_IDLE || boot->due_ns > member->now_ns) {
        return;
    }
    if (boot->state == MEMBER_BOOT_PROBE) {
        member_probe_next(member);
    } else if (boot->state == MEMBER_BOOT_JOIN) {
        member_join_unanswered(member, false);
    } else {
        member_discover_due(member);
    }
}
