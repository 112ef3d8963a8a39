/* The inside of the server target, shared by its files and by drivers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_STATE_H
#define SIM_SERVERS_SERVER_STATE_H

#include "sim/servers/server/apps/test_results.h"
#include "sim/servers/server/driver.h"
#include "sim/servers/server/exits/crash.h"
#include "sim/servers/server/exits/exits.h"
#include "sim/servers/server/host/binaries.h"
#include "sim/servers/server/host/inputs.h"
#include "sim/servers/server/protocols/buffer.h"
#include "sim/world/inside.h"

#define SERVER_MS UINT64_C(1000000)
#define SERVER_SECOND (1000 * SERVER_MS)

enum {
    SERVER_PROCESSES_MAX = 16, /* Members that run at once, and likewise tools: within 1 GiB. */
    SERVER_SIDECARS_MAX = 7,
    SERVER_HOST_MAX = 24,
    SERVER_LOOPBACK = 0x7f000001
};

/* Outlives runs. */
struct server {
    char native_name[256];
    struct sim_target target;
    char name[96];
    const struct server_products *products;
    const struct server_driver *driver;
    struct server_binaries binaries;
    struct server_programs *programs; /* Of applications. */
    struct server_project *project;   /* NULL without a Compose file. */
    struct server_members *members;   /* NULL unless services of that file are the members. */
    struct server_survey *survey;     /* NULL except in the first boot that finds them. */
    void *driver_state;
    char hazard[256]; /* For the target. */
    struct server_options options;
    struct server_arguments optional_calls; /* Unsupported requests that the server copes without. */
    struct server_arguments learned_calls; /* Further ones, despite which members served in the first boot. */
    const struct server_observer *observer; /* May be NULL. */
    struct server_inputs inputs;
    struct server_functions *functions;    /* NULL until needed. */
    struct server_lock_sites *lock_sites;  /* Likewise. */
    struct server_go_program *go_programs; /* Likewise. */
    struct server_go_function *go_functions;
    struct server_baseline *baseline; /* NULL without a first boot. */
    bool borrows_baseline;
    struct sim_preemption preemption;
    uint64_t cpu_ns;
};

/* In sim_world.target_state. */
struct server_run {
    /* The calls that injection points need, without and with those on sockets. "" stands for all. */
    struct server_arguments hooked_calls[2];
    uint32_t operator_machine; /* Runs tools; 0 until it is needed. */
    uint32_t tool_count;
    uint64_t handshake_step_count;
    bool has_run_tool;
    struct server_others *others; /* NULL until there is one. */
    uint64_t observed_count;      /* Their requests that were decoded. */
    bool was_ready;               /* Any member, ever. */
    bool has_installed_data;      /* The scenario's `data`, on any member. */
    bool has_log_without_data;
    struct server_exit_ledger exits;
    struct server_services *services; /* NULL until needed. */
    struct server_backup *backups;
    struct linux_native_run *native;        /* NULL for a simulated run. */
    struct server_syncs *syncs;             /* NULL until needed. */
    struct server_transfers *transfers;     /* Likewise. */
    struct server_search *search;           /* Likewise. */
    struct server_log_lines *log_lines;     /* Likewise. */
    struct server_exchanges *exchanges;     /* Likewise. */
    struct server_site_points *site_points; /* Likewise. */
    void *driver_state;
};

/* A backup does not name its cluster, so the run remembers where each came from. */
struct server_backup {
    struct server_backup *next;
    uint32_t checksum;
    uint64_t cluster_id;
};

/* The latest sample of a machine's use of its processor; see machine/processor.c. */
struct server_processor {
    uint64_t time_ns;
    uint64_t busy_ns;
    uint64_t host_cpu_ns;
    bool was_serving;
    uint64_t saturated_ns; /* In all samples. */
};

/* A further process that a member needs. */
struct server_sidecar {
    int pid;
    char last_line[SERVER_LINE_MAX];
};

