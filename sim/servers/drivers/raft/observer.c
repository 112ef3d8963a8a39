/* Passes the members' starts and messages to Raft's rules. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/state.h"

#include "sim/base/memory.h"
#include "sim/check/finding/broken_rule.h"
#include "sim/servers/server/syncs/syncs.h"
#include "sim/world/ending/ending.h"

#include <assert.h>
#include <stdlib.h>

enum { HEADER_DEPTH_MAX = 5 }; /* Deeper values of a message are its payload. */

struct check_rules *driver_rules_of(const struct driver_observer *observer)
{
    struct sim_world *world = observer->run->world;
    return check_shown_at(world->check, world->now_ns, world->recorder.count, &observer->options);
}

struct check_stamp driver_stamp(const struct driver_observer *observer, uint32_t member)
{
    const struct sim_machine *machine = sim_machine_at(observer->run->world, member);
    return check_shown_stamp(driver_rules_of(observer), member, sim_machine_now(machine));
}

static bool has_started(const struct driver_observer *observer, uint32_t member)
{
    return observer->members[member].started_moment != 0;
}

/* --- messages --- */

static void collect_numbers(const struct server_value *value, uint32_t depth, struct check_shown_numbers *out)
{
    if (depth == 0 && value->kind == SERVER_VALUE_NUMBER) {
        out->items[out->count++] = value->number;
    }
    for (const struct server_value *child = value->first;
         child && depth > 0 && out->count < CHECK_SHOWN_NUMBERS_MAX; child = child->next) {
        collect_numbers(child, depth - 1, out);
    }
}

static void classify_unknown(const struct driver_observer *observer, const struct server_decoded *decoded,
                             struct check_shown_message *message)
{
    struct check_shown_numbers numbers = {0};
    for (uint32_t depth = 1; depth <= HEADER_DEPTH_MAX && decoded->body && !decoded->is_reply; depth++) {
        collect_numbers(decoded->body, depth, &numbers);
    }

    if (driver_calls_name_route(observer->calls, decoded->route)) {
        message->own.kind = CHECK_SHOWN_OTHER;
    } else if (check_shown_is_snapshot(driver_rules_of(observer), message, &numbers)) {
        message->own.kind = CHECK_SHOWN_SNAPSHOT;
    }
}

static bool carries_entries(const struct driver_observer *observer, const struct server_value *append)
{
    struct dialect_entry entry;
    uint32_t count = 0;
    return dialect_first_entry(&observer->run->file->raft.dialect->append.entries, append, &entry, &count) &&
           count > 0;
}

static void follow_values(struct driver_observer *observer, const struct server_value *body,
                          const struct check_sighting *append, struct check_shown_entries *entries)
{
    struct dialect_entry entry;
    uint32_t count = 0;
    (void)dialect_first_entry(&observer->run->file->raft.dialect->append.entries, body, &entry, &count);
    assert(count == entries->count);
    for (uint32_t slot = 0; slot < count; slot++, entry = dialect_next_entry(entry)) {
        const struct rules_place place = {entries->items[slot].index, entries->items[slot].term};
        dialect_flatten_entry(entry, &observer->content);
        const struct check_sighting *original =
            driver_writes_see_entry(observer->calls->writes, observer->run->members[append->from].cluster,
                                    append, place, base_buffer_view(&observer->content));
        if (original && !entries->original) {
            entries->original = original;
            entries->changed = place;
        }
    }

    if (count > 0) {
        entries->last_write =
            driver_writes_in_entry(observer->calls->writes, observer->run->members[append->from].cluster,
                                   append->last);
    }
}

static void see_promise(struct driver_observer *observer, const struct check_shown_message *message)
{
    const struct check_sighting *own = &message->own;
    bool has_entries = message->request.last.index > message->request.previous.index;
    if (own->kind == CHECK_SHOWN_APPEND_REPLY && own->outcome == CHECK_SHOWN_ACCEPTED && has_entries) {
        driver_storage_see_promise(observer, own->from, own->last);
    } else if (own->kind == CHECK_SHOWN_APPEND &&
               own->commit > observer->members[own->from].storage.promised.index) {
        driver_storage_see_promise(observer, own->from, (struct rules_place){own->commit, own->term});
    }
}

