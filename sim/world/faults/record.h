/* The record of a run's faults. Whatever injects or undoes a fault tells it, so spans and counters are the same
 * for scenarios, fuzzers and --exhaust. It only observes: it emits no event, and draws no random number. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_RECORD_H
#define SIM_WORLD_FAULTS_RECORD_H

#include "sim/world/faults/amounts.h"
#include "sim/world/faults/hindrance_list.h"
#include "sim/world/faults/link_owners.h"
#include "sim/world/faults/spans.h"
#include "sim/world/options.h"
#include "sim/world/trace/record.h"

struct sim_machine;

/* Beyond the first SIM_FAULT_ENTRIES_MAX entries, the record keeps only those in force. */
enum { SIM_FAULT_ENTRIES_MAX = 2048, SIM_FAULT_EVENTS_MAX = 8192 };

/* One fault of one machine, link or partition. */
struct sim_fault_entry {
    uint64_t from_ns, to_ns;
    enum sim_fault_kind kind;
    enum sim_failure_mode mode;
    uint32_t machine, peer; /* 0 for none; both are 0 for a partition and for the whole network. */
    struct sim_machine_set machines, peers;
    uint32_t
        owner; /* Of a fault that healing ends, as in link_owners.h; or the number of a fault of messages. */
    uint64_t event;   /* The number of the next event when it began. */
    uint64_t down_ns; /* Of a fault of a process: when that was gone, or UINT64_MAX. A stop takes time. */
    bool is_of_turn;
    uint32_t line; /* The script's line; see sim_listener_line. */
};

/* An event that may announce a fault. Some kinds announce repairs too, which only the spans tell apart. */
struct sim_fault_event {
    uint64_t number;
    uint64_t time_ns;
    uint32_t machine;
    bool is_damage; /* It is what a fault has done, whenever that began. */
};

struct sim_fault_record {
    struct sim_fault_entry *entries; /* By start. */
    uint32_t count, capacity;
    uint64_t dropped_count;
    struct sim_fault_amounts amounts;
    struct sim_hindrance_list hindrances;
    struct sim_fault_event *events;
    uint32_t event_count, event_capacity;
    uint64_t *event_numbers;      /* The last result of sim_fault_events. */
    struct sim_fault_span *spans; /* The last result of sim_fault_spans or sim_fault_periods. */
    /* Counters go on when the entries are full. */
    uint64_t injected[SIM_KIND_COUNT];
    uint64_t voided[SIM_KIND_COUNT]; /* Of those, how many turned out to have nothing to act on. */
    bool was_missed[SIM_KIND_COUNT]; /* One was asked for, and had nothing to be injected into. */
    bool has_nemesis;
    bool is_healing;                      /* The final healing has begun. */
    bool is_in_turn;                      /* A turn injects the faults that begin now. */
    bool has_own_order;                   /* The deployment starts its members in turn, which is no fault. */
    uint64_t stalled_until_ns;            /* Of any disk, */
    bool has_write_during_stall;          /* and whether a client has sent a write meanwhile. */
    uint64_t injected_ns[SIM_KIND_COUNT]; /* When it last was. */
    bool has_failed_operation[SIM_KIND_COUNT]; /* For SIM_EVIDENCE_FAILED_OPERATION. */
    struct sim_link_options usual_network;     /* At the start of the run. */
    struct sim_link_owners link_owners;
    uint32_t counted_owners[SIM_KIND_COUNT]; /* The newest owner of links that the summary has counted. */
    struct sim_machine_set damaged;          /* By a fault whose row has `damages`. */
    struct sim_turns *turns;                 /* NULL before the first. */
};

struct sim_fault_record *sim_fault_record_new(const struct sim_link_options *network);
void sim_fault_record_free(struct sim_fault_record *record);

/* Call these before the fault changes the machine, since its role decides the failure mode. */

/* The fault lasts until its row's undoing, or is an instant if the row has none. */
void sim_fault_begin(struct sim_machine *machine, enum sim_fault_kind kind);
/* For SIM_UNDO_TIME. */
void sim_fault_begin_for(struct sim_machine *machine, enum sim_fault_kind kind, uint64_t duration_ns);
/* Begins or ends a fault of the link from `machine` to `peer`; of the machine if `peer` is 0; or of the whole
 * network if both are. Does nothing if the fault is in that state already. */
