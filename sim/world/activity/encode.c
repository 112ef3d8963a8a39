/* Writes a run's activity as JSON. Workers do so for every run of some scenarios, so the long lists of numbers are
 * printed directly instead of being built as a tree. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/base/exhaustion.h"
#include "sim/check/lease_ends.h"
#include "sim/world/activity/state.h"
#include "sim/world/faults/spans.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A row has only small numbers. */
static void write_row(const uint32_t *numbers, uint32_t count, bool is_first, FILE *out)
{
    char text[80];
    char *at = text + sizeof text;
    char separator = ']';
    while (count-- > 0) {
        *--at = separator;
        uint32_t rest = numbers[count];
        do {
            *--at = (char)('0' + rest % 10);
            rest /= 10;
        } while (rest > 0);
        separator = ',';
    }
    *--at = '[';
    if (!is_first) {
        *--at = ',';
    }
    (void)fwrite(at, 1, (size_t)(text + sizeof text - at), out);
}

static void write_requests(const struct sim_world *world, FILE *out)
{
    struct sim_request_table table = sim_request_table_finish(world);
    fprintf(out, "\"bucket_ns\":%" PRIu64 ",\"requests\":[", sim_request_table_bucket_ns(&table));
    for (uint32_t i = 0; i < table.count; i++) {
        struct sim_request_cell cell = table.slots[i];
        const uint32_t row[] = {cell.bucket,  cell.member,      cell.is_write,
                                cell.outcome, cell.latency_bin, cell.count};
        write_row(row, sizeof row / sizeof row[0], i == 0, out);
    }
    fputs("]", out);
    free(table.slots);
}

static void write_text(const char *text, FILE *out)
{
    json_t *string = json_string(text);
    if (!string || json_dumpf(string, out, JSON_ENCODE_ANY) != 0) { /* It is not UTF-8. */
        fputs("\"?\"", out);
    }
    json_decref(string);
}

static void write_span(struct sim_member_span span, bool *is_first, FILE *out)
{
    static const char *const names[] = {[SIM_PHASE_RUNNING] = "running", [SIM_PHASE_FOLLOWER] = "follower",
                                        [SIM_PHASE_LEARNER] = "learner", [SIM_PHASE_LEADERLESS] = "no leader",
                                        [SIM_PHASE_LEADER] = "leader",   [SIM_PHASE_PAUSED] = "paused"};
    if (span.phase != SIM_PHASE_DOWN) {
        fprintf(out, "%s[%" PRIu32 ",\"%s\",%" PRIu64 ",%" PRIu64 "]", *is_first ? "" : ",", span.member,
                names[span.phase], span.from_ns, span.to_ns);
        *is_first = false;
    }
}

static void write_members(const struct sim_world *world, FILE *out)
{
    const struct sim_member_spans *spans = &world->activity->members;
    bool is_first = true;
    fprintf(out, ",\"members\":%" PRIu32 ",\"shortest_state_ns\":%" PRIu64 ",\"states\":[",
            world->member_count, spans->shortest_ns);
    for (uint32_t i = 0; i < spans->count; i++) {
        write_span(spans->ended[i], &is_first, out);
    }
    for (uint32_t member = 1; member <= world->member_count; member++) {
        write_span((struct sim_member_span){spans->open[member].from_ns, world->now_ns, member,
                                            spans->open[member].phase},
                   &is_first, out);
    }
    fputs("]", out);
}

static void write_faults(const struct sim_world *world, FILE *out)
{
    uint32_t count = 0;
    const struct sim_fault_span *spans = sim_fault_spans(world, &count);
    if (world->activity->is_recording) {
        fprintf(out, ",\"recording_ns\":%" PRIu64, world->activity->recording_ns);
    }
    if (world->is_healed) {
        fprintf(out, ",\"healed_ns\":%" PRIu64, world->healed_ns);
    }
    fprintf(out, ",\"faults_omitted\":%" PRIu64 ",\"faults\":[", (uint64_t)sim_fault_spans_dropped(world));
    for (uint32_t i = 0; i < count; i++) {
        fprintf(out, "%s{\"kind\":\"%s\",\"label\":", i == 0 ? "" : ",", sim_fault_kind_name(spans[i].kind));
        write_text(spans[i].label, out);
        fputs(sim_fault_row(spans[i].kind)->is_reaction ? ",\"is_reaction\":true" : "", out);
        fprintf(out, ",\"from_ns\":%" PRIu64 ",\"to_ns\":%" PRIu64 "}", spans[i].from_ns,
                spans[i].to_ns < world->now_ns ? spans[i].to_ns : world->now_ns);
    }
    fputs("]", out);
    const uint64_t *events = sim_fault_events(world, &count);
    if (events) {
        fputs(",\"fault_events\":[", out);
        for (uint32_t i = 0; i < count; i++) {
            fprintf(out, "%s%" PRIu64, i == 0 ? "" : ",", events[i]);
        }
        fputs("]", out);
    }
}

