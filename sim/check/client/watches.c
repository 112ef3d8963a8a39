/* Watches, as clients see them, across reconnections. An event or progress notification at revision r
 * asserts that the watch has delivered every matching change through r. Changes that are already known are
 * checked at once, and the others when a later reply reveals them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "sim/check/client/final_reads.h"
#include "sim/check/client/operands.h"
#include "sim/check/verdict.h"

#include <inttypes.h>
#include <string.h>

enum { CLOSED_KEPT = 1024, SILENT_SECONDS_MAX = 30 };

struct seen_watch {
    uint64_t id;
    uint32_t client;
    uint32_t member;
    uint32_t incarnation; /* The member's incarnation at the latest create request. */
    uint64_t connection;
    uint64_t create_stamp; /* Of its latest create request. */
    uint64_t create_key;
    struct seen_cluster *cluster;
    struct base_bytes key; /* Both borrowed from the set of keys. */
    struct base_bytes range_end;
    uint32_t flags;
    int64_t first; /* It has covered [first, covered]; 0 until its start is known. */
    int64_t covered;
    int64_t requested;            /* The start revision of its latest create request. */
    struct seen_witness creation; /* The confirmation of that. */
    uint64_t delivered_ns;        /* Its last batch of events, or progress notification. */
    int64_t last_event;           /* Beyond this revision, only progress notifications advanced it. */
    uint64_t active_ns;           /* Its creation or its last event. */
    /* In how many different seconds its connection has served reads while it owed a message, and the last. */
    uint32_t silent_count;
    uint64_t tested_ns;
    int64_t idle_through;     /* No change that was known when it was last tested matches up to here. */
    uint64_t disconnected_ns; /* When its connection ended; 0 while that is open. */
    uint64_t refused_ns;      /* When a member last refused its proxy a watch of its range; else 0. */
    bool is_throttled;
    bool has_asked_progress;
    bool is_created;
    bool is_closed;
};

static uint64_t watch_key(uint32_t client, uint64_t id)
{
    return base_hash_u64(base_hash_u64(1, client), id);
}

static struct seen_watch *find(const struct check_clients *clients, uint32_t client, uint64_t id)
{
    uint32_t slot = check_table_find(&clients->watch_table, watch_key(client, id));
    return slot == CHECK_TABLE_NONE ? NULL : &clients->watches.at[slot];
}

static void close_watch(struct check_clients *clients, struct seen_watch *watch)
{
    clients->closed_watch_count += !watch->is_closed;
    watch->is_closed = true;
}

static void drop_oldest_closed(struct check_clients *clients)
{
    uint32_t kept = 0;
    check_table_reset(&clients->watch_table);
    for (uint32_t slot = 0; slot < clients->watches.count; slot++) {
        const struct seen_watch watch = clients->watches.at[slot];
        if (watch.is_closed && clients->closed_watch_count > CLOSED_KEPT) {
            clients->closed_watch_count--;
        } else {
            check_table_add(&clients->watch_table, watch_key(watch.client, watch.id), kept);
            clients->watches.at[kept++] = watch;
        }
    }
    clients->watches.count = kept;
}

/* A message that a watch has delivered or owes. */
struct change {
    enum { CHANGE_NONE, CHANGE_PUT, CHANGE_DELETE, CHANGE_CONFIRMATION } kind;
    struct base_bytes key;
    int64_t revision;
    int64_t earliest; /* If not 0, the revision is only known to lie in [earliest, revision]. */
};

static struct change change_of(struct base_bytes key, bool is_delete, int64_t revision)
{
    return (struct change){.kind = is_delete ? CHANGE_DELETE : CHANGE_PUT, .key = key, .revision = revision};
}

static const char *change_text(struct check_clients *clients, struct change change)
{
    if (change.kind == CHANGE_CONFIRMATION) {
        return "the confirmation of its creation";
    }
    const char *key = check_text_key(clients, change.key);
    if (change.earliest != 0) {
        return check_text(clients, "the %s of %s between revisions %" PRId64 " and %" PRId64,
                          change.kind == CHANGE_DELETE ? "delete" : "put", key, change.earliest,
                          change.revision);
    }
    return check_text(clients, "the %s of %s at revision %" PRId64,
                      change.kind == CHANGE_DELETE ? "delete" : "put", key, change.revision);
}

static struct seen_witness last_delivery(const struct seen_watch *watch)
{
    return (struct seen_witness){.source = SEEN_IN_WATCH,
                                 .member = watch->member,
                                 .client = watch->client,
                                 .returned_ns = watch->delivered_ns};
}

static void add_change(struct check_clients *clients, struct check_finding *finding,
                       const struct seen_watch *watch, struct change change)
{
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, change.key);
    check_finding_bytes(finding, "event", CHECK_OPERAND_TEXT,
                        base_bytes_of(change.kind == CHANGE_DELETE ? "delete" : "put"));
    check_finding_number(finding, "revision", CHECK_OPERAND_REVISION, change.revision);
    struct seen_key *key = check_seen_key(clients, change.key);
    struct seen_version version = check_version_at(clients, watch->cluster, key, change.revision).version;
    if (version.revision == change.revision) {
        check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, version.witness.member);
        check_add_origin(clients, finding, watch->cluster, key, &version);
    }
    if (change.earliest != 0) {
        version = check_version_at(clients, watch->cluster, key, change.earliest - 1).version;
        check_finding_number(finding, "earliest_revision", CHECK_OPERAND_REVISION, change.earliest);
        check_add_origin(clients, finding, watch->cluster, key, &version);
    }
}

