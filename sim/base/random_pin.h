/* Lets one random stream continue a shared boot as another seed than the rest. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_RANDOM_PIN_H
#define SIM_BASE_RANDOM_PIN_H

#include "sim/base/random.h"

/* Like sim_random_diverge, whose next call ends this exception. */
void sim_random_pin(const struct sim_random *random, uint64_t seed);

#endif
