/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/page.h"

#include "sim/base/compare.h"
#include "sim/base/utf8.h"
#include "sim/check/histories/output.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { STEP = 90, LANE = 34, LEFT = 120 }; /* Pixels per event, per process, and of the left margin. */

/* How many of the events shown came before this one. */
static uint32_t place_of(const uint32_t *events, uint32_t count, uint32_t event)
{
    uint32_t place = 0;
    while (place < count && events[place] < event) {
        place++;
    }
    return place;
}

/* Writes the printable name to `out`, which has CHECK_SHOWN_SIZE bytes. */
static const char *process_of(const struct check_shown *call, char *out)
{
    const char *process = call->process ? call->process : "?";
    (void)check_utf8_print(out, CHECK_SHOWN_SIZE, (const unsigned char *)process, strlen(process));
    return out;
}

/* Assigns a lane to each process, in order of appearance. Returns the number of lanes. */
static uint32_t find_lanes(const struct check_show *show, uint32_t *lanes)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < show->count; i++) {
        char own[CHECK_SHOWN_SIZE];
        char other[CHECK_SHOWN_SIZE];
        uint32_t before = 0;
        (void)process_of(&show->calls[i], own);
        while (before < i && strcmp(process_of(&show->calls[before], other), own) != 0) {
            before++;
        }
        lanes[i] = before < i ? lanes[before] : count++;
    }
    return count;
}

static void draw(FILE *file, const struct check_show *show)
{
    uint32_t *events = check_resize(NULL, (size_t)show->count * 2 + 1, sizeof *events);
    uint32_t *lanes = check_resize(NULL, (size_t)show->count + 1, sizeof *lanes);
    uint32_t lane_count = find_lanes(show, lanes);
    uint32_t count = 0;
    for (uint32_t i = 0; i < show->count; i++) {
        events[count++] = show->calls[i].asked.event;
        if (show->calls[i].answered.source && show->calls[i].answered.event != show->calls[i].asked.event) {
            events[count++] = show->calls[i].answered.event;
        }
    }
    qsort(events, count, sizeof *events, sim_compare_u32);
    (void)fprintf(file, "<div class=\"scroll\"><svg width=\"%" PRIu32 "\" height=\"%" PRIu32 "\">\n",
                  LEFT + (count + 2) * STEP, lane_count * LANE + 4);
    for (uint32_t i = 0; i < show->count; i++) {
        const struct check_shown *call = &show->calls[i];
        const char *class = i + 1 == show->count ? " class=\"wrong\"" : "";
        char text[CHECK_SHOWN_SIZE];
        uint32_t from = place_of(events, count, call->asked.event);
        uint32_t to = call->answered.source ? place_of(events, count, call->answered.event) : count;
        uint32_t y = lanes[i] * LANE + 2;
        (void)fprintf(file, "<text x=\"0\" y=\"%" PRIu32 "\">", y + 19);
        check_put_html(file, process_of(call, text));
        check_shown_text(call, text, sizeof text);
        (void)fprintf(file,
                      "</text><rect%s x=\"%" PRIu32 "\" y=\"%" PRIu32 "\" width=\"%" PRIu32
                      "\" height=\"28\" rx=\"3\"/><text x=\"%" PRIu32 "\" y=\"%" PRIu32 "\">",
                      class, LEFT + from * STEP, y, (to > from ? to - from : 1) * STEP - 4,
                      LEFT + from * STEP + 6, y + 19);
        check_put_html(file, text);
        (void)fprintf(file, "</text>\n");
    }
    (void)fprintf(file, "</svg></div>\n");
    free(events);
    free(lanes);
}

bool check_page_write(const char *path, const char *heading, const struct check_show *show,
                      const char *const *names)
{
    FILE *file = check_page_open(path, heading);
    if (!file) {
        return false;
    }
    if (show->count > 0) {
        draw(file, show);
        (void)fputs("<table><tr><th>lines<th>process<th>call\n", file);
    }
    for (uint32_t i = 0; i < show->count; i++) {
        char text[CHECK_SHOWN_SIZE];
        check_shown_lines(&show->calls[i], names, text, sizeof text);
        (void)fprintf(file, "<tr%s><td>", i + 1 == show->count ? " class=\"wrong\"" : "");
        check_put_html(file, text);
        (void)fputs("<td>", file);
        check_put_html(file, process_of(&show->calls[i], text));
        (void)fputs("<td>", file);
        check_shown_text(&show->calls[i], text, sizeof text);
        check_put_html(file, text);
        (void)fputs(i + 1 == show->count ? " (cannot be explained)\n" : "\n", file);
    }
    (void)fputs(show->count > 0 ? "</table>\n" : "", file);
    return check_page_close(file);
}