static bool is_proxied_twin(const struct check_clients *clients, const struct seen_watch *watch,
                            const struct seen_watch *other)
{
    return base_bytes_equal(watch->key, other->key) && base_bytes_equal(watch->range_end, other->range_end) &&
           check_proxy_port(clients, watch->client, watch->member) != 0;
}

/* A proxy merges the watches of one range, so a refusal also concerns those that join it later. */
static uint64_t last_refusal(const struct check_clients *clients, const struct seen_watch *watch)
{
    uint64_t last_ns = 0;
    for (uint32_t slot = 0; slot < clients->watches.count; slot++) {
        const struct seen_watch *other = &clients->watches.at[slot];
        if (other->refused_ns > last_ns && is_proxied_twin(clients, watch, other)) {
            last_ns = other->refused_ns;
        }
    }
    return last_ns;
}

static const char stalled_rule[] = "watch stalled";

static void report(struct check_clients *clients, const struct seen_watch *watch, const char *rule,
                   struct change change, const char *detail)
{
    struct check_finding *finding = check_clients_finding(clients, CHECK_WATCH, watch->member, rule);
    const char *key = check_text_key(clients, watch->key);
    check_finding_describe(finding, "%s's watch of %s %s (from revision %" PRId64 ") %s",
                           check_text_client(clients, watch->client), key,
                           check_text_place(clients, watch->client, watch->member), watch->first, detail);
    check_add_client(clients, finding, watch->client, watch->member);
    check_finding_number(finding, "watch", CHECK_OPERAND_NUMBER, (int64_t)watch->id);
    check_finding_bytes(finding, "watch_key", CHECK_OPERAND_KEY, watch->key);
    check_finding_bytes(finding, "range_end", CHECK_OPERAND_TEXT, watch->range_end);
    check_finding_number(finding, "start_revision", CHECK_OPERAND_REVISION, watch->first);
    check_finding_number(finding, "requested_revision", CHECK_OPERAND_NUMBER, watch->requested);
    check_finding_number(finding, "covered_revision", CHECK_OPERAND_NUMBER, watch->covered);
    check_finding_number(finding, "last_revision", CHECK_OPERAND_REVISION, watch->last_event);
    check_finding_number(finding, "progress_requested", CHECK_OPERAND_FLAG, watch->has_asked_progress);
    check_finding_time(finding, "sent_at", watch->creation.sent_ns);
    if (clients->negative_watch_ns[watch->member] != 0) {
        check_finding_time(finding, "negative_watch_at", clients->negative_watch_ns[watch->member]);
    }
    uint64_t refused_ns = last_refusal(clients, watch);
    if (refused_ns != 0) {
        check_finding_time(finding, "proxy_refused_at", refused_ns);
    }
    struct seen_witness delivery = last_delivery(watch);
    if (rule == stalled_rule) {
        delivery.returned_ns = clients->now;
    }
    check_add_reply(clients, finding, delivery, check_finding_text(finding, "watch of %s %s", key, detail));
    check_add_reply(clients, finding, watch->creation, check_finding_text(finding, "watch %s ← ok", key));
    if (change.kind == CHANGE_PUT || change.kind == CHANGE_DELETE) {
        add_change(clients, finding, watch, change);
    }
    check_clients_arm(clients, CHECK_WATCH); /* The watch may never have delivered anything. */
    check_clients_submit(clients, finding, 0);
}

static bool matches(const struct seen_watch *watch, struct base_bytes key, bool is_delete)
{
    return !(watch->flags & (is_delete ? KV_WATCH_NO_DELETE : KV_WATCH_NO_PUT)) &&
           check_range_has(watch->key, watch->range_end, key);
}

static uint64_t event_key(const struct seen_key *key, int64_t revision, bool is_delete)
{
    return base_hash_i64(base_hash_u64(0, 2 * (uint64_t)key->number + is_delete), revision);
}

static uint64_t transient_key(const struct seen_watch *watch, const struct seen_key *key, int64_t revision,
                              bool is_delete)
{
    return base_hash_u64(event_key(key, revision, is_delete), watch_key(watch->client, watch->id));
}

static bool is_among(const struct check_table *events, const struct seen_key *key, int64_t revision,
                     bool is_delete)
{
    return events && check_table_find(events, event_key(key, revision, is_delete)) != CHECK_TABLE_NONE;
}

/* Whether the key's change at `revision` certainly has an event of this kind. A transaction that puts and
 * deletes the key has both, unless its delete found nothing. */
