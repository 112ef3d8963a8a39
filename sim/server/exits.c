/* Decides whether a member's exit is a finding. An exit is expected if the member was stopped, removed or
 * misconfigured. Any other is excused only by damage that a disk delivered and that can explain it. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/server/state.h"

#include "sim/check/signature.h"

#include <ctype.h>
#include <signal.h>
#include <stdio.h>

/* A server that gives up because of an I/O error does so at once, or after an orderly shutdown. */
#define ERROR_EFFECT_NS (15 * SERVER_SECOND)

static bool mentions(const char *text, const char *const *words)
{
    char lower[512];
    size_t size = 0;
    for (; text[size] != '\0' && size + 1 < sizeof lower; size++) {
        lower[size] = (char)tolower((unsigned char)text[size]);
    }
    lower[size] = '\0';
    while (*words && !strstr(lower, *words)) {
        words++;
    }
    return *words != NULL;
}

static bool names_disk_error(const char *text)
{
    static const char *const words[] = {
        "no space left", "input/output error", "i/o error", "disk full", "disk is full", "enospc", NULL};
    return mentions(text, words);
}

/* The vocabulary of storage engines and of Raft's own consistency checks. */
static bool names_bad_data(const char *text)
{
    static const char *const words[] = {"corrupt",     "checksum",       "crc",          "mismatch",
                                        "inconsisten", "unmarshal",      "decod",        "proto:",
                                        "malformed",   "out of range",   "out of bound", "conflict",
                                        "truncat",     "unexpected eof", "wal",          "snap",
                                        "bolt",        "freelist",       "freepages",    "mvcc",
                                        "missing log", "missing entr",   "epoch",        "zxid",
                                        NULL};
    return mentions(text, words);
}

static bool has_lost_data(const struct sim_machine *machine)
{
    const struct server_node *node = machine->target_state;
    return sim_disk_damage(machine->disk)->has_bad_data || (node && node->has_lost_directory);
}

/* The damage that explains the exit, or NULL. `text` is the message with its frame. */
static const char *find_excuse(const struct server_node *node, const char *text)
{
    const struct sim_world *world = node->world;
    const struct sim_disk_damage *damage = sim_disk_damage(node->machine->disk);
    bool is_bad_access = server_crash_is_recent(&node->crash, world->now_ns) && node->crash.is_bad_access;
    bool is_recovering = !node->status.is_ready;
    bool has_own_error = damage->error_count > node->error_count_at_start;
    bool is_error_recent = has_own_error && world->now_ns - damage->error_ns <= ERROR_EFFECT_NS;
    /* A driver that explains exits would have recognised the error, had it been the cause. */
    bool is_opaque = !node->server->driver->output;
    if ((has_own_error && names_disk_error(text)) || (is_error_recent && is_opaque && !is_bad_access)) {
        return "its disk returned an error";
    }
    if (damage->has_bad_data && (is_opaque || is_recovering || is_bad_access || names_bad_data(text))) {
        return "its disk lost or corrupted synced data";
    }
    if (is_bad_access || names_disk_error(text)) {
        return NULL;
    }
    if (damage->error_count > 0 && (is_recovering || is_error_recent) &&
        (is_opaque || names_bad_data(text))) {
        return "a failed write left its files incomplete";
    }
    /* Only peers remember what a member has forgotten. */
    if (node->has_lost_directory && world->member_count > 1 &&
        (names_bad_data(text) || (is_opaque && is_recovering))) {
        return "its directory was wiped or rolled back";
    }
    for (uint32_t number = 1; number <= world->member_count && names_bad_data(text); number++) {
        if (world->machines[number] != node->machine && has_lost_data(world->machines[number])) {
            return "another member lost or corrupted synced data";
        }
    }
    return NULL;
}

void server_excuse_exit(const struct server_node *node, const char *cause, const char *text)
{
    char signature[CHECK_SIGNATURE_MAX];
    check_signature(CHECK_ASSERTION, text, signature);
    check_limit(node->world->check, CHECK_LIMIT_EXIT, CHECK_BIT(ASSERTION) | CHECK_BIT(SURVIVAL), "%s: %s",
                cause, strchr(signature, ' ') + 1);
}

/* A removed member learns of it in several ways, each with its own message, and the log may show none. */
static bool may_be_removed(const struct server_node *node)
{
    const struct server_run *run = node->world->target_state;
    bool was_stopped = node->exit_signal == SIGTERM && node->machine->is_leaving;
    bool is_crash =
        (node->exit_signal != 0 && !was_stopped) || server_crash_is_recent(&node->crash, node->world->now_ns);
    bool is_unconfirmed = (node->removal.client != 0 || run->may_have_removed) && !node->machine->is_leaving;
    return !is_crash && (server_is_removed(node) || is_unconfirmed);
}