static void write_marks(const char *name, const struct sim_lease_marks *marks, uint32_t count, FILE *out)
{
    fprintf(out, ",\"%s\":[", name);
    for (uint32_t i = 0; i < count; i++) {
        fprintf(out, "%s%" PRIu64, i == 0 ? "" : ",", marks->times_ns[i]);
    }
    fputs("]", out);
}

static void write_lease(const struct sim_world *world, const struct sim_lease_life *life, FILE *out)
{
    /* On a server, a reply that lacks one of its keys is often the only sign of a lease's end. */
    uint64_t gone_ns = check_lease_seen_gone_ns(world->check, life->id);
    if (gone_ns < life->granted_ns || gone_ns == 0 || (life->gone_ns != 0 && life->gone_ns < gone_ns)) {
        gone_ns = life->gone_ns;
    }
    uint32_t extensions = life->extensions.count;
    while (gone_ns != 0 && extensions > 0 && life->extensions.times_ns[extensions - 1] > gone_ns) {
        extensions--;
    }
    fprintf(out,
            "{\"id\":\"%" PRIx64 "\",\"ttl_ns\":%" PRIu64 ",\"granted_ns\":%" PRIu64 ",\"due_ns\":%" PRIu64,
            (uint64_t)life->id, life->ttl_ns, life->granted_ns, life->due_ns);
    write_marks("renewed_ns", &life->renewals, life->renewals.count, out);
    write_marks("extended_ns", &life->extensions, extensions, out);
    if (gone_ns != 0) {
        fprintf(out, ",\"gone_ns\":%" PRIu64, gone_ns);
    }
    fprintf(out, ",\"revoked\":%s}", life->is_revoked ? "true" : "false");
}

static int compare_leases(const void *a, const void *b)
{
    const struct sim_lease_life *left = *(const struct sim_lease_life *const *)a;
    const struct sim_lease_life *right = *(const struct sim_lease_life *const *)b;
    if (left->granted_ns != right->granted_ns) {
        return left->granted_ns < right->granted_ns ? -1 : 1;
    }
    return (left->id > right->id) - (left->id < right->id);
}

static void write_leases(const struct sim_world *world, FILE *out)
{
    const struct sim_lease_lives *lives = &world->activity->leases;
    const struct sim_lease_life *sorted[SIM_ACTIVITY_LEASES];
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < SIM_ACTIVITY_LEASES; slot++) {
        if (lives->slots[slot]) {
            sorted[count++] = lives->slots[slot];
        }
    }
    qsort(sorted, count, sizeof(const struct sim_lease_life *), compare_leases);
    fprintf(out, ",\"leases_omitted\":%" PRIu64 ",\"leases\":[", lives->omitted);
    for (uint32_t i = 0; i < count; i++) {
        fputs(i == 0 ? "" : ",", out);
        write_lease(world, sorted[i], out);
    }
    fputs("]", out);
}

static void write_holders(const struct sim_activity *activity, FILE *out)
{
    if (activity->holder_count == 0) {
        return;
    }

    fputs(",\"holders\":[", out);
    for (uint32_t i = 0; i < activity->holder_count; i++) {
        const struct sim_holder_span *span = &activity->holders[i];
        fprintf(out, "%s[%" PRIu32 ",\"%s\",%" PRIu64 ",%" PRIu64 "]", i == 0 ? "" : ",", span->app,
                sim_holder_state_names[span->state], span->from_ns, span->to_ns);
    }
    fputs("]", out);
}

char *sim_activity_encode(const struct sim_world *world)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    if (!out) {
        sim_out_of_memory();
    }
    fprintf(out, "{\"end_ns\":%" PRIu64 ",", world->now_ns);
    if (sim_world_can(world, SIM_CAN_NATIVE)) {
        fputs("\"native\":true,", out);
    }
    if (world->activity->has_write_gap) {
        fprintf(out, "\"write_gap_ns\":[%" PRIu64 ",%" PRIu64 "],", world->activity->write_gap_from_ns,
                world->activity->write_gap_to_ns);
    }
    write_requests(world, out);
    write_members(world, out);
    write_faults(world, out);
    write_leases(world, out);
    write_holders(world->activity, out);
    fputs("}", out);
    if (fclose(out) != 0) {
        sim_out_of_memory();
    }
    return text;
}
