/* Builds spans from the record's entries. A run records an entry for each machine or link, which is cheap and lets
 * each end on its own. Only a report pays for merging and labelling them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/spans.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/world/faults/record.h"
#include "sim/world/faults/turns.h"
#include "sim/world/inside.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { NAMED_MAX = 4, NAMES_BYTES = 38 };

static_assert(SIM_MEMBERS_MAX <= 64 && SIM_APPS_MAX <= 64, "machines fit in the bits of a word");

void sim_machine_set_add(struct sim_machine_set *set, uint32_t machine)
{
    if (machine == 0) {
        return;
    }
    uint32_t slot = sim_client_number(machine) - 1;
    uint64_t bit = UINT64_C(1) << (slot < 63 ? slot : 63);
    if (machine <= SIM_MEMBERS_MAX) {
        set->members |= bit;
    } else if (sim_is_app_number(machine)) {
        set->applications |= bit;
    } else {
        set->clients |= bit;
    }
}

bool sim_machine_set_has(const struct sim_machine_set *set, uint32_t machine)
{
    struct sim_machine_set one = {0};
    sim_machine_set_add(&one, machine);
    return (set->members & one.members) || (set->clients & one.clients) ||
           (set->applications & one.applications);
}

uint32_t sim_machine_set_count(const struct sim_machine_set *set)
{
    return (uint32_t)(__builtin_popcountll(set->members) + __builtin_popcountll(set->clients) +
                      __builtin_popcountll(set->applications));
}

uint32_t sim_machine_set_next(const struct sim_machine_set *set, uint32_t machine)
{
    for (uint32_t next = machine + 1; next <= SIM_NUMBER_MAX; next++) {
        if (sim_client_number(next) <= 64 && sim_machine_set_has(set, next)) {
            return next;
        }
    }
    return 0;
}

bool sim_machine_sets_are_equal(const struct sim_machine_set *a, const struct sim_machine_set *b)
{
    return a->members == b->members && a->clients == b->clients && a->applications == b->applications;
}

static void unite(struct sim_machine_set *set, const struct sim_machine_set *more)
{
    set->members |= more->members;
    set->clients |= more->clients;
    set->applications |= more->applications;
}

/* --- merging --- */

/* A move and a new container kill the process, and say more than that crash does. Likewise a lost node. */
static bool is_part_of_previous(const struct sim_fault_record *record, uint32_t slot)
{
    const struct sim_fault_entry *entry = &record->entries[slot];
    const struct sim_fault_entry *previous = slot > 0 ? entry - 1 : entry;
    if (previous->machine != entry->machine || previous->from_ns != entry->from_ns) {
        return false;
    }
    if (entry->kind == SIM_KIND_POWER_OFF) {
        return previous->kind == SIM_KIND_NODE_LOSS;
    }
    return entry->kind == SIM_KIND_CRASH &&
           (previous->kind == SIM_KIND_MOVE || previous->kind == SIM_KIND_RECREATE);
}

enum merge { SAME_MACHINES, SAME_PEERS, REVERSED_CUT };

static bool maybe_merge(struct sim_fault_span *span, const struct sim_fault_span *other, enum merge merge)
{
    bool is_whole = span->kind == SIM_KIND_PARTITION || sim_machine_set_count(&span->machines) == 0 ||
                    sim_machine_set_count(&other->machines) == 0;
    if (span->kind != other->kind || span->to_ns != other->to_ns || is_whole ||
        strcmp(span->amount, other->amount) != 0) {
        return false;
    }
    if (merge == SAME_MACHINES && sim_machine_sets_are_equal(&span->machines, &other->machines)) {
        unite(&span->peers, &other->peers);
    } else if (merge == SAME_PEERS && sim_machine_sets_are_equal(&span->peers, &other->peers)) {
        unite(&span->machines, &other->machines);
    } else if (merge == REVERSED_CUT && span->kind == SIM_KIND_CUT &&
               sim_machine_sets_are_equal(&span->machines, &other->peers) &&
               sim_machine_sets_are_equal(&span->peers, &other->machines)) {
        span->kind = SIM_KIND_PARTITION;
    } else {
        return false;
    }
    span->mode = other->mode > span->mode ? other->mode : span->mode;
    return true;
}

