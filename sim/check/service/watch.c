/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/service/watch.h"

#include "core/base/hash.h"
#include "core/kv/watch.h"
#include "sim/check/state.h"

#include <inttypes.h>
#include <stdlib.h>

/* Many watches that lag catch up in turn. */
#define TELL_NS UINT64_C(3000000000)

enum { SCANNED_FIRST = 16 };

void check_watch_reset(struct check_watch *watch)
{
    for (uint32_t slot = 0; slot < watch->count; slot++) {
        free(watch->watchers[slot].range);
    }
    watch->count = 0;
    watch->held_count = 0;
    check_table_reset(&watch->table);
}

void check_watch_release(struct check_watch *watch)
{
    check_watch_reset(watch);
    check_table_release(&watch->table);
    free(watch->watchers);
    free(watch->held);
    *watch = (struct check_watch){0};
}

static uint64_t key_of_watch(uint32_t client, uint64_t number)
{
    return base_hash_u64(base_hash_u64(0, client), number);
}

static struct check_watcher *watcher_of(struct check_watch *watch, uint32_t client, uint64_t number)
{
    uint64_t key = key_of_watch(client, number);
    uint32_t slot = check_table_find(&watch->table, key);
    if (slot != CHECK_TABLE_NONE) {
        return &watch->watchers[slot];
    }
    watch->watchers =
        check_reserve(watch->watchers, &watch->capacity, watch->count + 1, sizeof watch->watchers[0]);
    check_table_add(&watch->table, key, watch->count);
    struct check_watcher *watcher = &watch->watchers[watch->count++];
    *watcher = (struct check_watcher){.client = client, .watch = number, .cluster = UINT32_MAX};
    return watcher;
}

static void hold(struct check_watch *watch, struct check_watcher *watcher)
{
    if (watcher->is_held) {
        return;
    }
    watch->held =
        check_reserve(watch->held, &watch->held_capacity, watch->held_count + 1, sizeof watch->held[0]);
    watch->held[watch->held_count++] = (uint32_t)(watcher - watch->watchers);
    watcher->is_held = true;
}

/* Drop from the list what nobody has any more. */
static void tidy(struct check_watch *watch)
{
    uint32_t kept = 0;
    for (uint32_t place = 0; place < watch->held_count; place++) {
        struct check_watcher *watcher = &watch->watchers[watch->held[place]];
        watcher->is_held = watcher->member != 0 && !watcher->is_over;
        watch->held[kept] = watch->held[place];
        kept += watcher->is_held;
    }
    watch->held_count = kept;
}

static struct base_bytes key_of(const struct check_watcher *watcher)
{
    return (struct base_bytes){.data = watcher->range, .size = watcher->key_size};
}

static struct base_bytes end_of(const struct check_watcher *watcher)
{
    return (struct base_bytes){.data = watcher->range + watcher->key_size, .size = watcher->end_size};
}

static void set_range(struct check_watcher *watcher, const struct kv_op *op)
{
    static const uint8_t zero[1] = {0};
    /* Without a key: from the smallest there can be. */
    struct base_bytes key = op->key.size > 0 ? op->key : (struct base_bytes){zero, 1};
    watcher->key_size = (uint32_t)key.size;
    watcher->end_size = (uint32_t)op->range_end.size;
    watcher->range = check_resize(NULL, 1, key.size + op->range_end.size);
    memcpy(watcher->range, key.data, key.size);
    if (op->range_end.size > 0) {
        memcpy(watcher->range + key.size, op->range_end.data, op->range_end.size);
    }
    watcher->flags = op->flags;
    watcher->is_range_known = true;
}

