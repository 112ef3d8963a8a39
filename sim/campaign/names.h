/* What people call the machines of a run, learnt from its events as they pass. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_NAMES_H
#define SIM_CAMPAIGN_NAMES_H

#include "sim/world/trace/record.h"

#include <stdio.h>
#include "sim/world/options.h"

enum { CAMPAIGN_NAME_MAX = 16 };

struct campaign_known_id {
    uint64_t id;
    uint32_t machine;
};

/* Zero-initialise. */
struct campaign_names {
    struct campaign_known_id *ids; /* Member ids, in order of their appearance. */
    size_t id_count;
};

void campaign_names_release(struct campaign_names *names);
void campaign_names_learn(struct campaign_names *names, const struct sim_event *event);
/* "world", "m3", "c2". */
void campaign_names_machine(uint32_t machine, char out[CAMPAIGN_NAME_MAX]);
/* The inverse: the machine whose name has this letter and number. */
uint64_t campaign_machine_number(char letter, uint64_t number);
/* What happened, in words, without time and machine. `recorder` is the one that tells of
 * it now, and may know more than the event holds; NULL: it is over. */
void campaign_names_text(const struct campaign_names *names, const struct sim_recorder *recorder,
                         const struct sim_event *event, char *out, size_t size);
/* The same for free(). A note is whole, with its tabs and line ends; other events are cut to `size`. */
char *campaign_names_whole_text(const struct campaign_names *names, const struct sim_recorder *recorder,
                                const struct sim_event *event, size_t size);
/* Prints such a text and a line end. Further lines are indented. */
void campaign_names_print(const char *text, int indent, FILE *out);
/* The number of the member with this id, or 0. */
uint32_t campaign_names_member(const struct campaign_names *names, uint64_t id);

#endif
