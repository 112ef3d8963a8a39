/* What each of etcd's settings means to a simulation. settings.def has the rows. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_CONFIG_SETTINGS_H
#define SIM_SERVERS_ETCD_CONFIG_SETTINGS_H

#include "sim/servers/etcd/config/file.h"

enum etcd_meaning { ETCD_UNKNOWN, ETCD_REPLACED, ETCD_FOR_TLS, ETCD_MODELLED, ETCD_HARMLESS, ETCD_HAZARD };

enum etcd_meaning etcd_meaning_of(const char *name);
/* What etcd takes in place of the setting's value, if it refuses that; otherwise NULL. */
const char *etcd_expected_value(const struct etcd_setting *setting);
/* What the value does to a cluster's safety or availability, as a clause; NULL if nothing. */
const char *etcd_hazard_of(const char *name, const char *value);

enum { ETCD_HAZARD_TEXT_MAX = 256 };
/* Iterates over the file's hazards from `*slot` = 0. Each sentence begins with `name` and the line, and has no full stop. */
bool etcd_next_hazard(const struct etcd_file *file, const char *name, uint32_t *slot,
                      char out[ETCD_HAZARD_TEXT_MAX]);

#endif
