/* Facts are what a catalogue of known bugs must know in every run, although no event holds it. A fact is not hashed or
 * counted, so listening changes no digest. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TRACE_FACTS_H
#define SIM_WORLD_TRACE_FACTS_H

#include <stdint.h>

/* What a member says that it has applied. */
struct sim_applied {
    uint64_t index;
    uint64_t term; /* That entry's; 0 if unknown. */
    int64_t revision;
};

/* The recorder's `facts` points to one of these, or is NULL. Texts are borrowed for the call. */
struct sim_fact_sink {
    void *context;
    /* After a power loss, the path leads to another file than before, or to none. */
    void (*name_lost)(void *context, uint64_t time_ns, uint32_t machine, const char *path);
    void (*applied)(void *context, uint64_t time_ns, uint32_t machine, struct sim_applied applied);
    /* The functions of the goroutine whose hold is the next event: one a line, from the innermost outwards. */
    void (*stack)(void *context, const char *functions);
};

#endif