/* Returns how many spans are left. */
static uint32_t merge_all(struct sim_fault_span *spans, uint32_t count, enum merge merge)
{
    uint32_t kept = 0;
    for (uint32_t slot = 0; slot < count; slot++) {
        bool is_merged = false;
        for (uint32_t i = kept; !is_merged && i-- > 0 && spans[i].from_ns == spans[slot].from_ns;) {
            is_merged = maybe_merge(&spans[i], &spans[slot], merge);
        }
        if (!is_merged) {
            spans[kept++] = spans[slot];
        }
    }
    return kept;
}

/* --- labels --- */

static void append(char *out, size_t size, const char *text, size_t length)
{
    size_t used = strlen(out);
    length = length < size - used ? length : size - used - 1;
    memcpy(out + used, text, length);
    out[used + length] = '\0';
}

/* "m1, m2 and m3", or "5 machines". Returns their number. */
static uint32_t name_machines(const struct sim_world *world, struct sim_machine_set set,
                              char out[NAMES_BYTES])
{
    if (set.members != 0 || set.applications != 0) {
        set.clients = 0; /* The clients on either side of a partition would hide what matters. */
    }
    uint32_t count = sim_machine_set_count(&set);
    uint32_t named = 0;
    size_t needed = 0;
    out[0] = '\0';
    for (const struct sim_machine *one = NULL; named < count && (one = sim_machine_next(world, one));) {
        if (sim_machine_set_has(&set, one->number)) {
            bool is_shared_bit = !one->disk && sim_client_number(one->number) >= 64;
            const char *name = is_shared_bit ? "a client" : one->name;
            const char *lead = named + 1 < count ? ", " : " and ";
            lead = named++ == 0 ? "" : lead;
            append(out, NAMES_BYTES, lead, strlen(lead));
            append(out, NAMES_BYTES, name, strlen(name));
            needed += strlen(lead) + strlen(name);
        }
    }
    if (count == 0) {
        (void)snprintf(out, NAMES_BYTES, "any machine");
    } else if (count > NAMED_MAX || (count > 1 && needed >= NAMES_BYTES)) {
        (void)snprintf(out, NAMES_BYTES, "%" PRIu32 " %s", count,
                       set.members != 0 && set.applications == 0 ? "members" : "machines");
    }
    return count;
}

/* `at` is a label of the table of faults, and `count` the number of victims. */
static void fill_label(struct sim_fault_span *span, const char *at, const char *victims, const char *peers,
                       uint32_t count)
{
    static const char link[] = "traffic from $ to &";
    if (count == 0 && strncmp(at, link, strlen(link)) == 0) {
        (void)snprintf(span->label, sizeof span->label, "all traffic");
        at += strlen(link);
    }
    for (; *at != '\0'; at++) {
        if (*at == '$' || *at == '&') {
            const char *names = *at == '$' ? victims : peers;
            append(span->label, sizeof span->label, names, strlen(names));
        } else if (*at == '[') {
            const char *form = count > 1 ? strchr(at, '|') + 1 : at + 1;
            append(span->label, sizeof span->label, form, strcspn(form, "|]"));
            at = strchr(at, ']');
        } else {
            append(span->label, sizeof span->label, at, 1);
        }
    }

    if (span->amount[0] != '\0') {
        sim_text_append(span->label, sizeof span->label, " (%s)", span->amount);
    }
}

