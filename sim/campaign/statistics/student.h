/* Quantiles of Student's t distribution. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STATISTICS_STUDENT_H
#define SIM_CAMPAIGN_STATISTICS_STUDENT_H

#include <stdint.h>

/* The t that has the same tail probability as `z` has in the normal distribution; z > 0, freedom >= 1. */
double campaign_student(uint64_t freedom, double z);

#endif
