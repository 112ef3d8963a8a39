/* The parts of the etcd driver. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_ETCD_H
#define SIM_SERVERS_ETCD_ETCD_H

#include "sim/servers/server/state.h"
#include "sim/servers/server/tls/tap.h"

#define ETCD_DATA_DIRECTORY LINUX_DISK_PATH "/etcd"

enum { ETCD_CLIENT_PORT = 2379, ETCD_PEER_PORT = 2380 };

/* What the log of the current process has shown. */
struct etcd_log {
    bool reports_roles;
    uint64_t role_ns;          /* Of the last hint, */
    uint64_t configuration_ns; /* and likewise. */
    raft_term resigned_term;   /* The last one in which it stopped leading. */
    raft_index snapshot_index; /* Of the last one that it has installed. */
    bool is_poll_fatal;        /* The monitor's own request has made it panic. */
    bool is_removed;
    char fatal[SERVER_LINE_MAX]; /* The first fatal error. */
};

struct etcd_monitor {
    struct server_session *session;
    bool is_on;
    bool is_lost;
    bool is_stale; /* The status may have changed since the last poll was sent. */
    bool is_asking_status;
    bool wants_members;
    uint32_t pending_count;
    uint64_t timer;
    uint64_t changed_ns;
    uint64_t polled_ns;
    int64_t refused_revision; /* At which the member refused to show its store. */
};

/* What the current process has been told by leaders. */
struct etcd_heard {
    raft_index append_commit;
    raft_index heartbeat_commit;
};

/* How far the files of the current process have been followed. */
struct etcd_wal {
    int pid; /* That has opened the WAL; 0 if none has. */
    bool has_identity;
    uint64_t segment_number;        /* The inode of the last segment, */
    uint64_t offset;                /* and its next record. */
    struct sim_disk *snapshot_disk; /* Of the last snapshot file that it wrote; NULL if there is none. */
    const char *snapshot_prefix;
    disk_file snapshot_file;
    uint64_t unwritten_snapshot; /* The index of one that it has recorded without having just written it. */
    bool has_reported_database;
    struct sim_disk
        *recovered_disk; /* Of the last segment that it found, until it has synced that; or NULL. */
    disk_file recovered_file;
};

enum { ETCD_TOKEN_MAX = 2048 };

/* In a client's server_node.driver_state. */
struct etcd_token {
    bool is_current;
    uint32_t number;
    uint64_t issued_ns;
    char text[ETCD_TOKEN_MAX]; /* Empty while the cluster demands none. */
};

/* A database that a tool has restored, and on which the member has not started yet. */
struct etcd_restored {
    uint64_t hash; /* Of its bytes; 0 if there is none. */
    int64_t revision;
};

/* In a member's server_node.driver_state. */
struct etcd_member {
    struct etcd_log log;
    struct etcd_monitor monitor;
    struct etcd_token token; /* The monitor's, if it must use the user's password. */
    struct etcd_heard heard;
    struct etcd_wal wal;
    struct etcd_tap *taps;
    struct tls_draws draws;
    struct server_other *gateway; /* NULL until it has connected. */
    uint64_t restored_ns;         /* When it last started from a backup; 0 if never. */
    struct etcd_restored restored;
    bool has_http_client;
    bool awaits_auth; /* It started without data, and has not yet been seen to demand a login. */
};

/* version.c */
#define ETCD_VERSION(major, minor, patch) ((major)*1000000u + (minor)*1000u + (patch))
void etcd_inspect(struct server_binary *binary);
/* 0 if the binary does not say. */
uint32_t etcd_version(const struct server_binary *binary);
const struct server_binary *etcd_binary_of(const struct server_node *node);
/* The tool of a member's own version; on other machines, of the newest in use. May be NULL. */
const struct server_binary *etcd_tool_named(const struct server_node *node, const char *name);
/* On a version that the driver does not know, ends the run as not judged and returns true. */
bool etcd_halt_if_newer(const struct server_node *node, const char *reason);

/* flags.c: `name` has no dashes in front. */
const char *etcd_flag_value(const struct server_command *command, const char *name, const char *fallback);
/* As Go writes it: "1h30m", "0.5s". Returns 0 for anything else. */
double etcd_read_duration_ns(const char *text);
/* Halts the run if this version cannot express an option. */
void etcd_add_options(const struct server_node *node, struct server_command *command);
bool etcd_forces_new_cluster(const char *arguments);

/* recognise.c */
bool etcd_recognise(void *context, struct server_node *node, const struct linux_execution *execution,
                    struct server_settings *out);
/* Completes the settings of the services that are members, once their binary has been inspected. */
void etcd_apply_version_defaults(const struct server *server);
/* `node` may be NULL. */
uint16_t etcd_peer_port(const struct server_node *node);

/* security.c */
/* Adds the listeners too. */
void etcd_add_security(struct server_node *node, struct server_command *command);
void etcd_add_tool_security(const struct server_node *node, struct server_command *command);
bool etcd_has_flag(const struct server_command *command, const char *flag);
/* Scenarios write peer URLs with "http", so that they run unchanged under TLS. Translates either way. */
struct base_bytes etcd_peer_urls(const struct sim_world *world, struct base_bytes urls, bool is_for_etcd,
                                 struct base_arena *arena);
/* Does that for a reply's member list. */
void etcd_plain_urls(const struct sim_world *world, struct wire_response *response, struct base_arena *arena);

/* command.c */
void etcd_command(struct server_node *node, struct server_command *before, struct server_command *server);
void etcd_endpoint(struct sim_world *world, uint32_t member, char out[64]);
void etcd_tool(struct server_node *node, struct server_command *command);

/* observer.c */
void etcd_observe(struct server_node *node, struct server_flow *flow, const struct linux_tap *event);
void etcd_forget_flow(struct server_flow *flow);
/* Registers the member's connections to its own client ports. */
void etcd_find_gateway(struct server_node *node, const struct linux_tap *event);
bool etcd_keeps_data(const struct server_command *command);

/* log.c */
void etcd_output(struct server_node *node, const char *line);
enum member_end etcd_explain_exit(const struct server_node *node, struct server_exit_words *out);

/* monitor.c */
void etcd_monitor_start(struct server_node *node);
void etcd_monitor_stop(struct server_node *node);
void etcd_refresh(struct server_node *node);
void etcd_replied(struct server_node *node, const struct wire_response *response);

/* traffic.c */
void etcd_traffic(struct server_node *node, const struct linux_tap *event);
void etcd_random(struct server_node *node, struct base_bytes bytes);
void etcd_taps_free(struct server_node *node);

/* session.c */
struct server_session *etcd_session_open(const struct server_session *settings);
void etcd_session_send(struct server_session *base, const struct wire_message *message);
void etcd_session_pause(struct server_session *base, bool is_paused);
void etcd_session_close(struct server_session *base);

/* backup.c */
enum base_status etcd_read_backup(struct base_bytes file, struct member_backup_info *out);
/* For a database without a backup's checksum. */
struct member_backup_info etcd_read_database(struct base_bytes file);

/* restore.c */
void etcd_see_tool_line(struct server_node *node, struct base_bytes line);
int64_t etcd_take_restored(struct server_node *node, const struct server_command *command);

/* etcd.c */
extern const struct server_driver etcd_driver;
/* The `open` of struct server_products, for etcd. */
bool etcd_open(struct server *server, char error[SERVER_ERROR_MAX]);

#endif