static void label(const struct sim_world *world, struct sim_fault_span *span, const char *at)
{
    char victims[NAMES_BYTES];
    char peers[NAMES_BYTES];
    uint32_t count = name_machines(world, span->machines, victims);
    (void)name_machines(world, span->peers, peers);
    fill_label(span, at, victims, peers, count);
}

static const char *state_of(enum sim_fault_kind kind)
{
    const struct sim_fault_row *row = sim_fault_row(kind);
    assert(row->label);
    if (row->state) {
        return row->state;
    }
    return row->label;
}

void sim_fault_label(const struct sim_world *world, struct sim_fault_span *period)
{
    label(world, period, state_of(period->kind));
}

static const char *role_of(const struct sim_machine_set *set)
{
    if (set->members != 0) {
        return "a member";
    }
    if (set->applications != 0) {
        return "an application";
    }
    if (set->clients != 0) {
        return "a client";
    }
    return "any machine";
}

void sim_fault_label_roles(struct sim_fault_span *period)
{
    fill_label(period, state_of(period->kind), role_of(&period->machines), role_of(&period->peers),
               sim_machine_set_count(&period->machines) > 0);
}

/* --- spans and periods --- */

static struct sim_fault_span *make_room(struct sim_fault_record *record, uint32_t count)
{
    record->spans = sim_resize(record->spans, (count + 1) * sizeof *record->spans);
    memset(record->spans, 0, (count + 1) * sizeof *record->spans);
    return record->spans;
}

static bool has_span(const struct sim_fault_record *record, uint32_t slot)
{
    return sim_fault_row(record->entries[slot].kind)->label && !is_part_of_previous(record, slot);
}

static struct sim_fault_span span_of(const struct sim_fault_entry *entry)
{
    return (struct sim_fault_span){.from_ns = entry->from_ns,
                                   .to_ns = entry->to_ns,
                                   .kind = entry->kind,
                                   .mode = entry->mode,
                                   .machines = entry->machines,
                                   .peers = entry->peers};
}

/* The spans are in the order of their starts. Returns how many are left. */
static uint32_t merge_simultaneous(struct sim_fault_span *spans, uint32_t count)
{
    count = merge_all(spans, count, SAME_MACHINES);
    count = merge_all(spans, count, SAME_PEERS);
    return merge_all(spans, count, REVERSED_CUT);
}

const struct sim_fault_span *sim_fault_spans(const struct sim_world *world, uint32_t *count)
{
    struct sim_fault_record *record = world->faults;
    struct sim_fault_span *spans = make_room(record, record->count);
    *count = 0;
    for (uint32_t slot = 0; slot < record->count; slot++) {
        if (has_span(record, slot)) {
            spans[(*count)++] = span_of(&record->entries[slot]);
        }
    }
    *count = merge_simultaneous(spans, *count);
    for (uint32_t slot = 0; slot < *count; slot++) {
        label(world, &spans[slot], sim_fault_row(spans[slot].kind)->label);
    }
    return spans;
}

/* A partition first heals the links that it no longer cuts, and the record does not follow those events. `*next` is
 * where the search begins, since entries are visited in order. */
static uint64_t first_event(const struct sim_fault_record *record, const struct sim_fault_entry *entry,
                            uint32_t *next)
{
    while (*next < record->event_count && record->events[*next].number < entry->event) {
        ++*next;
    }
    bool has_event = *next < record->event_count && record->events[*next].time_ns == entry->from_ns;
    return has_event && entry->kind == SIM_KIND_PARTITION ? record->events[*next].number : entry->event;
}

static uint32_t periods_of_entries(const struct sim_fault_record *record, struct sim_fault_span *out)
{
    uint32_t count = 0;
    uint32_t next_event = 0;
    for (uint32_t slot = 0; slot < record->count; slot++) {
        const struct sim_fault_entry *entry = &record->entries[slot];
        if (has_span(record, slot) && !sim_amounts_cover(entry->kind) && !entry->is_of_turn) {
            out[count] = span_of(entry);
            out[count++].event = first_event(record, entry, &next_event);
        }
    }
    return merge_simultaneous(out, count);
}

