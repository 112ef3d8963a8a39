/* CSV (RFC 4180): one row per event, with named fields. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/export/export.h"
#include "reports/spreadsheet.h"
#include "reports/text.h"

#include <inttypes.h>
#include <stdlib.h>

enum { TEXT_MAX = 640 };

struct state {
    char none;
};

static void begin(void *state, FILE *out)
{
    (void)state;
    fputs("number,time_s,machine,kind,what", out);
    for (int i = 1; i <= SIM_FIELDS_MAX; i++) {
        fprintf(out, ",field_%d,value_%d", i, i);
    }
    fputs("\r\n", out);
}

static void put_text(const char *text, FILE *out)
{
    char *clean = report_text_clean(text);
    fputc('"', out);
    if (report_text_is_formula(clean)) {
        fputc('\'', out);
    }
    for (const char *at = clean; *at != '\0'; at++) {
        fputs(*at == '"' ? "\"" : "", out);
        fputc(*at, out);
    }
    fputc('"', out);
    free(clean);
}

static void put_event(void *state, const struct sim_event *event, const struct sim_recorder *recorder,
                      const struct campaign_names *names, FILE *out)
{
    (void)state;
    const struct sim_event_info *info = sim_event_info(event->kind);
    char machine[CAMPAIGN_NAME_MAX];
    char text[TEXT_MAX];
    campaign_names_machine(event->machine, machine);
    campaign_names_text(names, recorder, event, text, sizeof text);
    fprintf(out, "%" PRIu64 ",%" PRIu64 ".%09" PRIu64 ",%s,%s,", event->number, event->time_ns / 1000000000,
            event->time_ns % 1000000000, machine, info->text);
    put_text(text, out);
    for (uint32_t i = 0; i < SIM_FIELDS_MAX; i++) {
        if (i < info->field_count) {
            fprintf(out, ",%s,%" PRIu64, info->fields[i], event->fields[i]);
        } else {
            fputs(",,", out);
        }
    }
    fputs("\r\n", out);
}

const struct report_form report_form_csv = {.end = ".csv",
                                            .state_size = sizeof(struct state),
                                            .begin = begin,
                                            .event = put_event};
