/* Functions that the first release (c50f417) declared and the second removed or changed.
 * Installation appends this header to those that declared them (compat.cmake). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_COMPAT_V0_1_H
#define SIM_COMPAT_V0_1_H

#include "sim/check/table.h"

struct campaign_names;
struct check;
struct check_cluster;
struct sim_disk;
struct sim_event;
struct sim_random;
struct wire_request;
struct wire_response;

struct check_overheard {
    struct check_table table;
    struct check_request *requests;
    uint32_t count;
    uint32_t capacity;
};

void check_overheard_release(struct check_overheard *overheard);
void check_overheard_reset(struct check_overheard *overheard);
/* Drop the pending requests of a member that restarts. */
void check_overheard_forget(struct check *check, uint32_t member);
/* The Lua global closest to a misspelled name, or NULL. */
const char *script_api_nearest_global(const char *name);

void campaign_names_text_v0(const struct campaign_names *names, const struct sim_event *event, char *out,
                            size_t size);
void check_watch_created_v0(struct check *check, uint32_t client, const struct wire_request *request,
                            const struct wire_response *response, const struct check_cluster *cluster);
uint32_t sim_disk_rot_v0(struct sim_disk *disk, struct sim_random *random, uint32_t bit_count);

/* These three gained a parameter, so the argument count selects the function. Every count above the
 * old one selects the current function, because the commas of a compound literal count as well. */
#define SIM_COMPAT_SECOND(first, second, ...) second
#define SIM_COMPAT_SELECT(...) SIM_COMPAT_SECOND(__VA_ARGS__)
#define SIM_COMPAT_OLD(name) 0, name##_v0
#define SIM_COMPAT_PROBE(name, probe, ...) SIM_COMPAT_SELECT(probe(name), name, 0)
#define SIM_COMPAT_AFTER_3(name, a, b, c, ...) SIM_COMPAT_PROBE(name, __VA_ARGS__, 0)
#define SIM_COMPAT_AFTER_4(name, a, ...) SIM_COMPAT_AFTER_3(name, __VA_ARGS__)
#define SIM_COMPAT_AFTER_5(name, a, ...) SIM_COMPAT_AFTER_4(name, __VA_ARGS__)

#define sim_disk_rot(...) SIM_COMPAT_AFTER_3(sim_disk_rot, __VA_ARGS__, SIM_COMPAT_OLD)(__VA_ARGS__)
#define campaign_names_text(...)                                                                             \
    SIM_COMPAT_AFTER_4(campaign_names_text, __VA_ARGS__, SIM_COMPAT_OLD)(__VA_ARGS__)
#define check_watch_created(...)                                                                             \
    SIM_COMPAT_AFTER_5(check_watch_created, __VA_ARGS__, SIM_COMPAT_OLD)(__VA_ARGS__)

#endif
