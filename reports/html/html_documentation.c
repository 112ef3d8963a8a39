/* What etcd's documentation says about each failure, in our words, and where that is not true as written. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/html_modes.h"
#include "reports/text.h"
#include "sim/campaign/claims.h"

#define PAGE "https://etcd.io/docs/v3.5/op-guide/failures/"

static const struct section {
    enum sim_failure_mode mode;
    const char *url;
    const char *summary;
} sections[] = {
    {SIM_MODE_FOLLOWER, PAGE "#minor-followers-failure",
     "the cluster keeps serving while only a few followers are down. Their clients lose the connection, "
     "client "
     "libraries should retry reads on other members, and those get more load"},
    {SIM_MODE_LEADER, PAGE "#leader-failure",
     "a new leader is elected within about an election timeout, and writes wait for it. Uncommitted writes "
     "may be "
     "lost, but committed ones never are. The new leader extends all leases, so none ends before its TTL"},
    {SIM_MODE_MAJORITY, PAGE "#majority-failure",
     "no write is accepted until a majority is back, or an operator has rebuilt the cluster. A majority that "
     "returns elects a leader by itself, and no lease expires because of the outage"},
    {SIM_MODE_PARTITION, PAGE "#network-partition",
     "only the side with a majority serves. A leader on the other side steps down and is replaced. After the "
     "partition, the minority follows the majority's leader and catches up"},
    {SIM_MODE_BOOTSTRAP, PAGE "#failure-during-bootstrapping",
     "a bootstrap needs all the required members. After a failure, the operator should wipe every member and "
     "start "
     "again with a new token, which almost always costs less than a repair"},
};

static const struct section *section_of(const struct campaign_mode *mode)
{
    for (size_t slot = 0; mode && slot < sizeof sections / sizeof sections[0]; slot++) {
        if (sections[slot].mode == mode->id) {
            return &sections[slot];
        }
    }
    return NULL;
}

static void write_link(const struct campaign_mode *mode, FILE *out)
{
    const struct section *section = section_of(mode);
    fprintf(out, "<a href=\"%s\">etcd's documentation</a>", section ? section->url : PAGE);
}

void report_html_documented(const struct campaign_mode *mode, FILE *out)
{
    if (section_of(mode)) {
        fputs("<p class=\"documented\">In short, ", out);
        write_link(mode, out);
        fprintf(out, " says that %s.</p>\n", section_of(mode)->summary);
    }
}

void report_html_correction(const struct campaign_claim *claim, FILE *out)
{
    write_link(campaign_mode_of_claim(claim->id), out);
    fprintf(out, " says that %s. <strong>In fact, %s</strong>: %s.", claim->correction->documented,
            claim->correction->truth, claim->correction->counterexample);
}

static bool has_documented_claim(const struct campaign_claims *claims)
{
    for (size_t slot = 0; slot < claims->count; slot++) {
        if (claims->rows[slot].promise[0] != '\0') {
            return true;
        }
    }
    return false;
}

void report_html_introduction(const struct campaign *campaign, const struct campaign_claims *claims,
                              FILE *out)
{
    if (!has_documented_claim(claims)) {
        return;
    }

    fputs("<p class=\"soft\">This report tests claims about failures, most of which ", out);
    write_link(NULL, out);
    fputs(" makes.", out);
    if (!campaign->tallies[0].is_server && !campaign->options->plan.core) {
        fputs(" These runs used the built-in core, which is Faultline's own implementation of etcd's design, "
              "and not "
              "etcd itself. <code>--server etcd</code> tests real etcd.",
              out);
    }
    fputs("</p>\n", out);
    if (claims->corrected_count == 0) {
        return;
    }

    fputs("<div class=\"card corrections\"><h2>Where etcd's documentation is not true as written</h2>\n<ol>",
          out);
    for (size_t slot = 0; slot < claims->count; slot++) {
        const struct campaign_claim *claim = &claims->rows[slot];
        if (claim->correction) {
            fprintf(out, "<li><a href=\"#claim%zu\">%s</a>: ", slot + 1,
                    campaign_mode_of_claim(claim->id)->title);
            report_html_correction(claim, out);
            fputs("</li>\n", out);
        }
    }
    fputs("</ol></div>\n", out);
}