static bool has_event(struct check_clients *clients, const struct seen_cluster *cluster, struct seen_key *key,
                      int64_t revision, bool is_delete)
{
    struct seen_version version = check_version_at(clients, cluster, key, revision).version;
    if (version.is_absent == is_delete || !version.is_rewritten) {
        return version.is_absent == is_delete;
    }
    struct seen_state before = check_version_at(clients, cluster, key, revision - 1);
    return !is_delete || (!before.version.is_absent && check_state_is_certain(&before));
}

/* The first known change in (after, through] that matches the watch and is not among `delivered`. */
static struct change first_missing(struct check_clients *clients, const struct seen_watch *watch,
                                   int64_t after, int64_t through, const struct check_table *delivered)
{
    const struct seen_cluster *cluster = watch->cluster;
    if (cluster->parent && after < cluster->inherited) {
        struct seen_watch earlier = *watch;
        earlier.cluster = cluster->parent;
        struct change change =
            first_missing(clients, &earlier, after,
                          through < cluster->inherited ? through : cluster->inherited, delivered);
        if (change.kind != CHANGE_NONE) {
            return change;
        }
    }
    for (int64_t revision = after > cluster->base ? after : cluster->base;
         revision < through && revision < cluster->newest;) {
        const struct seen_revision *entry = check_revision_at(cluster, ++revision);
        for (uint32_t slot = 0; slot < entry->keys.count; slot++) {
            struct seen_key *key = entry->keys.at[slot];
            for (int is_delete = 0; is_delete <= 1; is_delete++) {
                if (matches(watch, key->name, is_delete) && !is_among(delivered, key, revision, is_delete) &&
                    has_event(clients, cluster, key, revision, is_delete)) {
                    return change_of(key->name, is_delete, revision);
                }
            }
        }
    }
    return (struct change){0};
}

static void report_missing(struct check_clients *clients, const struct seen_watch *watch,
                           struct change change)
{
    if (change.revision > watch->last_event) {
        report(clients, watch, "progress notification overtook an event", change,
               check_text(clients, "reported progress to revision %" PRId64 " before it delivered %s%s",
                          watch->covered, change_text(clients, change),
                          watch->has_asked_progress ? ", after a request for progress" : ""));
    } else {
        report(clients, watch, change.revision == watch->last_event ? "incomplete revision" : "missed event",
               change,
               check_text(clients, "delivered revision %" PRId64 " without %s", watch->last_event,
                          change_text(clients, change)));
    }
}

void check_watches_changed(struct check_clients *clients, const struct seen_cluster *cluster,
                           const struct seen_key *key, const struct seen_version *version)
{
    int64_t revision = version->revision;
    for (uint32_t slot = 0; revision <= cluster->watched && slot < clients->watches.count; slot++) {
        struct seen_watch *watch = &clients->watches.at[slot];
        watch->idle_through = watch->idle_through < revision ? watch->idle_through : revision - 1;
        if (watch->cluster == cluster && watch->first <= revision && revision <= watch->covered &&
            matches(watch, key->name, version->is_absent) &&
            check_table_find(&clients->transient_events,
                             transient_key(watch, key, revision, version->is_absent)) == CHECK_TABLE_NONE) {
            report_missing(clients, watch, change_of(key->name, version->is_absent, revision));
        }
    }
}

void check_watches_unseen(struct check_clients *clients, const struct seen_cluster *cluster,
                          const struct seen_key *key, bool is_delete, int64_t earliest, int64_t latest)
{
    struct change change = change_of(key->name, is_delete, latest);
    change.earliest = earliest < latest ? earliest : 0;
    for (uint32_t slot = 0; slot < clients->watches.count; slot++) {
        const struct seen_watch *watch = &clients->watches.at[slot];
        /* The events of a filtered watch do not all enter the history. */
        if (watch->cluster == cluster && watch->first <= earliest && latest <= watch->covered &&
            matches(watch, key->name, false) && matches(watch, key->name, true)) {
            report_missing(clients, watch, change);
        }
    }
}

void check_watches_sent(struct check_clients *clients, const struct seen_request *request)
{
    const struct wire_request *sent = &request->message->request;
    bool is_progress = sent->kind == WIRE_WATCH_PROGRESS;
    if (sent->kind != WIRE_WATCH_CREATE && sent->kind != WIRE_WATCH_CANCEL && !is_progress) {
        return;
    }
    struct seen_watch *watch = find(clients, request->client, sent->watch);
    if (is_progress) {
        if (watch) {
            watch->has_asked_progress = true;
        }
        return;
    }
    if (!watch) {
        if (clients->closed_watch_count >= 2 * CLOSED_KEPT) {
            drop_oldest_closed(clients);
        }
        check_table_add(&clients->watch_table, watch_key(request->client, sent->watch),
                        clients->watches.count);
        watch = CHECK_PUSH(clients->watches);
        *watch = (struct seen_watch){.id = sent->watch, .client = request->client, .flags = sent->op.flags};
        watch->key = check_seen_key(clients, sent->op.key)->name;
        watch->range_end = check_seen_key(clients, sent->op.range_end)->name;
    }
    if (sent->kind == WIRE_WATCH_CANCEL) {
        close_watch(clients, watch);
        return;
    }
    if (sent->revision == -1) { /* The catalogue of known bugs asks for it. */
        clients->negative_watch_ns[request->member] = clients->now;
    }
    /* A member that refuses the creation again and again delivers nothing either. */
    if (watch->is_created || watch->connection != request->connection) {
        watch->active_ns = clients->now;
        watch->silent_count = 0;
    }
    watch->member = request->member;
    watch->incarnation = request->incarnation;
    watch->connection = request->connection;
    watch->disconnected_ns = 0;
    watch->create_stamp = request->stamp;
    watch->create_key = request->key;
    watch->is_created = false;
    watch->idle_through = 0;
}

