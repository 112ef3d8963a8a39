/* A night's memory: the runs and samples that have failed, and that later campaigns repeat until they hold.
 *
 * The file is text. Its first line names the format, and each further line has four fields between tabs:
 *
 *     SEEDS   TRIAL   FILE   SCENARIO
 *
 * SEEDS is one seed, or A..B for a sample. TRIAL is that of --exhaust, or "-". A control character or a percent sign in a
 * text is written as %XX. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_NIGHT_REMEMBERED_H
#define SIM_CAMPAIGN_NIGHT_REMEMBERED_H

#include "sim/script/script.h"

/* One run, or a sample: seeds that have failed only together, as by a bound on their mean. */
struct campaign_span {
    uint64_t first, last;
    bool is_sample; /* Otherwise first == last. */
};

struct campaign_remembered {
    const char *file;
    const char *name;
    const char *trial; /* NULL without --exhaust. */
    struct campaign_span seeds;
};

/* Zero-initialise. The list owns the texts of its entries. */
struct campaign_remembered_list {
    struct campaign_remembered *items;
    size_t count;
    bool is_whole_campaign; /* A plan runs nothing else. */
};

/* Copies the texts. */
void campaign_remembered_add(struct campaign_remembered_list *list, struct campaign_remembered entry);
/* Orders the entries, and removes repetitions. */
void campaign_remembered_sort(struct campaign_remembered_list *list);
/* The list must be sorted. */
bool campaign_remembered_has(const struct campaign_remembered_list *list,
                             const struct campaign_remembered *entry);
/* Adds the entries of a file. Returns false, with the file, line and cause in `error`, if it is no memory. */
bool campaign_remembered_read(struct campaign_remembered_list *list, const char *path,
                              char error[SCRIPT_TEXT_MAX]);
/* Replaces the file in one step. On failure the old file stays, and errno has the cause. */
bool campaign_remembered_write(const struct campaign_remembered_list *list, const char *path);
void campaign_remembered_release(struct campaign_remembered_list *list);

/* The slot of the entry's scenario, or `count` if there is none. A name alone matches if it is unique, so that a
 * scenario keeps its entries when it moves to another file. */
size_t campaign_remembered_find(const struct campaign_remembered *entry,
                                const struct script_scenario *const *scenarios, size_t count);
/* Whether the scenario is in the entry's file, wherever Faultline is installed. */
bool campaign_remembered_shares_file(const struct campaign_remembered *entry,
                                     const struct script_scenario *scenario);
/* For an entry whose own scenario is gone: whether this one may be that scenario under a new name, and so inherits its
 * runs. The heirs are the scenarios of the entry's file, or all if that file is gone too. */
bool campaign_remembered_has_heir(const struct campaign_remembered *entry,
                                  const struct script_scenario *scenario);
/* The entry's runs as the scenario numbers them. A trial whose step no longer exists becomes the run of its seed without
 * a fault. Returns false if the scenario cannot make those runs. */
bool campaign_remembered_runs(const struct campaign_remembered *entry, const struct script_scenario *scenario,
                              struct campaign_span *out);
/* Whether the first `count` faults of two trials of --exhaust are equal. */
bool campaign_trials_begin_alike(const char *one, const char *other, uint32_t count);

#endif
