/* Warnings quote users' keys, so a wording counts only at the start of a message, or in the error of a fatal line. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/log_event.h"

#include "sim/base/affixes.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define REMOVED "permanently removed from the cluster"

static uint64_t number_after(const char *text, const char *marker, int base)
{
    const char *at = strstr(text, marker);
    return at ? strtoull(at + strlen(marker), NULL, base) : 0;
}

static uint64_t id_in(const struct cluster_log_entry *entry, const char *field)
{
    const char *value = cluster_log_field(entry, field);
    return value ? strtoull(value, NULL, 16) : 0;
}

/* --- Raft's lines, which start with the member's id --- */

static uint64_t count_voters(const char *text)
{
    uint64_t count = 0;
    for (const char *at = strchr(text, '('); at && *at != '\0' && *at != ')'; at++) {
        count += !isxdigit((unsigned char)at[0]) && isxdigit((unsigned char)at[1]);
    }
    return count;
}

static void read_raft(const char *rest, struct cluster_log_event *out)
{
    if (sim_starts_with(rest, " elected leader ") || sim_starts_with(rest, " lost leader ")) {
        out->kind = sim_starts_with(rest, " lost") ? CLUSTER_EVENT_LOST_LEADER : CLUSTER_EVENT_ELECTED;
        out->peer = number_after(rest, " leader ", 16);
    } else if (sim_starts_with(rest, " changed leader from ")) {
        out->kind = CLUSTER_EVENT_ELECTED;
        out->former_leader = number_after(rest, " from ", 16);
        out->peer = number_after(rest, " to ", 16);
    } else if (sim_starts_with(rest, " is starting a new election")) {
        out->kind = CLUSTER_EVENT_CAMPAIGN;
    } else if (sim_starts_with(rest, " no leader at term ")) {
        out->kind = CLUSTER_EVENT_NO_LEADER;
        return;
    } else if (sim_starts_with(rest, " stepped down to follower since quorum")) {
        out->kind = CLUSTER_EVENT_STEPPED_DOWN;
    } else if (sim_starts_with(rest, " switched to configuration voters=")) {
        out->kind = CLUSTER_EVENT_MEMBERSHIP;
        out->number = count_voters(rest);
        return;
    } else if (sim_starts_with(rest, " [logterm: ") && strstr(rest, "Vote request to ")) {
        /* Only the entries of a bootstrap or a restore have term 1. */
        out->kind = sim_starts_with(rest, " [logterm: 1,") ? CLUSTER_EVENT_FRESH : CLUSTER_EVENT_VOTE_REQUEST;
        out->peer = number_after(rest, "request to ", 16);
    } else if (sim_starts_with(rest, " [term ") &&
               (strstr(rest, "MsgTimeoutNow") || strstr(rest, "starts to transfer"))) {
        out->kind = CLUSTER_EVENT_TRANSFER;
    }
    out->number = number_after(rest, " at term ", 10);
}

/* --- etcd's own lines --- */