static bool is_checked(const struct check_clients *clients, const struct seen_watch *watch)
{
    return watch->is_created && watch->cluster &&
           watch->cluster->generation >= clients->check->generations->intact_from;
}

/* What the watch has yet to deliver: its confirmation, or a change in (after, through]. */
static struct change owed_message(struct check_clients *clients, const struct seen_watch *watch,
                                  int64_t after, int64_t through)
{
    const struct check_generations *generations = clients->check->generations;
    if (watch->is_closed || watch->is_throttled) {
        return (struct change){0};
    }
    /* Replies from a cluster that may have lost data are ignored. */
    if (!watch->is_created && generations->of[watch->member] >= generations->intact_from) {
        return (struct change){.kind = CHANGE_CONFIRMATION};
    }
    return is_checked(clients, watch) ? first_missing(clients, watch, after, through, NULL)
                                      : (struct change){0};
}

static bool was_present_at_start(struct check_clients *clients, const struct seen_watch *watch,
                                 struct seen_key *key)
{
    struct seen_state state = check_version_at(clients, watch->cluster, key, watch->first - 1);
    return !state.version.is_absent && check_state_is_certain(&state);
}

/* A key that was present and later absent has been deleted in between, even if no reply shows the revision, as
 * when several leases expire. Had the watch delivered that delete, the key's history would have it. */
static struct change undated_delete(struct check_clients *clients, const struct seen_watch *watch,
                                    int64_t through)
{
    const struct seen_cluster *cluster = watch->cluster;
    struct seen_range range = check_seen_range(clients, watch->key, watch->range_end);
    for (struct seen_key *key; (key = check_seen_next(&range));) {
        const struct seen_history *history =
            cluster->slot < key->histories.count ? &key->histories.at[cluster->slot] : NULL;
        for (uint32_t slot = 1; history && slot < history->versions.count; slot++) {
            const struct seen_version *before = &history->versions.at[slot - 1];
            const struct seen_version *after = &history->versions.at[slot];
            /* The events of a filtered watch do not all enter the history. */
            bool may_have_it = (watch->flags & KV_WATCH_NO_PUT) && watch->last_event > before->until;
            if (!before->is_absent && after->is_absent && !after->is_change && !may_have_it &&
                before->until >= cluster->base && watch->first <= after->revision &&
                after->revision <= through && matches(watch, key->name, true) &&
                (watch->first <= before->until + 1 || was_present_at_start(clients, watch, key))) {
                return (struct change){CHANGE_DELETE, key->name, after->revision, before->until + 1};
            }
        }
    }
    return (struct change){0};
}

/* The same for the changes from before the final reads. */
static struct change overdue_message(struct check_clients *clients, const struct seen_watch *watch)
{
    int64_t through = watch->cluster ? check_revision_before(watch->cluster, clients->final_stamp) : 0;
    struct change owed = owed_message(clients, watch, watch->covered, through);
    bool is_open = !watch->is_closed && !watch->is_throttled && is_checked(clients, watch);
    return owed.kind == CHANGE_NONE && is_open ? undated_delete(clients, watch, through) : owed;
}

/* From when the final checks expect events on this path. A proxy has several connections to the members, so its reply to
 * a read does not show that the one with the watch has resumed. */
static uint64_t path_ready_ns(const struct check_clients *clients, uint32_t client, uint32_t member)
{
    bool is_proxied = check_proxy_port(clients, client, member) != 0;
    if (is_proxied && clients->proxy_ready_ns > clients->final_ns) {
        return clients->proxy_ready_ns;
    }
    return clients->final_ns;
}

/* A reply on the watch's own connection proves that events could have arrived too. */
static void check_not_stalled(struct check_clients *clients, const struct seen_request *request)
{
    uint64_t active_ns = path_ready_ns(clients, request->client, request->member);
    const struct seen_watch *stalled = NULL;
    for (uint32_t slot = 0; slot < clients->watches.count; slot++) {
        const struct seen_watch *watch = &clients->watches.at[slot];
        if (watch->client == request->client && watch->connection == request->connection) {
            active_ns = watch->active_ns > active_ns ? watch->active_ns : active_ns;
            stalled = !stalled && overdue_message(clients, watch).kind != CHANGE_NONE ? watch : stalled;
        }
    }
    if (stalled && request->sent_ns > active_ns + CHECK_GRACE_NS) {
        struct change owed = overdue_message(clients, stalled);
        report(clients, stalled, stalled_rule, owed,
               check_text(clients,
                          "has not delivered %s, although its connection works and no fault occurred for %s",
                          change_text(clients, owed),
                          check_seconds(clients->check, request->sent_ns - active_ns)));
    }
}

