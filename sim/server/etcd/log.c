/* Takes the cause of an exit from a member's log, and early hints about its identity, role and membership.
 * The log may be silent or worded differently, so the monitor confirms each hint through etcd's API. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/etcd/etcd.h"

#include "sim/server/etcd/log_line.h"

#include <stdio.h>

void etcd_output(struct server_node *node, const char *line)
{
    struct etcd_member *member = node->driver_state;
    struct etcd_log *log = &member->log;
    struct raft_status_report *raft = &node->status.raft;
    struct etcd_line seen;
    etcd_line_parse(line, &seen);
    switch (seen.kind) {
    case ETCD_LINE_IDENTITY:
        server_saw_identity(node, seen.cluster_id, seen.id);
        break;
    case ETCD_LINE_ROLE:
        log->reports_roles = true;
        log->role_ns = node->world->now_ns;
        log->resigned_term = raft->role == RAFT_LEADER ? raft->hard_state.term : log->resigned_term;
        etcd_refresh(node);
        server_saw_role(node, seen.role, seen.term,
                        seen.role == RAFT_LEADER ? node->machine->as_member.member_id : RAFT_NONE);
        break;
    case ETCD_LINE_LEADER:
        log->role_ns = node->world->now_ns;
        server_saw_role(node, raft->role, seen.term, seen.id);
        break;
    case ETCD_LINE_RECOVERED:
        raft->hard_state.commit = seen.commit;
        raft->last_index = seen.last_index;
        raft->last_term = seen.term;
        break;
    case ETCD_LINE_CONFIGURATION:
        log->configuration_ns = node->world->now_ns;
        member->monitor.wants_members = true;
        server_saw_configuration(node, &seen.configuration);
        etcd_refresh(node);
        break;
    case ETCD_LINE_SNAPSHOT:
        log->snapshot_index = seen.last_index;
        etcd_refresh(node);
        break;
    case ETCD_LINE_REMOVED:
        log->is_removed = true;
        break;
    case ETCD_LINE_FATAL:
        if (log->fatal[0] == '\0') {
            log->is_poll_fatal =
                member->monitor.is_asking_status && strstr(seen.text, "failed to find local ID");
            (void)snprintf(log->fatal, sizeof log->fatal, "%s", seen.text);
        }
        break;
    case ETCD_LINE_OTHER:
        break;
    }
}

/* Fatal errors with a known cause, by a part of their text. */
static const struct {
    const char *text;
    const char *class;
} causes[] = {
    {"flag provided but not defined", "options"},
    {"flag needs an argument", "options"},
    {"bad flag syntax", "options"},
    {"for flag -", "options"},
    {"invalid boolean ", "options"},
    {"verify flags", "options"},
    {"verifying flags", "options"},
    {"error parsing CompactionRetention", "options"},
    {"unsupported compaction mode", "options"},
    {"has already been bootstrapped", "bootstrap"},
    {"couldn't find local name", "bootstrap"},
    {"--initial-", "bootstrap"},
    {"initial cluster", "bootstrap"},
    {"member exists with identical ID", "bootstrap"},
    {"cannot fetch cluster info", "bootstrap"},
    {"error validating peerURLs", "bootstrap"},
    {"incompatible with current running cluster", "bootstrap"},
    {"downgrade", "bootstrap"},
    {".0\\\" is not supported", "bootstrap"}, /* The version of its data is newer. */
    {"no space left on device", "disk"},
    {"input/output error", "disk"},
};

void etcd_explain_exit(const struct server_node *node, char *out, size_t size)
{
    const struct etcd_log *log = &((const struct etcd_member *)node->driver_state)->log;
    for (size_t i = 0; i < sizeof causes / sizeof causes[0]; i++) {
        if (strstr(log->fatal, causes[i].text)) {
            (void)snprintf(out, size, "%s: %s", causes[i].class, log->fatal);
            return;
        }
    }
    bool is_panic = server_crash_is_recent(&node->crash, node->world->now_ns);
    if (log->is_poll_fatal) {
        server_excuse_exit(node, "Faultline's own status request raced with its removal (etcd#21966)",
                           log->fatal);
    }
    if (log->is_poll_fatal || (log->is_removed && !is_panic)) {
        (void)snprintf(out, size, "removed");
    } else if (log->fatal[0] != '\0') {
        bool is_named = strncmp(log->fatal, "panic: ", 7) == 0 || strncmp(log->fatal, "fatal ", 6) == 0;
        (void)snprintf(out, size, "%s%s", is_named ? "" : "fatal: ", log->fatal);
    }
}
