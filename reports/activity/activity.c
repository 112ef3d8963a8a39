/* A results file may be damaged or edited, so every number is checked against its range here, and the layout can
 * rely on them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/activity.h"

#include "sim/base/memory.h"
#include "sim/world/options.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { LATENCY_BINS = 128 };

static double seconds_of(json_int_t ns)
{
    return (double)ns / 1e9;
}

static bool read_requests(struct report_activity *activity, json_t *rows)
{
    activity->requests = sim_allocate(json_array_size(rows) * sizeof *activity->requests);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_int_t bucket = 0;
        json_int_t member = 0;
        json_int_t is_write = 0;
        json_int_t outcome = 0;
        json_int_t bin = 0;
        json_int_t count = 0;
        if (json_unpack(json_array_get(rows, i), "[IIIIII]", &bucket, &member, &is_write, &outcome, &bin,
                        &count) != 0 ||
            bucket < 0 || (double)bucket * activity->bucket_s > activity->end_s + activity->bucket_s ||
            member < 0 || member > activity->member_count || outcome < 0 ||
            outcome >= SIM_REQUEST_OUTCOME_COUNT || bin < 0 || bin >= LATENCY_BINS || count < 1 ||
            count > UINT32_MAX) {
            return false;
        }
        activity->requests[activity->request_count++] =
            (struct report_requests){.from_s = (double)bucket * activity->bucket_s,
                                     .latency_s = exp2(((double)bin + 0.5) / 2) / 1e9,
                                     .member = (uint32_t)member,
                                     .count = (uint32_t)count,
                                     .is_write = is_write != 0,
                                     .outcome = (enum sim_request_outcome)outcome};
    }
    return true;
}

static bool read_states(struct report_activity *activity, json_t *rows)
{
    activity->states = sim_allocate(json_array_size(rows) * sizeof *activity->states);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_int_t member = 0;
        json_int_t from = 0;
        json_int_t to = 0;
        const char *label = NULL;
        if (json_unpack(json_array_get(rows, i), "[IsII]", &member, &label, &from, &to) != 0 || member < 1 ||
            member > activity->member_count || from < 0 || to < from) {
            return false;
        }
        activity->states[activity->state_count++] =
            (struct report_span){seconds_of(from), seconds_of(to), (uint32_t)member, label, false};
    }
    return true;
}

static bool read_faults(struct report_activity *activity, json_t *rows)
{
    activity->faults = sim_allocate(json_array_size(rows) * sizeof *activity->faults);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_int_t from = 0;
        json_int_t to = 0;
        const char *label = NULL;
        if (json_unpack(json_array_get(rows, i), "{ss sI sI}", "label", &label, "from_ns", &from, "to_ns",
                        &to) != 0 ||
            from < 0 || to < 0) {
            return false;
        }
        activity->faults[activity->fault_count++] =
            (struct report_span){seconds_of(from), seconds_of(to > from ? to : from), 0, label,
                                 json_is_true(json_object_get(json_array_get(rows, i), "is_reaction"))};
    }
    return true;
}

static bool read_leases(struct report_activity *activity, json_t *rows)
{
    activity->leases = sim_allocate(json_array_size(rows) * sizeof *activity->leases);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        struct report_lease *lease = &activity->leases[activity->lease_count++];
        json_int_t ttl = 0;
        json_int_t granted = 0;
        json_int_t due = 0;
        json_int_t gone = -1;
        json_t *renewed = NULL;
        json_t *extended = NULL;
        int is_revoked = 0;
        if (json_unpack(json_array_get(rows, i), "{ss sI sI sI s?I so so sb}", "id", &lease->id, "ttl_ns",
                        &ttl, "granted_ns", &granted, "due_ns", &due, "gone_ns", &gone, "renewed_ns",
                        &renewed, "extended_ns", &extended, "revoked", &is_revoked) != 0 ||
            ttl < 0 || granted < 0 || due < granted) {
            return false;
        }
        lease->ttl_s = seconds_of(ttl);
        lease->granted_s = seconds_of(granted);
        lease->due_s = seconds_of(due);
        lease->gone_s = gone < 0 ? (double)NAN : seconds_of(gone);
        lease->is_revoked = is_revoked != 0;
        lease->renewed_ns = renewed;
        lease->extended_ns = extended;
    }
    return true;
}

static bool read_holders(struct report_activity *activity, json_t *rows)
{
    activity->holders = sim_allocate(json_array_size(rows) * sizeof *activity->holders);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        json_int_t app = 0;
        json_int_t from = 0;
        json_int_t to = 0;
        const char *name = NULL;
        if (json_unpack(json_array_get(rows, i), "[IsII]", &app, &name, &from, &to) != 0 || app < 1 ||
            app > SIM_APPS_MAX || from < 0 || to < from) {
            return false;
        }

        for (enum sim_holder_state state = 0; state < SIM_HOLDER_STATE_COUNT; state++) {
            if (strcmp(name, sim_holder_state_names[state]) == 0) {
                activity->holders[activity->holder_count++] =
                    (struct report_holder){seconds_of(from), seconds_of(to), (uint32_t)app, state};
            }
        }
    }
    return true;
}

static bool read_all(struct report_activity *activity)
{
    json_t *document = activity->document;
    json_int_t end = 0;
    json_int_t bucket = 0;
    json_int_t members = 0;
    json_int_t faults_omitted = 0;
    json_int_t leases_omitted = 0;
    if (json_unpack(document, "{sI sI sI sI sI}", "end_ns", &end, "bucket_ns", &bucket, "members", &members,
                    "faults_omitted", &faults_omitted, "leases_omitted", &leases_omitted) != 0 ||
        end < 0 || bucket < 1 || members < 0 || members > SIM_MEMBERS_MAX || faults_omitted < 0 ||
        leases_omitted < 0) {
        return false;
    }
    activity->is_native = json_is_true(json_object_get(document, "native"));
    json_int_t gap[2] = {0};
    if (json_unpack(document, "{s[II]}", "write_gap_ns", &gap[0], &gap[1]) == 0 && 0 <= gap[0] &&
        gap[0] <= gap[1]) {
        activity->write_gap =
            (struct report_span){.from_s = seconds_of(gap[0]), .to_s = seconds_of(gap[1]), .label = "writes"};
    }
    activity->end_s = seconds_of(end);
    activity->bucket_s = seconds_of(bucket);
    activity->member_count = (uint32_t)members;
    activity->faults_omitted = (uint64_t)faults_omitted;
    activity->leases_omitted = (uint64_t)leases_omitted;
    return read_requests(activity, json_object_get(document, "requests")) &&
           read_states(activity, json_object_get(document, "states")) &&
           read_faults(activity, json_object_get(document, "faults")) &&
           read_leases(activity, json_object_get(document, "leases")) &&
           read_holders(activity, json_object_get(document, "holders"));
}

struct report_activity *report_activity_read(const char *text)
{
    struct report_activity *activity = sim_allocate(sizeof *activity);
    activity->document = text ? json_loads(text, 0, NULL) : NULL;
    if (!activity->document || !read_all(activity)) {
        report_activity_free(activity);
        return NULL;
    }
    return activity;
}

void report_activity_free(struct report_activity *activity)
{
    if (activity) {
        json_decref(activity->document);
        free(activity->requests);
        free(activity->states);
        free(activity->faults);
        free(activity->leases);
        free(activity->holders);
        free(activity);
    }
}

bool report_lease_is_early(const struct report_lease *lease)
{
    return !lease->is_revoked && lease->gone_s < lease->due_s;
}
