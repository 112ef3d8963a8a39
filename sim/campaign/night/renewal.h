/* What a memory holds after a campaign.
 *
 *     a run enters       if it fails without an accepted finding, or breaks a bound alone
 *     a sample enters    if all its runs were made, and only together they break a bound or regress
 *     an entry leaves    if the campaign has repeated it, on its scenario or on all heirs, and it has not failed again
 *     an entry stays     if it has failed with an accepted finding, since the acceptance may end before the bug does
 *
 * Nothing leaves after a campaign that did not finish, or in which a script or an option was wrong. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_NIGHT_RENEWAL_H
#define SIM_CAMPAIGN_NIGHT_RENEWAL_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/night/remembered.h"

/* Adds the runs that have failed so far. The campaign may still be running. */
void campaign_remember_runs(struct campaign_remembered_list *list, const struct campaign *campaign);
/* Adds the samples that have failed in a finished campaign. */
void campaign_remember_samples(struct campaign_remembered_list *list, const struct campaign *campaign);
/* Adds the entries of `before` that must stay after a finished campaign. `has_selection` says that an option such as
 * --filter may have left out scenarios that still exist. */
void campaign_remember_unsettled(struct campaign_remembered_list *list,
                                 const struct campaign_remembered_list *before,
                                 const struct campaign *campaign, bool has_selection);
/* Adds the remembered runs that have failed again with an accepted finding. */
void campaign_remember_accepted(struct campaign_remembered_list *list, const struct campaign *campaign);

/* For `--retry last`: these add the entries of `before` that a campaign has not run, and what has failed in it, whatever
 * the reason. */
void campaign_remember_not_run(struct campaign_remembered_list *list,
                               const struct campaign_remembered_list *before,
                               const struct campaign *campaign);
void campaign_remember_last(struct campaign_remembered_list *list, const struct campaign *campaign);

#endif