void check_watch_create(struct check *check, uint64_t now, uint32_t client,
                        const struct wire_request *request)
{
    struct check_watcher *watcher = watcher_of(&check->watch, client, request->watch);
    if (!watcher->is_range_known) {
        set_range(watcher, &request->op);
    }
    /* A client that tries again elsewhere has given up its earlier attempts, which may
     * arrive and be answered all the same. */
    if (request->id < watcher->attempt) {
        return;
    }
    watcher->attempt = request->id;
    bool goes_on = watcher->next > 0 && request->revision > watcher->next;
    if (!watcher->is_begun && !goes_on) {
        watcher->next = request->revision > 0 ? request->revision : 0;
    } else if (goes_on && !watcher->is_over) {
        check_found(check, NULL, CHECK_WATCH, now, client,
                    "wrong resumption: client %" PRIu32 "'s watch %" PRIu64 " resumed from revision %" PRId64
                    ", but was delivered up to %" PRId64,
                    check_client_number(client), request->watch, request->revision, watcher->next - 1);
    }
}

void check_watch_created(struct check *check, uint64_t now, uint32_t member, uint32_t client,
                         const struct wire_request *request, const struct wire_response *response)
{
    struct check_watcher *watcher = watcher_of(&check->watch, client, request->watch);
    if (response->id != watcher->attempt) {
        return;
    }
    watcher->cluster = check_member(check, member)->cluster->slot;
    watcher->member = member;
    watcher->created_ns = now;
    watcher->unwanted_ns = 0;
    hold(&check->watch, watcher);
    watcher->owed = 0;
    watcher->looked = 0; /* It may be another cluster. */
    if (watcher->next == 0 && !watcher->is_begun && response->revision > 0) {
        watcher->next = response->revision + 1; /* What comes next. */
    }
}

void check_watching(struct check *check, uint32_t client, uint64_t watch)
{
    watcher_of(&check->watch, client, watch)->is_begun = true;
}

/* Does the watch want this change? */
static bool is_wanted(const struct check_watcher *watcher, const struct check_change *change)
{
    if (change->is_delete ? watcher->flags & KV_WATCH_NO_DELETE : watcher->flags & KV_WATCH_NO_PUT) {
        return false;
    }
    return check_range_has(key_of(watcher), end_of(watcher), change->key->name);
}

static bool is_event(const struct check_change *change, const struct kv_event *event)
{
    const struct kv_record *record = &event->record;
    if (change->revision != record->mod_revision || change->is_delete != event->is_delete ||
        !base_bytes_equal(change->key->name, record->key)) {
        return false;
    }
    return event->is_delete ||
           (change->value == check_value_digest(record->value) && change->version == record->version &&
            change->create_revision == record->create_revision && change->lease == record->lease);
}

static bool is_previous(const struct check_store *store, const struct check_change *change,
                        const struct kv_record *previous)
{
    const struct check_change *before =
        check_store_version(store, change->key, change->revision, (int64_t)change->sub);
    if (!before) {
        return store->is_partial;
    }
    return before->revision == previous->mod_revision && before->version == previous->version &&
           before->value == check_value_digest(previous->value) && before->lease == previous->lease;
}

/* What was compacted may be gone with its previous versions. */
static bool lacks_previous(const struct check_store *store, const struct check_watcher *watcher,
                           const struct check_change *change)
{
    if ((watcher->flags & KV_WATCH_PREV_KV) == 0 || change->revision <= store->compacted ||
        change->revision <= store->known_from) {
        return false;
    }
    const struct check_change *before =
        check_store_version(store, change->key, change->revision, (int64_t)change->sub);
    return before && !before->is_delete;
}

struct batch_run {
    struct check *check;
    uint64_t now;
    struct check_cluster *cluster;
    struct check_watcher *watcher;
    uint64_t at; /* The next change to be delivered. */
};

static void found(const struct batch_run *run, const char *what, int64_t revision, const char *versus,
                  int64_t other)
{
    check_found(run->check, run->cluster, CHECK_WATCH, run->now, run->watcher->client,
                "client %" PRIu32 "'s watch %" PRIu64 " of \"%.*s\" %s revision %" PRId64 " (%s %" PRId64 ")",
                check_client_number(run->watcher->client), run->watcher->watch, (int)run->watcher->key_size,
                run->watcher->range ? (const char *)run->watcher->range : "", what, revision, versus, other);
}