/* One machine, in sim_machine.target_state. */
struct server_node {
    struct sim_machine *machine;
    struct sim_world *world;
    struct server *server;
    struct linux_kernel *kernel;
    uint32_t address;
    int64_t wall_base_ns;
    bool has_certificate; /* Its current one is in its files. */
    uint64_t due_ns;      /* When the kernel wants to run. */
    uint64_t event_ns;    /* The earliest queued wake-up. */
    uint64_t digest_ns;
    bool is_in_kernel;
    uint32_t deferred; /* Bits of enum sim_change that arrived while in the kernel. */
    struct {
        uint32_t peer; /* 0 unless an application's current system call has sent a request. */
        uint64_t size_bytes;
    } request;
    struct sim_connection_log *connection_log; /* NULL until a checked application connects. */
    struct server_connection *connections;
    struct server_tool *tools;
    struct server_exchange *exchanges; /* The scenario's HTTP requests. */
    struct server_other *sender;       /* While an HTTP request is being sent. */
    int first_other_pid; /* The oldest program of the scenario since the last kill; 0 if none. */
    uint64_t
        last_sent_ns; /* With a Lua driver: when the member last sent bytes; 0 until it has sent a peer any. */
    bool is_silent;   /* After a lack of progress: it has long left requests unanswered, and sent nothing. */
    uint32_t outside_change_count; /* Wipes, and changes of a member's files by the scenario's programs. */
    bool has_sdk;                  /* The SDK's outputs are installed. */
    bool has_programs;             /* The applications' programs are mounted. */
    bool has_namespace_proxy;      /* etcd's gRPC proxy has run here with --namespace. */

    struct server_container *container; /* NULL unless it is both a member and a service. */

    /* The process of a member or of an application. */
    int pid;
    struct server_sidecar sidecars[SERVER_SIDECARS_MAX];
    uint32_t sidecar_count;
    struct server_process *processes; /* Of a member, from its server on. NULL until needed. */
    struct server_command next;       /* Starts when `pid` has exited successfully. */
    bool has_exited;
    int exited_pid;
    int exit_status;
    int exit_signal;
    char last_line[SERVER_LINE_MAX];
    struct server_crash crash;
    struct server_exit_evidence evidence;
    struct server_exit_history history;
    struct server_dirty_files *dirty; /* NULL until needed. */

    struct server_processor processor;
    struct server_holds *holds;               /* NULL until needed. */
    struct server_active_holds *active_holds; /* Likewise. */
    struct server_test_results tests;

    uint64_t command_hash;
    uint64_t served_hash;    /* The command that was last ready on this directory; 0 if none. */
    bool has_lost_directory; /* Under its present member id. */
    struct {
        uint32_t client; /* The last request to remove it; 0 if there was none. */
        uint64_t request;
        uint32_t open_count; /* Such requests that were not refused. */
        raft_id id;          /* The member id that is known to be removed. */
        bool is_uncertain;   /* A driver has begun to add or remove it, without success so far. */
    } removal;
    bool has_real_terms;    /* Its Lua driver has reported one. */
    bool refuses_redirects; /* Of a client. */
    void *driver_state;

    /* A member's status, as last seen. */
    struct member_status status;
    struct raft_conf_state configuration;
    struct wire_message *member_list; /* A flattened response, or NULL. */
    uint64_t hash;
    int64_t hash_revision;
    bool wants_hash;
    raft_term *terms; /* By log index; 0 is unknown. */
    uint32_t term_count, term_capacity;
};

/* addresses.c */
uint32_t server_address(uint32_t machine, uint32_t move_count);
uint32_t server_address_of(const struct sim_machine *machine);
void server_host_name(const struct sim_machine *machine, char out[SERVER_HOST_MAX]);
/* The machine that has this address now, or 0. */
uint32_t server_machine_at(const struct sim_world *world, uint32_t address);
/* Whether a packet that the machine sends to this address stays on it. */
bool server_is_local(const struct server_node *node, uint32_t address);

/* node.c: a machine's kernel, attached to the world's clock, network and disk. */
/* Nanoseconds since 1970 at the start of the run. */
int64_t server_epoch_ns(const struct sim_world *world);
int64_t server_wall_ns(const struct server_node *node);
/* Machine `number`; for 0 the operator's, which is created on first use. */
struct sim_machine *server_operator_or(struct sim_world *world, sim_machine_number number);
struct server_node *server_node_of(struct sim_machine *machine);
/* Prepares the kernel for a new incarnation of the member. */
void server_node_boot(struct server_node *node);
void server_node_write_hosts(const struct server_node *node);
void server_node_free(struct server_node *node);
void server_node_record_digest(struct server_node *node);
void server_wake(struct sim_machine *machine);
void server_packet(struct sim_machine *machine, struct base_bytes bytes);
void server_changed(struct sim_machine *machine, enum sim_change change);

