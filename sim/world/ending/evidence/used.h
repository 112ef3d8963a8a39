/* Which of the scenario's workloads, and which of the driver's guarantees, a run has tested.
 *
 * One run cannot decide that, since another seed may test what it did not. Each therefore gets a count (evidence.def),
 * which is 0 if the run should have given evidence and did not. A run that had an excuse adds no count.
 * sim/campaign/verdicts/inputs.h treats a sum of 0 as an unused input. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_USED_H
#define SIM_WORLD_ENDING_EVIDENCE_USED_H

#include <stdbool.h>
#include <stdint.h>

struct sim_world;
struct wire_request;
struct wire_response;

/* The scenario has started a generator of requests, which must send some. */
void sim_used_generating(struct sim_world *world);
/* For the scenario's built-in clients. */
void sim_used_sent(struct sim_world *world, uint32_t client, const struct wire_request *request);
void sim_used_returned(struct sim_world *world, uint32_t client, const struct wire_request *request,
                       const struct wire_response *response);
/* The kinds to which the request belongs, as a set of bits. UINT32_MAX is the set of all kinds. */
uint32_t sim_used_kinds_of(const struct wire_request *request);
/* The scenario evaluates an assertion, and has tested the results of failed requests of these kinds. */
void sim_used_asserted(struct sim_world *world, uint32_t failed_kinds);
/* Adds the counts, for a run that has reached its end. A default fuzz campaign must test every guarantee, and
 * any other only those whose requests it sends. `is_random`: a fuzzer chose the requests, so refusals are no mistake. */
void sim_used_conclude(struct sim_world *world, bool must_test_all, bool is_random);

#endif