/* Finds the first change of the watched keys from `run->at` on, through those keys' own histories. Gives
 * up and returns `run->at` after `budget` steps. */
static uint64_t first_in_range(const struct batch_run *run, uint64_t budget)
{
    const struct check_store *store = &run->cluster->store;
    struct base_map_cursor cursor = base_map_seek(&store->map, key_of(run->watcher));
    uint64_t first = store->next;
    for (uint64_t steps = 0; steps < budget; steps++) {
        const struct check_key *key = base_map_next(&cursor);
        if (!key || !check_range_has(key_of(run->watcher), end_of(run->watcher), key->name)) {
            return first;
        }
        for (uint64_t at = key->newest; at >= run->at && steps < budget; steps++) {
            first = at < first ? at : first;
            at = check_store_get(store, at)->before;
        }
    }
    return run->at;
}

/* Step over what the watch does not want; NULL at the end of what is known. */
static const struct check_change *next_wanted(struct batch_run *run, int64_t revision)
{
    const struct check_store *store = &run->cluster->store;
    for (uint64_t steps = 1; run->at < store->next; steps++) {
        const struct check_change *change = check_store_get(store, run->at);
        if (change->revision > revision) {
            return NULL;
        }
        if (is_wanted(run->watcher, change)) {
            return change;
        }
        run->at++;
        /* Doubling the budget keeps the cost within a constant factor of the cheaper search. */
        if (steps >= SCANNED_FIRST && (steps & (steps - 1)) == 0) {
            run->at = first_in_range(run, steps);
        }
    }
    return NULL;
}

/* One event; `is_first` of its batch. false: it is wrong, the rest is not judged. */
static bool take_event(struct batch_run *run, const struct kv_event *event, bool is_first)
{
    struct check_watcher *watcher = run->watcher;
    int64_t revision = event->record.mod_revision;
    bool may_equal = !is_first || watcher->is_torn;
    if (revision < watcher->last || (revision == watcher->last && !may_equal)) {
        found(run, "repeated or reordered an event at", revision, "it had already delivered", watcher->last);
        return false;
    }
    if (revision < watcher->next && !(revision == watcher->last && may_equal)) {
        found(run, "delivered an event before its start, at", revision, "expected at least", watcher->next);
        return false;
    }
    const struct check_change *change = next_wanted(run, revision);
    if (!change) {
        found(run, "delivered an event that no member applied, at", revision, "the newest is",
              run->cluster->store.revision);
        return false;
    }
    if (change->revision < revision) {
        found(run, "missed an event at", change->revision, "it continued with", revision);
        return false;
    }
    if (!is_event(change, event)) {
        found(run, "delivered a wrong event, or missed one, at", revision, "expected change",
              (int64_t)change->sub);
        return false;
    }
    if (event->has_previous && revision > run->cluster->store.known_from &&
        !is_previous(&run->cluster->store, change, &event->previous)) {
        found(run, "delivered a wrong previous value at", revision, "its mod_revision is",
              event->previous.mod_revision);
        return false;
    }
    if (!event->has_previous && lacks_previous(&run->cluster->store, watcher, change)) {
        found(run, "omitted the previous value at", revision, "change", (int64_t)change->sub);
        return false;
    }
    watcher->last = revision;
    run->at++;
    return true;
}

/* Are the changes from `revision` on among those that are kept? */
static bool is_kept(const struct check_store *store, int64_t revision)
{
    return revision > store->known_from || store->known_from <= 1;
}

