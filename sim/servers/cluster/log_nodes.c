/* Merges the writers of each member into one node, and adds what the logs have measured to the evidence. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/log_writers.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { STALL_LENGTHS_MAX = 48 };

/* --- nodes --- */

static uint8_t node_of(struct cluster_logs *logs, uint64_t id)
{
    for (uint32_t i = 0; id != 0 && i < logs->node_count; i++) {
        if (logs->nodes[i].id == id || logs->nodes[i].former_id == id) {
            return (uint8_t)i;
        }
    }
    if (logs->node_count == CLUSTER_NODES_MAX) {
        return CLUSTER_NO_NODE;
    }
    logs->nodes[logs->node_count] = (struct cluster_node){.id = id};
    return (uint8_t)logs->node_count++;
}

static bool differ(const char *a, const char *b)
{
    return a[0] != '\0' && b[0] != '\0' && strcmp(a, b) != 0;
}

/* Members that were restored without flags have the same id, so the name and the host count too. A writer without an id
 * has failed early in its start, or is an excerpt. */
static bool are_one_member(const struct writer *writer, const struct writer *other)
{
    const struct cluster_node *a = &writer->node;
    const struct cluster_node *b = &other->node;
    if (differ(a->name, b->name) || differ(a->host, b->host)) {
        return false;
    }
    if (a->id != 0 && b->id != 0) {
        return a->id == b->id || a->id == b->former_id || a->former_id == b->id;
    }

    bool have_names = a->name[0] != '\0' && b->name[0] != '\0';
    bool have_same_source =
        strcmp(writer->source, other->source) == 0 && (writer->source[0] != '\0' || a->file == b->file);
    return have_names || have_same_source;
}

/* `numbers` has the nodes of the writers that are merged already. */
static uint8_t node_of_writer(struct cluster_logs *logs, const struct writer *writer, const uint8_t *numbers)
{
    if (!writer->has_time || writer->node.last_us <= logs->horizon_us) {
        return CLUSTER_NO_NODE;
    }
    for (uint32_t i = logs->writers->count; i-- > 0;) {
        if (numbers[i] != CLUSTER_NO_NODE && are_one_member(writer, &logs->writers->items[i])) {
            return numbers[i];
        }
    }
    return node_of(logs, 0);
}

/* A node ends as its latest writer does. */
static void merge_ending(struct cluster_node *node, const struct cluster_node *own)
{
    bool is_latest = own->last_us >= node->last_us;
    if (is_latest) {
        node->last = own->last;
        node->is_unjudged = own->is_unjudged;
    }
    if (own->former_id != 0 && own->former_id == node->id) {
        node->id = own->id;
        node->former_id = own->former_id;
    }
    if (own->voters.count > 0 && (is_latest || node->voters.count == 0)) {
        node->voters = own->voters;
    }
    if (own->timed_out_us > node->timed_out_us) {
        node->timed_out_us = own->timed_out_us;
    }
    if (own->worked_us > node->worked_us) {
        node->worked_us = own->worked_us;
    }
}

static uint8_t merge_writer(struct cluster_logs *logs, const struct writer *writer, const uint8_t *numbers)
{
    struct cluster_node own = writer->node;
    uint8_t number = node_of_writer(logs, writer, numbers);
    if (number == CLUSTER_NO_NODE) {
        return number;
    }

    struct cluster_node *node = &logs->nodes[number];
    own.first_us = own.first_us > logs->horizon_us ? own.first_us : logs->horizon_us;
    if (node->file) {
        bool do_overlap = own.first_us <= node->last_us && node->first_us <= own.last_us;
        cluster_slow_requests_merge(&node->slow, &own.slow, do_overlap);
        merge_ending(node, &own);
    } else {
        *node = own;
    }
    if (node->name[0] == '\0') {
        memcpy(node->name, own.name, sizeof node->name);
    }
    node->first_us = own.first_us < node->first_us ? own.first_us : node->first_us;
    node->last_us = own.last_us > node->last_us ? own.last_us : node->last_us;
    node->covered_us += own.last_us - own.first_us;
    if (node->covered_us > node->last_us - node->first_us) { /* Its files overlap. */
        node->covered_us = node->last_us - node->first_us;
    }
    return number;
}

