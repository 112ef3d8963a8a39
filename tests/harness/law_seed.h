/* The first seed of a test on generated inputs. Only a deep run draws another. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_HARNESS_LAW_SEED_H
#define TESTS_HARNESS_LAW_SEED_H

#include <stdint.h>
#include <stdlib.h>

static inline uint64_t law_seed(void)
{
    const char *text = getenv("FAULTLINE_LAW_SEED");
    if (!text) {
        return 1;
    }
    return strtoull(text, NULL, 10);
}

#endif
