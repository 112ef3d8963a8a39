/* Answers which fault acts on a machine or a link. The run's record of faults has their lines and times. Whether a link
 * delivers is taken from its own events, since several faults may overlap on it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/world/diagnosis/journal.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"

#include <stdio.h>

enum { LISTED_FAULTS_MAX = 3 };

/* An entry or an amount of the record. */
struct recorded_fault {
    struct sim_fault_span span;
    uint32_t machine, line;
};

/* --- the record --- */

static uint32_t count_recorded(const struct diagnosis *diagnosis)
{
    return diagnosis->world->faults->count + diagnosis->world->faults->amounts.count;
}

/* Returns false for a slot that another one describes better. */
static bool read_recorded(const struct diagnosis *diagnosis, uint32_t slot, struct recorded_fault *out)
{
    const struct sim_fault_record *record = diagnosis->world->faults;
    if (slot < record->count) {
        const struct sim_fault_entry *entry = &record->entries[slot];
        *out = (struct recorded_fault){.span = {.from_ns = entry->from_ns,
                                                .to_ns = entry->to_ns,
                                                .kind = entry->kind,
                                                .machines = entry->machines,
                                                .peers = entry->peers},
                                       .machine = entry->machine,
                                       .line = entry->line};
        return sim_fault_row(entry->kind)->label && !sim_amounts_cover(entry->kind);
    }

    const struct sim_fault_amount *amount = &record->amounts.items[slot - record->count];
    *out = (struct recorded_fault){.span = {.from_ns = amount->from_ns,
                                            .to_ns = amount->to_ns,
                                            .kind = amount->kind},
                                   .machine = amount->machine,
                                   .line = amount->line};
    sim_machine_set_add(&out->span.machines, amount->machine);
    sim_machine_set_add(&out->span.peers, amount->peer);
    (void)snprintf(out->span.amount, sizeof out->span.amount, "%s%.24s", amount->is_median ? "median " : "",
                   amount->text);
    return sim_fault_row(amount->kind)->label && amount->from_ns < amount->to_ns;
}

/* A fault that ends at the period's start is over, unless it is an instant. */
static bool overlaps(const struct sim_fault_span *span, struct diagnosis_period period)
{
    return span->from_ns <= period.to_ns && (span->to_ns > period.from_ns || span->from_ns >= period.from_ns);
}

static bool causes_outage(const struct recorded_fault *fault, const void *context);

/* A partition replaces the faults before it, and may keep all their links cut. Such a fault lasts, for its victims,
 * until one of those links delivers again. */
static uint64_t effect_end_ns(const struct diagnosis *diagnosis, const struct recorded_fault *fault)
{
    uint64_t end_ns = DIAGNOSIS_NEVER;
    bool has_link = false;
    for (uint32_t slot = 0; slot < diagnosis->outages.count; slot++) {
        const struct diagnosis_outage *outage = &diagnosis->outages.items[slot];
        bool is_cut_until_then =
            outage->period.from_ns < fault->span.to_ns && fault->span.to_ns <= outage->period.to_ns;
        if (is_cut_until_then && causes_outage(fault, outage) && outage->period.to_ns <= end_ns) {
            end_ns = outage->period.to_ns;
            has_link = true;
        }
    }
    return has_link ? end_ns : fault->span.to_ns;
}

static void add_fault(struct diagnosis_inquiry *inquiry, uint32_t parent, struct recorded_fault fault)
{
    uint64_t end_ns = effect_end_ns(inquiry->journal, &fault);
    sim_fault_label(inquiry->journal->world, &fault.span);
    (void)diagnosis_add(inquiry, parent,
                        (struct diagnosis_reason){.kind = DIAGNOSIS_FAULT,
                                                  .fault = fault.span.kind,
                                                  .machine = fault.machine,
                                                  .line = fault.line,
                                                  .from_ns = fault.span.from_ns,
                                                  .to_ns = diagnosis_end(inquiry, end_ns)},
                        fault.span.label);
}

/* Adds the latest faults of the period that match, in the order of the record. */
static bool add_matches(struct diagnosis_inquiry *inquiry, uint32_t parent, struct diagnosis_period period,
                        bool (*matches)(const struct recorded_fault *fault, const void *context),
                        const void *context)
{
    struct recorded_fault found[LISTED_FAULTS_MAX];
    uint32_t count = 0;
    for (uint32_t slot = count_recorded(inquiry->journal); slot-- > 0 && count < LISTED_FAULTS_MAX;) {
        struct recorded_fault *fault = &found[count];
        if (read_recorded(inquiry->journal, slot, fault) && overlaps(&fault->span, period) &&
            matches(fault, context)) {
            count++;
        }
    }

    for (uint32_t slot = count; slot-- > 0;) {
        add_fault(inquiry, parent, found[slot]);
    }
    return count > 0;
}

