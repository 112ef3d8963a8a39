/* Decides without a search whether a register is linearizable, if no value that an operation observes is written twice.
 * The method extends Gibbons and Korach's zones ("Testing shared memories", 1997) to compare-and-swap.
 *
 * Each observed value then has one writer. A *chain* is a write, the swaps that follow from it, and the reads of their
 * values. Its operations are adjacent in every linearization:
 *
 *     write a, reads of a, swap a to b, reads of b, swap b to c, reads of c
 *
 * A chain must begin by its first return, and cannot end before its last call; that interval is its zone. The history is
 * linearizable if each chain's own order fits, and no two chains each have to precede the other. An operation of unknown
 * outcome joins a chain if its value was observed, and is optional otherwise.
 *
 * A failed swap needs some other value, and so may need some other chain to begin early. The choice of that chain is
 * greedy. If it does not work out, and no choice is provably hopeless, the register is left to the search. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_ZONES_H
#define SIM_CHECK_HISTORIES_ZONES_H

#include "sim/check/histories/search.h"

/* Checks one register, in time O(n log n) for a bounded number of clients. On CHECK_NOT_LINEARIZABLE, `*stop` is the
 * position in `events` of the return that shows it. CHECK_NOT_JUDGED means that the register needs a search. */
enum check_linear_verdict check_zones_decide(const struct check_recording *recording,
                                             const struct check_act *acts,
                                             const struct check_act_event *events, uint32_t event_count,
                                             uint32_t *stop);

#endif
