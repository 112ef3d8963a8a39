/* Recognises the lines of etcd's log that report state, in the plain and the JSON format. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_LOG_LINE_H
#define SIM_SERVERS_ETCD_LOG_LINE_H

#include "core/member/member.h"
#include "core/raft/types.h"
#include "sim/world/programs/log_fields.h"

enum etcd_line_kind {
    ETCD_LINE_OTHER,
    ETCD_LINE_IDENTITY,      /* cluster_id, id, is_forced */
    ETCD_LINE_ROLE,          /* role, term */
    ETCD_LINE_LEADER,        /* id (0: none), term */
    ETCD_LINE_RECOVERED,     /* commit, last_index, term: that of the last entry */
    ETCD_LINE_CONFIGURATION, /* configuration */
    ETCD_LINE_SNAPSHOT,      /* last_index: that of a snapshot which it has installed */
    ETCD_LINE_COMPACTION,    /* revision */
    ETCD_LINE_ALARM,         /* alarm, id: that of the member which has raised it */
    ETCD_LINE_REMOVED,
    ETCD_LINE_FATAL /* text */
};

struct etcd_line {
    enum etcd_line_kind kind;
    uint64_t cluster_id;
    raft_id id;
    bool is_forced; /* The member starts with --force-new-cluster. */
    enum raft_role role;
    raft_term term;
    raft_index commit;
    raft_index last_index;
    struct raft_conf_state configuration;
    uint64_t revision;
    enum wire_alarm alarm;
    char text[2048];
};

void etcd_line_parse(const char *line, struct etcd_line *out);
/* A sim_log_parser, for the catalogue of known bugs. README.md lists the fields. */
void etcd_line_fields(const char *line, const struct sim_log_fields *fields);
/* The class of the text of an ETCD_LINE_FATAL. */
enum member_end etcd_fatal_class(const char *text);

#endif
