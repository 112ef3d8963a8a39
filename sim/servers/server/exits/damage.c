/* Excuses an exit by damage. That takes two pieces of evidence: the disk model has recorded that the damage was
 * delivered, and the process ended with a message that is declared for this kind of damage.
 *
 *   kind        counts as delivered
 *   disk error  for EFFECT_NS after the disk returned an error to this incarnation
 *   bad data    while the disk has lost or corrupted synced data; also soon after a failed write, and during a
 *               recovery that is the first to meet its effects
 *   lost data   while this machine or any member has lost synced data or its directory
 *
 * A failed write needs no message from a driver's member. The fuzzer lets writes fail on every server, and a program that
 * meets a short write has no error code to print.
 *
 * An injected error that no call has met excuses nothing. An invalid memory access is never a proper reaction to
 * an error code, so only lost or corrupted data on the process's own disk can excuse one. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "sim/check/finding/finding.h"
#include "sim/servers/server/machine/processes.h"
#include "sim/world/programs/application.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>

/* A server that gives up because of an I/O error does so at once, or after an orderly shutdown. */
#define EFFECT_NS (15 * SERVER_SECOND)
/* An application does not say when it has read its files after a restart, so it gets this long. */
#define RECOVERY_NS (60 * SERVER_SECOND)

/* How C, Go, Java and Node.js word the two errors that a simulated disk returns. */
static const char *const system_errors[] = {
    "input/output error", "no space left on device", "i/o error", "EIO", "ENOSPC", NULL};

static bool is_word_character(char character)
{
    return isalnum((unsigned char)character) || character == '_';
}

/* The end of the first occurrence of `part` at or after `from`, or NULL. */
static const char *find_part(const char *text, const char *from, const char *part, size_t size, bool begins,
                             bool ends)
{
    assert(size > 0);
    for (const char *at = from; *at != '\0'; at++) {
        size_t same = 0;
        while (same < size && tolower((unsigned char)at[same]) == tolower((unsigned char)part[same])) {
            same++;
        }
        bool splits_start = begins && at > text && is_word_character(at[-1]) && is_word_character(*at);
        if (same == size && !splits_start &&
            !(ends && is_word_character(at[size - 1]) && is_word_character(at[size]))) {
            return at + size;
        }
    }
    return NULL;
}

bool server_message_matches(const char *text, const char *pattern)
{
    const char *at = text;
    for (const char *part = pattern; at && *part != '\0';) {
        size_t size = strcspn(part, "*");
        at = size > 0 ? find_part(text, at, part, size, part == pattern, part[size] == '\0') : at;
        part += size + (part[size] == '*');
    }
    return at != NULL;
}

static bool matches_any(const char *text, const char *const *patterns)
{
    while (patterns && *patterns && !server_message_matches(text, *patterns)) {
        patterns++;
    }
    return patterns && *patterns;
}

void server_damage_see_line(struct server_node *node, const char *line)
{
    if (node->server->driver->output && sim_is_member(node->machine)) {
        return; /* Such a driver finds the fatal message itself. */
    }
    for (int kind = 0; kind < SIM_DAMAGE_KIND_COUNT; kind++) {
        if (matches_any(line, server_declared_exits(node)->after[kind])) {
            node->evidence.declared_line_ns[kind] = node->world->now_ns;
        }
    }
}

/* A paused process cannot react, so its last pause does not count. */
bool server_ran_at_most(const struct server_node *node, uint64_t time_ns, uint64_t limit_ns)
{
    const struct server_exit_evidence *evidence = &node->evidence;
    assert(time_ns <= node->world->now_ns);
    assert(evidence->resumed_ns <= node->world->now_ns);
    bool was_paused = evidence->paused_ns >= time_ns && evidence->resumed_ns > evidence->paused_ns;
    uint64_t paused_ns = was_paused ? evidence->resumed_ns - evidence->paused_ns : 0;
    return node->world->now_ns - time_ns <= limit_ns + paused_ns;
}

static bool is_recent(const struct server_node *node, uint64_t time_ns)
{
    return server_ran_at_most(node, time_ns, EFFECT_NS);
}

static const struct sim_disk_damage *damage_of(const struct server_node *node)
{
    return sim_disk_damage(server_host_of(node)->machine->disk);
}

static bool has_recent_error(const struct server_node *node)
{
    const struct sim_disk_damage *damage = damage_of(node);
    return damage->error_count > node->evidence.error_count_at_start && is_recent(node, damage->error_ns);
}

static bool is_recovering(const struct server_node *node)
{
    if (sim_is_member(node->machine)) {
        return !node->status.is_ready;
    }
    return node->machine->life > 1 && server_ran_at_most(node, node->evidence.started_ns, RECOVERY_NS);
}

/* A recovery shows that earlier errors have left the files usable, until a power loss drops what was only cached. */
void server_damage_end_incarnation(struct server_node *node)
{
    if (node->machine->killed_by == SIM_DOOM_POWER_OFF) {
        node->history.survived_error_count = 0;
    } else if (!is_recovering(node)) {
        node->history.survived_error_count = node->evidence.error_count_at_start;
    }
}

