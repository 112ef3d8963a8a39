/* The system under test, behind one table: the built-in core, an external core or a server
 * binary. Callers ask for a capability, never for the kind of target. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TARGET_TARGET_H
#define SIM_WORLD_TARGET_TARGET_H

#include "core/member/backup.h"
#include "core/member/member.h"
#include "sim/base/preemption.h"
#include "sim/check/selection.h"

struct guest_core;
struct script_comparison;
struct script_outcome;
struct script_sources;
struct sim_app_host;
struct sim_cluster_options;
struct sim_command;
struct sim_machine;
struct sim_point_match;
struct sim_world;

enum sim_capability {
#define CAPABILITY(name, lua, text) SIM_CAN_##name,
#include "sim/world/target/capabilities.def"
    SIM_CAPABILITY_COUNT
};

#define SIM_CAN(name) (UINT64_C(1) << SIM_CAN_##name)
/* What every target with etcd's API has. A driver declares its own subset. */
#define SIM_ETCD_SERVICE                                                                                     \
    (SIM_CAN(REVISIONS) | SIM_CAN(DELETE) | SIM_CAN(CAS) | SIM_CAN(LEASES) | SIM_CAN(REPLICATION) |          \
     SIM_CAN(FAILOVER) | SIM_CAN(POWER_LOSS) | SIM_CAN(CLOCK_JUMPS) | SIM_CAN(REGISTERS) |                   \
     SIM_CAN(TRANSACTIONS) | SIM_CAN(LEADER) | SIM_CAN(STATUS) | SIM_CAN(CRASH))

/* A fault has changed this part of a machine's state. */
enum sim_change {
    SIM_CHANGE_PAUSE,
    SIM_CHANGE_CLOCK,
    SIM_CHANGE_SPEED,
    SIM_CHANGE_FILES,
    SIM_CHANGE_WIPE,
    SIM_CHANGE_NAME,
    SIM_CHANGE_CERTIFICATE,
    SIM_CHANGE_POWER_OFF /* Reported before the process is killed and before the disk loses data. */
};

enum { SIM_READ_BYTES_MAX = 64 << 20 }; /* Of a file that a scenario reads. */

enum sim_removal { SIM_NOT_REMOVED, SIM_MAYBE_REMOVED, SIM_REMOVED };

enum { SIM_CLUSTER_FILES_MAX = 16 };

/* The operator's own files. Each name is borrowed, and may be NULL. */
struct sim_cluster_files {
    const char *pages[SIM_CLUSTER_FILES_MAX]; /* Of /metrics, in the order of the members. */
    uint32_t page_count;
    const char *snapshot;
    const char *configuration; /* It takes effect as --server-config. */
};

/* What the user has chosen for every target of a command. */
struct sim_choices {
    struct check_selection checks;                 /* Among the target's guarantees. */
    const char *faults;                            /* --faults, for scenarios with applications; or NULL. */
    const char *quorums;                           /* --quorums, which replaces every other; or NULL. */
    const char *description;                       /* The Lua file among those of --cluster, or NULL. */
    const struct sim_cluster_files *cluster_files; /* NULL without --cluster. */
    const struct script_comparison *comparison;    /* NULL without --base-binary. */
    bool is_fuzzing; /* A campaign in which no fault takes effect is not judged. */
    bool is_strict;  /* --strict */
};

/* Entries marked "optional" may be NULL. */
struct sim_target {
    const char *name;     /* For messages: "the built-in core", "etcd 3.5.16". */
    const char *identity; /* Versions and hashes of its binaries, or NULL. */
    void *context;
    uint64_t capabilities;          /* SIM_CAN bits. */
    const char *snapshot_directory; /* On a member's disk. */
    uint32_t observations;          /* enum check_observation */
    uint64_t guarantees;            /* The checkers whose properties it claims; 0 is all. */
    struct sim_choices choices;
    uint32_t default_members; /* These replace the defaults of cluster options, unless they are 0. */
    uint64_t default_election_ns;
    const struct script_sources *driver_sources; /* Stored with the scenarios' own; may be NULL. */
    struct sim_preemption *preemption;           /* NULL unless it runs processes. */

    /* Runs; all optional. */
    void (*begin_run)(struct sim_world *world);
    /* The verdict is about to be read. The target may still record events or halt the run. */
    void (*conclude)(struct sim_world *world);
    void (*end_run)(struct sim_world *world);
    /* Says whether the next run repeats the previous seed, to test determinism. */
    void (*repeat)(const struct sim_target *target, bool is_repeat);
    void (*close)(struct sim_target *target);
    /* What the run took from its host, and the scenario's text, as a word for a replay line. For free(). */
    char *(*inputs)(const struct sim_target *target, uint64_t scenario_hash);

    /* Lifecycle of a member. */
    void (*start)(struct sim_machine *machine);
    void (*stop)(struct sim_machine *machine); /* Requests a graceful exit. */
    void (*kill)(struct sim_machine *machine);
    void (*changed)(struct sim_machine *machine, enum sim_change change); /* Optional; clients too. */

    /* Steps on the world's processor model, with SIM_CAN_INTERNALS. Times are local. */
    void (*receive)(struct sim_machine *machine, uint64_t now_ns, uint64_t connection,
                    const struct wire_message *message);
    void (*peer_unreachable)(struct sim_machine *machine, uint64_t now_ns, raft_id peer);
    void (*due)(struct sim_machine *machine, uint64_t now_ns);
    void (*stage)(struct sim_machine *machine, uint64_t now_ns, enum host_stage stage);
    /* Optional. While it returns true, the member takes only disk completions. */
    bool (*is_blocked)(const struct sim_machine *machine);

