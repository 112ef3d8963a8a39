/* --server-config: the settings of a user's etcd, applied to Faultline's own members. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_CONFIG_CONFIG_H
#define SIM_SERVERS_ETCD_CONFIG_CONFIG_H

#include "sim/servers/etcd/config/settings.h"
#include "sim/servers/server/state.h"

#include <jansson.h>

struct etcd_file;
struct etcd_setting;

/* Reads a file, and refuses that of a proxy. Returns false with the file's error set. */
bool etcd_config_read_member(struct etcd_file *file, const char *path);
/* Returns false, with the file's error set, if every version of etcd would refuse a flag or a value. A binary knows its
 * own flags. */
bool etcd_config_check_flags(struct etcd_file *file, bool has_binary);
/* Starts the binary with all of a file's settings. Returns false, with the file's error set, if it exits. */
bool etcd_config_try(const struct server_binary *binary, struct etcd_file *file);
/* Whether a simulated member would get the setting. Names, addresses, paths and logging are replaced. */
bool etcd_config_is_simulated(const struct etcd_setting *setting);
/* How many such settings the file states; 0 if it cannot be read. */
uint32_t etcd_config_count_simulated(const char *path);
/* The distinct names in "a=URL,a=URL,b=URL". */
uint32_t etcd_count_listed(const char *list);

/* These four do nothing without the option. The first needs the binaries, and extends their identity. The
 * settings are the server's `driver_state`. */
bool etcd_config_open(struct server *server, char error[SERVER_ERROR_MAX]);
void etcd_config_close(struct server *server);
/* Adds the settings that are no cluster options, and notes in the report what became of each. */
void etcd_config_apply(const struct server_node *node, struct server_command *command);
/* If the user gave a YAML file, moves the finished command's flags into the member's copy of that file. */
void etcd_config_write_file(const struct server_node *node, struct server_command *command);

/* ../flags.c. `values` is an object of cluster options, as a scenario would write them. */

/* Adds the option that is equivalent to the flag. Returns false if there is none for this value and version. */
bool etcd_option_from_flag(const struct server_binary *binary, const char *flag, const char *text,
                           json_t *values);
/* Adds the flag as the command's version of etcd spells it. Returns false if that has none. */
bool etcd_add_spelled_flag(struct server_command *command, const char *flag, const char *text);
/* Steps through the flags of those values from which `cluster` differs. Start with `*slot` 0; returns NULL at the end. */
const char *etcd_next_changed_flag(const struct sim_cluster_options *cluster, const json_t *values,
                                   size_t *slot);

/* --server-config for a core, which has no binary to ask. */
/* What a core takes from the file of --server-config. */
struct etcd_core_config {
    char options[2048]; /* For sim_target.cluster_defaults. */
    uint32_t members;
    char unknown[1024];                /* The settings that etcd would skip, with their lines; or "". */
    char refusal[SERVER_ERROR_MAX];    /* Why etcd would not start; or "". */
    char hazard[ETCD_HAZARD_TEXT_MAX]; /* The first, or "". */
};

bool etcd_configure_core(const char *path, struct etcd_core_config *out, char error[SERVER_ERROR_MAX]);

#endif
