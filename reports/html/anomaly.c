/* The rows are "T1 on m2: STEPS" for each transaction, and "T1 → T3 (LABEL): REASON" for each edge of a cycle. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/html/anomaly.h"

#include "reports/text.h"
#include "sim/campaign/memory.h"
#include "sim/check/models/models.h"

#include <stdlib.h>
#include <string.h>

#define ARROW " → T"

/* A row that has been cut into its parts. */
struct row {
    char *text;
    char client[24];
    struct check_party party;
    bool is_edge;
};

static char nothing[] = "";

static char *cut(char *text, const char *separator)
{
    char *at = strstr(text, separator);
    if (!at) {
        return NULL;
    }
    *at = '\0';
    return at + strlen(separator);
}

static bool read_row(const struct campaign_event *event, struct row *row)
{
    char *head = NULL;
    *row = (struct row){.text = report_text_clean(event->text)};
    if (row->text[0] != 'T') {
        return false;
    }
    row->party = (struct check_party){.id = strtoull(row->text + 1, &head, 10),
                                      .client = row->client,
                                      .member = nothing,
                                      .edge = CHECK_EDGE_NONE,
                                      .label = nothing,
                                      .reason = nothing};
    row->is_edge = strncmp(head, ARROW, strlen(ARROW)) == 0;
    char *rest = cut(head, row->is_edge ? "): " : ": ");
    char *detail = cut(head, row->is_edge ? " (" : " on ");
    if (!rest || (row->is_edge && !detail)) {
        return false;
    }
    if (row->is_edge) {
        row->party.label = detail;
        row->party.reason = rest;
        return true;
    }
    (void)cut(rest, ", took ");
    (void)snprintf(row->client, sizeof row->client, "client %.15s",
                   event->member + (event->member[0] != '\0'));
    row->party.member = detail ? detail : nothing;
    row->party.steps = rest;
    return true;
}

static struct check_party with_edge(struct check_party party, const struct check_party *edge)
{
    party.label = edge->label;
    party.reason = edge->reason;
    for (int kind = 0; kind < CHECK_EDGE_NONE; kind++) {
        const char *name = check_edge_name((enum check_edge_kind)kind);
        party.edge = strncmp(edge->label, name, strlen(name)) == 0 ? (enum check_edge_kind)kind : party.edge;
    }
    return party;
}

/* The edges give the order of a cycle. */
static void collect_parties(const struct row *rows, size_t count, struct check_anomaly *anomaly)
{
    for (size_t i = 0; i < count; i++) {
        anomaly->is_cycle |= rows[i].is_edge;
    }
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < count && rows[i].is_edge == anomaly->is_cycle; k++) {
            if (!rows[k].is_edge && rows[k].party.id == rows[i].party.id) {
                anomaly->parties[anomaly->party_count++] = with_edge(rows[k].party, &rows[i].party);
                break;
            }
        }
    }
}

static bool read_class(const char *sentence, enum check_anomaly_kind *out)
{
    for (int kind = 0; kind < CHECK_ANOMALY_COUNT; kind++) {
        const char *name = check_anomaly_name(*out = (enum check_anomaly_kind)kind);
        if (strncmp(sentence, name, strlen(name)) == 0 && sentence[strlen(name)] == ':') {
            return true;
        }
    }
    return false;
}

char *report_anomaly_svg(const struct campaign_failure *failure)
{
    struct check_anomaly anomaly = {0};
    if ((failure->judge != CHECK_ISOLATION && failure->judge != CHECK_LOG) || failure->event_count == 0 ||
        !read_class(failure->sentence, &anomaly.kind)) {
        return NULL;
    }
    struct row *rows = campaign_alloc(failure->event_count * sizeof *rows);
    size_t count = 0;
    for (size_t i = 0; i < failure->event_count; i++) {
        if (read_row(&failure->events[i], &rows[count])) {
            count++;
        } else {
            free(rows[count].text);
        }
    }
    anomaly.parties = campaign_alloc(failure->event_count * sizeof *anomaly.parties);
    collect_parties(rows, count, &anomaly);
    char *text = NULL;
    size_t size = 0;
    FILE *out = anomaly.party_count > 0 ? open_memstream(&text, &size) : NULL;
    if (out) {
        check_anomaly_write_svg(&anomaly, out);
        (void)fclose(out);
    }
    while (count > 0) {
        free(rows[--count].text);
    }
    free(rows);
    free(anomaly.parties);
    return text;
}