/* Before healing, faults can delay a watch for any time. Only the seconds count in which its member served
 * its connection at a revision beyond the change. A proxy's replies may come from other members. */
static void count_silence(struct check_clients *clients, const struct seen_request *request, int64_t revision)
{
    for (uint32_t slot = 0; slot < clients->watches.count && !request->is_proxied; slot++) {
        struct seen_watch *watch = &clients->watches.at[slot];
        if (watch->client != request->client || watch->connection != request->connection ||
            watch->is_closed || watch->create_stamp > request->stamp ||
            request->sent_ns < watch->tested_ns + CHECK_SECOND_NS) {
            continue;
        }
        int64_t after = watch->idle_through > watch->covered ? watch->idle_through : watch->covered;
        struct change owed = owed_message(clients, watch, after, revision);
        watch->tested_ns = request->sent_ns;
        if (owed.kind == CHANGE_NONE && watch->cluster) {
            watch->idle_through = revision;
            watch->cluster->watched = revision > watch->cluster->watched ? revision : watch->cluster->watched;
        } else if (owed.kind != CHANGE_NONE && ++watch->silent_count > SILENT_SECONDS_MAX) {
            report(
                clients, watch, stalled_rule, owed,
                check_text(clients,
                           "has not delivered %s, although its connection has served requests for %d s since",
                           change_text(clients, owed), SILENT_SECONDS_MAX));
        }
    }
}

void check_watches_refused_by_learner(struct check_clients *clients, const struct seen_request *request)
{
    struct seen_watch *watch = find(clients, request->client, request->message->request.watch);
    if (watch && watch->create_stamp == request->stamp && watch->disconnected_ns == 0) {
        watch->disconnected_ns = clients->now;
    }
}

void check_watches_replied(struct check_clients *clients, struct seen_cluster *cluster,
                           const struct seen_request *request, const struct wire_response *response)
{
    const struct wire_request *sent = &request->message->request;
    if (response->status != BASE_OK || response->revision <= 0) {
        return;
    }
    if (sent->kind == WIRE_KV && request->stamp > clients->final_stamp) {
        check_not_stalled(clients, request);
    } else if (sent->kind == WIRE_KV) {
        count_silence(clients, request, response->revision);
    }
    struct seen_watch *watch =
        sent->kind == WIRE_WATCH_CREATE ? find(clients, request->client, sent->watch) : NULL;
    if (!watch || watch->create_stamp != request->stamp) {
        return;
    }
    /* A client that asks for "now" again never received the first confirmation. */
    if (watch->cluster != cluster || (sent->revision == 0 && watch->covered < watch->first)) {
        watch->cluster = cluster;
        watch->covered = sent->revision > 0 ? sent->revision - 1 : response->revision;
        watch->first = watch->covered + 1;
        watch->last_event = 0;
    }
    watch->requested = sent->revision;
    watch->creation = check_witness_of(request, SEEN_IN_ACK);
    watch->is_created = true;
    watch->silent_count = 0;
    watch->active_ns = clients->now;
}

/* `previous` is the revision of the event before it in the same batch. */
static bool is_in_sequence(struct check_clients *clients, const struct seen_watch *watch,
                           const struct kv_event *event, int64_t previous, bool is_repeated)
{
    int64_t revision = event->record.mod_revision;
    bool is_wanted = matches(watch, event->record.key, event->is_delete) && revision >= watch->first;
    if (is_wanted && !is_repeated && revision > watch->covered && revision >= previous) {
        return true;
    }
    const struct change change = change_of(event->record.key, event->is_delete, revision);
    const char *text = change_text(clients, change);
    if (!is_wanted && watch->requested == 0 && matches(watch, event->record.key, event->is_delete)) {
        report(
            clients, watch, "unrequested event", change,
            check_text(clients,
                       "delivered %s, but it asked for \"now\" at %s and was confirmed at revision %" PRId64,
                       text, check_seconds(clients->check, watch->creation.sent_ns), watch->first - 1));
    } else if (!is_wanted) {
        report(clients, watch, "unrequested event", change,
               check_text(clients, "delivered %s, which its range, filters or start exclude", text));
    } else if (revision > watch->last_event && revision <= watch->covered) {
        report_missing(clients, watch, change);
    } else {
        const char *resumed =
            watch->requested > revision
                ? check_text(clients, ", although it was resumed at revision %" PRId64, watch->requested)
                : "";
        report(clients, watch, "event repeated or out of order", change,
               check_text(clients, "delivered %s after revision %" PRId64 "%s", text,
                          previous > 0 ? previous : watch->last_event, resumed));
    }
    return false;
}

