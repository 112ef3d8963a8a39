/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/html/diagram.h"

#include "reports/html/anomaly.h"
#include "reports/html/html.h"
#include "reports/html/html_runs.h"
#include "reports/html/page.h"
#include "sim/base/exhaustion.h"
#include "sim/campaign/text_stream.h"

#include <assert.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* Only each run's final events are embedded, to keep the page small. */
enum { EVENTS_MAX = 6000, OUTLINE_MAX = 1500 };

static void write_elements(const struct campaign *campaign, const struct campaign_tally *tally,
                           const struct campaign_failure *failure, FILE *out)
{
    struct report_survey survey;
    struct script_outcome outcome;
    struct script_outcome again;
    struct report_run run = {.plan = &campaign->options->plan,
                             .scenario = tally->scenario,
                             .outcome = &outcome,
                             .failure = failure,
                             .seed = failure->seed};
    report_survey_init(&survey);
    survey.events_max = EVENTS_MAX;
    survey.outline_max = OUTLINE_MAX;
    report_run_play(&run, tally->file, &survey.sink, &outcome);
    struct report_page *page = report_page_new_part(&run, &survey, 0, out);
    report_run_play(&run, tally->file, report_page_sink(page), &again);
    report_page_end(page);
    script_outcome_release(&again);
    script_outcome_release(&outcome);
}

/* The content of the next script element, which has no "<". */
static struct base_bytes next_content(const char **at)
{
    const char *element = strstr(*at, "<script");
    assert(element);
    const char *content = strchr(element, '>') + 1;
    *at = strchr(content, '<');
    return (struct base_bytes){(const uint8_t *)content, (size_t)(*at - content)};
}

static char *dump(const json_t *value)
{
    char *text = json_dumps(value, JSON_SORT_KEYS | JSON_COMPACT);
    if (!text) {
        sim_out_of_memory();
    }
    return text;
}

char *report_diagram_draw(const struct campaign *campaign, const struct campaign_tally *tally,
                          const struct campaign_failure *failure)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    write_elements(campaign, tally, failure, out);
    char *elements = campaign_text_close(&stream);
    const char *at = elements;
    struct base_bytes about = next_content(&at);
    struct base_bytes events = next_content(&at);
    json_t *diagram =
        json_pack("{s:o,s:s%}", "about", json_loadb((const char *)about.data, about.size, 0, NULL), "events",
                  (const char *)events.data, events.size);
    char *text = dump(diagram);
    json_decref(diagram);
    free(elements);
    return text;
}

void report_diagrams_keep(const struct campaign *campaign)
{
    uint32_t failed = 0;
    for (size_t i = 0; i < campaign->tally_count && failed < REPORT_HTML_DIAGRAMS; i++) {
        struct campaign_tally *tally = &campaign->tallies[i];
        failed += report_html_has_failed(tally);
        if (report_html_has_failed(tally) && report_html_can_draw(campaign, tally)) {
            struct campaign_failure *failure =
                &tally->failures[report_html_first_failure(tally) - tally->failures];
            failure->diagram =
                failure->diagram ? failure->diagram : report_diagram_draw(campaign, tally, failure);
        }
    }
}

static void write_element(const char *type, const char *name, uint32_t number, const char *text, FILE *out)
{
    fprintf(out, "<script type=\"%s\" id=\"%s-%" PRIu32 "\">", type, name, number);
    for (; text && *text != '\0'; text++) {
        (void)(*text == '<' ? fputs("\\u003c", out) : fputc(*text, out));
    }
    fputs("</script>\n", out);
}

void report_diagram_write(const char *diagram, const struct campaign_failure *failure, uint32_t number,
                          FILE *out)
{
    json_t *all = json_loads(diagram, 0, NULL);
    json_t *about = json_object_get(all, "about");
    /* The viewer takes this one field as markup. */
    char *anomaly = report_anomaly_svg(failure);
    (void)json_object_del(json_object_get(about, "failure"), "anomaly");
    if (anomaly) {
        (void)json_object_set_new(json_object_get(about, "failure"), "anomaly", json_string(anomaly));
    }
    char *text = json_is_object(about) ? dump(about) : NULL;
    write_element("application/json", "about", number, text, out);
    write_element("text/plain", "events", number, json_string_value(json_object_get(all, "events")), out);
    free(text);
    free(anomaly);
    json_decref(all);
}
