/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/plot/figures_origin.h"

#include "reports/json_values.h"
#include "reports/text.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

char *report_figures_origin(const struct report_experiment *experiment, const struct campaign *campaign)
{
    const struct script_scenario *whole = experiment->whole;
    const struct campaign_unit *unit = &campaign->plan.units[experiment->tallies - campaign->tallies];
    json_t *made = campaign->options->made ? json_loads(campaign->options->made, 0, NULL) : NULL;
    char seeds[64];
    (void)snprintf(seeds, sizeof seeds, "%" PRIu64 "..%" PRIu64, unit->seed_first, unit->seed_last);
    json_t *all = json_object();
    json_object_set_new(all, "experiment", report_json_text(whole->name));
    json_object_set_new(all, "file", report_json_text(whole->file));
    json_object_set_new(all, "published", whole->source ? report_json_text(whole->source) : json_null());
    json_object_set_new(all, "seeds", json_string(seeds));
    json_object_set_new(all, "made", made ? made : json_array());
    char *text = json_dumps(all, JSON_SORT_KEYS | JSON_INDENT(1));
    json_decref(all);
    if (!text) {
        abort(); /* Out of memory. */
    }
    return text;
}

/* Returns the file as a string, or NULL. */
static char *read_text(const char *path)
{
    FILE *file = fopen(path, "rb");
    size_t used = 0;
    size_t size = 1 << 16;
    char *text = file ? sim_allocate(size) : NULL;
    for (size_t got = 1; file && got > 0; used += got) {
        if (size - used < 2) {
            size *= 2;
            text = sim_resize(text, size);
        }
        got = fread(text + used, 1, size - used - 1, file);
    }
    if (file) {
        text[used] = '\0';
        (void)fclose(file);
    }
    return text;
}

bool report_svg_describe(const char *path, const char *text)
{
    char *before = read_text(path);
    char *tag = before ? strstr(before, "<svg") : NULL;
    char *end = tag ? strchr(tag, '>') : NULL;
    FILE *out = end ? fopen(path, "wb") : NULL;
    if (out) {
        (void)fwrite(before, 1, (size_t)(end + 1 - before), out);
        fputs("\n<metadata>", out);
        report_text_escape(out, text);
        fputs("</metadata>", out);
        fputs(end + 1, out);
    }
    free(before);
    bool is_good = out && ferror(out) == 0;
    return out && fclose(out) == 0 && is_good;
}
