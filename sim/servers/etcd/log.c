/* Takes the cause of an exit from a member's log, and early hints about its identity, role and membership.
 * The log may be silent or worded differently, so the monitor confirms each hint through etcd's API. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/etcd.h"

#include "sim/base/environment.h"
#include "sim/servers/etcd/log_line.h"
#include "sim/servers/etcd/rules.h"
#include "sim/world/maintenance.h"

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
        check_rules_switched(etcd_rules(node), node->machine->number, &seen.configuration);
        etcd_refresh(node);
        break;
    case ETCD_LINE_SNAPSHOT:
        log->snapshot_index = seen.last_index;
        etcd_refresh(node);
        break;
    case ETCD_LINE_COMPACTION:
        sim_record_compaction(node->machine, seen.revision);
        break;
    case ETCD_LINE_ALARM:
        sim_record_alarm(node->machine, seen.id, seen.alarm, 0);
        break;
    case ETCD_LINE_REMOVED:
        log->is_removed = true;
        break;
    case ETCD_LINE_FATAL:
        if (log->fatal[0] == '\0') {
            log->is_poll_fatal =
                member->monitor.is_asking_status && strstr(seen.text, "failed to find local ID");
            (void)snprintf(log->fatal, sizeof log->fatal, "%s", seen.text);
            sim_environment_hide_in(log->fatal, sizeof log->fatal, SIM_HIDE_LONG);
        }
        break;
    case ETCD_LINE_OTHER:
        break;
    }
}

enum member_end etcd_explain_exit(const struct server_node *node, struct server_exit_words *out)
{
    enum { BRIEF_BYTES = 223 };
    static const char *const labels[MEMBER_END_COUNT] = {[MEMBER_END_OPTIONS] = "options: ",
                                                         [MEMBER_END_BOOTSTRAP] = "bootstrap: ",
                                                         [MEMBER_END_DISK] = "disk: "};
    const struct etcd_log *log = &((const struct etcd_member *)node->driver_state)->log;
    enum member_end end = etcd_fatal_class(log->fatal);
    if (end != MEMBER_END_OTHER) {
        server_exit_words_set(out, labels[end], log->fatal, BRIEF_BYTES);
        out->blames_peers = strstr(log->fatal, "cannot fetch cluster info") ||
                            strstr(log->fatal, "incompatible with current running cluster");
        return end;
    }
    bool is_panic = server_crash_is_recent(&node->crash, node->world->now_ns);
    if (log->is_poll_fatal) {
        server_excuse_exit(node, "Faultline's own status request raced with its removal (etcd#21966)",
                           log->fatal);
    }
    if (log->is_poll_fatal || (log->is_removed && !is_panic)) {
        server_exit_words_set(out, "removed", "", 0);
        return MEMBER_END_REMOVED;
    }
    if (log->fatal[0] != '\0') {
        bool is_named = strncmp(log->fatal, "panic: ", 7) == 0 || strncmp(log->fatal, "fatal ", 6) == 0;
        server_exit_words_set(out, is_named ? "" : "fatal: ", log->fatal, BRIEF_BYTES);
    }
    return MEMBER_END_OTHER;
}
