/* Reads each line of a file into its writer, and into the list of events. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/logs.h"

#include "sim/base/affixes.h"
#include "sim/base/file_guard.h"
#include "sim/base/memory.h"
#include "sim/base/text_file.h"
#include "sim/servers/cluster/log_writers.h"
#include "sim/servers/etcd/config/config.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CHUNK_BYTES = 1 << 20, LINE_BYTES = 1 << 14 };

#define REPEAT_US                                                                                            \
    (11 * CLUSTER_LOG_SECOND) /* Probers repeat every 5 s, and candidates within two election timeouts. */
#define JUMP_US (5 * CLUSTER_LOG_SECOND)
#define YEAR_US (CLUSTER_LOG_SECOND * 366 * 86400)

/* --- writers --- */

static struct writer *find_writer(struct cluster_log_writers *writers, const char *source, uint64_t id)
{
    for (uint32_t i = writers->count; i-- > 0;) {
        struct writer *writer = &writers->items[i];
        bool is_same = writer->node.file == writers->file && strcmp(writer->source, source) == 0;
        if (is_same && (id != 0 ? writer->node.id == id : !writer->is_closed)) {
            writer->is_closed = false;
            return writer;
        }
    }
    if (writers->count == WRITERS_MAX) {
        writers->is_full = true;
        return NULL;
    }

    struct writer *writer = &writers->items[writers->count++];
    writer->node = (struct cluster_node){.id = id, .file = writers->file};
    memcpy(writer->source, source, sizeof writer->source);
    return writer;
}

/* Raft's lines of etcd 3.4 have only whole seconds, so a time never goes back within a writer. */
static void advance(struct writer *writer, const struct cluster_log_entry *entry)
{
    int64_t time_us = entry->time_us + writer->year_offset_us;
    if (!writer->has_time) {
        writer->node.first_us = writer->node.last_us = time_us;
        writer->has_time = true;
        writer->has_year = entry->has_year;
    }
    writer->node.last_us = time_us > writer->node.last_us ? time_us : writer->node.last_us;
}

/* Returns NULL if there are too many. */
static struct writer *writer_of(struct cluster_log_writers *writers, const struct cluster_log_entry *entry,
                                const struct cluster_log_event *event)
{
    uint64_t id = event->self;
    struct writer *writer = find_writer(writers, entry->source, 0);
    bool gains_year = writer && writer->has_time && !writer->has_year && entry->has_year && entry->is_etcds;
    if (gains_year) { /* As in a journal after an upgrade from etcd 3.4. */
        writer->is_closed = true;
        writer = find_writer(writers, entry->source, 0);
    }

    /* A journal's time may be in another zone than that of the records in it. */
    bool is_timed = writer && entry->has_time && entry->is_etcds && !(writer->has_json && entry->is_bare) &&
                    (!writer->has_time || writer->has_year == entry->has_year);
    int64_t back_us =
        is_timed && writer->has_time ? writer->node.last_us - entry->time_us - writer->year_offset_us : 0;
    if (back_us > YEAR_US / 2 && !entry->has_year) {
        writer->year_offset_us += YEAR_US;
        back_us = 0;
    }

    bool is_other_member =
        writer && id != 0 && writer->node.id != 0 && writer->node.id != id && !writer->is_starting;
    bool has_jumped =
        back_us > JUMP_US || (event->kind == CLUSTER_EVENT_START && back_us >= CLUSTER_LOG_SECOND);
    if (has_jumped || is_other_member) {
        writer->is_closed = true;
        writer = find_writer(writers, entry->source, has_jumped ? 0 : id);
    }
    if (writer && is_timed) {
        advance(writer, entry);
    }
    if (writer && id != 0 && writer->node.id != id) {
        writer->node.former_id = writer->node.id;
        writer->node.id = id;
    }
    return writer;
}

/* --- settings --- */

static void see(const struct cluster_log_writers *writers, struct writer *writer, enum setting setting,
                double value)
{
    if (value > 0 && value < 1e15) {
        writer->settings[setting] =
            (struct sighting){value, writer->node.last_us, writers->file, writers->line};
    }
}

static void set_name(struct writer *writer, const char *text)
{
    if (text) {
        size_t size = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
        (void)snprintf(writer->node.name, sizeof writer->node.name, "%.*s", (int)size, text);
    }
}

static double count_listed(const char *list)
{
    char *copy = NULL;
    if (list) {
        size_t size = strcspn(list, "\" ");
        copy = memcpy(sim_allocate(size + 1), list, size);
    }
    double count = copy ? etcd_count_listed(copy) : 0;
    free(copy);
    return count;
}