/* Whether the event need not be the last that its revision has for the key. */
static bool may_be_undone(const struct seen_watch *watch, const struct wire_watch *batch, uint32_t slot)
{
    const struct kv_record *record = &batch->events[slot].record;
    while (++slot < batch->event_count && batch->events[slot].record.mod_revision == record->mod_revision) {
        if (base_bytes_equal(batch->events[slot].record.key, record->key)) {
            return true;
        }
    }
    return watch->flags & (KV_WATCH_NO_PUT | KV_WATCH_NO_DELETE);
}

static void learn_event(struct check_clients *clients, const struct seen_watch *watch, struct seen_key *key,
                        const struct kv_event *event, bool is_rewritten, bool is_transient)
{
    const struct seen_witness witness = last_delivery(watch);
    int64_t revision = event->record.mod_revision;
    check_revision_seen(clients, watch->cluster, revision, witness);
    (void)check_value_keep(clients, event->record.value);
    bool is_expected = watch->flags & KV_WATCH_PREV_KV && (event->is_delete || event->record.version > 1);
    if (is_expected && !event->has_previous && !(is_rewritten && event->is_delete) &&
        check_revision_is_kept(clients, watch->cluster, revision - 1)) {
        const struct change change = change_of(event->record.key, event->is_delete, revision);
        report(clients, watch, "previous value missing", change,
               check_text(clients, "delivered %s without the previous value, which was not compacted",
                          change_text(clients, change)));
    }
    if (event->has_previous) {
        check_version_learn(clients, watch->cluster, key,
                            check_version_of(&event->previous, revision - 1, witness));
    }
    uint64_t transient = transient_key(watch, key, revision, event->is_delete);
    if (is_transient && check_table_find(&clients->transient_events, transient) == CHECK_TABLE_NONE) {
        check_table_add(&clients->transient_events, transient, 0);
    } else if (!is_transient) {
        check_version_learn(clients, watch->cluster, key,
                            event->is_delete ? check_version_absent(revision, true, witness)
                                             : check_version_of(&event->record, revision, witness));
    }
}

/* How the event contradicts itself, its batch or its watch; NULL if it does not. */
static const char *find_fault(const struct check_clients *clients, const struct seen_watch *watch,
                              const struct wire_watch *batch, const struct kv_event *event)
{
    const struct kv_record *record = &event->record;
    if (event->is_delete && (record->value.size > 0 || record->version != 0 || record->create_revision != 0 ||
                             record->lease != 0)) {
        return "with more than a key and a revision";
    }
    if (!check_record_is_consistent(record) ||
        (event->has_previous && !check_record_is_consistent(&event->previous))) {
        return "without a version or create revision";
    }
    if (event->has_previous && !base_bytes_equal(event->previous.key, record->key)) {
        return "with the previous value of another key";
    }
    if (check_proxy_port(clients, watch->client, watch->member) != 0) { /* It merges watches. */
        return NULL;
    }
    if (event->has_previous && !(watch->flags & KV_WATCH_PREV_KV)) {
        return "with a previous value that it had not asked for";
    }
    if (batch->revision != 0 && batch->revision < record->mod_revision) {
        return "under the header of an older revision";
    }
    return NULL;
}

static void check_fields(struct check_clients *clients, const struct seen_watch *watch,
                         const struct wire_watch *batch, const struct kv_event *event)
{
    const char *fault = find_fault(clients, watch, batch, event);
    if (fault) {
        const struct change change =
            change_of(event->record.key, event->is_delete, event->record.mod_revision);
        report(clients, watch, "malformed event", change,
               check_text(clients, "delivered %s %s", change_text(clients, change), fault));
    }
}

static void check_cancellation(struct check_clients *clients, const struct seen_watch *watch,
                               int64_t compacted)
{
    const char *fault = NULL;
    if (compacted <= watch->requested) {
        fault = "keeps that revision";
    } else if (check_revision_is_kept(clients, watch->cluster, compacted - 1)) {
        fault = "neither a request nor the retention explains";
    }
    if (fault) {
        report(clients, watch, "watch canceled early", (struct change){0},
               check_text(clients,
                          "from revision %" PRId64 " was canceled by a compaction at %" PRId64 ", which %s",
                          watch->requested, compacted, fault));
        return;
    }

    /* A proxy's watch serves several clients, and may lag behind what it has told one of them. */
    if (compacted <= watch->covered && check_proxy_port(clients, watch->client, watch->member) == 0) {
        report(clients, watch, "current watch canceled", (struct change){0},
               check_text(clients,
                          "had all events up to revision %" PRId64
                          ", but was canceled by a compaction at %" PRId64,
                          watch->covered, compacted));
    }
}

void check_watches_canceled(struct check_clients *clients, uint64_t request_key)
{
    for (uint32_t slot = 0; slot < clients->watches.count; slot++) {
        const struct seen_watch *watch = &clients->watches.at[slot];
        /* A proxy cancels its clients' watches when it loses its own. */
        if (watch->create_key == request_key && !watch->is_closed && is_checked(clients, watch) &&
            check_proxy_port(clients, watch->client, watch->member) == 0) {
            report(clients, watch, "watch canceled early", (struct change){0},
                   "was canceled without a request or a compaction");
        }
    }
}

