/* The messages with which a program may exit after damage, as its driver or scenario declares them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_EXIT_MESSAGES_H
#define SIM_WORLD_EXIT_MESSAGES_H

enum sim_damage_kind {
    SIM_DAMAGE_DISK_ERROR, /* Its disk has just returned an error. */
    SIM_DAMAGE_BAD_DATA,   /* Its own files are corrupt or incomplete. */
    SIM_DAMAGE_LOST_DATA,  /* A member of its cluster has lost synced data. */
    SIM_DAMAGE_KIND_COUNT
};

/* The keys of `exits` in Lua. */
#define SIM_DAMAGE_KIND_NAMES "disk_error", "bad_data", "lost_data"

/* Each list is NULL, or ends with NULL. */
struct sim_exit_messages {
    const char *const *after[SIM_DAMAGE_KIND_COUNT];
};

#endif