static uint32_t periods_of_amounts(const struct sim_fault_amounts *amounts, struct sim_fault_span *out)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < amounts->count; slot++) {
        const struct sim_fault_amount *amount = &amounts->items[slot];
        if (amount->to_ns == amount->from_ns || amount->is_of_turn) {
            continue;
        }
        struct sim_fault_span *period = &out[count++];
        *period =
            (struct sim_fault_span){.from_ns = amount->from_ns, .to_ns = amount->to_ns, .kind = amount->kind};
        sim_machine_set_add(&period->machines, amount->machine);
        sim_machine_set_add(&period->peers, amount->peer);
        memcpy(period->amount, amount->text, sizeof period->amount);
    }
    return merge_simultaneous(out, count);
}

const struct sim_fault_span *sim_fault_periods(const struct sim_world *world, uint32_t *count)
{
    struct sim_fault_record *record = world->faults;
    struct sim_fault_span *periods =
        make_room(record, record->count + record->amounts.count + sim_turn_spans(world, NULL));
    *count = periods_of_entries(record, periods);
    *count += periods_of_amounts(&record->amounts, periods + *count);
    for (uint32_t slot = 0; slot < *count; slot++) {
        sim_fault_label(world, &periods[slot]);
    }
    *count += sim_turn_spans(world, periods + *count);
    return periods;
}

bool sim_fault_periods_are_all(const struct sim_world *world)
{
    return world->faults->dropped_count == 0 && !world->faults->amounts.has_dropped;
}

/* The events of links have no machine. */
static bool begins_entry(const struct sim_fault_record *record, uint32_t first,
                         const struct sim_fault_event *event)
{
    for (uint32_t slot = first; slot < record->count && record->entries[slot].from_ns == event->time_ns;
         slot++) {
        const struct sim_fault_entry *entry = &record->entries[slot];
        bool is_of_links = entry->machine == 0 || sim_fault_row(entry->kind)->objects == SIM_ON_CLUSTER;
        if (event->machine == 0 ? is_of_links : entry->machine == event->machine) {
            return true;
        }
    }
    return false;
}

const uint64_t *sim_fault_events(const struct sim_world *world, uint32_t *count)
{
    struct sim_fault_record *record = world->faults;
    *count = 0;
    if (record->dropped_count > 0 || record->event_count == SIM_FAULT_EVENTS_MAX) {
        return NULL;
    }
    record->event_numbers = sim_resize(record->event_numbers, (record->event_count + 1) * sizeof(uint64_t));
    uint32_t first = 0;
    for (uint32_t slot = 0; slot < record->event_count; slot++) {
        const struct sim_fault_event *event = &record->events[slot];
        while (first < record->count && record->entries[first].from_ns < event->time_ns) {
            first++;
        }
        if (event->is_damage || begins_entry(record, first, event)) {
            record->event_numbers[(*count)++] = event->number;
        }
    }
    return record->event_numbers;
}

uint64_t sim_fault_members_down(const struct sim_world *world, uint64_t from_ns, uint64_t to_ns)
{
    const struct sim_fault_record *record = world->faults;
    uint64_t down = 0;
    for (uint32_t slot = 0; slot < record->count; slot++) {
        const struct sim_fault_entry *entry = &record->entries[slot];
        bool is_of_process = sim_fault_row(entry->kind)->resources == SIM_HINDERS_PROCESS;
        if (is_of_process && entry->down_ns <= from_ns && entry->to_ns >= to_ns) {
            down |= entry->machines.members;
        }
    }
    return down;
}

uint64_t sim_fault_spans_dropped(const struct sim_world *world)
{
    return world->faults->dropped_count;
}

uint64_t sim_fault_total(const struct sim_world *world)
{
    return world->faults->count + world->faults->dropped_count;
}
