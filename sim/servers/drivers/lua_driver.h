/* Drivers written in Lua. scenarios/manual/reference/driver-functions.md is the contract, and ../README.md the design. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DRIVERS_LUA_DRIVER_H
#define SIM_SERVERS_DRIVERS_LUA_DRIVER_H

#include "sim/check/quorums.h"
#include "sim/script/state.h"
#include "sim/servers/server/state.h"
#include "sim/world/target/hooks.h"

/* What the first boot is for, and what it has learned. Each list has one item at most. boot_result.c copies the other
 * fields as they are, so they hold no pointers. */
struct driver_first_boot {
    bool is_wanted;
    bool is_short_form;
    bool has_templates; /* For requests, which are useless without the shapes of their replies. */
    bool has_join;      /* The other members start once m1 has stored a value. */
    bool is_running;
    bool is_repeated;        /* Each run is this boot again, in place of its scenario. */
    bool has_failed;         /* The server has exited or stopped serving, so that no scenario could run. */
    bool is_suspect;         /* The boot may end in a finding if it is repeated with checks. */
    uint32_t stalled_victim; /* Writes never resumed after this member was cut off; else 0. */
    bool stalled_at_first_cut;
    uint32_t first_victim; /* Of a further attempt; else 0. */
    uint64_t seed;
    uint32_t boot_count;             /* Further attempts and questions included. */
    struct server_arguments learned; /* JSON, with which each Lua state starts. */
    struct server_arguments result;  /* Replaces `learned` after the last attempt. */
    struct server_arguments report;
    struct server_arguments logs[SIM_MEMBERS_MAX + 1]; /* Each member's first and last lines. */
    uint64_t election_ns;                              /* 0 unless it replaces the driver's. */
    bool has_leader;
    bool has_leader_reads;
    bool reads_log;
    bool has_stale_reads;
    bool loses_state;
    bool has_stranger;                  /* A member never showed another's write. */
    uint64_t stopped;                   /* The members that got SIGTERM, as bits. */
    bool has_stop_status;               /* One that the driver would have had to declare. */
    uint64_t tried_sizes, served_sizes; /* Further numbers of members, as bits. */
    bool has_tried_values;
    uint32_t largest_value;
    uint32_t answer; /* Of a further boot. */
};

/* What is known about the members' use of Raft; see raft/observer.h. */
struct driver_raft {
    bool is_declared; /* The driver has `protocol = "raft"`, */
    bool can_boot;    /* and all that a first boot needs. */
    bool is_learning;
    struct driver_dialect *dialect; /* Owned; NULL unless the server is recognised. */
    const char *refusal;            /* Otherwise, why not, */
    bool needs_evidence;            /* and whether more elections might help. */
    char observed_refusal[320];     /* `refusal` points here if the members have exchanged messages. */
    char cached_refusal[320]; /* `refusal` points here in place of a static text, after a cached boot. */
};

/* A driver file and the host files that it names, in server.driver_state. */
enum driver_place { DRIVER_PLACE_EXITS, DRIVER_PLACE_READY, DRIVER_PLACE_LEADER, DRIVER_PLACE_COUNT };

struct driver_file {
    char quorums[CHECK_QUORUMS_TEXT_MAX]; /* The driver's own declaration, or that of --quorums. */
    struct server_driver table;
    struct server *server;
    struct script_sources sources;
    char name[32];
    char program[64];
    struct base_sha256 sha;        /* Of the sources, tools and mounted files. */
    struct server_arguments rules; /* One item, like the next for each possible member. */
    struct server_arguments roles;
    struct server_arguments search_path; /* Folders, for PATH. */
    struct server_arguments exit_messages[SIM_DAMAGE_KIND_COUNT];
    struct server_arguments claims;
    struct server_arguments places; /* "FILE:LINE", by enum driver_place. */
    struct sim_hooks hooks;
    struct driver_first_boot first_boot;
    struct driver_raft raft;
    uint64_t boot_lineage; /* A hash of what the boots so far have depended on; see boot_cache.c. */
    bool has_uncached_boot;
};

/* A member's incarnation or a client's session. It owns sockets, timers and programs, which close when it
 * ends. Its queued events are then dropped, so its coroutines never resume. */
