/* The tags by which a shipped scenario tells a campaign about itself. Results files store them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TAGS_H
#define SIM_CAMPAIGN_TAGS_H

/* A name or a path follows each of these prefixes. The scenario was a part of that one in a release, so the scopes of a
 * known-findings file for that one cover it too. */
#define CAMPAIGN_FORMER_SCENARIO_TAG "former-scenario:"
#define CAMPAIGN_FORMER_FILE_TAG "former-file:"

/* The scenario writes until it sees a compaction or the like, so `shrink` keeps it rather than a recording of its writes. */
#define CAMPAIGN_ADAPTIVE_TAG "adapts-to-server"

/* "40/100" follows this prefix if the first 40 of every 100 seeds cover what the others sample. */
#define CAMPAIGN_FIRST_PASS_TAG "first-pass:"

/* The scenario's status stands for the whole server, so a flaw in the driver's first boot counts too. */
#define CAMPAIGN_WHOLE_SERVER_TAG "whole-server"

#endif