static const struct wording {
    const char *start;
    enum cluster_event_kind kind;
    const char *peer_marker; /* Before the peer's id, in etcd 3.4. */
} wordings[] = {
    {"starting an etcd server", CLUSTER_EVENT_START, NULL},
    {"Running: ", CLUSTER_EVENT_START, NULL},
    {"etcd Version: ", CLUSTER_EVENT_START, NULL},
    {"server has been already initialized", CLUSTER_EVENT_HAS_FOLDER, NULL},
    {"the server is already initialized", CLUSTER_EVENT_HAS_FOLDER, NULL},
    {"starting local member", CLUSTER_EVENT_FRESH, NULL},
    {"starting member ", CLUSTER_EVENT_FRESH, NULL},
    {"published local member to cluster", CLUSTER_EVENT_PUBLISHED, NULL},
    {"published {Name:", CLUSTER_EVENT_PUBLISHED, NULL},
    {"failed to publish local member", CLUSTER_EVENT_NO_QUORUM, NULL},
    {"publish error: etcdserver: request timed out", CLUSTER_EVENT_NO_QUORUM, NULL},
    {"received signal; shutting down", CLUSTER_EVENT_STOP, NULL},
    {"received terminated signal", CLUSTER_EVENT_STOP, NULL},
    {"received interrupt signal", CLUSTER_EVENT_STOP, NULL},
    {"closed etcd server", CLUSTER_EVENT_EXIT, NULL},
    {"apply request took too long", CLUSTER_EVENT_SLOW_REQUEST, NULL},
    {"request \"", CLUSTER_EVENT_SLOW_REQUEST, NULL},
    {"read-only range request \"", CLUSTER_EVENT_SLOW_REQUEST, NULL},
    {"finished scheduled compaction", CLUSTER_EVENT_COMPACTED, NULL},
    {"slow fdatasync", CLUSTER_EVENT_SLOW_SYNC, NULL},
    {"sync duration of ", CLUSTER_EVENT_SLOW_SYNC, NULL},
    {"leader failed to send out heartbeat on time", CLUSTER_EVENT_LATE_HEARTBEAT, NULL},
    {"failed to send out heartbeat on time", CLUSTER_EVENT_LATE_HEARTBEAT, NULL},
    {"rejected connection", CLUSTER_EVENT_REJECTED, NULL},
    {"leadership transfer starting", CLUSTER_EVENT_TRANSFER, NULL},
    {"peer became inactive", CLUSTER_EVENT_PEER_DOWN, NULL},
    {"peer became active", CLUSTER_EVENT_PEER_UP, NULL},
    {"prober detected unhealthy status", CLUSTER_EVENT_PROBE_FAILED, NULL},
    {"health check for peer ", CLUSTER_EVENT_PROBE_FAILED, "peer "},
    {"failed to dial ", CLUSTER_EVENT_PROBE_FAILED, "dial "},
    {"failed to reach the peer", CLUSTER_EVENT_PROBE_FAILED, "of member "},
    {"serving /health false; no leader", CLUSTER_EVENT_NO_LEADER, NULL},
    {"/health error; no leader", CLUSTER_EVENT_NO_LEADER, NULL},
    {"removed member", CLUSTER_EVENT_PEER_REMOVED, "member "},
};

/* This table only words a diagnosis. Whether a member passes depends on whether it has served since. */
static const struct error {
    const char *text;
    enum cluster_event_kind kind;
    enum cluster_topic topic;
    const char *cause;
} errors[] = {
    {"cluster ID mismatch", CLUSTER_EVENT_MISMATCH, CLUSTER_TOPIC_MEMBER,
     "and a peer belong to different clusters"},
    {"has already been bootstrapped", CLUSTER_EVENT_BOOTSTRAP_ERROR, CLUSTER_TOPIC_MEMBER,
     "started as a new member, but its cluster has known it before"},
    {"member count is unequal", CLUSTER_EVENT_BOOTSTRAP_ERROR, CLUSTER_TOPIC_MEMBER,
     "lists other members than the cluster that it joins"},
    {"error validating peerURLs", CLUSTER_EVENT_BOOTSTRAP_ERROR, CLUSTER_TOPIC_MEMBER,
     "lists other peer URLs than the cluster that it joins"},
    {"cannot fetch cluster info from peer urls", CLUSTER_EVENT_BOOTSTRAP_ERROR, CLUSTER_TOPIC_MEMBER,
     "is to join a cluster, but reaches none"},
    {"couldn't find local name", CLUSTER_EVENT_BOOTSTRAP_ERROR, CLUSTER_TOPIC_MEMBER,
     "is not in its own member list"},
    {"but missing from --initial-", CLUSTER_EVENT_BOOTSTRAP_ERROR, CLUSTER_TOPIC_MEMBER,
     "advertises another URL than its member list has"},
    {"--initial-cluster must include", CLUSTER_EVENT_BOOTSTRAP_ERROR, CLUSTER_TOPIC_MEMBER,
     "advertises another URL than its member list has"},
    {"has duplicate url", CLUSTER_EVENT_BOOTSTRAP_ERROR, CLUSTER_TOPIC_MEMBER,
     "lists one URL for two members"},
    {"failed to resolve", CLUSTER_EVENT_BOOTSTRAP_ERROR, CLUSTER_TOPIC_MEMBER,
     "cannot resolve a name of its member list"},
    {"cannot assign requested address", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_ADDRESS,
     "listens on an address that its machine does not have"},
    {"expected IP in URL for binding", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_SETTING,
     "has a name instead of an address in a listener"},
    {"address already in use", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_MEMBER,
     "cannot listen, since its port is in use"},
    {"Was the raft log corrupted", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_DAMAGE,
     "has lost entries that it had acknowledged"},
    {"failed to find database snapshot file", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_DAMAGE,
     "has a database that is older than its log"},
    {"crc mismatch", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_DAMAGE, "has a damaged log"},
    {"failed to get all reachable pages", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_DAMAGE,
     "has a damaged database"},
    {"invalid database", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_DAMAGE, "has a damaged database"},
    {"no space left on device", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_MEMBER, "has a full disk"},
    {"permission denied", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_MEMBER, "may not open a file or a port"},
    {REMOVED, CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_MEMBER, "was removed from its cluster"},
    {"leaderelection lost", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_MEMBER,
     "exited, since a controller in its process lost its leadership"},
    {"failed to verify flags", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_SETTING, "refused a setting"},
    {"error verifying flags", CLUSTER_EVENT_FATAL, CLUSTER_TOPIC_SETTING, "refused a setting"},
};

