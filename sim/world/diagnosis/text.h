/* Puts a reason into words. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DIAGNOSIS_TEXT_H
#define SIM_WORLD_DIAGNOSIS_TEXT_H

#include "sim/world/diagnosis/reason.h"

enum { DIAGNOSIS_TEXT_BYTES = 480, DIAGNOSIS_NAME_BYTES = 32 };

/* Says what to call a machine in a sentence. */
struct diagnosis_namer {
    const void *context;
    void (*name)(const void *context, uint32_t machine, char out[DIAGNOSIS_NAME_BYTES]);
};

/* `slot` is the reason's place in the chain. */
void diagnosis_text(const struct diagnosis_chain *chain, uint32_t slot, struct diagnosis_namer namer,
                    char out[DIAGNOSIS_TEXT_BYTES]);

#endif