/* spawn.c */
/* Sets the callbacks for the output and the exits of programs. */
void server_spawn_bind(struct linux_host *host);
/* Ends the machine's process, if --plant wants that now. */
void server_node_plant_exit(struct server_node *node);
/* Is this the member's or application's process, or a sidecar? */
bool server_node_needs(struct server_node *node, int pid);
/* The last line of such a process; NULL for any other. */
char *server_last_line_of(struct server_node *node, int pid);
/* Records a log line, and leaves its printable form in `text`: of a line that is too long, both ends. */
void server_node_log(const struct server_node *node, struct base_bytes line, char text[SERVER_LINE_MAX]);
/* Starts and releases the command. Returns its pid, or 0 after halting the run. */
int server_node_spawn(struct server_node *node, struct server_command *command, struct base_bytes input);
struct linux_command server_kernel_command(const struct server_command *command);
void server_command_release(struct server_command *command);

/* emulation.c */
enum linux_route server_route(void *context, uint32_t address);
/* Passes the scenario's options on to a new kernel. */
void server_node_behave(const struct server_node *node);
/* The machine is about to lose power, which spares what programs have written outside its disk. */
void server_note_spared_file(const struct server_node *node);
void server_note_preemption(struct sim_world *world);
/* Has the machine made an unsupported request that may have mattered? */
bool server_has_unsupported(const struct server_node *node);
/* Adds those requests to the server's `learned_calls`. */
void server_learn_unsupported(const struct server_node *node);
/* Halts a failed run whose machines have made any. */
void server_check_unsupported(struct sim_world *world);
/* Says at once which --program an application lacks, since it may loop until the budget ends. */
void server_warn_of_refused_programs(const struct server_node *node);

/* lifecycle.c */
void server_start(struct sim_machine *machine);
/* Starts and releases the command, as the member's server or, after that, as a sidecar. */
void server_launch(struct server_node *node, struct server_command *command);
void server_stop(struct sim_machine *machine);
void server_kill(struct sim_machine *machine);
void server_exited(struct server_node *node);

/* evidence.c */
void server_check_evidence(struct sim_world *world);

/* points.c */
bool server_enable_point(struct sim_world *world, const struct sim_point_match *match);
/* Hooks the calls that the run's injection points need. */
void server_hook_calls(const struct server_node *node);
void server_pass_call(struct server_node *node, const struct linux_call *call);

/* clients.c */
void server_client_send(struct sim_machine *client, uint32_t member, uint64_t connection,
                        const struct wire_message *message);
void server_clients_pause(struct server_node *node);
void server_clients_close(struct server_node *node);
enum base_status server_read_backup(const struct sim_world *world, struct base_bytes file,
                                    struct member_backup_info *out);

/* tools.c */
const char *server_execute(struct sim_world *world, const struct sim_command *command);
/* Starts a program for a driver, without a deadline. Returns its pid. */
int server_tool_start(struct server_node *node, struct server_command *start,
                      const struct sim_command *command);
/* Keeps the standard input of a program that has just been started open for linux_kernel_feed, and passes each line
 * of its standard output to `line`, with the command's context. Its output is then not collected. */
void server_tool_converse(struct server_node *node, int pid,
                          void (*line)(void *context, struct base_bytes text));
/* Kills it. Its callback is not called. */
void server_tool_cancel(struct server_node *node, int pid);
/* Both return false if `pid` is not a tool's. */
bool server_tool_output(struct server_node *node, int pid, int stream, struct base_bytes line,
                        const char *text);
bool server_tool_exited(struct server_node *node, int pid, int status, int signal);
/* The machine's processes are gone. `tells` is false when the run is over. */
void server_tools_end(struct server_node *node, bool tells);

/* status.c: drivers report what they have seen; changes become events and injection points. */
void server_saw_identity(struct server_node *node, uint64_t cluster_id, raft_id member_id);
void server_saw_role(struct server_node *node, enum raft_role role, raft_term term, raft_id leader);
void server_saw_vote(struct server_node *node, raft_term term, raft_id vote);
void server_saw_commit(struct server_node *node, raft_index index);
void server_saw_applied(struct server_node *node, raft_index index, int64_t revision);
void server_saw_entry(struct server_node *node, raft_index index, raft_term term);
void server_saw_configuration(struct server_node *node, const struct raft_conf_state *configuration);
void server_saw_members(struct server_node *node, const struct wire_response *response);
void server_saw_ready(struct server_node *node);
/* A client sends a member a request, or gets its reply. */
void server_saw_request(struct server_node *client, const struct wire_request *request);
void server_saw_reply(struct server_node *client, const struct wire_response *response);
bool server_is_listed(const struct wire_response *response, raft_id id);
bool server_is_removed(const struct server_node *node);
/* The member's directory is gone, or will belong to a new cluster. */
void server_forget_cluster(struct server_node *node);
void server_status_reset(struct server_node *node);
void server_status_bind(struct sim_target *target);

#endif
