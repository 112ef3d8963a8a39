/* An operator's procedures on a server that a Lua driver runs. etcd and the model take these as requests of a client.
 * Other systems need tools, files and a certain order of steps, so their drivers perform them on a member's machine. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_TARGET_HOOKS_H
#define SIM_TARGET_HOOKS_H

#include "sim/world/world.h"

enum sim_hook { SIM_HOOK_ADD_MEMBER, SIM_HOOK_REMOVE_MEMBER, SIM_HOOK_BACKUP };
#define SIM_HOOK_NAMES "add_member", "remove_member", "backup"

struct sim_hooks {
    bool adds_before_start;
    bool stops_before_remove;
    bool has_ordered_names;    /* The default of that cluster option. */
    const char *const *claims; /* Those that the system makes. */
    uint32_t claim_count;

    /* One attempt. `done` may be called at once. The response's data is the backup, or the reason of a failure. */
    void (*call)(struct sim_world *world, enum sim_hook hook, sim_machine_number member, sim_call_done done,
                 void *context);
    /* The member's next start joins the newest cluster. */
    void (*prepare_join)(struct sim_world *world, sim_machine_number member);
    /* The next start of each member without data is a bootstrap. */
    void (*prepare_bootstrap)(struct sim_world *world);
    void (*forbid_redirects)(struct sim_world *world, sim_machine_number client);
};

#endif