static bool is_copy(const struct cluster_logs *logs, uint32_t count, const struct cluster_logged *logged)
{
    for (uint32_t back = 1; back <= LOOK_BACK && back <= count; back++) {
        const struct cluster_logged *earlier = &logs->events[count - back];
        if (earlier->time_us == logged->time_us && earlier->node == logged->node &&
            earlier->file != logged->file && strcmp(earlier->quote, logged->quote) == 0 &&
            earlier->event.peer == logged->event.peer) {
            return true;
        }
    }
    return false;
}

static void name_nodes(struct cluster_logs *logs)
{
    for (struct cluster_node *node = logs->nodes; node < logs->nodes + logs->node_count; node++) {
        if (node->name[0] == '\0' && node->id != 0) {
            (void)snprintf(node->name, sizeof node->name, "%llx", (unsigned long long)node->id);
        } else if (node->name[0] == '\0') {
            (void)snprintf(node->name, sizeof node->name, "the member of %s", node->file);
        }
    }
}

static void number_nodes(struct cluster_logs *logs)
{
    uint8_t numbers[WRITERS_MAX];
    memset(numbers, CLUSTER_NO_NODE, sizeof numbers);
    for (int has_id = 1; has_id >= 0; has_id--) {
        for (uint32_t i = 0; i < logs->writers->count; i++) {
            if ((logs->writers->items[i].node.id != 0) == has_id) {
                numbers[i] = merge_writer(logs, &logs->writers->items[i], numbers);
            }
        }
    }

    cluster_logs_sort(logs);
    uint32_t count = 0;
    for (struct cluster_logged *logged = logs->events; logged < logs->events + logs->event_count; logged++) {
        const struct cluster_log_event *event = &logged->event;
        logged->node = numbers[logged->node];
        logged->peer = event->peer != 0 ? node_of(logs, event->peer) : CLUSTER_NO_NODE;
        logged->former_leader =
            event->former_leader != 0 ? node_of(logs, event->former_leader) : CLUSTER_NO_NODE;
        bool has_nodes =
            logged->node != CLUSTER_NO_NODE && (event->peer == 0 || logged->peer != CLUSTER_NO_NODE);
        if (has_nodes && !is_copy(logs, count, logged)) {
            memmove(&logs->events[count++], logged, sizeof *logged);
        }
    }
    logs->event_count = count;
    name_nodes(logs);
}

/* --- what the logs measure --- */

static struct sighting latest(const struct cluster_log_writers *writers, enum setting setting)
{
    struct sighting found = {0};
    for (const struct writer *writer = writers->items; writer < writers->items + writers->count; writer++) {
        const struct sighting *own = &writer->settings[setting];
        if (own->value > 0 && (found.value == 0 || own->time_us > found.time_us)) {
            found = *own;
        }
    }
    return found;
}

static json_t *add_sighting(json_t *evidence, const char *key, struct sighting seen, bool is_whole)
{
    if (seen.value == 0) {
        return NULL;
    }
    json_t *value = is_whole ? json_integer((json_int_t)seen.value) : json_real(seen.value);
    return cluster_evidence_add_fact(evidence, key, value, "measured", seen.file, seen.line);
}

/* Raft's own list is complete. A member list at the start may be old, and an excerpt may lack a request for a vote. */
static void add_members(struct cluster_logs *logs, json_t *evidence)
{
    struct sighting voters = latest(logs->writers, VOTERS);
    struct sighting listed = latest(logs->writers, LISTED);
    struct sighting asked = latest(logs->writers, ASKED);
    if (add_sighting(evidence, "members", voters, true)) {
        logs->voter_count = (uint32_t)voters.value;
        return;
    }

    json_t *fact = NULL;
    if (asked.value >= 3 && asked.value >= listed.value) {
        fact = add_sighting(evidence, "members", asked, true);
    } else if (listed.value > 1) {
        fact = cluster_evidence_add_fact(evidence, "members", json_integer((json_int_t)listed.value),
                                         "stated", listed.file, listed.line);
    }
    if (fact) {
        (void)json_object_set(fact, "is_least", json_true());
        logs->voter_count = (uint32_t)fmax(asked.value, listed.value);
    }
}