/* etcd exits after these lines, although their level is not fatal. */
static bool is_exit(const struct cluster_log_entry *entry)
{
    const char *message = entry->message;
    return entry->is_fatal || sim_starts_with(message, "error verifying flags") ||
           sim_starts_with(message, "failed to verify flags") || sim_starts_with(message, "server error");
}

/* etcd logs these as warnings or plain errors, and k3s in forms of its own. */
static bool is_error(const struct cluster_log_entry *entry)
{
    static const char *const openings[] = {"request cluster ID mismatch",
                                           "request sent was ignored",
                                           "failed to start",
                                           "couldn't find local name",
                                           "--initial-",
                                           "the member has been permanently",
                                           "error validating peerURLs",
                                           "cannot fetch cluster info",
                                           "member "};
    if (!entry->is_etcds) {
        return entry->is_fatal || strstr(entry->message, "leaderelection lost");
    }
    for (size_t i = 0; i < sizeof openings / sizeof openings[0]; i++) {
        if (sim_starts_with(entry->message, openings[i])) {
            return true;
        }
    }
    return is_exit(entry);
}

static void read_error(const struct cluster_log_entry *entry, struct cluster_log_event *out)
{
    out->kind = is_exit(entry) ? CLUSTER_EVENT_FATAL : CLUSTER_EVENT_NONE;
    for (const struct error *error = errors; error < errors + sizeof errors / sizeof errors[0]; error++) {
        if (strstr(entry->message, error->text)) {
            out->kind = error->kind;
            out->cause = error->cause;
            out->topic = error->topic;
            out->is_removal = strcmp(error->text, REMOVED) == 0;
            return;
        }
    }
}

/* Port scans and health checks are rejected too, but for other reasons. */
static bool is_about_certificate(const char *message)
{
    bool has_none = strstr(message, "didn't provide a certificate") != NULL;
    return !has_none && (strstr(message, "x509: ") || strstr(message, " certificate") ||
                         strstr(message, "does not match any of DNSNames"));
}

/* In etcd 3.4, the duration follows the user's key, so only the last parenthesis counts. */
static double duration_of_request(const struct cluster_log_entry *entry)
{
    static const char marker[] = "took too long ";
    if (sim_starts_with(entry->message, "apply ")) {
        return cluster_log_duration(cluster_log_field(entry, "took"));
    }

    const char *last = strrchr(entry->message, '(');
    bool has_marker = last && (size_t)(last - entry->message) > strlen(marker) &&
                      sim_starts_with(last - strlen(marker), marker);
    return has_marker ? cluster_log_duration(last + 1) : 0;
}

static void read_operands(const struct cluster_log_entry *entry, const char *peer_marker,
                          struct cluster_log_event *out)
{
    static const char *const peer_fields[] = {"peer-id", "remote-peer-id", "removed-remote-peer-id",
                                              "remote-member-id"};
    const char *message = entry->message;
    for (size_t i = 0; i < sizeof peer_fields / sizeof peer_fields[0] && out->peer == 0; i++) {
        out->peer = id_in(entry, peer_fields[i]);
    }
    if (out->peer == 0 && peer_marker) {
        out->peer = number_after(message, peer_marker, 16);
    }
    out->self = sim_starts_with(message, "starting member ") ? number_after(message, "member ", 16)
                                                             : id_in(entry, "local-member-id");
    out->is_refused = strstr(message, "connection refused") != NULL;
    out->is_about_certificate = is_about_certificate(message);

    if (out->kind == CLUSTER_EVENT_SLOW_SYNC) {
        bool is_plain = sim_starts_with(message, "sync duration of ");
        out->seconds = cluster_log_duration(is_plain ? message + strlen("sync duration of ")
                                                     : cluster_log_field(entry, "took"));
    } else if (out->kind == CLUSTER_EVENT_SLOW_REQUEST) {
        out->seconds = duration_of_request(entry);
    } else if (out->kind == CLUSTER_EVENT_COMPACTED) {
        const char *revision = cluster_log_field(entry, "compact-revision");
        out->number = revision ? strtoull(revision, NULL, 10) : number_after(message, " at ", 10);
    } else if (out->kind == CLUSTER_EVENT_PUBLISHED) {
        out->number = id_in(entry, "cluster-id") | number_after(message, "} to cluster ", 16);
    } else if (out->kind == CLUSTER_EVENT_REJECTED && sim_starts_with(message, "rejected connection on ")) {
        out->number = sim_starts_with(message, "rejected connection on peer") ? CLUSTER_ENDPOINT_PEER
                                                                              : CLUSTER_ENDPOINT_CLIENT;
    }

