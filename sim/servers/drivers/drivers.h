/* What commands need of drivers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DRIVERS_DRIVERS_H
#define SIM_SERVERS_DRIVERS_DRIVERS_H

#include "sim/servers/server/server.h"

/* For server_open: etcd, the shipped drivers and users' own. */
extern const struct server_products driver_products;

/* Sets the function that each boot calls at every step, and at its end. */
void driver_watch_boots(void (*progress)(uint64_t simulated_s, bool has_ended));

/* What a driver's first boot has learned, as lines for people; NULL if it had none. */
const char *driver_first_boot_report(const struct sim_target *target);
/* Whether the server may have misbehaved in that boot, in a way that this target's runs do not repeat. */
bool driver_has_suspect_boot(const struct sim_target *target);

#endif
