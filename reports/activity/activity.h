/* A run's activity, read from the JSON that sim/world/activity writes and results files store. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_ACTIVITY_ACTIVITY_H
#define REPORTS_ACTIVITY_ACTIVITY_H

#include "sim/world/activity/activity.h"

#include <jansson.h>

/* Times are simulated seconds. Texts and lists are borrowed from `document`. */

struct report_requests {
    double from_s; /* They were sent within one bucket from then. */
    double latency_s;
    uint32_t member;
    uint32_t count;
    bool is_write;
    enum sim_request_outcome outcome;
};

/* Of a member's state or of a fault. */
struct report_span {
    double from_s;
    double to_s;
    uint32_t member; /* 0 for a fault. */
    const char *label;
    bool is_reaction; /* Among the faults: what the deployment has done to itself, such as a back-off. */
};

struct report_lease {
    const char *id;
    double ttl_s;
    double granted_s;
    double due_s;
    double gone_s; /* NAN if its end was not seen. */
    bool is_revoked;
    bool is_named; /* A finding is about it. */
    const json_t *renewed_ns;
    const json_t *extended_ns;
};

struct report_holder {
    double from_s;
    double to_s;
    uint32_t app;
    enum sim_holder_state state;
};

struct report_activity {
    json_t *document;
    bool is_native;
    double end_s;
    double bucket_s;
    struct report_span write_gap; /* As a measurement has found it. Its label is NULL without one. */
    uint32_t member_count;
    uint64_t faults_omitted;
    uint64_t leases_omitted;
    struct report_requests *requests; /* By time. */
    size_t request_count;
    struct report_span *states;
    size_t state_count;
    struct report_span *faults; /* By their start. */
    size_t fault_count;
    struct report_lease *leases;
    size_t lease_count;
    struct report_holder *holders;
    size_t holder_count;
};

/* Returns NULL if the text is NULL or damaged. */
struct report_activity *report_activity_read(const char *text);
void report_activity_free(struct report_activity *activity);

/* Was it gone before its acknowledged TTL ended, without a client revoking it? */
bool report_lease_is_early(const struct report_lease *lease);

#endif
