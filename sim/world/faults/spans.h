/* The faults of a run as spans of time, for reports. Every run has them, and they do not affect its digest. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_SPANS_H
#define SIM_WORLD_FAULTS_SPANS_H

#include "sim/world/faults/table.h"

struct sim_world;

enum { SIM_FAULT_LABEL_BYTES = 144, SIM_FAULT_AMOUNT_BYTES = 32 };

/* Bit 0 stands for m1, c1 and a1. The last bit of `clients` stands for c64 and all later ones. */
struct sim_machine_set {
    uint64_t members, clients, applications;
};

/* Plain data, which may be copied as it is. */
struct sim_fault_span {
    uint64_t from_ns;
    /* UINT64_MAX: never undone. Equal to `from_ns`: an instant. A stall may end after its run has. */
    uint64_t to_ns;
    enum sim_fault_kind kind;
    enum sim_failure_mode mode;
    struct sim_machine_set machines;   /* The victims, or a link's senders. Empty for the whole network. */
    struct sim_machine_set peers;      /* A link's receivers, or the other side of a partition. */
    char label[SIM_FAULT_LABEL_BYTES]; /* "m2 loses power", "m1 is cut off" */
    /* Only a period has these two, and one of a kind with amounts has no event. */
    char amount[SIM_FAULT_AMOUNT_BYTES];
    uint64_t event; /* The number of its first event, or of the next one if it caused none. */
};

void sim_machine_set_add(struct sim_machine_set *set, uint32_t machine);
bool sim_machine_set_has(const struct sim_machine_set *set, uint32_t machine);
bool sim_machine_sets_are_equal(const struct sim_machine_set *a, const struct sim_machine_set *b);
uint32_t sim_machine_set_count(const struct sim_machine_set *set);
/* The lowest number in the set above `machine`, or 0. The last bit of `clients` gives only c64. */
uint32_t sim_machine_set_next(const struct sim_machine_set *set, uint32_t machine);

/* The spans so far, by start. Faults of one kind that began and ended together are one span. The world owns the
 * result, which is valid until the next call or reset. Each call builds it, so call it once, after the run. */
const struct sim_fault_span *sim_fault_spans(const struct sim_world *world, uint32_t *count);
/* The same faults as states, in no order and owned like the spans: "m2 has no power", "m1 is slow (CPU 2x)". A period
 * ends when its amount changes. Periods include what the scenario configured, such as a lossy network. A turn is
 * one period, in place of its parts. */
const struct sim_fault_span *sim_fault_periods(const struct sim_world *world, uint32_t *count);
/* Writes the label of a period, from its kind, machines and amount. */
void sim_fault_label(const struct sim_world *world, struct sim_fault_span *period);
/* Writes a label that names roles instead of machines, and so suits every seed: "a member is paused". */
void sim_fault_label_roles(struct sim_fault_span *period);
/* False once the record has had to drop something. */
bool sim_fault_periods_are_all(const struct sim_world *world);
/* The numbers of the events that begin a span or show its damage, in order, so that every page marks the same ones.
 * Owned like the spans. Returns NULL if the run had too many to keep. */
const uint64_t *sim_fault_events(const struct sim_world *world, uint32_t *count);
/* The members whose process one fault has kept down for the whole of this time. */
uint64_t sim_fault_members_down(const struct sim_world *world, uint64_t from_ns, uint64_t to_ns);
/* How many faults began and ended after the record was full, and so have no span. */
uint64_t sim_fault_spans_dropped(const struct sim_world *world);
/* Grows with each injected fault, and is cheap to call. */
uint64_t sim_fault_total(const struct sim_world *world);

#endif