struct driver_scope {
    struct server_session session; /* Zero for a member. */
    uint32_t member;               /* Of a session. A new pod no longer has the session's address. */
    struct driver_scope *next;
    struct driver_run *run;
    struct server_node *node;
    const struct server_binary *binary; /* What a member runs. */
    struct driver_handle *handles;
    lua_Integer id;
    bool is_closed;
};

enum driver_mode { DRIVER_BOOTSTRAP, DRIVER_JOIN, DRIVER_RESTORE, DRIVER_FORCE, DRIVER_RESTART };

/* A poll may be older than a line that came before it, and the other way round. So each is compared with its like. */
enum driver_source { DRIVER_POLL, DRIVER_LOG_LINE, DRIVER_SOURCE_COUNT };

struct driver_terms {
    raft_term latest; /* Of this incarnation's polls, */
    raft_term logged; /* and of its lines. */
    raft_index commits[DRIVER_SOURCE_COUNT];
    raft_term settled;
    uint32_t poll_count;            /* The polls that count towards settling `latest`, */
    uint64_t since_ns;              /* and when the first was. */
    uint64_t earlier_failed_writes; /* The disk's count when this incarnation began. */
    bool is_damage_excused;
    bool has_lost_power;
    bool has_polled_commit;               /* The latest poll had one. */
    raft_index due_commit, marked_commit; /* The cluster's highest and its own, at the latest mark. */
};

struct driver_refusal {
    struct server_arguments text; /* One item at most. */
    uint64_t time_ns;
};

struct driver_last_reply {
    char text[160]; /* Empty without one. */
    uint64_t time_ns;
    uint64_t unanswered_count; /* The later requests. */
};

struct driver_listing {
    uint64_t voters; /* In the member's latest list; 0 without one. */
    uint64_t ever;   /* In any of its lists since the last change of that voter. */
};

struct driver_membership {
    uint32_t cluster;      /* Its id, from 1. */
    enum driver_mode mode; /* Of every start until the member is ready. */
    bool is_scripted;      /* c:bootstrap has set that mode. */
    const char *token;     /* The script's; NULL for that of the cluster options. */
    struct base_buffer backup;
    uint64_t tried;      /* The members on which its addition or removal has failed, */
    uint64_t redirected; /* and the one that the last attempt named. */
    struct driver_terms terms;
    struct driver_listing listing;
    bool is_established;  /* The member has joined later, or `members` has listed it as a founder. */
    bool has_served;      /* Since it has entered its cluster. */
    bool was_interrupted; /* The scenario has ended it during its bootstrap, and it has not served since. */
    struct driver_refusal refused_read, refused_write; /* The last of its clients. */
    struct driver_last_reply last_reply;
};

struct driver_leadership {
    raft_term term;
    uint32_t member;
};

struct driver_cluster {
    uint64_t voters;   /* Includes uncertain members. */
    const char *token; /* Of the member that started first. */
    bool has_started;
    bool was_ready; /* Any member. */
    struct driver_leadership *leaderships;
    uint32_t leadership_count, leadership_capacity;
};

static inline uint64_t driver_bit(uint32_t member)
{
    return UINT64_C(1) << (member - 1);
}

struct driver_search {
    bool is_planned;
    uint64_t due_ns;
    uint64_t settled_ns; /* The roles are in doubt until then. */
    bool is_watched;     /* A trigger of the script depends on them. */
};

/* In server_run.driver_state. */
struct driver_run {
    struct sim_world *world;
    struct driver_file *file;
    struct script_state *state;
    struct driver_scope *scopes;
    struct driver_scope *current; /* Whose event Lua is handling. */
    struct driver_event *events, *last_event;
    uint64_t timer;
    lua_Integer last_id;
    bool was_ready;      /* Any member, ever. */
    char not_ready[200]; /* Why the last readiness check failed. */
    struct driver_membership members[SIM_MEMBERS_MAX + 1];
    struct driver_cluster *clusters;
    uint32_t cluster_count, cluster_capacity;
    struct driver_hook_call *calls;
    struct driver_search search;
    struct driver_scope *first_boot_client; /* While this run repeats the first boot. */
    bool asks_once[SIM_MACHINES_MAX + 1];   /* By client. */
    bool has_terms;
    bool has_commits;
    struct driver_unreadable *unreadable; /* NULL until an operation has failed with such a reply. */
    bool waives_founders;                 /* In the first boot, no list had all of them. */
    struct server_arguments
        doubts; /* Pairs of a key and the unlearned reply that counted as a success for it. */
    struct driver_recording *recording; /* The traffic of a boot from which the dialect of Raft is learned. */
    struct driver_observer *observer;   /* In any later run of a recognised server. */
    bool has_other_cause; /* A broken rule explains the violation, and is no design for stale reads. */
};