    /* A member cancels its own streams when it stops or removes a peer, and loses them if it is removed. */
    bool is_about_peer = out->kind >= CLUSTER_EVENT_PEER_DOWN;
    bool is_slow = out->kind == CLUSTER_EVENT_SLOW_SYNC || out->kind == CLUSTER_EVENT_SLOW_REQUEST;
    bool is_empty = (is_about_peer && out->peer == 0) || (is_slow && out->seconds == 0);
    bool is_harmless = out->kind == CLUSTER_EVENT_REJECTED && !out->is_about_certificate;
    if (is_empty || is_harmless ||
        (is_about_peer && (strstr(message, "context canceled") || strstr(message, REMOVED)))) {
        out->kind = CLUSTER_EVENT_NONE;
    }
}

/* --- alarms --- */

/* The error of a request follows the user's key, so only the end of the line counts. */
static bool ends_with_error(const struct cluster_log_entry *entry, const char *error)
{
    const char *message = entry->message;
    size_t size = strlen(message);
    while (size > 0 && strchr("\"} ", message[size - 1])) {
        size--;
    }
    return size >= strlen(error) && sim_starts_with(message + size - strlen(error), error);
}

static bool read_alarm(const struct cluster_log_entry *entry, struct cluster_log_event *out)
{
    const char *message = entry->message;
    bool is_corrupt = false;
    if (sim_starts_with(message, "failed to apply request")) {
        is_corrupt = ends_with_error(entry, "etcdserver: corrupt cluster");
        out->kind = is_corrupt || ends_with_error(entry, "etcdserver: no space") ? CLUSTER_EVENT_ALARM
                                                                                 : CLUSTER_EVENT_NONE;
    } else if (sim_starts_with(message, "alarm ") || sim_starts_with(message, "serving /health false") ||
               sim_starts_with(message, "/health error")) {
        is_corrupt = strstr(message, "CORRUPT") != NULL;
        if (is_corrupt || strstr(message, "NOSPACE")) {
            out->kind =
                sim_starts_with(message, "alarm disarmed") ? CLUSTER_EVENT_DISARMED : CLUSTER_EVENT_ALARM;
            out->is_announced = sim_starts_with(message, "alarm ");
        }
    }
    out->number = is_corrupt ? CLUSTER_ALARM_CORRUPT : CLUSTER_ALARM_NO_SPACE;
    return out->kind != CLUSTER_EVENT_NONE;
}

/* --- the whole --- */

static struct cluster_log_event read_known(const struct cluster_log_entry *entry)
{
    struct cluster_log_event event = {.kind = CLUSTER_EVENT_NONE};
    if (is_error(entry)) {
        read_error(entry, &event);
    }
    if (event.kind != CLUSTER_EVENT_NONE || !entry->is_etcds || read_alarm(entry, &event)) {
        return event;
    }

    const char *text =
        entry->message + (sim_starts_with(entry->message, "raft.node: ") ? strlen("raft.node: ") : 0);
    size_t id_size = strspn(text, "0123456789abcdef");
    if (id_size > 0 && id_size <= 16 && text[id_size] == ' ') {
        read_raft(text + id_size, &event);
        event.self = event.kind != CLUSTER_EVENT_NONE ? strtoull(text, NULL, 16) : 0;
        return event;
    }

    if (sim_starts_with(text, "peer ") && !sim_starts_with(text, "peer became") &&
        strstr(text, " became ")) { /* etcd 3.4 */
        event.kind = strstr(text, " became active") ? CLUSTER_EVENT_PEER_UP : CLUSTER_EVENT_PEER_DOWN;
        read_operands(entry, "peer ", &event);
        return event;
    }
    for (size_t i = 0; i < sizeof wordings / sizeof wordings[0]; i++) {
        if (sim_starts_with(text, wordings[i].start)) {
            event.kind = wordings[i].kind;
            read_operands(entry, wordings[i].peer_marker, &event);
            break;
        }
    }
    return event;
}