static void see_sent(void *context, const struct server_peer_message *message, void *memory)
{
    struct driver_observer *observer = context;
    struct driver_note *note = memory;
    struct check_sighting *own = &note->message.own;
    struct check_shown_entries entries = {0};
    if (!has_started(observer, message->from)) {
        note->is_ignored = true; /* A scenario's program has sent it. */
        return;
    }

    enum driver_reading reading = driver_reader_read(observer->reader, message, note, &entries);
    own->sent = driver_stamp(observer, message->from);
    if (reading != DRIVER_READ) {
        classify_unknown(observer, &message->decoded, &note->message);
    }
    if (reading == DRIVER_HAS_NEW_FIELD && own->kind == CHECK_SHOWN_UNKNOWN) {
        reading = driver_reader_read_extended(observer->reader, message->decoded.body, note, &entries);
    } else if (reading == DRIVER_HAS_NEW_FIELD && own->kind == CHECK_SHOWN_SNAPSHOT &&
               carries_entries(observer, message->decoded.body)) {
        /* Only an unknown message may bring both a snapshot and entries that no append has shown. */
        own->kind = CHECK_SHOWN_UNKNOWN;
        own->last = (struct rules_place){0};
    }
    observer->has_term_zero |= reading == DRIVER_HAS_TERM_ZERO;
    driver_count_message(observer, message, reading != DRIVER_UNREADABLE);
    driver_add_label(observer, own, &message->decoded);
    if (note->is_ignored) {
        return;
    }

    driver_storage_see_syncs(observer, message->from);
    see_promise(observer, &note->message);
    if (own->kind == CHECK_SHOWN_APPEND) {
        follow_values(observer, message->decoded.body, own, &entries);
        check_shown_sent(driver_rules_of(observer), &note->message, &entries);
    } else {
        check_shown_sent(driver_rules_of(observer), &note->message, NULL);
    }

    if (own->kind == CHECK_SHOWN_PRE_VOTE || own->kind == CHECK_SHOWN_VOTE ||
        own->kind == CHECK_SHOWN_APPEND) {
        observer->members[message->from].addressed |= driver_bit(message->to);
    }
    if (own->kind >= CHECK_SHOWN_PRE_VOTE && message->decoded.is_from_initiator) {
        observer->members[message->from].connections[message->to] = message->connection;
    }
    driver_show_status(observer, message->from);
    /* The final checks are short, and often show the harm. */
    if (!sim_ending_has_healed(observer->run->world)) {
        check_shown_report_if_due(driver_rules_of(observer), own->sent.moment);
    }
}

static void see_arrival(void *context, const void *memory)
{
    struct driver_observer *observer = context;
    const struct driver_note *note = memory;
    if (!note) {
        driver_count_forgotten_datagram(observer);
        check_shown_stop(driver_rules_of(observer), "a datagram arrived that was not among the last 32,768 "
                                                    "sent, so Raft's rules were not checked after it");
        return;
    }
    const struct check_sighting *own = &note->message.own;
    if (note->is_ignored || !has_started(observer, own->to)) {
        return;
    }

    driver_storage_see_syncs(observer, own->to);
    if (own->kind == CHECK_SHOWN_APPEND &&
        own->last.index > observer->members[own->to].storage.promised.index) {
        driver_storage_see_entries(observer, own->to);
    }

    const struct check_stamp arrival = driver_stamp(observer, own->to);
    driver_reader_see_arrival(observer->reader, note, arrival.moment);
    check_shown_arrived(driver_rules_of(observer), &note->message, arrival);
    observer->members[own->to].snapshot_count += own->kind == CHECK_SHOWN_SNAPSHOT;
    if (note->connection == 0) {
        driver_add_label(observer, own, NULL);
    }
}

static void see_close(void *context, const struct server_piece *piece)
{
    const struct driver_observer *observer = context;
    driver_reader_see_close(observer->reader, piece->from, piece->to, piece->connection);
    driver_reader_see_close(observer->reader, piece->to, piece->from, piece->connection);
}

/* --- the driver's table --- */

static bool see_piece(struct sim_world *world, const struct server_piece *piece, char *label)
{
    enum { BULK_PIECE_BYTES = 16384 }; /* A frame of HTTP/2. */
    struct driver_run *run = driver_run_of(world);
    struct driver_observer *observer = run->observer;
    if (driver_raft_recording(run)) {
        driver_recording_add_piece(run->recording, world->now_ns, piece);
    }
    if (!observer) {
        return false;
    }

    uint64_t *connection = &observer->members[piece->from].connections[piece->to];
    if (piece->kind == SERVER_PIECE_CLOSED && *connection == piece->connection) {
        *connection = 0;
    }
    if (piece->kind == SERVER_PIECE_SENT && piece->bytes.size >= BULK_PIECE_BYTES &&
        has_started(observer, piece->to)) {
        check_shown_bulk_sent(driver_rules_of(observer), piece->to, world->now_ns);
    }
    if (piece->kind == SERVER_PIECE_SENT && has_started(observer, piece->from)) {
        check_shown_bytes_sent(driver_rules_of(observer), piece->from);
    }
    observer->label = label;
    observer->has_entry_label = false;
    observer->piece = piece;
    server_traffic_see(observer->traffic, piece);
    observer->piece = NULL;
    observer->label = NULL;
    return true;
}

static void see_answer(struct sim_world *world, uint32_t member, uint32_t client)
{
    struct driver_observer *observer = driver_run_of(world)->observer;
    if (observer) {
        observer->members[member].answers[client % DRIVER_ANSWERS_MAX] =
            (struct driver_answer){client, world->now_ns, world->recorder.count};
    }
}

static int64_t count_snapshots(struct sim_world *world, sim_machine_number member)
{
    const struct driver_run *run = driver_run_of(world);
    if (!run->file->raft.dialect || sim_world_can(world, SIM_CAN_NATIVE)) {
        return -1;
    }
    if (!run->observer) {
        return 0;
    }
    return run->observer->members[member].snapshot_count;
}