/* sandbox.c: runs the driver file in a new state, then passes its table to the module `user`, which
 * may call `natives`. Leaves the result on the state's stack. Returns NULL with `error` set. */
struct script_state *driver_state_new(struct driver_file *file, uint64_t seed, const char *user,
                                      const luaL_Reg *natives, void *context, char error[SCRIPT_TEXT_MAX]);
/* The `context`, inside a native function. */
void *driver_context(lua_State *lua);
/* Calls `function` with `argument` as light userdata, and leaves one result. */
bool driver_call(struct script_state *state, lua_CFunction function, void *argument,
                 char error[SCRIPT_TEXT_MAX]);
struct base_bytes driver_bytes(lua_State *lua, int index);
void driver_push_bytes(lua_State *lua, struct base_bytes bytes);
/* Reads a checked {arguments=, environment=, directory=}, whose program must exist. */
void driver_read_command(lua_State *lua, int index, const struct driver_file *file,
                         struct server_command *out);

/* host_files.c: natives that run once, when the driver is opened. */
bool driver_open_image(struct driver_file *file, const char *name, char error[SERVER_ERROR_MAX]);
void driver_mount_system(struct driver_file *file);
int driver_add_mount(lua_State *lua);
int driver_add_program(lua_State *lua);
int driver_add_code(lua_State *lua);
int driver_is_file(lua_State *lua);
/* Gives every binary its path on the simulated machines. */
void driver_place_programs(struct driver_file *file);
/* Sets PATH and HOME, unless the command has them. */
void driver_add_environment(const struct driver_file *file, struct server_command *command);

/* voters.c: what the driver's `members` shows. */
struct sim_text;
/* native.report_voters(set), on the member that has listed them. */
int driver_report_voters(lua_State *lua);
struct sim_listed_voters driver_listed_voters(struct sim_world *world, sim_machine_number member);
/* The running founders that the lists have not had yet, as bits. */
uint64_t driver_awaited_founders(struct sim_world *world);
/* native.awaits_founders() returns whether there are any. */
int driver_awaits_founders(lua_State *lua);
int driver_waive_founders(lua_State *lua);
void driver_voters_restart(struct driver_run *run, uint32_t member);
/* Call it when the scenario adds or removes that member. */
void driver_voters_forget(struct driver_run *run, uint32_t changed);
void driver_put_voters(struct sim_text *text, struct sim_listed_voters listed);

/* secrets.c: natives whose context is the file. */
/* native.secret(variable) returns its value. */
int driver_secret(lua_State *lua);
/* native.hide(text) returns it with the secrets masked. */
int driver_hide(lua_State *lua);

/* attach.c */
/* Looks for members among the services, with the Lua function at this place on the stack. Raises errors. */
void driver_find_members(lua_State *lua, int function);
/* native.service(member) returns its settings as JSON, its address and host names, and the user's name and password;
 * or nothing unless it is a service. */
int driver_describe_service(lua_State *lua);

/* clusters.c */
void driver_clusters_init(struct driver_run *run);
void driver_clusters_release(struct driver_run *run);
struct driver_cluster *driver_cluster_of(const struct driver_run *run, uint32_t member);
void driver_prepare_join(struct sim_world *world, sim_machine_number member);
void driver_prepare_bootstrap(struct sim_world *world);
void driver_clusters_start(struct driver_run *run, struct server_node *node);
/* Call it when a member's process has ended. */
void driver_clusters_end(struct driver_run *run, const struct sim_machine *machine);
void driver_clusters_ready(struct driver_run *run, uint32_t member);
/* Has the scenario bootstrapped this incarnation with other peers or another token than the rest of its cluster, or
 * without the data that it had there? */