/* k3s logs the command lines of the components that it starts. */
static void read_components(const struct cluster_log_writers *writers, struct writer *writer,
                            const char *message)
{
    static const char deadline_flag[] = "--leader-elect-renew-deadline=";
    const char *servers =
        strstr(message, "Running kube-apiserver ") ? strstr(message, "--etcd-servers=") : NULL;
    const char *deadline =
        strstr(message, "Running kube-controller-manager ") ? strstr(message, deadline_flag) : NULL;
    if (servers && strcspn(servers, ",") >= strcspn(servers, " \"") && strstr(servers, "://127.0.0.1:")) {
        see(writers, writer, STACKED, 1);
    }
    if (deadline) {
        see(writers, writer, DEADLINE, cluster_log_duration(deadline + strlen(deadline_flag)));
    }
}

/* Raft lists the ids in decimal. */
static struct cluster_voters read_voters(const char *message)
{
    struct cluster_voters voters = {0};
    char *at = strchr(message, '(');
    while (at && (*at == '(' || *at == ' ') && isdigit((unsigned char)at[1]) &&
           voters.count < CLUSTER_VOTERS_MAX) {
        voters.ids[voters.count++] = strtoull(at + 1, &at, 10);
    }
    return voters;
}

static void read_settings(const struct cluster_log_writers *writers, struct writer *writer,
                          const struct cluster_log_entry *entry, const struct cluster_log_event *event)
{
    const char *message = entry->message;
    if (!entry->is_etcds) {
        read_components(writers, writer, message);
    } else if (event->kind == CLUSTER_EVENT_START) {
        const char *quota = cluster_log_field(entry, "quota-backend-bytes");
        quota = quota ? quota : cluster_log_field(entry, "quota-size-bytes");
        set_name(writer, cluster_log_field(entry, "name"));
        see(writers, writer, HEARTBEAT, cluster_log_duration(cluster_log_field(entry, "heartbeat-interval")));
        see(writers, writer, ELECTION, cluster_log_duration(cluster_log_field(entry, "election-timeout")));
        see(writers, writer, QUOTA, quota ? strtod(quota, NULL) : 0);
        see(writers, writer, LISTED, count_listed(cluster_log_field(entry, "initial-cluster")));
    } else if (event->kind == CLUSTER_EVENT_MEMBERSHIP) {
        see(writers, writer, VOTERS, (double)event->number);
        writer->node.voters = read_voters(message);
    } else if (event->kind == CLUSTER_EVENT_NONE && !entry->is_json) { /* etcd 3.4 has a line for each. */
        set_name(writer, sim_after_prefix(message, "name = "));
        see(writers, writer, HEARTBEAT, cluster_log_duration(sim_after_prefix(message, "heartbeat = ")));
        see(writers, writer, ELECTION, cluster_log_duration(sim_after_prefix(message, "election = ")));
        see(writers, writer, LISTED, count_listed(sim_after_prefix(message, "initial cluster = ")));
    }

    /* A candidate asks each other voter, in consecutive lines. */
    bool is_request =
        event->kind == CLUSTER_EVENT_VOTE_REQUEST || (event->kind == CLUSTER_EVENT_FRESH && event->peer != 0);
    writer->asked_count = is_request ? writer->asked_count + 1 : 0;
    if (is_request && writer->asked_count + 1 > writer->settings[ASKED].value &&
        writer->asked_count < CLUSTER_NODES_MAX) {
        see(writers, writer, ASKED, writer->asked_count + 1);
    }
}

/* --- events --- */

static int compare_events(const void *a, const void *b)
{
    const struct cluster_logged *first = a;
    const struct cluster_logged *second = b;
    if (first->time_us != second->time_us) {
        return first->time_us < second->time_us ? -1 : 1;
    }
    return (first->order > second->order) - (first->order < second->order);
}

void cluster_logs_sort(struct cluster_logs *logs)
{
    qsort(logs->events, logs->event_count, sizeof *logs->events, compare_events);
}

static void drop_older_half(struct cluster_logs *logs)
{
    enum { HALF = CLUSTER_EVENTS_MAX / 2 };
    assert(logs->event_count == CLUSTER_EVENTS_MAX);
    cluster_logs_sort(logs);
    logs->horizon_us = logs->events[HALF - 1].time_us;
    memmove(logs->events, logs->events + HALF, HALF * sizeof *logs->events);
    logs->event_count = HALF;
}

