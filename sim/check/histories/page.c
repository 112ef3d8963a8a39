/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/page.h"

#include "sim/check/utf8.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { STEP = 90, LANE = 34, LEFT = 120 }; /* Pixels per event, per process, and of the left margin. */

static const char head[] =
    "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>faultline check</title>\n"
    "<style>body{font:15px/1.5 system-ui,sans-serif;margin:2em;color:#222;background:#fff}\n"
    "h1{font-size:1.2em}td,th{padding:.15em .8em .15em "
    "0;text-align:left;font-family:ui-monospace,monospace}\n"
    "svg{display:block;margin:1em 0;font:12px ui-monospace,monospace}rect{fill:#dbe7f5;stroke:#5b84b1}\n"
    ".wrong{color:#b00020;font-weight:bold}rect.wrong{fill:#fbdadf;stroke:#b00020}\n"
    ".scroll{overflow-x:auto}</style>\n";

static void put_text(FILE *file, const char *text)
{
    for (; *text != '\0'; text++) {
        const char *name = *text == '<'   ? "&lt;"
                           : *text == '>' ? "&gt;"
                           : *text == '&' ? "&amp;"
                           : *text == '"' ? "&quot;"
                                          : NULL;
        if (name) {
            (void)fputs(name, file);
        } else {
            (void)fputc(*text, file);
        }
    }
}

static int compare(const void *a, const void *b)
{
    uint32_t left = *(const uint32_t *)a;
    uint32_t right = *(const uint32_t *)b;
    return left < right ? -1 : left > right;
}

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
    qsort(events, count, sizeof *events, compare);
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
        put_text(file, process_of(call, text));
        check_shown_text(call, text, sizeof text);
        (void)fprintf(file,
                      "</text><rect%s x=\"%" PRIu32 "\" y=\"%" PRIu32 "\" width=\"%" PRIu32
                      "\" height=\"28\" rx=\"3\"/><text x=\"%" PRIu32 "\" y=\"%" PRIu32 "\">",
                      class, LEFT + from * STEP, y, (to > from ? to - from : 1) * STEP - 4,
                      LEFT + from * STEP + 6, y + 19);
        put_text(file, text);
        (void)fprintf(file, "</text>\n");
    }
    (void)fprintf(file, "</svg></div>\n");
    free(events);
    free(lanes);
}

bool check_page_write(const char *path, const char *heading, const struct check_show *show,
                      const char *const *names)
{
    FILE *file = fopen(path, "w");
    if (!file) {
        return false;
    }
    (void)fputs(head, file);
    (void)fputs("<h1>", file);
    put_text(file, heading);
    (void)fputs("</h1>\n", file);
    if (show->count > 0) {
        draw(file, show);
        (void)fputs("<table><tr><th>lines<th>process<th>call\n", file);
    }
    for (uint32_t i = 0; i < show->count; i++) {
        char text[CHECK_SHOWN_SIZE];
        check_shown_lines(&show->calls[i], names, text, sizeof text);
        (void)fprintf(file, "<tr%s><td>", i + 1 == show->count ? " class=\"wrong\"" : "");
        put_text(file, text);
        (void)fputs("<td>", file);
        put_text(file, process_of(&show->calls[i], text));
        (void)fputs("<td>", file);
        check_shown_text(&show->calls[i], text, sizeof text);
        put_text(file, text);
        (void)fputs(i + 1 == show->count ? " (cannot be explained)\n" : "\n", file);
    }
    (void)fputs(show->count > 0 ? "</table>\n</html>\n" : "</html>\n", file);
    bool is_whole = !ferror(file);
    return fclose(file) == 0 && is_whole;
}
