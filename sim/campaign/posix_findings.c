/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/posix_findings.h"

#include "sim/base/console.h"
#include "sim/campaign/command.h"
#include "sim/campaign/evidence.h"
#include "sim/script/run/posix_run.h"

#include <inttypes.h>

static void print_posix_finding(FILE *out, const struct campaign *campaign,
                                const struct campaign_tally *tally, const struct campaign_evidence *finding)
{
    uint64_t runs = campaign_count_of(campaign->tallies, campaign->tally_count, CHECK_EVIDENCE_POSIX_FINDING,
                                      finding->sum.subject, NULL);
    sim_console_print(out, 2,
                      "warning: %" PRIu64
                      " run%s if a power loss undoes names as POSIX allows, although ext4, XFS "
                      "and btrfs would keep them: %s",
                      runs, runs == 1 ? " fails" : "s fail", finding->sum.subject);

    struct campaign_command replay =
        campaign_command_replay(&campaign->options->plan, tally->scenario, finding->first_seed, NULL);
    campaign_command_add(&replay, OPTION_PARAM, SCRIPT_STRICT_NAMES "=true");
    fputs("  ", out);
    campaign_command_print(out, &replay);
    fputc('\n', out);
    campaign_command_release(&replay);
}

void campaign_posix_findings_print(FILE *out, const struct campaign *campaign)
{
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        for (size_t i = 0; i < tally->evidence_count; i++) {
            const struct check_evidence *sum = &tally->evidence[i].sum;
            bool is_finding = sum->kind == CHECK_EVIDENCE_POSIX_FINDING;
            bool is_repeated =
                is_finding && campaign_count_of(campaign->tallies, slot, sum->kind, sum->subject, NULL) > 0;
            if (is_finding && !is_repeated) {
                print_posix_finding(out, campaign, tally, &tally->evidence[i]);
            }
        }
    }
}
