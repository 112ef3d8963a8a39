/* The one-sided Mann-Whitney test. It assumes nothing about the distribution, which matters here: election times
 * have several modes, and most counts have ties. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STATISTICS_RANK_TEST_H
#define SIM_CAMPAIGN_STATISTICS_RANK_TEST_H

#include <stddef.h>

struct campaign_sample {
    const double *values; /* Independent of each other. */
    size_t count;         /* At least 1. */
};

/* The probability that a random split of all values ranks the second sample at least as high as `high` does. */
double campaign_rank_test(struct campaign_sample low, struct campaign_sample high);
/* The smallest result that any split of these values could give. */
double campaign_rank_test_floor(struct campaign_sample low, struct campaign_sample high);
/* The same for samples of these sizes without ties. */
double campaign_rank_test_size_floor(size_t low_count, size_t high_count);

#endif