static bool may_repeat(enum cluster_event_kind kind)
{
    return kind == CLUSTER_EVENT_PROBE_FAILED || kind == CLUSTER_EVENT_CAMPAIGN ||
           kind == CLUSTER_EVENT_NO_QUORUM || kind == CLUSTER_EVENT_BOOTSTRAP_ERROR ||
           kind == CLUSTER_EVENT_REJECTED || kind == CLUSTER_EVENT_FRESH ||
           kind == CLUSTER_EVENT_LATE_HEARTBEAT || kind == CLUSTER_EVENT_MISMATCH ||
           kind == CLUSTER_EVENT_UNKNOWN_ERROR || kind == CLUSTER_EVENT_ALARM ||
           kind == CLUSTER_EVENT_NO_LEADER;
}

/* Extends the writer's earlier event if this one only repeats it. */
static bool repeats(struct cluster_logs *logs, uint8_t writer, const struct cluster_log_event *event,
                    int64_t time_us)
{
    for (uint32_t back = 1; may_repeat(event->kind) && back <= LOOK_BACK && back <= logs->event_count;
         back++) {
        struct cluster_logged *earlier = &logs->events[logs->event_count - back];
        if (earlier->node != writer) {
            continue;
        }
        if (!may_repeat(earlier->event.kind) && earlier->event.kind != CLUSTER_EVENT_SLOW_SYNC) {
            return false;
        }

        bool is_other_subject = event->kind != CLUSTER_EVENT_CAMPAIGN && event->kind != CLUSTER_EVENT_FRESH &&
                                earlier->event.number != event->number;
        bool is_same = earlier->event.kind == event->kind && !is_other_subject &&
                       earlier->event.peer == event->peer && earlier->event.is_refused == event->is_refused &&
                       earlier->event.cause == event->cause;
        if (is_same && time_us <= earlier->until_us + REPEAT_US) {
            earlier->until_us = time_us;
            earlier->event.is_announced |= event->is_announced;
            earlier->count += earlier->count < UINT32_MAX;
            return true;
        }
    }
    return false;
}

static void count_step(struct cluster_log_writers *writers, const struct cluster_log_entry *entry)
{
    int64_t second = entry->time_us / CLUSTER_LOG_SECOND;
    if (entry->is_etcds && entry->has_time) {
        writers->forward_count += writers->second != 0 && second > writers->second;
        writers->backward_count += writers->second != 0 && second < writers->second;
        writers->second = second;
    }
}

static void identify(struct writer *writer, const struct cluster_log_entry *entry)
{
    writer->has_json |= entry->is_json;
    if (entry->program[0] != '\0') {
        memcpy(writer->program, entry->program, sizeof writer->program);
        memcpy(writer->node.host, entry->source, sizeof writer->node.host);
    }

    const char *id = writer->node.id == 0 ? cluster_log_field(entry, "local-member-id") : NULL;
    if (id) {
        writer->node.id = strtoull(id, NULL, 16);
    }
}

/* etcd does not log an old alarm again when it starts. A cluster that is founded within the logs has none. */
static void follow_writes(struct cluster_logs *logs, const struct cluster_log_event *event)
{
    bool is_compaction = event->kind == CLUSTER_EVENT_COMPACTED;
    bool has_revision_moved = is_compaction && logs->compacted != 0 && event->number != logs->compacted;
    logs->shows_alarms |= event->shows_writes || has_revision_moved || event->kind == CLUSTER_EVENT_FRESH ||
                          event->kind == CLUSTER_EVENT_DISARMED;
    if (is_compaction) {
        logs->compacted = event->number;
    }
}

/* A request that has waited for an election says nothing about the disk. */
static void follow_work(struct cluster_logs *logs, struct writer *writer,
                        const struct cluster_log_event *event)
{
    enum cluster_event_kind kind = event->kind;
    int64_t time_us = writer->node.last_us;
    logs->has_history |=
        event->shows_work || kind == CLUSTER_EVENT_PUBLISHED || kind == CLUSTER_EVENT_VOTE_REQUEST;
    follow_writes(logs, event);
    if (event->shows_work) {
        writer->node.worked_us = time_us;
    }

    if (kind == CLUSTER_EVENT_LOST_LEADER) {
        writer->is_leaderless = true;
    } else if (writer->is_leaderless && (kind == CLUSTER_EVENT_ELECTED || kind == CLUSTER_EVENT_PUBLISHED)) {
        writer->is_leaderless = false;
        writer->led_us = time_us;
    }

    /* A request that was sent to the former leader times out after the election. */
    if (event->shows_work || kind == CLUSTER_EVENT_PUBLISHED) {
        writer->node.timed_out_us = 0;
    }
    if (kind == CLUSTER_EVENT_ELECTED) {
        writer->elected_us = time_us;
    }
    if (event->timed_out_s > 0 && time_us - (int64_t)(event->timed_out_s * 1e6) > writer->elected_us) {
        writer->node.timed_out_us = time_us;
    }

    bool has_waited = writer->is_leaderless || time_us - (int64_t)(event->seconds * 1e6) < writer->led_us;
    if (kind == CLUSTER_EVENT_SLOW_REQUEST && !has_waited) {
        cluster_slow_requests_add(&writer->node.slow, time_us, event->seconds, logs->writers->file,
                                  logs->writers->line);
    }
}