static const char *delivered_error(const struct server_exit *exit)
{
    return has_recent_error(exit->node) && !exit->is_bad_access ? "its disk returned an error" : NULL;
}

static const char *describe_bad_data(const struct sim_disk_damage *damage)
{
    assert(damage->has_bad_data);
    if (damage->has_corruption) {
        return "its disk lost or corrupted synced data";
    }
    return "a sync of its disk failed";
}

static const char *delivered_bad_data(const struct server_exit *exit)
{
    const struct server_node *node = exit->node;
    const struct sim_disk_damage *damage = damage_of(node);
    if (damage->has_bad_data) {
        return describe_bad_data(damage);
    }
    bool has_new_error = damage->error_count > node->history.survived_error_count;
    bool is_incomplete = (has_new_error && is_recovering(node)) || has_recent_error(node);
    return is_incomplete && !exit->is_bad_access ? "a failed write left its files incomplete" : NULL;
}

static const char *delivered_lost_data(const struct server_exit *exit)
{
    const struct server_node *own = exit->node;
    const struct sim_world *world = own->world;
    if (exit->is_bad_access) {
        return NULL;
    }
    if (damage_of(own)->has_bad_data) {
        return describe_bad_data(damage_of(own));
    }
    /* Only peers remember what a member has forgotten. */
    if (own->has_lost_directory && (world->member_count > 1 || !sim_is_member(own->machine))) {
        return "its directory was wiped or rolled back";
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct server_node *node = world->machines[number]->target_state;
        if (node && node != own && (node->has_lost_directory || damage_of(node)->has_bad_data)) {
            return "another member lost or corrupted synced data";
        }
    }
    return NULL;
}

/* Each returns the cause, if such damage has reached the process or its cluster. */
static const char *(*const delivered[SIM_DAMAGE_KIND_COUNT])(const struct server_exit *exit) = {
    [SIM_DAMAGE_DISK_ERROR] = delivered_error,
    [SIM_DAMAGE_BAD_DATA] = delivered_bad_data,
    [SIM_DAMAGE_LOST_DATA] = delivered_lost_data};

static bool is_declared(const struct server_exit *exit, enum sim_damage_kind kind)
{
    const struct server_node *node = exit->node;
    uint64_t line_ns = node->evidence.declared_line_ns[kind];
    return matches_any(exit->text, server_declared_exits(node)->after[kind]) ||
           (kind == SIM_DAMAGE_DISK_ERROR && matches_any(exit->text, system_errors)) ||
           (!exit->has_message && line_ns != 0 && is_recent(node, line_ns));
}

static bool follows_failed_write(const struct server_exit *exit)
{
    const struct server_node *node = exit->node;
    const struct sim_disk_damage *damage = damage_of(node);
    bool is_of_driver = node->world->target->hooks && sim_is_member(node->machine);
    bool has_met_error = damage->failed_write_count > node->evidence.failed_write_count_at_start;
    return is_of_driver && has_met_error && is_recent(node, damage->failed_write_ns) && !exit->is_bad_access;
}

bool server_damage_is_disk_error(const struct server_exit *exit)
{
    bool has_incomplete_files = delivered_bad_data(exit) && !damage_of(exit->node)->has_corruption;
    return follows_failed_write(exit) ||
           (delivered_error(exit) && is_declared(exit, SIM_DAMAGE_DISK_ERROR)) ||
           (has_incomplete_files && is_declared(exit, SIM_DAMAGE_BAD_DATA));
}

const char *server_damage_explaining(const struct server_exit *exit)
{
    for (int kind = 0; kind < SIM_DAMAGE_KIND_COUNT; kind++) {
        const char *cause = delivered[kind](exit);
        if (cause && is_declared(exit, (enum sim_damage_kind)kind)) {
            return cause;
        }
    }

    if (follows_failed_write(exit)) {
        return "a write to its disk failed";
    }
    return NULL;
}

bool server_damage_add_note(const struct server_exit *exit, struct check_finding *finding)
{
    static const char *const names[] = {SIM_DAMAGE_KIND_NAMES};
    for (int kind = 0; kind < SIM_DAMAGE_KIND_COUNT; kind++) {
        const char *cause = delivered[kind](exit);
        if (!cause) {
            continue;
        }

        /* An invalid access or a silent signal has no message that a user should declare. */
        bool is_silent_signal = exit->signal != 0 && !exit->has_message;
        if (exit->is_bad_access || is_silent_signal) {
            check_finding_note(finding, "before the crash, %s", cause);
            return false;
        }

        check_finding_note(finding, "%s, but exits.%s of the %s does not declare this message", cause,
                           names[kind], sim_is_member(exit->node->machine) ? "driver" : "application");
        return true;
    }
    return false;
}
