/* What a timeline says about a server's calls: who answered, what the driver saw, and which calls may have
 * changed the store although they did not succeed. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_CALLS_H
#define SIM_CAMPAIGN_TIMELINE_CALLS_H

#include "sim/campaign/timeline/timeline.h"

/* Why a row is likely to be a cause; bits. causes.c gives the latest of each kind a row. */
enum campaign_suspicion {
    CAMPAIGN_TRIGGERED = 1 << 0,   /* A fault that an injection point triggered. */
    CAMPAIGN_REJECTED = 1 << 1,    /* A write that the server refused for what it asked. */
    CAMPAIGN_UNRESOLVED = 1 << 2,  /* A write that is in flight, or whose outcome is unknown. */
    CAMPAIGN_TRANSACTION = 1 << 3, /* Such a write has several operations, so a part may have been applied. */
    CAMPAIGN_ON_KEY = 1 << 4,      /* Such a write changes a key that the violation names. */
    CAMPAIGN_MEMBERSHIP = 1 << 5,  /* A change of members, whatever its outcome. */
    CAMPAIGN_MAINTENANCE = 1 << 6, /* Such a change or other maintenance, in flight. */
    CAMPAIGN_DRIVER_ERROR = 1 << 7, /* The row ends with CAMPAIGN_DRIVER_MARK and the driver's text. */
    CAMPAIGN_LOST_DATA = 1 << 8,    /* Unsynced data that a machine which the violation names has lost. */
    CAMPAIGN_NAMED_WRITE = 1 << 9   /* An acknowledged put whose key and value the violation names. */
};

#define CAMPAIGN_DRIVER_MARK "; error on "

/* For free(). */
struct campaign_calls *campaign_calls_new(void);
/* Takes the errors that a driver logs on its client's machine. */
void campaign_calls_learn(struct campaign_calls *calls, const struct sim_event *log_line);

bool campaign_call_is_maintenance(const struct wire_request *request);
/* `answer` is NULL for a call in flight. */
uint32_t campaign_call_suspicion(const struct campaign_subject *subject, const struct wire_request *request,
                                 const struct wire_response *answer, bool is_unknown);
/* Appends the member that a change of members or of the leader concerns. */
void campaign_call_add_target(const struct campaign_story *timeline, const struct wire_request *request,
                              char *text, size_t size);
/* Appends who answered a call that returns, or the driver's last error. Returns further suspicion. */
uint32_t campaign_call_add_source(const struct campaign_story *timeline, const struct sim_event *event,
                                  char *text, size_t size);

#endif