uint64_t diagnosis_next_fault_ns(const struct diagnosis *diagnosis, uint64_t time_ns)
{
    const struct sim_fault_record *record = diagnosis->world->faults;
    for (uint32_t slot = 0; slot < record->count; slot++) {
        if (record->entries[slot].from_ns > time_ns) {
            return record->entries[slot].from_ns;
        }
    }
    return DIAGNOSIS_NEVER;
}

const struct sim_fault_entry *diagnosis_find_stop(const struct diagnosis *diagnosis, uint32_t member,
                                                  struct diagnosis_period period)
{
    const struct sim_fault_record *record = diagnosis->world->faults;
    for (uint32_t slot = record->count; slot-- > 0;) {
        const struct sim_fault_entry *entry = &record->entries[slot];
        bool is_within = period.from_ns <= entry->from_ns && entry->from_ns <= period.to_ns;
        if (entry->kind == SIM_KIND_STOP && entry->machine == member && is_within &&
            entry->to_ns > period.to_ns) {
            return entry;
        }
    }
    return NULL;
}

/* --- links --- */

void diagnosis_take_link(struct diagnosis *diagnosis, const struct sim_event *event)
{
    const struct diagnosis_outage outage = {.from = (uint32_t)event->fields[0],
                                            .to = (uint32_t)event->fields[1],
                                            .is_hold = event->kind == SIM_EVENT_HOLD ||
                                                       event->kind == SIM_EVENT_RELEASE,
                                            .period = {event->time_ns, DIAGNOSIS_NEVER}};
    if (event->kind == SIM_EVENT_CUT || event->kind == SIM_EVENT_HOLD) {
        if (diagnosis_has_room(diagnosis, diagnosis->outages.count)) {
            diagnosis->outages.items = sim_grow(diagnosis->outages.items, &diagnosis->outages.capacity,
                                                diagnosis->outages.count + 1, sizeof outage);
            diagnosis->outages.items[diagnosis->outages.count++] = outage;
        }
        return;
    }

    for (uint32_t slot = diagnosis->outages.count; slot-- > 0;) {
        struct diagnosis_outage *open = &diagnosis->outages.items[slot];
        if (open->from == outage.from && open->to == outage.to && open->is_hold == outage.is_hold) {
            if (open->period.to_ns == DIAGNOSIS_NEVER) {
                open->period.to_ns = event->time_ns;
            }
            return;
        }
    }
}

static const struct diagnosis_outage *find_outage(const struct diagnosis *diagnosis, uint32_t from,
                                                  uint32_t to, uint64_t time_ns)
{
    for (uint32_t slot = diagnosis->outages.count; slot-- > 0;) {
        const struct diagnosis_outage *outage = &diagnosis->outages.items[slot];
        if (outage->from == from && outage->to == to && outage->period.from_ns <= time_ns &&
            time_ns < outage->period.to_ns) {
            return outage;
        }
    }
    return NULL;
}

bool diagnosis_is_cut(const struct diagnosis *diagnosis, uint32_t a, uint32_t b, uint64_t time_ns)
{
    return find_outage(diagnosis, a, b, time_ns) || find_outage(diagnosis, b, a, time_ns);
}

static bool joins(const struct sim_fault_span *span, uint32_t from, uint32_t to)
{
    return sim_machine_set_has(&span->machines, from) && sim_machine_set_has(&span->peers, to);
}

static bool causes_outage(const struct recorded_fault *fault, const void *context)
{
    const struct diagnosis_outage *outage = context;
    const struct sim_fault_span *span = &fault->span;
    if (span->from_ns == span->to_ns || outage->is_hold != (span->kind == SIM_KIND_DELAY)) {
        return false;
    }

    if (span->kind == SIM_KIND_ISOLATE) { /* The clients of an isolated member still reach it. */
        return (fault->machine == outage->from && outage->to <= SIM_MEMBERS_MAX) ||
               (fault->machine == outage->to && outage->from <= SIM_MEMBERS_MAX);
    }
    if (span->kind == SIM_KIND_PARTITION) { /* The record joins all groups but the smallest into `peers`. */
        bool is_among_peers =
            sim_machine_set_has(&span->peers, outage->from) && sim_machine_set_has(&span->peers, outage->to);
        return joins(span, outage->from, outage->to) || joins(span, outage->to, outage->from) ||
               (is_among_peers && span->from_ns == outage->period.from_ns);
    }
    return (span->kind == SIM_KIND_CUT || span->kind == SIM_KIND_DELAY) &&
           joins(span, outage->from, outage->to);
}

