/* Decides whether every process of a run ends as it should.
 *
 *     the kernel reports an exit ─▶ table.c or programs.c decides it ─▶ record.c describes a finding
 *     the run is over            ─▶ final.c compares each machine's state with the expected one */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_EXITS_EXITS_H
#define SIM_SERVERS_SERVER_EXITS_EXITS_H

#include "core/member/member.h"
#include "sim/servers/server/exits/crash.h"
#include "sim/world/programs/exit_messages.h"

struct check_finding;
struct linux_child_exit;
struct server_node;
struct sim_world;

enum { SERVER_EXIT_TEXT_MAX = 512, SERVER_REFUSALS_MAX = 4 };

/* How a process ended, for people. */
struct server_exit_words {
    char brief[256];                  /* For a machine's `exit`. Signatures in --known files depend on it. */
    char abridged[256];               /* For events. */
    char whole[SERVER_LINE_MAX + 64]; /* For a finding. */
    bool blames_peers;                /* A new member says that none of its peers has answered. */
};

/* The end of one process, while the table decides it. */
struct server_exit {
    struct server_node *node;
    const char *child; /* The program of a child process; NULL for the machine's own process. */
    int pid;
    int status;
    int signal; /* 0 if it exited. */
    struct server_crash *crash;
    struct server_exit_words words;
    bool has_only_status; /* `words` has no more than the status or signal, and the last line. */
    enum member_end end;
    bool is_requested;
    bool is_clean;      /* Status 0, or SIGTERM after a request to stop. */
    bool is_crash;      /* A fatal signal, or a runtime's report of a panic or an uncaught exception. */
    bool is_bad_access; /* A null pointer or the like. */
    bool has_message;   /* `text` is its own fatal message, so no earlier line speaks for it. */
    char text[SERVER_EXIT_TEXT_MAX]; /* A summary of `crash` and `words`. */
};

/* An error with which the restore tool may answer something that the scenario did. Both texts are static. */
struct server_refusal {
    const char *pattern; /* For server_message_matches. */
    const char *cause;
};

/* What a machine's current incarnation has contributed to the evidence. In server_node. */
struct server_exit_evidence {
    uint64_t started_ns;
    uint64_t ended_ns;
    uint64_t stop_ns; /* When the scenario last asked it to stop. */
    bool has_ended_itself;
    bool has_outlived_scenario; /* It ran until the end of the scenario. */
    bool has_completed; /* It has exited with status 0, unasked. final.c decides whether it may stay down. */
    uint64_t error_count_at_start;                    /* Of its disk. */
    uint64_t failed_write_count_at_start;             /* Likewise. */
    uint64_t declared_line_ns[SIM_DAMAGE_KIND_COUNT]; /* When it last printed such a message; 0: never. */
    uint64_t paused_ns;                               /* The start of its last pause, */
    uint64_t resumed_ns;                              /* and the end. */
    int fatal_pid;                                    /* The last process that caused its own fatal signal, */
    char fatal_place[160];                            /* and where. */
    int starved_pid;          /* The last process that was killed for its use of memory. */
    bool has_quit;            /* Go's runtime has answered SIGQUIT with its stacks. */
    uint64_t child_report_ns; /* The crash report that a child's exit has used. */
    int writer_pid;           /* The process that wrote the latest output. */
    struct server_refusal refusals[SERVER_REFUSALS_MAX]; /* Those whose cause is present. */
    uint32_t refusal_count;
    const char *refused_for; /* The cause of the one that the tool has printed, or NULL. */
};

/* What its earlier incarnations have shown. In server_node. */
struct server_exit_history {
    uint64_t interrupted_ns; /* The longest that one had run when the scenario ended it. */
    uint64_t
        survived_error_count; /* Disk errors before the last successful recovery; 0 after a power loss. */
    bool was_healthy;         /* A service has passed its health check. */
};

/* A client program or a tool, while it runs. */
struct server_program_evidence {
    char name[48];
    bool is_client;
    char last_line[SERVER_LINE_MAX];
    struct server_crash crash;
};

/* A member that exited as a removed one does, until a member list decides. */
struct server_removal {
    struct server_removal *next;
    uint32_t machine;
    raft_id id;
    uint64_t cluster_id;
    bool has_evidence;             /* A client asked for the removal, or the server reported it. */
    struct check_finding *finding; /* Owned; reported if the removal is refuted. */
};

/* In server_run. Between steps of the world, decided == seen. */
struct server_exit_ledger {
    uint32_t seen;
    uint32_t decided;
    struct server_removal *removals; /* Decided on condition of a confirmation. */
};

