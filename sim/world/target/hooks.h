/* An operator's procedures on a server that a Lua driver runs. etcd and the model take these as requests of a client.
 * Other systems need tools, files and a certain order of steps, so their drivers perform them on a member's machine. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TARGET_HOOKS_H
#define SIM_WORLD_TARGET_HOOKS_H

#include "sim/world/target/target.h"
#include "sim/world/world.h"

enum sim_hook {
    SIM_HOOK_ADD_MEMBER,
    SIM_HOOK_REMOVE_MEMBER,
    SIM_HOOK_BACKUP,
    SIM_HOOK_MOVE_LEADER,
    SIM_HOOK_READ_COPY,
    SIM_HOOK_LIST_KEYS, /* Those that clients have written last, each after its size in four bytes. */
    SIM_HOOK_COMPACT,
    SIM_HOOK_LEAVE /* The member asks for its own removal. Only SIM_HOOK_REMOVE_MEMBER confirms that. */
};
#define SIM_HOOK_NAMES                                                                                       \
    "add_member", "remove_member", "backup", "move_leader", "get_own", "keys", "compact", "leave"

/* A member's commit index at its latest poll, and the one that it must reach. Both are 0 unless it is known. */
struct sim_commit_lag {
    bool is_known;
    raft_index commit, due;
};

/* Both are 0 unless the member runs, and has listed its voters since its start. */
struct sim_listed_voters {
    uint64_t voters;
    uint64_t dropped; /* It had listed them before, and the scenario has not asked for their removal. */
};

enum sim_leader_search {
    SIM_SEARCH_IS_RUNNING,
    SIM_SEARCH_IS_DUE, /* Or running. */
    SIM_SEARCH_NOW,    /* Starts one if it is due. */
    SIM_SEARCH_ALWAYS  /* Starts one whenever it is due, for the rest of the run. */
};

struct sim_hooks {
    bool adds_before_start;
    bool stops_before_remove;
    bool has_ordered_names;    /* The default of that cluster option. */
    const char *const *claims; /* Those that the system makes. */
    uint32_t claim_count;

    /* One attempt. `done` may be called at once. The response's data is the backup, the copy as JSON, or the reason of a failure. */
    void (*call)(struct sim_world *world, enum sim_hook hook, sim_machine_number member, sim_call_done done,
                 void *context);
    /* The member's next start joins the newest cluster. */
    void (*prepare_join)(struct sim_world *world, sim_machine_number member);
    /* The next start of each member without data is a bootstrap. */
    void (*prepare_bootstrap)(struct sim_world *world);
    void (*forbid_redirects)(struct sim_world *world, sim_machine_number client);
    /* Each member must reach the highest commit index that its cluster has now. A later index would be a moving
     * target, since some servers write by themselves, and some announce a commit only with the next entry. */
    void (*mark_commits)(struct sim_world *world);
    struct sim_commit_lag (*commit_lag)(struct sim_world *world, sim_machine_number member);
    bool has_own_copies; /* The driver has get_own. */
    /* Returns whether the roles are in doubt until a search for the leader ends. */
    bool (*search_leader)(struct sim_world *world, enum sim_leader_search request);
    /* A member's refusal ends each request of this client. */
    void (*forbid_retries)(struct sim_world *world, sim_machine_number client);
    bool
        has_open_size; /* The command `start` lists or counts the members, and the driver declares no number. */
    /* Boots a cluster of that size once per process, and returns whether it served. Call it outside any run. */
    bool (*boots_with)(const struct sim_target *target, uint32_t member_count);
    /* Likewise, and returns the largest of a few sizes of a value that the cluster stored and returned, or 0. */
    uint32_t (*largest_value)(const struct sim_target *target);
    /* NULL, unless each run is the driver's first boot in place of its scenario. Call it before each step, until it
     * returns false. */
    bool (*continue_first_boot)(struct sim_world *world);
    uint64_t lease_grace_ns; /* The driver's; 0 if it declares none. */
    bool has_sticky_leases;
    double ttl_factor; /* A lease may last so many times its TTL. */
    /* How many messages with a snapshot have reached the member; -1 unless the server's Raft is recognised. */
    int64_t (*count_snapshots)(struct sim_world *world, sim_machine_number member);
    /* NULL unless the driver has `members`. */
    struct sim_listed_voters (*listed_voters)(struct sim_world *world, sim_machine_number member);
    bool has_leader_reads; /* In the first boot, each follower refused a read or redirected it. */
    bool has_leave;
    uint32_t fixed_ttl_s; /* Every lease's TTL, if a grant cannot ask for one; else 0. */
    /* NULL unless the driver has `members`. Returns the running founders that its lists have not had yet, as bits. */
    uint64_t (*awaited_founders)(struct sim_world *world);
};

/* Does a driver's cluster show no leader? Waits and scenarios then use a ready member in its place, whose role
 * must not be printed. */
static inline bool sim_has_unknown_roles(const struct sim_world *world)
{
    const struct sim_target *target = sim_world_options(world)->target;
    return target->hooks && !sim_target_can(target, SIM_CAN_LEADER) && sim_member_count(world) > 1;
}

#endif