static void keep_event(struct cluster_logs *logs, const struct writer *writer, struct cluster_log_event event,
                       const struct cluster_quote *quote)
{
    struct cluster_log_writers *writers = logs->writers;
    uint8_t number = (uint8_t)(writer - writers->items);
    int64_t time_us = writer->node.last_us;
    bool is_in_writer = event.kind == CLUSTER_EVENT_VOTE_REQUEST || event.kind == CLUSTER_EVENT_MEMBERSHIP ||
                        event.kind == CLUSTER_EVENT_SLOW_REQUEST;
    bool is_kept =
        event.kind != CLUSTER_EVENT_NONE && !is_in_writer && writer->has_time && time_us > logs->horizon_us;
    if (!is_kept || repeats(logs, number, &event, time_us)) {
        return;
    }

    if (logs->event_count == CLUSTER_EVENTS_MAX) {
        drop_older_half(logs);
    }
    struct cluster_logged *logged = &logs->events[logs->event_count++];
    *logged = (struct cluster_logged){.event = event,
                                      .time_us = time_us,
                                      .until_us = time_us,
                                      .file = writers->file,
                                      .line = writers->line,
                                      .order = writers->order++,
                                      .count = 1,
                                      .node = number,
                                      .has_year = writer->has_year};
    memcpy(logged->quote, quote->text, sizeof logged->quote);
}

/* A journal of etcd 3.4 has no levels, so only known warnings can be counted there. */
static bool is_warning(enum cluster_event_kind kind)
{
    return kind == CLUSTER_EVENT_SLOW_REQUEST || kind == CLUSTER_EVENT_SLOW_SYNC ||
           kind == CLUSTER_EVENT_LATE_HEARTBEAT || kind == CLUSTER_EVENT_PROBE_FAILED;
}

static void read_line(struct cluster_logs *logs, char *line)
{
    struct cluster_log_writers *writers = logs->writers;
    struct cluster_log_entry entry;
    (void)cluster_log_entry_read(line, &entry);
    count_step(writers, &entry);

    struct cluster_log_event event = cluster_log_event_of(&entry);
    entry.is_warning |= is_warning(event.kind);
    const struct cluster_quote *quote =
        cluster_census_add_line(&writers->census, &entry, writers->line, event.kind != CLUSTER_EVENT_NONE);
    struct writer *writer = quote ? writer_of(writers, &entry, &event) : NULL;
    if (!writer) {
        return;
    }

    if (entry.is_etcds) {
        identify(writer, &entry);
    } else if (cluster_log_ends_unit(&entry, writer->program)) {
        event.kind = CLUSTER_EVENT_EXIT;
    } else if (strcmp(entry.program, writer->program) != 0) { /* The exit of another program is not etcd's. */
        event.kind = CLUSTER_EVENT_NONE;
    }
    if (!entry.is_foreign || event.kind != CLUSTER_EVENT_NONE) {
        cluster_last_lines_push(&writer->node.last, quote);
    }

    writer->is_starting = event.kind == CLUSTER_EVENT_START || (writer->is_starting && event.self == 0);
    read_settings(writers, writer, &entry, &event);
    follow_work(logs, writer, &event);
    keep_event(logs, writer, event, quote);
}

/* Cuts long lines. */
static size_t append(char line[LINE_BYTES], size_t used, const char *bytes, size_t size)
{
    size = size < LINE_BYTES - 1 - used ? size : LINE_BYTES - 1 - used;
    memcpy(line + used, bytes, size);
    return used + size;
}

static void end_line(struct cluster_logs *logs, char line[LINE_BYTES], size_t used)
{
    line[used] = '\0';
    logs->writers->line++;
    read_line(logs, line);
}