static void take_events(struct batch_run *run, const struct wire_watch *batch)
{
    struct check_watcher *watcher = run->watcher;
    const struct check_store *store = &run->cluster->store;
    int64_t begin = watcher->next > 0 ? watcher->next : batch->events[0].record.mod_revision;
    run->at = check_store_sequence(store, watcher->is_torn ? watcher->last : begin);
    if (watcher->is_torn) {
        run->at += watcher->last_sub + 1;
    }
    check_arm(run->check, CHECK_WATCH);
    if (!is_kept(store, begin)) {
        watcher->next = batch->events[batch->event_count - 1].record.mod_revision + 1;
        watcher->last = watcher->next - 1;
        watcher->is_torn = false;
        return; /* From before what is known: too far behind, or of a backup or a snapshot. */
    }
    for (uint32_t slot = 0; slot < batch->event_count; slot++) {
        if (!take_event(run, &batch->events[slot], slot == 0)) {
            watcher->is_over = true; /* One finding is enough. */
            return;
        }
    }
    const struct check_change *delivered = check_store_get(store, run->at - 1);
    const struct check_change *more = next_wanted(run, watcher->last);
    watcher->last_sub = delivered->sub;
    watcher->is_torn = batch->fragment;
    watcher->next = watcher->last + 1;
    if (more && !batch->fragment) {
        found(run, "delivered only part of", watcher->last, "it omitted change", (int64_t)more->sub);
    }
}

/* A notice that everything up to a revision was delivered. */
static void take_progress(struct batch_run *run, const struct wire_watch *batch)
{
    struct check_watcher *watcher = run->watcher;
    const struct check_store *store = &run->cluster->store;
    if (batch->revision > store->revision) {
        found(run, "reported progress to the future", batch->revision, "the newest is", store->revision);
        return;
    }
    if (watcher->next > 0 && is_kept(store, watcher->next)) {
        check_arm(run->check, CHECK_WATCH);
        run->at = check_store_sequence(store, watcher->next);
        const struct check_change *missed = next_wanted(run, batch->revision);
        if (missed) {
            found(run, "reported progress to", batch->revision, "overtaking an event at revision",
                  missed->revision);
            watcher->is_over = true;
            return;
        }
    }
    if (batch->revision >= watcher->next) {
        watcher->next = batch->revision + 1;
    }
}

static void take_end(struct batch_run *run, const struct wire_watch *batch)
{
    const struct check_watcher *watcher = run->watcher;
    if (batch->compact_revision > run->cluster->store.compacted) {
        found(run, "was cancelled for a nonexistent compaction at", batch->compact_revision,
              "the compacted revision is", run->cluster->store.compacted);
    } else if (watcher->next >= batch->compact_revision) {
        found(run, "was needlessly cancelled for a compaction at", batch->compact_revision,
              "its next revision is", watcher->next);
    }
    run->watcher->is_over = true;
}

/* The cluster a watch is at: as its creation said, else the last one that served. */
static struct check_cluster *cluster_of(const struct check *check, const struct check_watcher *watcher)
{
    if (watcher->cluster != UINT32_MAX) {
        return check->clusters[watcher->cluster];
    }
    struct check_cluster *best = NULL;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        struct check_cluster *cluster = check->clusters[slot];
        if (!best || cluster->history.serial_ns > best->history.serial_ns) {
            best = cluster;
        }
    }
    return best;
}

void check_watch_batch(struct check *check, uint64_t now, uint32_t client, uint64_t watch,
                       const struct wire_watch *batch)
{
    struct check_watcher *watcher = watcher_of(&check->watch, client, watch);
    struct batch_run run = {
        .check = check, .now = now, .cluster = cluster_of(check, watcher), .watcher = watcher, .at = 0};
    if (!run.cluster || watcher->is_over || !watcher->is_range_known) {
        return;
    }
    if (batch->compact_revision < 0) {
        watcher->is_over = true; /* Refused, or cancelled: nothing was promised. */
    } else if (batch->compact_revision > 0) {
        take_end(&run, batch);
    } else if (batch->event_count > 0) {
        take_events(&run, batch);
    } else {
        take_progress(&run, batch);
    }
    watcher->is_begun = true;
}

