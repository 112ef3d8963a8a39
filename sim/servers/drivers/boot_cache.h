/* Keeps the results of a driver's boots in the user's cache. boot_cache.c says when an entry is valid. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DRIVERS_BOOT_CACHE_H
#define SIM_SERVERS_DRIVERS_BOOT_CACHE_H

#include "sim/servers/drivers/lua_driver.h"
#include "sim/servers/server/host/file_hash.h"

struct driver_cached_boot {
    /* The caller sets these. */
    struct server *server;
    const char *question; /* As for driver_ask_further_boot. */
    uint32_t member_count;
    bool is_learning; /* The boot's result is all that it has learned, and not only an answer. */

    char key[SERVER_SHA256_TEXT]; /* Empty if the cache cannot be used. */
    uint32_t source_count;
    struct server_dependencies *dependencies; /* While the boot runs. */
};

/* Returns true if the server now has the boot's result. Otherwise the caller boots, and then calls the next function. */
bool driver_cache_restore_boot(struct driver_cached_boot *boot);
/* `is_complete` says that the boot has run to its end, so that no limit or signal has shaped its result. */
void driver_cache_finish_boot(struct driver_cached_boot *boot, bool is_complete);

#endif