bool driver_is_misconfigured(const struct driver_run *run, const struct sim_machine *machine);
void driver_set_voter(struct driver_run *run, uint32_t member, bool is_voter);
/* native.membership(member) returns its peers as bits, its mode and token, whether its cluster was ready, and the
 * backup to restore. */
int driver_describe_membership(lua_State *lua);
/* native.cluster(member) returns its cluster's id, and whether it still belongs to that. */
int driver_describe_cluster(lua_State *lua);

/* hooks.c */
void driver_call_hook(struct sim_world *world, enum sim_hook hook, sim_machine_number member,
                      sim_call_done done, void *context);
/* native.hook(call) returns the function's name and the member that it is about. */
int driver_describe_hook(lua_State *lua);
/* native.finish_hook(call, "ok", "refused" or "unknown", the backup or the reason, the target of a redirect) */
int driver_finish_hook(lua_State *lua);
/* Fails the calls that ran in a scope that has ended. */
void driver_end_hooks(const struct driver_scope *scope);
void driver_conclude_hooks(const struct driver_run *run);

/* terms.c */
void driver_terms_start(struct driver_run *run, const struct sim_machine *machine);
void driver_terms_see(struct driver_run *run, const struct sim_machine *machine, raft_term term,
                      raft_id leader);
void driver_terms_see_line(struct driver_run *run, const struct sim_machine *machine, raft_term term,
                           raft_id leader);
void driver_terms_see_commit(struct driver_run *run, const struct sim_machine *machine,
                             enum driver_source source, raft_index commit);
void driver_mark_commits(struct sim_world *world);
struct sim_commit_lag driver_commit_lag(struct sim_world *world, sim_machine_number member);
void driver_terms_conclude(const struct driver_run *run);

/* leader_search.c */
bool driver_search_leader(struct sim_world *world, enum sim_leader_search request);
/* native.plan_search(when the next one is due, until when the roles are in doubt) */
int driver_plan_search(lua_State *lua);
/* native.post_probe(member) */
int driver_post_probe(lua_State *lua);
/* native.describe_search() returns the number of faults so far, whether the final checks have begun, and whether a
 * trigger depends on the roles. */
int driver_describe_search(lua_State *lua);
/* native.reaches_quorum(member) */
int driver_reaches_quorum(lua_State *lua);

/* first_boot.c */
/* native.plan_first_boot(what is known, as JSON; { is_wanted, is_short_form, has_templates, has_open_size }) */
int driver_plan_first_boot(lua_State *lua);
bool driver_learn(struct server *server, char *error);
/* In place of driver_learn, takes what the options' `booted` has learned. Returns that driver, or NULL if it cannot. */
const struct driver_file *driver_adopt_first_boot(struct server *server);
/* Boots a cluster, on which the event `question` of runtime.lua starts a task. Returns its answer. */
uint32_t driver_ask_further_boot(struct server *server, const char *question, uint32_t member_count);
uint32_t driver_largest_value(const struct sim_target *target);
bool driver_boots_with(const struct sim_target *target, uint32_t member_count);
/* native.save_first_boot(what is known, as JSON; the report; the further fields of struct driver_first_boot) */
int driver_save_first_boot(lua_State *lua);
/* native.end_first_boot(why the driver cannot be used, or nil) */
int driver_end_first_boot(lua_State *lua);
/* native.mark_healthy(): so far the cluster has done as it should. */
int driver_mark_healthy(lua_State *lua);
/* native.note_operand(a key or value that the first boot sends) */
int driver_note_operand(lua_State *lua);
/* native.report_flaw(rule, detail, member, checker, rows): a finding, if a run repeats the boot. */
int driver_report_flaw(lua_State *lua);
/* For a run that has repeated the boot. */
void driver_conclude_first_boot(const struct driver_run *run);
/* native.answer_first_boot(what a further boot has found so far, as a number) */
int driver_answer_first_boot(lua_State *lua);
/* native.isolate(member, or 0 to heal) */
int driver_isolate(lua_State *lua);
/* native.is_declared_essential(member): quorums are declared, and none of them serves without this member. */
int driver_is_declared_essential(lua_State *lua);
int driver_stop_all(lua_State *lua);
int driver_restart_all(lua_State *lua);
/* native.learn_stop_statuses() accepts and returns those of the members that native.stop_all() has ended in order. */
int driver_learn_stop_statuses(lua_State *lua);
/* native.learn_optional_calls() accepts the unsupported requests of the ready members, and returns all so far. */
int driver_learn_optional_calls(lua_State *lua);