bool diagnosis_explain_cut(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t a, uint32_t b,
                           uint64_t time_ns)
{
    const struct diagnosis_outage *outages[] = {find_outage(inquiry->journal, a, b, time_ns),
                                                find_outage(inquiry->journal, b, a, time_ns)};
    for (size_t slot = 0; slot < sizeof outages / sizeof outages[0]; slot++) {
        if (outages[slot]) {
            (void)add_matches(inquiry, parent, (struct diagnosis_period){time_ns, time_ns}, causes_outage,
                              outages[slot]);
        }
    }
    return outages[0] || outages[1];
}

/* --- machines --- */

struct machine_query {
    uint32_t machine;
    uint32_t resources;
    enum sim_degree least;
};

static bool hinders_machine(const struct recorded_fault *fault, const void *context)
{
    const struct machine_query *query = context;
    const struct sim_fault_row *row = sim_fault_row(fault->span.kind);
    return fault->machine == query->machine && (row->resources & query->resources) != 0 &&
           row->degree >= query->least;
}

bool diagnosis_explain_faults(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t machine,
                              uint32_t resources, enum sim_degree least, struct diagnosis_period period)
{
    return add_matches(inquiry, parent, period, hinders_machine,
                       &(struct machine_query){machine, resources, least});
}

static bool damages_member(const struct recorded_fault *fault, const void *member)
{
    return fault->machine == *(const uint32_t *)member && sim_fault_row(fault->span.kind)->damages;
}

bool diagnosis_explain_damage(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                              struct diagnosis_period period)
{
    return add_matches(inquiry, parent, period, damages_member, &member);
}

static bool fails_disk(const struct recorded_fault *fault, const void *member)
{
    enum sim_fault_kind kind = fault->span.kind;
    return fault->machine == *(const uint32_t *)member &&
           (kind == SIM_KIND_DISK_FULL || kind == SIM_KIND_DISK_ERROR || kind == SIM_KIND_SYNC_ERROR);
}

void diagnosis_explain_failing_disk(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                    uint64_t time_ns)
{
    (void)add_matches(inquiry, parent, (struct diagnosis_period){time_ns, time_ns}, fails_disk, &member);
}

static bool meets(const struct sim_machine_set *a, const struct sim_machine_set *b)
{
    return (a->members & b->members) != 0 || (a->clients & b->clients) != 0;
}

/* Faults that stop a machine or a link have their own reasons. */
static bool slows_machines(const struct recorded_fault *fault, const void *context)
{
    const struct sim_machine_set *machines = context;
    const struct sim_fault_span *span = &fault->span;
    const struct sim_fault_row *row = sim_fault_row(span->kind);
    bool is_lasting_stop = row->degree == SIM_DEGREE_BLOCKS && row->undo != SIM_UNDO_TIME;
    if (is_lasting_stop || row->degree < SIM_DEGREE_SLOWS || (row->resources & SIM_HINDERS_SERVICE) == 0) {
        return false;
    }

    bool has_victim = sim_machine_set_count(&span->machines) == 0 || meets(&span->machines, machines);
    bool has_peer = sim_machine_set_count(&span->peers) == 0 || meets(&span->peers, machines);
    return has_victim && has_peer;
}

bool diagnosis_explain_slowness(struct diagnosis_inquiry *inquiry, uint32_t parent, uint64_t members,
                                uint32_t client, struct diagnosis_period period)
{
    struct sim_machine_set machines = {.members = members};
    sim_machine_set_add(&machines, client);

    uint32_t first = inquiry->chain->count;
    bool has_any = add_matches(inquiry, parent, period, slows_machines, &machines);
    diagnosis_mark_asides(inquiry, parent, first);
    return has_any;
}

bool diagnosis_explain_setting(struct diagnosis_inquiry *inquiry, uint32_t parent,
                               enum diagnosis_setting setting, uint64_t value)
{
    (void)diagnosis_add(
        inquiry, parent,
        (struct diagnosis_reason){.kind = DIAGNOSIS_SETTING, .number = setting, .other_number = value}, NULL);
    return true;
}
