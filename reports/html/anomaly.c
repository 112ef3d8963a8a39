/* Draws an anomaly from its finding's witness. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/html/anomaly.h"

#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/campaign/text_stream.h"
#include "sim/check/finding/prose.h"
#include "sim/check/models/models.h"
#include "sim/world/options.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static char *clean(const char *text)
{
    return report_text_clean(text ? text : "");
}

static struct check_party party_of(const struct check_witness *operation)
{
    char client[24];
    char member[24] = "";
    (void)snprintf(client, sizeof client, "client %" PRIu32, sim_client_number(operation->client));
    if (operation->member != 0) {
        (void)snprintf(member, sizeof member, "m%" PRIu32, operation->member);
    }
    return (struct check_party){.id = operation->id,
                                .client = clean(client),
                                .member = clean(member),
                                .steps = clean(operation->text),
                                .outcome = operation->outcome,
                                .edge = operation->label ? operation->edge : CHECK_EDGE_NONE,
                                .label = clean(operation->label),
                                .reason = clean(operation->reason)};
}

static char *draw(const struct check_finding *finding)
{
    struct check_anomaly anomaly = {0};
    if (!finding->rule || finding->witness_count == 0) {
        return NULL;
    }
    while (strcmp(check_anomaly_name(anomaly.kind), finding->rule) != 0) {
        if (++anomaly.kind == CHECK_ANOMALY_COUNT) {
            return NULL;
        }
    }
    anomaly.is_cycle = finding->witness[0].label != NULL;
    anomaly.parties = sim_allocate(finding->witness_count * sizeof *anomaly.parties);
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        if (!anomaly.is_cycle || finding->witness[slot].label) {
            anomaly.parties[anomaly.party_count++] = party_of(&finding->witness[slot]);
        }
    }
    struct campaign_text_stream stream;
    check_anomaly_write_svg(&anomaly, campaign_text_open(&stream));
    char *text = campaign_text_close(&stream);
    for (const struct check_party *party = anomaly.parties; party < anomaly.parties + anomaly.party_count;
         party++) {
        free(party->client);
        free(party->member);
        free(party->steps);
        free(party->label);
        free(party->reason);
    }
    free(anomaly.parties);
    return text;
}

char *report_anomaly_svg(const struct campaign_failure *failure)
{
    if ((failure->judge != CHECK_ISOLATION && failure->judge != CHECK_LOG) || failure->event_count == 0 ||
        !failure->finding) {
        return NULL;
    }
    if (failure->finding->rule) {
        return draw(failure->finding);
    }
    /* An older results file has the witness only in its timeline. */
    struct check_finding *finding = check_finding_copy(failure->finding);
    for (size_t slot = 0; slot < failure->event_count; slot++) {
        check_prose_anomaly_row(finding, failure->events[slot].machine, failure->events[slot].text);
    }
    char *text = draw(finding);
    check_finding_free(finding);
    return text;
}