/* Each start or stop of a member causes these. If a link stays broken, other lines say so. */
static bool is_routine(const struct cluster_log_entry *entry)
{
    static const char *const of_links[] = {"failed to read ", "failed to write ", "failed to dial ",
                                           "failed to heartbeat "};
    const char *message = entry->message;
    bool is_of_link = sim_starts_with(message, "failed to find member ");
    for (size_t i = 0; i < sizeof of_links / sizeof of_links[0]; i++) {
        is_of_link |= sim_starts_with(message, of_links[i]) &&
                      (strstr(message, " on stream ") || strstr(message, " on pipeline "));
    }
    bool is_of_shutdown =
        sim_starts_with(message, "setting up serving from embedded etcd failed") &&
        (strstr(message, "use of closed network connection") || strstr(message, "erver closed"));
    return is_of_link || is_of_shutdown;
}

/* FNV-1a of the start of the message, without the characters of ids and numbers. */
uint64_t cluster_log_shape(const struct cluster_log_entry *entry)
{
    enum { SHAPE_BYTES = 24 };
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    size_t count = 0;
    for (const char *at = entry->message; *at != '\0' && *at != '"' && count < SHAPE_BYTES; at++) {
        if (!isxdigit((unsigned char)*at)) {
            hash = (hash ^ (unsigned char)*at) * UINT64_C(0x100000001b3);
            count++;
        }
    }
    return hash;
}

bool cluster_log_ends_unit(const struct cluster_log_entry *entry, const char *program)
{
    if (strcmp(entry->program, "systemd") != 0 || program[0] == '\0' ||
        !sim_starts_with(entry->message, program)) {
        return false;
    }

    const char *rest = entry->message + strlen(program);
    return sim_starts_with(rest, ".service: Main process exited") ||
           sim_starts_with(rest, ".service: Deactivated") || sim_starts_with(rest, ".service: Succeeded");
}

/* A member compacts, takes a snapshot or rejects a write only when it applies a committed entry. */
static bool shows_work(const struct cluster_log_entry *entry, enum cluster_event_kind kind)
{
    const char *message = entry->message;
    if (kind == CLUSTER_EVENT_SLOW_REQUEST) {
        return !cluster_log_field(entry, "error") && !strstr(message, "with result \"error:");
    }
    return kind == CLUSTER_EVENT_ELECTED || kind == CLUSTER_EVENT_COMPACTED ||
           sim_starts_with(message, "compact tree index") || sim_starts_with(message, "saved snapshot") ||
           sim_starts_with(message, "failed to apply request");
}

/* A snapshot follows thousands of entries, and etcd logs each write among them that an alarm refuses. */
static bool shows_writes(const struct cluster_log_entry *entry, enum cluster_event_kind kind)
{
    const char *request = cluster_log_field(entry, "request");
    bool is_put = kind == CLUSTER_EVENT_SLOW_REQUEST && strstr(request ? request : entry->message, "put:<");
    return is_put || sim_starts_with(entry->message, "saved snapshot");
}

/* etcd 3.4 has no field for the error. The user's key precedes the result. */
static bool has_timed_out(const struct cluster_log_entry *entry, enum cluster_event_kind kind)
{
    static const char server_timeout[] = "etcdserver: request timed out";
    const char *message = entry->message;
    const char *error = cluster_log_field(entry, "error");
    if (kind == CLUSTER_EVENT_SLOW_REQUEST) {
        error = error ? error : strstr(message, "with result \"error:");
        return error && (strstr(error, server_timeout) || strstr(error, "context deadline exceeded"));
    }

    bool is_request = sim_starts_with(message, "failed to revoke") ||
                      sim_starts_with(message, "/health error") ||
                      sim_starts_with(message, "serving /health false");
    return (is_request && strstr(message, server_timeout)) ||
           sim_starts_with(message, "timed out waiting for read index");
}

struct cluster_log_event cluster_log_event_of(const struct cluster_log_entry *entry)
{
    struct cluster_log_event event = read_known(entry);
    event.shows_work = entry->is_etcds && shows_work(entry, event.kind);
    event.shows_writes = event.shows_work && shows_writes(entry, event.kind);
    if (event.kind == CLUSTER_EVENT_NONE && entry->is_error && !is_routine(entry)) {
        event = (struct cluster_log_event){.kind = CLUSTER_EVENT_UNKNOWN_ERROR,
                                           .number = cluster_log_shape(entry)};
    }
    if (entry->is_etcds && has_timed_out(entry, event.kind)) {
        enum { USUAL_TIMEOUT_S = 7 };
        event.timed_out_s = event.seconds > 0 ? event.seconds : USUAL_TIMEOUT_S;
    }
    return event;
}
