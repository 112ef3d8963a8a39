/* Folds what loops and polls repeat. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_SCRIPT_FOLDING_H
#define SIM_CAMPAIGN_TIMELINE_SCRIPT_FOLDING_H

#include "sim/campaign/timeline/script/items.h"

enum campaign_folding {
    CAMPAIGN_FOLD_BETWEEN_CHANGES, /* No row stands for items on both sides of a fault, an election or an exit. */
    CAMPAIGN_FOLD_THROUGHOUT       /* Elections and exits are folded too. */
};

/* Sets the results of folding in all items. */
void campaign_items_fold(struct campaign_items *items, const struct script_lines *lines,
                         enum campaign_folding folding);

#endif