static void add_settings(struct cluster_logs *logs, json_t *evidence)
{
    const struct cluster_log_writers *writers = logs->writers;
    logs->election_s = latest(writers, ELECTION).value;
    (void)add_sighting(evidence, "heartbeat", latest(writers, HEARTBEAT), false);
    (void)add_sighting(evidence, "election", latest(writers, ELECTION), false);
    (void)add_sighting(evidence, "quota", latest(writers, QUOTA), true);
    (void)add_sighting(evidence, "renew_deadline", latest(writers, DEADLINE), false);
    add_members(logs, evidence);

    struct sighting stacked = latest(writers, STACKED);
    if (stacked.value > 0) {
        (void)cluster_evidence_add_fact(evidence, "endpoints", json_string("local"), "measured", stacked.file,
                                        stacked.line);
    }
}

static int compare_lengths(const void *a, const void *b)
{
    return (*(const double *)a > *(const double *)b) - (*(const double *)a < *(const double *)b);
}

/* Many lengths are grouped, and each group counts as its longest. */
static json_t *group_stalls(double *lengths, uint32_t count)
{
    json_t *stalls = json_array();
    qsort(lengths, count, sizeof *lengths, compare_lengths);
    for (uint32_t first = 0; first < count;) {
        uint32_t size = count - first <= STALL_LENGTHS_MAX ? 1 : (count - first) / 8;
        first += size;
        (void)json_array_append_new(stalls, json_pack("{s:f, s:i}", "length", lengths[first - 1], "count",
                                                      (int)size));
    }
    return stalls;
}

static void add_disk(const struct cluster_logs *logs, uint8_t number, json_t *evidence)
{
    const struct cluster_node *node = &logs->nodes[number];
    double *lengths = sim_allocate((logs->event_count + 1) * sizeof *lengths);
    uint32_t count = 0;
    const struct cluster_logged *longest = NULL;
    for (const struct cluster_logged *logged = logs->events; logged < logs->events + logs->event_count;
         logged++) {
        if (logged->node == number && logged->event.kind == CLUSTER_EVENT_SLOW_SYNC) {
            lengths[count++] = logged->event.seconds;
            longest = !longest || logged->event.seconds > longest->event.seconds ? logged : longest;
        }
    }

    json_t *log = json_pack("{s:o, s:o, s:f, s:o}", "name", json_string_nocheck(node->name), "file",
                            json_string_nocheck(longest ? longest->file : node->file), "seconds",
                            fmax((double)node->covered_us / 1e6, CLUSTER_LOG_SPAN_MIN_S), "stalls",
                            group_stalls(lengths, count));
    if (longest) {
        (void)json_object_set_new(log, "line", json_integer(longest->line));
    }
    cluster_evidence_append(evidence, "logs", log);
    free(lengths);
}

static void add_slow_requests(const struct cluster_node *node, json_t *evidence)
{
    const struct cluster_slow_requests *slow = &node->slow;
    if (slow->count > 0) {
        cluster_evidence_append(
            evidence, "slow_requests",
            json_pack("{s:o, s:I, s:f, s:o, s:I, s:b}", "name", json_string_nocheck(node->name), "count",
                      (json_int_t)slow->count, "longest", slow->longest_s, "file",
                      json_string_nocheck(slow->file), "line", (json_int_t)slow->line, "are_many",
                      cluster_slow_requests_are_many(slow, (double)node->covered_us / 1e6)));
    }
}

void cluster_logs_finish(struct cluster_logs *logs, json_t *evidence)
{
    assert(logs->writers);
    number_nodes(logs);
    add_settings(logs, evidence);
    cluster_census_finish(&logs->writers->census, evidence);
    for (uint32_t i = 0; i < logs->node_count; i++) {
        if (logs->nodes[i].file) {
            add_disk(logs, (uint8_t)i, evidence);
            add_slow_requests(&logs->nodes[i], evidence);
        }
    }

    if (logs->horizon_us != 0 && logs->event_count > 0) {
        char time[CLUSTER_TIME_TEXT_MAX];
        cluster_log_format_time(logs->horizon_us, logs->events[0].has_year, time);
        cluster_evidence_add_line(evidence, "notes",
                                  "the logs have over %d events, so only those after %s count",
                                  CLUSTER_EVENTS_MAX, time);
    }
}