static void describe(struct server_node *node, char *out, size_t size)
{
    out[0] = '\0';
    if (!node->next.binary) {
        node->server->driver->explain_exit(node, out, size);
    }
    bool is_clean = node->exit_signal == SIGTERM || (node->exit_signal == 0 && node->exit_status == 0);
    if (out[0] != '\0') {
        return;
    }
    if (node->machine->is_leaving && is_clean && !server_is_removed(node)) {
        (void)snprintf(out, size, "stopped");
    } else if (node->next.binary) {
        (void)snprintf(out, size, "restore: %.200s", node->last_line);
    } else {
        (void)snprintf(out, size, "%s %d%s%.200s", node->exit_signal != 0 ? "signal" : "exit status",
                       node->exit_signal != 0 ? node->exit_signal : node->exit_status,
                       node->last_line[0] ? " after: " : "", node->last_line);
    }
}

static void report(const struct server_node *node, const char *text)
{
    check_violate(node->world->check, CHECK_ASSERTION, node->world->now_ns, node->machine->number,
                  "%s" CHECK_CRASH_MESSAGE "%s", node->machine->name, text);
}

/* The command line is to blame for such a refusal, unless it has served from this directory before. */
static void check_refusal(const struct server_node *node)
{
    const struct sim_machine *machine = node->machine;
    /* Only a scenario that configures members itself can have meant one to be misconfigured. */
    bool is_scripted = node->world->options.cluster.start_none || machine->as_member.boot.has_peers;
    if (machine->end == MEMBER_END_OPTIONS && !is_scripted) {
        sim_world_halt(node->world, SIM_HALT_USAGE, "%s on %s rejects its %s", node->world->target->name,
                       machine->name, machine->exit);
    } else if (node->command_hash == node->served_hash && machine->end != MEMBER_END_RESTORE &&
               !find_excuse(node, machine->exit)) {
        report(node, machine->exit);
    } else {
        server_excuse_exit(node, "the server refused to start as configured", machine->exit);
    }
}

void server_check_exit(struct server_node *node)
{
    struct sim_machine *machine = node->machine;
    struct sim_world *world = node->world;
    char text[512];
    if (node->exit_signal != 0 && node->exit_signal != SIGTERM) {
        server_crash_signal(&node->crash, node->exit_signal, node->fatal_place, world->now_ns);
    }
    node->fatal_place[0] = '\0';
    describe(node, machine->exit, sizeof machine->exit);
    machine->end = member_end_of(base_bytes_of(machine->exit));
    (void)server_crash_text(&node->crash, machine->exit, world->now_ns, text, sizeof text);
    bool is_unexplained = machine->end == MEMBER_END_OTHER || machine->end == MEMBER_END_DISK;
    const char *excuse = is_unexplained ? find_excuse(node, text) : NULL;
    if (machine->end == MEMBER_END_REMOVED ||
        (machine->end == MEMBER_END_OTHER && !excuse && may_be_removed(node))) {
        (void)snprintf(node->removal.exit, sizeof node->removal.exit, "%s", machine->exit);
        node->removal.exited_id = machine->as_member.member_id;
        (void)snprintf(machine->exit, sizeof machine->exit, "removed");
        machine->end = MEMBER_END_REMOVED;
    }
    sim_emit_text(world, SIM_EVENT_STOPPED, machine->number, NULL, base_bytes_of(machine->exit));
    if (machine->end == MEMBER_END_REMOVED || machine->end == MEMBER_END_STOPPED) {
        return;
    }
    if (excuse) {
        server_excuse_exit(node, excuse, text);
    } else if (!is_unexplained) {
        check_refusal(node);
    } else if (machine->end == MEMBER_END_OTHER || machine->is_harmed) { /* The rest is for `survival`. */
        report(node, text);
    }
}

void server_confirm_removals(struct sim_world *world)
{
    uint32_t leader = sim_leader(world);
    uint32_t count = 0;
    const struct wire_member *listed = leader != 0 ? sim_member_list(world, leader, &count) : NULL;
    const struct server_run *run = world->target_state;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct server_node *node = world->machines[number]->target_state;
        if (!node || node->removal.exited_id == RAFT_NONE || node->removal.id == node->removal.exited_id) {
            continue;
        }
        /* A forced member tells its former peers that they were removed. */
        if (!listed || !world->has_probed_write || run->has_forced) {
            server_excuse_exit(node, "it may have been removed, which no member confirmed",
                               node->removal.exit);
            continue;
        }
        for (uint32_t slot = 0; slot < count; slot++) {
            if (listed[slot].id == node->removal.exited_id) {
                char text[400];
                (void)snprintf(text, sizeof text, "%s; note: it is still in the member list",
                               node->removal.exit);
                report(node, text);
            }
        }
    }
}