/* Returns false if the log does not fit its byte order mark. */
static bool read_lines(struct cluster_logs *logs, FILE *in)
{
    uint8_t *chunk = sim_allocate(CHUNK_BYTES);
    struct sim_decoder decoder = {0};
    struct base_buffer text = {.allocator = &sim_memory};
    char line[LINE_BYTES];
    size_t used = 0;
    bool is_valid = true;
    for (size_t size = 1; size > 0 && is_valid; base_buffer_reset(&text)) {
        size = fread(chunk, 1, CHUNK_BYTES, in);
        is_valid = sim_decoder_add(&decoder, (struct base_bytes){chunk, size}, &text);
        const char *end = (const char *)base_buffer_extend(&text, 1);
        text.data[text.size - 1] = '\0';

        for (const char *at = (const char *)text.data; at < end; at++) {
            size_t part_size = strcspn(at, "\n");
            used = append(line, used, at, part_size);
            at += part_size;

            /* A power loss leaves zeros in a log, and the next record follows them without a newline. */
            bool is_cut_by_zeros = at < end && *at == '\0' && used > 0;
            if (*at == '\n' || is_cut_by_zeros) {
                end_line(logs, line, used);
                logs->writers->line -= is_cut_by_zeros;
                used = 0;
            }
        }
    }
    end_line(logs, line, used);

    base_buffer_release(&text);
    sim_decoder_release(&decoder);
    free(chunk);
    return is_valid;
}

const char *cluster_logs_read(struct cluster_logs *logs, const char *path, const char *name, json_t *evidence)
{
    FILE *in = fopen(path, "rb");
    if (!in) {
        return strerror(errno);
    }
    sim_guard_input(path);
    if (!logs->writers) {
        logs->writers = sim_allocate(sizeof *logs->writers);
        logs->events = sim_allocate(CLUSTER_EVENTS_MAX * sizeof *logs->events);
    }

    struct cluster_log_writers *writers = logs->writers;
    writers->file = name;
    writers->line = 0;
    writers->second = 0;
    writers->forward_count = writers->backward_count = 0;
    writers->census.file = (struct cluster_file_census){.name = name};
    uint32_t first_writer = writers->count;
    bool is_decoded = read_lines(logs, in);
    bool has_failed = ferror(in) != 0;
    (void)fclose(in);

    if (has_failed) {
        return "cannot be read to its end";
    }
    if (!is_decoded) {
        return SIM_TEXT_UNDECODABLE;
    }
    if (writers->backward_count > 4 * writers->forward_count + 2) {
        return "found the newest lines first, as from journalctl -r; reverse the file with tac";
    }
    if (writers->is_full) {
        return "found the lines of over 250 hosts or joined logs; save each member's log in a file of its "
               "own";
    }

    const struct cluster_file_census *census = &writers->census.file;
    if (census->server_count == 0 && !census->has_client && !census->has_exit) {
        return "found a log without a line of etcd; save that of journalctl -u etcd, journalctl -u "
               "k3s, or kubectl logs for etcd's pod";
    }

    bool is_understood = cluster_census_end_file(&writers->census, evidence);
    for (uint32_t i = first_writer; i < writers->count; i++) {
        writers->items[i].node.is_unjudged = !is_understood;
    }
    return NULL;
}

void cluster_logs_release(struct cluster_logs *logs)
{
    free(logs->events);
    free(logs->writers);
}

/* --- for the readers of the events --- */

int64_t cluster_logs_calm_us(const struct cluster_logs *logs)
{
    return (int64_t)(fmax(12, 4 * logs->election_s) * 1e6);
}

void cluster_logs_add_names(struct sim_text *text, const struct cluster_logs *logs, uint64_t nodes)
{
    const char *separator = "";
    for (uint32_t node = 0; node < logs->node_count; node++) {
        if (nodes & cluster_node_bit(node)) {
            sim_text_add(text, "%s%s", separator, logs->nodes[node].name);
            separator = ", ";
        }
    }
}

void cluster_logs_add_quote(struct sim_text *text, const struct cluster_logged *logged)
{
    if (logged) {
        sim_text_add(text, " %s:%u: \"%s\"", logged->file, logged->line, logged->quote);
    }
}

void cluster_logs_add_error(struct sim_text *text, const struct cluster_logs *logs,
                            const struct cluster_logged *error)
{
    sim_text_add(text, "%s %s.", logs->nodes[error->node].name,
                 error->event.cause ? error->event.cause : "exited with an error");
    cluster_logs_add_quote(text, error);
}