static void advance(struct check_clients *clients, struct seen_watch *watch, int64_t through,
                    const struct check_table *delivered)
{
    struct change change = first_missing(clients, watch, watch->covered, through, delivered);
    watch->covered = through > watch->covered ? through : watch->covered;
    watch->cluster->watched = through > watch->cluster->watched ? through : watch->cluster->watched;
    if (change.kind != CHANGE_NONE) {
        report_missing(clients, watch, change);
    }
}

/* Events that arrive late show a backlog, which may be what delays the other watches of the connection. */
static void end_silence(struct check_clients *clients, struct seen_watch *watch)
{
    const struct seen_revision *entry = check_revision_at(watch->cluster, watch->last_event);
    bool is_late = !entry || entry->time_ns + CHECK_SECOND_NS < clients->now;
    watch->silent_count = 0;
    for (uint32_t slot = 0; is_late && slot < clients->watches.count; slot++) {
        struct seen_watch *other = &clients->watches.at[slot];
        if (other->client == watch->client && other->connection == watch->connection) {
            other->silent_count = 0;
        }
    }
}

void check_watch_progress_requested(struct check *check, uint32_t client, uint64_t id)
{
    struct seen_watch *watch = check->clients ? find(check->clients, client, id) : NULL;
    if (watch) {
        watch->has_asked_progress = true;
    }
}

void check_watch_closed(struct check *check, uint32_t client, uint64_t id)
{
    struct seen_watch *watch = check->clients ? find(check->clients, client, id) : NULL;
    if (watch) {
        close_watch(check->clients, watch);
    }
}

void check_watch_refused(struct check *check, uint64_t now, uint32_t client, uint64_t id)
{
    const struct seen_watch *refused = check->clients ? find(check->clients, client, id) : NULL;
    for (uint32_t slot = 0; refused && slot < check->clients->watches.count; slot++) {
        struct seen_watch *watch = &check->clients->watches.at[slot];
        if (!watch->is_closed && is_proxied_twin(check->clients, watch, refused)) {
            watch->refused_ns = now;
        }
    }
}

bool check_is_proxy_of_watch(const struct check *check, const char *program)
{
    for (uint32_t slot = 0; check->clients && slot < check->clients->watches.count; slot++) {
        const struct seen_watch *watch = &check->clients->watches.at[slot];
        if (!watch->is_closed &&
            check_passes_through(check->clients, watch->client, watch->member, program)) {
            return true;
        }
    }
    return false;
}

void check_proxy_ended(struct check *check, uint64_t now, const char *program)
{
    for (uint32_t slot = 0; check->clients && slot < check->clients->proxies.count; slot++) {
        struct seen_proxy *proxy = &check->clients->proxies.at[slot];
        proxy->has_ended |= strcmp(proxy->program, program) == 0;
    }
    for (uint32_t slot = 0; check->clients && slot < check->clients->watches.count; slot++) {
        struct seen_watch *watch = &check->clients->watches.at[slot];
        if (watch->disconnected_ns == 0 &&
            check_passes_through(check->clients, watch->client, watch->member, program)) {
            watch->disconnected_ns = now;
        }
    }
}

void check_client_disconnected(struct check *check, uint64_t now, uint32_t client, uint64_t connection)
{
    for (uint32_t slot = 0; check->clients && slot < check->clients->watches.count; slot++) {
        struct seen_watch *watch = &check->clients->watches.at[slot];
        if (watch->client == client && watch->connection == connection && watch->disconnected_ns == 0) {
            watch->disconnected_ns = now;
        }
    }
}

void check_watch_throttled(struct check *check, uint32_t client, uint64_t id)
{
    struct seen_watch *watch = check->clients ? find(check->clients, client, id) : NULL;
    if (watch) {
        watch->is_throttled = true;
    }
}

void check_watches_batch(struct check *check, uint64_t now, uint32_t client, uint64_t id,
                         const struct wire_watch *batch)
{
    struct check_clients *clients = check_clients_enter(check, now);
    struct seen_watch *watch = clients ? find(clients, client, id) : NULL;
    if (watch) {
        watch->delivered_ns = now;
    }
    if (watch && batch->compact_revision != 0) {
        if (is_checked(clients, watch) && batch->compact_revision > 0) {
            check_cancellation(clients, watch, batch->compact_revision);
        }
        close_watch(clients, watch);
        return;
    }
    if (!watch) {
        return;
    }
    if (batch->event_count > 0) {
        check_ledger_record(check, CHECK_ACCOUNT_TRAFFIC);
    }
    if (!is_checked(clients, watch)) {
        check_ledger_settle(check, CHECK_ACCOUNT_TRAFFIC,
                            watch->is_created && watch->cluster ? CHECK_EXEMPT_DATA_LOSS
                                                                : CHECK_EXEMPT_UNKNOWN_STATE,
                            batch->event_count > 0);
        return;
    }
    check_clients_arm(clients, CHECK_WATCH);
    struct check_table delivered = {0};
    int64_t last = 0;
    for (uint32_t slot = 0; slot < batch->event_count; slot++) {
        const struct kv_event *event = &batch->events[slot];
        struct seen_key *key = check_seen_key(clients, event->record.key);
        int64_t revision = event->record.mod_revision;
        bool is_rewritten = check_version_may_be_rewritten(clients, watch->cluster, key, revision);
        bool has_twin = is_among(&delivered, key, revision, event->is_delete);
        /* A transaction can delete a key before and after its one put. */
        bool is_repeated = is_rewritten ? has_twin && !event->is_delete
                                        : has_twin || is_among(&delivered, key, revision, !event->is_delete);
        if (is_in_sequence(clients, watch, event, last, is_repeated)) {
            if (!has_twin) {
                check_table_add(&delivered, event_key(key, revision, event->is_delete), slot);
            }
            learn_event(clients, watch, key, event, is_rewritten,
                        is_rewritten && may_be_undone(watch, batch, slot));
            check_fields(clients, watch, batch, event);
            last = revision;
        }
    }
    if (last > 0) {
        watch->last_event = last;
        watch->active_ns = now;
        end_silence(clients, watch);
    }
    advance(clients, watch, batch->event_count > 0 ? last : batch->revision, &delivered);
    check_table_release(&delivered);
    if (batch->event_count > 0) {
        check_ledger_settle_by(check, CHECK_ACCOUNT_TRAFFIC, CHECK_WATCH);
    }
}