    /* Steps of a target that schedules itself, with SIM_CAN_PROCESSES. */
    void (*wake)(struct sim_machine *machine);
    void (*packet)(struct sim_machine *machine, struct base_bytes bytes);
    /* Starts an auxiliary program. Returns NULL, or why it cannot. */
    const char *(*execute)(struct sim_world *world, const struct sim_command *command);

    void (*disk_done)(struct sim_machine *machine, uint64_t token, enum disk_status status);

    /* A client opens a connection (WIRE_HELLO), invokes or cancels an operation (WIRE_REQUEST) or
     * closes the connection (WIRE_GOODBYE). Replies reach the client's machine as frames. */
    void (*client_send)(struct sim_machine *client, uint32_t member, uint64_t connection,
                        const struct wire_message *message);

    /* Status of a live member. What is unknown is zero or NULL. */
    void (*status)(const struct sim_machine *machine, struct member_status *out);
    const struct raft_conf_state *(*configuration)(const struct sim_machine *machine);
    const struct wire_member *(*members)(const struct sim_machine *machine, uint32_t *count);
    /* Optional, for targets whose removed members may keep running. */
    enum sim_removal (*removal)(const struct sim_machine *machine);
    bool (*term_at)(const struct sim_machine *machine, raft_index index, raft_term *term);
    uint64_t (*hash)(const struct sim_machine *machine, bool with_membership);
    enum base_status (*read_backup)(const struct sim_world *world, struct base_bytes file,
                                    struct member_backup_info *out);
    /* A scenario wants this injection point. Returns false if the target never passes it. */
    bool (*enable_point)(struct sim_world *world, const struct sim_point_match *match);

    const struct sim_app_host *apps; /* With SIM_CAN_PROCESSES. */
    /* Optional, between steps: forks the simulation with its processes. Returns 0 in the copy, which must end
     * with sim_children_exit; 1 in the original, once the copy has ended; and -1 if no copy is possible. */
    int (*fork)(void);

    uint32_t plants; /* The user's --plant: a bit for each enum plant_kind. */

    /* General operations (struct wire_operation) reach a member through client_send, unless this optional entry
     * takes them. It then makes other calls, at `member` unless that is 0, and ends with sim_operation_complete. */
    bool (*perform)(struct sim_machine *client, uint32_t member, uint64_t call,
                    const struct wire_operation *operation);
    /* JSON, or NULL: "isolation" maps each level to its consistency model; "at_least_once" and "fifo" describe
     * the delivery of messages. */
    const char *rules;
    const char *const *roles;  /* Of each possible member, from m1; or NULL. */
    uint64_t internal_members; /* Bits: those whose role serves no clients. */

    /* With SIM_CAN_PROCESSES. These change nothing. The first two append a file's bytes, or a directory's sorted
     * names with a zero byte after each, and return 0 or an errno value. */
    int (*read_file)(struct sim_world *world, uint32_t machine, const char *path, struct base_buffer *bytes);
    int (*list_files)(struct sim_world *world, uint32_t machine, const char *path, struct base_buffer *names);
    /* At the end of a run: lines about the threads of the machine at fault, for free(); or NULL. */
    char *(*stacks)(struct sim_world *world, const struct script_outcome *outcome);
    bool
        is_trial; /* A run ends when it asks for an input that the command lacks: see sim/script/run/inputs.h. */

    const struct sim_step_host *steps; /* With SIM_CAN_PROCESSES: see sim/world/steps/steps.h. */
    const char *trial;                 /* The user's --exhaust if it names a single trial; otherwise NULL. */
    /* If services of a Compose file are the members, the options that they run with; otherwise NULL. */
    const struct sim_cluster_options *deployment;
    /* A JSON object, or NULL. It replaces the defaults of cluster options, and of parameters with their names. */
    const char *cluster_defaults;
    const struct sim_hooks *hooks; /* NULL unless a Lua driver runs the server: see hooks.h. */
    bool is_single_run; /* No campaign follows, so the run itself checks the bounds on its metrics. */
    const char *hazard; /* NULL, or a sentence on a setting of that file that endangers the cluster. */
    uint32_t configured_members; /* How many the file of --server-config lists; 0 if none. */
    /* With SIM_CAN_NATIVE: waits for the real time of the next event, and may add earlier ones meanwhile. */
    void (*await_step)(struct sim_world *world);
    /* As read_file, for a regular file's size and inode number. */
    int (*stat_file)(struct sim_world *world, uint32_t machine, const char *path, uint64_t *size,
                     uint64_t *inode);
    const char *quorums; /* A driver's declaration, which is the default of that cluster option; or NULL. */
    bool has_own_arguments; /* The user's --server-args may override the options of its members. */
};

static inline bool sim_target_can(const struct sim_target *target, enum sim_capability capability)
{
    return (target->capabilities >> capability & 1) != 0;
}

extern const struct sim_target sim_target_builtin;
/* An external core inside the built-in server. `core` is borrowed. */
struct sim_target *sim_target_guest(struct guest_core *core);
void sim_target_close(struct sim_target *target);

/* Options without a target, such as those of a results file, stand for the built-in core. Files of scenarios and worlds
 * always have one. */
const struct sim_target *sim_target_or_default(const struct sim_target *target);
void sim_target_repeat(const struct sim_target *target, bool is_repeat);
/* Which checkers run, unless a scenario disables some. */
struct check_plan sim_target_checkers(const struct sim_target *target);

#endif
