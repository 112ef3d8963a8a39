/* Finds missing syncs in any server, without waiting for the power loss that would expose them.
 *
 * Data counts as synced once a sync that began after its write has returned success. That is all that a program can do,
 * so a disk that ignores syncs causes no report, and the kernel's own write-back prevents none. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_SYNCS_SYNCS_H
#define SIM_SERVERS_SERVER_SYNCS_SYNCS_H

#include "sim/check/deferred.h"
#include "sim/servers/linux/file_events.h"
#include "sim/servers/server/state.h"

enum { SERVER_CALLER_MAX = 200 };

/* A write of the built-in client that has no reply yet. */
struct server_pending_write {
    uint32_t client;
    uint64_t connection;
    uint64_t id;
    uint64_t sent_ns;
    bool is_conditional;
    bool is_direct;       /* No proxy is in between. */
    uint32_t sender;      /* The last member to send the client anything since; 0 if none has. */
    uint64_t answered_ns; /* When it did, */
    bool was_synced;      /* and whether a sync had come first. */
    char caller[SERVER_CALLER_MAX];
};

/* In struct server_run. */
struct server_syncs {
    uint64_t covered_ns; /* The latest start of a member's sync that has succeeded. */
    uint32_t rename_count;
    struct server_pending_write *pending;
    uint32_t pending_count, pending_capacity;
    uint64_t acknowledged_count;
    uint32_t unwind_count;
    bool wants_callers;
    struct server_pending_write early; /* One that was acknowledged too early, if `client` is set. */
};

/* The successful syncs of a member's process that covered a write. */
struct server_latest_sync {
    uint64_t count;
    struct sim_disk *disk; /* The file of the last one, */
    disk_file file;
    uint64_t run_start; /* and the count after the last sync of another file. */
};

struct server_file_state {
    bool exists;
    uint64_t number; /* It changes when another file takes the name. */
    uint64_t size;
};

/* files.c */
struct server_file_state server_file_state_of(struct sim_disk *disk, const char *name);
struct server_latest_sync server_syncs_latest(const struct server_node *node);
struct server_syncs *server_syncs_of(const struct sim_world *world);
void server_syncs_see_file(void *context, const struct linux_file_event *event);
/* The member's processes are gone. */
void server_syncs_forget(struct server_node *node);
/* Whether the member has written to the file since its start, and not synced all of that. */
bool server_syncs_has_dirty(const struct server_node *node);
bool server_syncs_is_dirty(const struct server_node *node, struct sim_disk *disk, disk_file file);
/* Names the functions that are making the current system call; "" if they are unknown. */
void server_syncs_name_caller(const struct server_node *node, char out[SERVER_CALLER_MAX]);
/* Notes a missing sync that the driver's guarantees allow. `caller` may be "". */
void server_syncs_warn(struct check *check, const char *what, const char *caller);
/* Defers a finding of `persisted` about the current system call: "m1 ACTION PATH while it had unsynced data". */
void server_syncs_report_file(const struct server_node *node, const char *rule, const char *action,
                              const char *prefix, const char *name);

/* writes.c */
void server_syncs_see_request(const struct server_node *client, uint64_t connection, bool is_direct,
                              const struct wire_request *request);
void server_syncs_see_tap(const struct server_node *node, const struct linux_tap *event);
void server_syncs_see_reply(const struct server_node *client, uint64_t connection, uint32_t member,
                            const struct wire_response *response);
void server_syncs_conclude(struct sim_world *world);
void server_syncs_end_run(struct sim_world *world);

#endif