void sim_fault_set(struct sim_world *world, enum sim_fault_kind kind, uint32_t machine, uint32_t peer,
                   bool is_on);
bool sim_fault_is_set(const struct sim_world *world, enum sim_fault_kind kind, uint32_t machine,
                      uint32_t peer);
/* Cuts both directions between the machine and `others`. */
void sim_fault_isolate(struct sim_machine *machine, struct sim_machine_set others);
/* The scenario's own partition replaces all earlier cuts. `groups` is as for sim_partition. */
void sim_fault_partition(struct sim_world *world, const uint32_t *groups, uint32_t machine_count);
/* Ends the faults that are undone in this way: those of one machine, or all if `machine` is 0. An owner of links
 * heals only its own. */
void sim_fault_undo(struct sim_world *world, enum sim_fault_undo undo, uint32_t machine);

/* Ends one of the machine's timed faults of this kind before its `planned_ns`, or with 0 all of them. */
void sim_fault_cut_short(struct sim_machine *machine, enum sim_fault_kind kind, uint64_t planned_ns);

/* For a fault of single messages, which its `number` tells from others. Members are bits. `links` are those whose
 * messages it may take. */
void sim_fault_begin_between(struct sim_world *world, enum sim_fault_kind kind, uint32_t number,
                             uint64_t senders, uint64_t receivers, struct sim_scope links);
void sim_fault_end_between(struct sim_world *world, enum sim_fault_kind kind, uint32_t number);

/* The link follows the network again, whose spans now describe it. */
void sim_fault_end_link_settings(struct sim_world *world, uint32_t from, uint32_t to);

/* These compare a setting with the usual one. Call them after it has changed. */

void sim_fault_note_link(struct sim_world *world, uint32_t from, uint32_t to);
void sim_fault_note_disk(struct sim_machine *machine);
void sim_fault_note_speed(struct sim_machine *machine);
/* The machine's process is about to end, for any reason. */
void sim_fault_note_exit(struct sim_machine *machine);
/* Initial members that are left behind by this start interrupt the bootstrap. */
void sim_fault_note_start(struct sim_machine *machine);
/* The settings of any number of links have been reset. */
void sim_fault_note_links(struct sim_world *world);
/* The final healing has reset the settings of all links, disks and processors. */
void sim_fault_note_healing(struct sim_world *world);

/* The test is inline because every event passes it. */
static inline bool sim_fault_follows(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_CRASH || kind == SIM_EVENT_POWER_OFF || kind == SIM_EVENT_STOPPED ||
           kind == SIM_EVENT_PAUSE || kind == SIM_EVENT_WIPE || kind == SIM_EVENT_CUT ||
           kind == SIM_EVENT_HOLD || kind == SIM_EVENT_LINK || kind == SIM_EVENT_CLOCK ||
           kind == SIM_EVENT_FAULT || kind == SIM_EVENT_DISK_LOST;
}
/* Call it before the event is recorded: for those kinds, and for a disk operation that has failed. */
void sim_fault_note_event(struct sim_world *world, enum sim_event_kind kind, uint32_t machine);

/* Has a disk operation failed during a fault of this kind? */
bool sim_fault_has_failed_operation(const struct sim_world *world, enum sim_fault_kind kind);
/* Has a fault damaged the data of a machine other than this one? */
bool sim_fault_has_damaged_another(const struct sim_world *world, uint32_t machine);

/* Was the machine told to stop, and is its process still running? A paused one cannot go on stopping. */
bool sim_fault_is_stopping(const struct sim_world *world, uint32_t machine);

/* By these two, a repair tells whether its fault is still in effect. */

uint32_t sim_fault_incarnation(const struct sim_world *world, uint32_t machine);
/* In thousandths. `stage` is as for sim_member_slow. */
uint32_t sim_fault_slowdown(const struct sim_world *world, uint32_t machine, uint32_t stage);
/* Records that a slowed machine works from now until the given time. */
void sim_fault_note_slowed_work(struct sim_machine *machine, uint64_t until_ns);
/* The longest time that the machine has worked without a break while it was slowed. */
uint64_t sim_fault_slowed_wait_ns(const struct sim_world *world, uint32_t machine);

#endif
