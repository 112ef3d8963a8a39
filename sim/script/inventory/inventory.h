/* The inventory owns the question "what has this campaign not tried?". It lists each fault, each option of the disk and
 * network models, and each operation of a driver. For each kind of target, an entry is drawn by the default campaign, or
 * has a reason and a way to enable it.
 *
 * The table says only what should happen. What did happen comes from the runs: each run of a fuzzer counts the entries
 * that took effect, and names its target's capabilities. A campaign compares the sums with
 * the table (sim/campaign/untried.h), and so also works from a results file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_INVENTORY_INVENTORY_H
#define SIM_SCRIPT_INVENTORY_INVENTORY_H

#include "sim/world/faults/table.h"
#include "sim/world/target/target.h"

#define INVENTORY_NATIVE "native" /* A further subject of the evidence INVENTORY. */
#define INVENTORY_OWN_STEPS "own steps"
/* Begins the key of an entry that a fuzzer names with reached(), such as a path, a sequence or a feature of etcd. */
#define INVENTORY_CASE_PREFIX "case "

enum inventory_column {
    INVENTORY_CORES,
    INVENTORY_ETCD,
    INVENTORY_DRIVERS,
    INVENTORY_CONTAINERS, /* The four fuzzers of Compose files and manifests. */
    INVENTORY_COLUMN_COUNT
};

enum inventory_rule {
    INVENTORY_UNLISTED, /* A mistake in the table. */
    INVENTORY_ABSENT,   /* The target has no such thing, or another entry stands for it. */
    INVENTORY_DRAWN,    /* The default campaign draws it. */
    INVENTORY_NEEDS, /* Likewise if the target has the capability, which a field of a driver or adapter gives it. */
    INVENTORY_ONLY,      /* Likewise, but the entry is absent without the capability. */
    INVENTORY_IF_SEEN,   /* Likewise, once a run has found that the target has what the text says. */
    INVENTORY_ASKED,     /* The option in the text enables it. */
    INVENTORY_SCRIPT,    /* Only a scenario can inject it. */
    INVENTORY_SCRIPT_IF, /* Likewise, but the entry is absent without the capability. */
    INVENTORY_OF_FUZZER  /* --faults enables it if the table of faults gives it to this fuzzer. */
};

struct inventory_cell {
    enum inventory_rule rule;
    enum sim_capability capability;
    const char *text;
};

enum inventory_group { INVENTORY_FAULT, INVENTORY_OPTION, INVENTORY_OPERATION, INVENTORY_BASIS };

struct inventory_entry {
    enum inventory_group group;
    enum sim_fault_kind kind;    /* Only a fault has one. */
    const char *name;            /* NULL for a fault, whose row has it. */
    const char *aspect;          /* NULL unless a fault can set this option during a run. */
    const char *fields;          /* A driver's fields, separated by spaces. Runs count the first. */
    enum sim_capability context; /* An operation is absent without it. */
    struct inventory_cell cells[INVENTORY_COLUMN_COUNT];
    const char *reason; /* Why the default campaign leaves it out, where it does. */
};

enum { INVENTORY_KEY_MAX = 48 };

const struct inventory_entry *inventory_entries(size_t *count);
/* What users call the entry. */
const char *inventory_name(const struct inventory_entry *entry);
/* The subject under which runs count it. Results files store it. Returns `out`. */
const char *inventory_key(const struct inventory_entry *entry, char out[INVENTORY_KEY_MAX]);
/* The key for one field of a driver. */
const char *inventory_field_key(const char *field, char out[INVENTORY_KEY_MAX]);
/* The key of a run's evidence that its target has this capability. */
const char *inventory_capability_key(enum sim_capability capability, char out[INVENTORY_KEY_MAX]);
/* For one bit of enum sim_fault_user. */
enum inventory_column inventory_column_of(uint32_t fuzzer);
/* What a driver must declare in order to offer the capability of a cell. */
const char *inventory_field_for(enum sim_capability capability);

#endif