void driver_raft_bind(struct driver_file *file)
{
    file->table.peer_traffic = see_piece;
    file->table.client_traffic = see_answer;
    file->table.defer = driver_raft_report;
    file->table.learn = driver_raft_learn;
    file->hooks.count_snapshots = count_snapshots;
}

/* --- members --- */

static struct driver_observer *new_observer(struct driver_run *run)
{
    const struct driver_dialect *dialect = run->file->raft.dialect;
    struct driver_observer *observer = sim_allocate(sizeof *observer);
    observer->run = run;
    observer->options =
        (struct check_shown_options){.index_shift = dialect->index_shift,
                                     .reports_findings = run->file->raft.is_declared,
                                     .needs_syncs = sim_world_can(run->world, SIM_CAN_POWER_LOSS)};
    observer->traffic =
        server_traffic_new(dialect->style,
                           &(struct server_traffic_listener){observer, sizeof(struct driver_note), see_sent,
                                                             see_arrival, see_close});
    observer->reader = driver_reader_new(dialect);
    observer->calls = driver_calls_new(dialect->has_plain_values);
    base_buffer_init(&observer->content, &sim_memory);
    check_set_cause_finder(run->world->check, (struct check_cause_finder){driver_raft_diagnose, observer});
    return observer;
}

/* The members of a cluster that they join, or that has learners, become voters at times that no message shows. */
static uint64_t find_unsure_voters(const struct driver_run *run, uint32_t member)
{
    uint64_t voters = driver_cluster_of(run, member)->voters;
    if (run->file->raft.dialect->has_unasked_member) {
        return voters;
    }
    if (run->file->first_boot.has_join) {
        return voters & ~driver_bit(1);
    }
    return 0;
}

void driver_raft_see_start(struct driver_run *run, const struct server_node *node)
{
    struct sim_world *world = run->world;
    const struct sim_machine *machine = node->machine;
    bool is_unchecked_boot = run->file->first_boot.is_running && !run->file->first_boot.is_repeated;
    if (!run->file->raft.dialect || is_unchecked_boot || sim_world_can(world, SIM_CAN_NATIVE)) {
        return;
    }
    if (!run->observer) {
        run->observer = new_observer(run);
    }

    struct driver_observer *observer = run->observer;
    struct driver_observed_member *member = &observer->members[machine->number];
    const struct sim_disk_damage *damage = sim_disk_damage(machine->disk);
    bool is_volatile = !sim_world_can(world, SIM_CAN_CRASH) ||
                       (member->has_lost_power && !sim_world_can(world, SIM_CAN_POWER_LOSS));
    bool was_changed = member->outside_change_count != node->outside_change_count;
    struct check_shown_start start = {.cluster_id = run->members[machine->number].cluster,
                                      .voters = driver_cluster_of(run, machine->number)->voters,
                                      .unsure_voters = find_unsure_voters(run, machine->number),
                                      .clock_ns = sim_machine_now(machine),
                                      .has_lost_state =
                                          member->started_moment != 0 &&
                                          (was_changed || is_volatile || damage->has_corruption),
                                      .has_lost_unsynced = member->has_lost_unsynced};
    driver_storage_see_start(observer, machine->number, &start);
    check_shown_started(driver_rules_of(observer), machine->number, &start);
    driver_reader_see_restart(observer->reader, machine->number);
    member->started_moment = driver_stamp(observer, machine->number).moment;
    member->started_ns = world->now_ns;
    member->outside_change_count = node->outside_change_count;
    member->shown = (struct check_shown_status){0};

    if (run->members[machine->number].mode == DRIVER_JOIN) {
        driver_raft_see_membership(run, machine->number, true);
    }
    if (driver_is_misconfigured(run, machine) && !machine->has_forgotten) {
        check_shown_stop(
            driver_rules_of(observer),
            "the scenario bootstrapped members with different peers, so Raft's rules were not checked");
    }
    world->recorder.has_detailed_roles = !sim_world_can(world, SIM_CAN_STATUS);
}

void driver_raft_see_end(struct driver_run *run, const struct server_node *node)
{
    if (run->recording) {
        driver_recording_mark_end(run->recording);
    }
    if (!run->observer) {
        return;
    }

    struct driver_observed_member *member = &run->observer->members[node->machine->number];
    member->has_lost_power = node->machine->killed_by == SIM_DOOM_POWER_OFF;
    member->has_lost_unsynced = member->has_lost_power && server_syncs_has_dirty(node);
}

void driver_raft_see_membership(struct driver_run *run, uint32_t member, bool is_staying)
{
    if (run->observer) {
        check_shown_membership_changed(driver_rules_of(run->observer), run->members[member].cluster, member,
                                       is_staying);
    }
}

void driver_raft_end_run(struct driver_run *run)
{
    struct driver_observer *observer = run->observer;
    if (observer) {
        check_set_cause_finder(run->world->check, (struct check_cause_finder){0});
        server_traffic_free(observer->traffic);
        driver_reader_free(observer->reader);
        driver_calls_free(observer->calls);
        base_buffer_release(&observer->content);
        free(observer);
    }
    driver_raft_end_boot(run);
}
