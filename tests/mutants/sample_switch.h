/* Makes an edit of core_sites.py permanent, for a sample server that has only that one. Unlike the core's
 * switch, it does not evaluate a dropped operand. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_MUTANTS_SAMPLE_SWITCH_H
#define TESTS_MUTANTS_SAMPLE_SWITCH_H

#include "core_switch.h"

#define mutant_pick(number, plain, mutated) (mutated)

#endif