/* The watch still lags, and no reply has shown that its connection works. It is excused only if that connection, or
 * the run, ended before the message was overdue, or if its proxy has reached none of the `members` that still serve. */
static void give_up(struct check_clients *clients, const struct seen_watch *watch, uint64_t members)
{
    uint64_t behind_proxy = check_proxy_members(clients, watch->client, watch->member);
    if (behind_proxy != 0 && (behind_proxy & members) == 0) {
        check_clients_limit(
            clients, CHECK_BIT(WATCH),
            "a watch's proxy used only members that are gone, so its last events are unchecked");
        return;
    }

    /* After GOAWAY, a client sends nothing more on the watch's connection. So no reset tells it of a power loss. */
    const struct check_member *member = check_member(clients->check, watch->member);
    uint64_t disconnected_ns = watch->disconnected_ns;
    bool is_direct = check_proxy_port(clients, watch->client, watch->member) == 0;
    if (disconnected_ns == 0 && is_direct && member->incarnation != watch->incarnation) {
        disconnected_ns = member->started_ns;
    }

    struct change owed = overdue_message(clients, watch);
    uint64_t since_ns = watch->active_ns;
    uint64_t until_ns = disconnected_ns != 0 ? disconnected_ns : clients->now;
    const struct seen_revision *entry =
        watch->cluster ? check_revision_at(watch->cluster, owed.revision) : NULL;
    if (entry && entry->time_ns > since_ns) {
        since_ns = entry->time_ns;
    }
    if (until_ns <= since_ns + CHECK_GRACE_NS) {
        check_clients_limit(
            clients, CHECK_BIT(WATCH),
            disconnected_ns != 0
                ? "a watch lost its connection and never got another, so its last events are unchecked"
                : "the final reads ran out of time while a watch lagged");
        return;
    }
    check_fact_missing(
        clients->check, CHECK_FACT_OPERATIONS,
        "%s's watch of %s %s owed a message for %s on an open connection, which then answered no "
        "read; the watch may have stalled",
        check_text_client(clients, watch->client), check_text_key(clients, watch->key),
        check_text_place(clients, watch->client, watch->member),
        check_seconds(clients->check, until_ns - since_ns));
}

bool check_watches_probe(struct check_clients *clients, const struct check_final_reader *reader,
                         bool may_send)
{
    const struct wire_request probe = {.kind = WIRE_KV,
                                       .op = {.kind = KV_RANGE, .key = base_bytes_of("faultline/probe")}};
    struct check_table probed = {0};
    clients->proxy_ready_ns = reader->proxy_ready_ns;

    /* Sending may add watches, so each is copied first. */
    for (uint32_t slot = 0; slot < clients->watches.count; slot++) {
        const struct seen_watch watch = clients->watches.at[slot];
        uint64_t path = watch_key(watch.client, watch.member);
        if (watch.is_closed || check_client_is_observed(watch.client) ||
            !(reader->members >> (watch.member - 1) & 1) ||
            check_table_find(&probed, path) != CHECK_TABLE_NONE) {
            continue;
        }
        if (reader->has_watch && !reader->has_watch(reader->context, watch.client, watch.id)) {
            close_watch(clients, &clients->watches.at[slot]);
        } else if (overdue_message(clients, &watch).kind == CHANGE_NONE) {
            continue;
        } else if (clients->now >= path_ready_ns(clients, watch.client, watch.member) + 2 * CHECK_GRACE_NS ||
                   clients->now > clients->final_ns + reader->limit_ns) {
            give_up(clients, &watch, reader->members);
        } else {
            check_table_add(&probed, path, slot);
            if (may_send) {
                reader->send(reader->context, watch.client, watch.member, &probe);
            }
        }
    }
    bool is_lagging = probed.count > 0;
    check_table_release(&probed);
    return is_lagging;
}