/* --- table.c --- */

/* Call when a machine's process starts. */
void server_exits_start(struct server_node *node);
/* Call before the restore tool starts, for each reason to refuse that the scenario has given it. */
void server_exits_expect_refusal(struct server_node *node, struct server_refusal refusal);
/* Takes each signal that the scenario sends. */
void server_exits_see_signal(struct server_node *node, int signal);
/* Takes a line of the machine's own processes. */
void server_exits_see_line(struct server_node *node, const char *line);
/* Call as soon as the kernel reports the end of a process that the machine needs. If the scenario wanted it, and
 * other commands of the member run on, it is decided at once; otherwise `has_exited` is set. */
void server_exits_see(struct server_node *node, int pid, int status, int signal);
/* Decides that exit, and sets the machine's `exit` and `end`. */
void server_exits_decide(struct server_node *node);
/* It was a preparatory step, and has succeeded. */
void server_exits_accept_step(struct server_node *node);
/* Call before the machine's processes are killed. An exit of the same burst is still decided. */
void server_exits_before_kill(struct server_node *node);
void server_exits_child(struct server_node *node, const struct linux_child_exit *child);
/* Reports the kill at once, whichever process of the machine it hits. */
void server_exits_out_of_memory(struct server_node *node, int pid, const char *program, uint64_t limit_bytes);
/* Counts an exit that `cause` excuses. */
void server_excuse_exit(const struct server_node *node, const char *cause, const char *text);
/* Decides what is still open, and asserts that every exit is accounted for. */
void server_exits_conclude(struct sim_world *world);

/* --- record.c --- */

/* The brief form keeps the first `brief_bytes` of `text`. The abridged form is as long, but omits the middle. */
void server_exit_words_set(struct server_exit_words *words, const char *label, const char *text,
                           int brief_bytes);
/* Sets `words` from the status or signal. */
void server_exit_take_status(struct server_exit *exit, const char *last_line);
/* Sets `text`, and what `crash` says about the exit. Call it once `words` is set. */
void server_exit_take_crash(struct server_exit *exit);
/* Returns a new finding for check_report. */
struct check_finding *server_exit_finding(const struct server_exit *exit);
bool server_is_crash_signal(int signal);

/* --- programs.c --- */

void server_program_see_line(struct server_program_evidence *program, const char *line, uint64_t now_ns);
/* Decides the end of a program that Faultline has not cancelled. */
void server_program_exited(struct server_node *node, struct server_program_evidence *program, int pid,
                           int status, int signal);

/* --- final.c --- */

const struct sim_exit_messages *server_declared_exits(const struct server_node *node);
/* SIM_FINAL_UNDECLARED only for a service that may be a server or a job. */
enum sim_final_state server_expected_state(const struct server_node *node);
/* Reports CHECK_FACT_PROCESSES. Every exit must have been decided. */
void server_check_final_states(struct sim_world *world);

/* --- planted.c --- */

/* The line with which the machine's process is to die now, or NULL. */
const char *server_exits_planted_line(const struct server_node *node);
/* The signal of which it is to die, or 0 for an exit status. */
int server_exits_planted_signal(const struct server_node *node);

/* --- damage.c --- */

/* Whether the process has had at most `limit_ns` to run since `time_ns`. */
bool server_ran_at_most(const struct server_node *node, uint64_t time_ns, uint64_t limit_ns);
/* Call when an incarnation ends, after its exit has been decided. */
void server_damage_end_incarnation(struct server_node *node);
/* Does `pattern` occur in `text` as whole words? `*` stands for any characters. */
bool server_message_matches(const char *text, const char *pattern);
void server_damage_see_line(struct server_node *node, const char *line);
/* The delivered damage for which the exit's message is declared, or NULL. */
const char *server_damage_explaining(const struct server_exit *exit);
/* Whether an error of the disk is such damage, also by way of the files that it has left incomplete. */
bool server_damage_is_disk_error(const struct server_exit *exit);
/* For an exit that nothing explains: adds a note on the damage that has reached it. Returns true if the note proposes
 * a declaration. */
bool server_damage_add_note(const struct server_exit *exit, struct check_finding *finding);

/* --- removals.c --- */

bool server_looks_removed(const struct server_exit *exit);
void server_removals_add(const struct server_exit *exit);
/* Call when a member list or a leader has changed. */
void server_removals_confirm(struct sim_world *world);
/* Decides and frees all of them. */
void server_removals_conclude(struct sim_world *world);
void server_removals_release(struct server_exit_ledger *ledger);

#endif