void check_watch_lost(struct check *check, uint32_t member, uint32_t client)
{
    struct check_watch *watch = &check->watch;
    for (uint32_t place = 0; place < watch->held_count; place++) {
        struct check_watcher *watcher = &watch->watchers[watch->held[place]];
        if (watcher->member == member && (client == 0 || watcher->client == client)) {
            watcher->member = 0;
        }
    }
    tidy(watch);
}

void check_watch_cancelled(struct check *check, uint32_t member, uint32_t client, uint64_t watch)
{
    struct check_watcher *watcher = watcher_of(&check->watch, client, watch);
    watcher->member = watcher->member == member ? 0 : watcher->member;
}

uint32_t check_watches_held(struct check *check)
{
    tidy(&check->watch);
    return check->watch.held_count;
}

struct check_held_watch check_watch_at(const struct check *check, uint32_t place)
{
    const struct check_watcher *watcher = &check->watch.watchers[check->watch.held[place]];
    return (struct check_held_watch){.member = watcher->member,
                                     .client = watcher->client,
                                     .watch = watcher->watch,
                                     .unwanted_ns = watcher->unwanted_ns};
}

void check_watch_unwanted(struct check *check, uint64_t now, uint32_t place, bool is_unwanted)
{
    struct check_watcher *watcher = &check->watch.watchers[check->watch.held[place]];
    if (!is_unwanted || watcher->unwanted_ns == 0) {
        watcher->unwanted_ns = is_unwanted ? now : 0;
    } else if (now - watcher->unwanted_ns > TELL_NS + 2 * check->calm.rest.patience_ns) {
        check_found(check, check_member(check, watcher->member)->cluster, CHECK_WATCH, now, watcher->member,
                    "watch leaked: m%" PRIu32 " still has watch %" PRIu64 " of client %" PRIu32
                    ", which cancelled it %s ago in a fault-free period",
                    watcher->member, watcher->watch, check_client_number(watcher->client),
                    check_seconds(check, now - watcher->unwanted_ns));
    }
}

static const struct check_watcher *watcher_at(const struct check *check, uint32_t client, uint64_t number)
{
    uint32_t slot = check_table_find(&check->watch.table, key_of_watch(client, number));
    return slot == CHECK_TABLE_NONE ? NULL : &check->watch.watchers[slot];
}

uint32_t check_watch_member(const struct check *check, uint32_t client, uint64_t watch, uint64_t *since_ns)
{
    const struct check_watcher *watcher = watcher_at(check, client, watch);
    *since_ns = watcher ? watcher->created_ns : 0;
    return watcher && !watcher->is_over ? watcher->member : 0;
}

void check_watch_rest(struct check *check, uint64_t now, uint32_t client, uint64_t watch)
{
    struct check_watcher *watcher = watcher_of(&check->watch, client, watch);
    if (watcher->next == 0 || !watcher->is_range_known || watcher->cluster == UINT32_MAX ||
        watcher->is_torn) {
        return;
    }
    struct batch_run run = {.check = check,
                            .now = now,
                            .cluster = check->clusters[watcher->cluster],
                            .watcher = watcher};
    const struct check_store *store = &run.cluster->store;
    if (!is_kept(store, watcher->next)) {
        return;
    }
    uint64_t first = check_store_sequence(store, watcher->next);
    run.at = first > watcher->looked ? first : watcher->looked;
    const struct check_change *change = next_wanted(&run, store->revision);
    watcher->looked = run.at;
    if (!change) {
        watcher->owed = 0;
    } else if (watcher->owed != change->revision || watcher->owed_ns < check->calm.since_ns) {
        watcher->owed = change->revision;
        watcher->owed_ns = now;
    } else if (now - watcher->owed_ns > TELL_NS + 2 * check->calm.rest.patience_ns) {
        found(&run, "stalled in a fault-free period, before the event at", change->revision,
              "its next revision is", watcher->next);
        watcher->is_over = true;
    }
}