/* boot_result.c: all that the boots so far have learned, as bytes for the same build. */
void driver_put_learned(const struct server *server, struct base_buffer *out);
void driver_get_learned(struct server *server, struct base_reader *reader);

/* advice.c */
/* native.observe_reply(the name of an enum server_reply_event, id, text) */
int driver_observe_reply(lua_State *lua);
/* native.note_served(member): this incarnation has performed an operation. */
int driver_note_served(lua_State *lua);
/* native.note_unlearned(a note for the report) */
int driver_note_unlearned(lua_State *lua);
/* native.note_doubt(key, the unlearned reply that has counted as a success, with advice) */
int driver_note_doubt(lua_State *lua);
/* native.note_refusal(the member that a client has asked, whether for a read, who has refused and how) */
int driver_note_refusal(lua_State *lua);
/* Returns the unlearned reply that has counted as a success for the key, or NULL. */
const char *driver_doubt_about(const struct driver_run *run, const char *key);
void driver_advise(const struct driver_run *run);
void driver_advice_release(struct driver_run *run);

/* unreadable.c */
/* native.note_outcome(the member that a client has asked or 0, operation, key, whether it has succeeded, the reply that
 * could not be read with advice or nil) */
int driver_note_outcome(lua_State *lua);
/* Returns a recent such reply that may have led to the finding, or NULL; and whether the finding depends on it. */
const char *driver_find_unreadable(const struct driver_run *run, const struct check_finding *finding,
                                   bool *depends);
void driver_unreadable_release(struct driver_run *run);

/* member_rows.c */
/* native.wants_replies() returns whether the report will show each member's last reply. */
int driver_wants_replies(lua_State *lua);
/* native.note_reply(member, what it has answered to a client, or nil if it has not) */
int driver_note_reply(lua_State *lua);
/* native.silent_since(member) returns when it last sent anything, if it runs and that is 10 s ago; or nothing. */
int driver_silent_since(lua_State *lua);
void driver_describe_members(const struct driver_run *run);

/* messages.c */
/* native.use_messages(): from now on, each line of a server's standard output is an event, and no part of its log. */
int driver_use_messages(lua_State *lua);
/* native.send_line(the recipient's scope, the message's type, the line, whether it is for a client) */
int driver_send_line(lua_State *lua);
int driver_encode_write(lua_State *lua);
/* native.feed(bytes for the server's standard input) */
int driver_feed(lua_State *lua);
/* native.violate(rule, detail, the member unless it is the current one) */
int driver_violate(lua_State *lua);

/* events.c */
/* Posts the scope's first event. */
struct driver_scope *driver_open_scope(struct server_node *node, const char *kind, uint32_t member);
void driver_close_scope(struct driver_scope *scope);
void driver_post_line(struct server_node *node, const char *line);
void driver_bind(struct driver_file *file);
/* native.read_lines(): from now on, each line of a member's output is an event. */
int driver_read_lines(lua_State *lua);
struct driver_run *driver_run_of(struct sim_world *world);
/* NULL while the member is down. */
struct driver_scope *driver_scope_of(const struct server_node *node);
/* Queues an event for runtime.lua. The bytes are copied. */
void driver_post(struct driver_scope *scope, const char *kind, lua_Integer id, struct base_bytes bytes);

/* natives.c: what tasks do in the simulation. */
extern const luaL_Reg driver_natives[];
void driver_close_handles(struct driver_scope *scope);

/* requests.c */
void driver_push_request(lua_State *lua, const struct wire_request *request);
int driver_reply(lua_State *lua);

/* http.c */
/* native.http_parser(whether the request was HEAD) */
int driver_http_parser(lua_State *lua);
/* native.http_feed(parser, bytes, whether the stream has ended) returns the next part of the body. Then follows
 * { status, headers } if the response is complete, or nil, the wrong line and what was expected. */
int driver_http_feed(lua_State *lua);

/* open.c: the `open` of struct server_products, for a driver in Lua. */
bool driver_open_file(struct server *server, char error[SERVER_ERROR_MAX]);

#endif
