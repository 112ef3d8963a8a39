/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/doubts.h"

#include "sim/check/histories/error_field.h"
#include "sim/check/histories/event.h"
#include "sim/check/histories/output.h"

#include <stdio.h>

enum { ERRORS_MAX = 20, CALLS_MIN = 3 };

struct doubts {
    const char *path;
    struct base_bytes errors[ERRORS_MAX];
    uint32_t error_count;
    uint32_t call_count;
    struct check_moment last_start, first_end;
    struct base_bytes first_client;
    uint32_t repeated_line; /* Of another call by that client. */
};

static void see_error(struct doubts *doubts, const struct check_event *event)
{
    const struct check_datum *error = event->error;
    if (!error || error->kind == CHECK_DATUM_NIL || error->text.size == 0 ||
        doubts->error_count == ERRORS_MAX) {
        return;
    }
    for (uint32_t i = 0; i < doubts->error_count; i++) {
        if (base_bytes_equal(doubts->errors[i], error->text)) {
            return;
        }
    }
    doubts->errors[doubts->error_count++] = error->text;

    char text[240];
    bool is_success = check_error_field_meaning(error) == CHECK_ERROR_NONE;
    (void)snprintf(text, sizeof text, "warning: assuming that the error \"%.*s\" means %s%s",
                   error->text.size < 80 ? (int)error->text.size : 80, (const char *)error->text.data,
                   is_success ? "success" : "an unknown outcome",
                   doubts->error_count == ERRORS_MAX ? "; further errors are not listed" : "");
    check_complain(doubts->path, event->line, text);
}

static void see_times(struct doubts *doubts, const struct check_event *event)
{
    if (!event->is_whole || event->type != CHECK_EVENT_OK) {
        return;
    }
    bool is_first = doubts->call_count++ == 0;
    if (is_first || event->time.whole > doubts->last_start.whole) {
        doubts->last_start = event->time;
    }
    if (is_first || event->ended.whole < doubts->first_end.whole) {
        doubts->first_end = event->ended;
    }

    if (is_first) {
        doubts->first_client = event->process;
    } else if (doubts->repeated_line == 0 && base_bytes_equal(event->process, doubts->first_client)) {
        doubts->repeated_line = event->line;
    }
}

void check_doubts_print(const char *path, const struct check_text *text)
{
    struct doubts doubts = {.path = path};
    struct check_events events;
    struct check_event event;
    check_events_init(&events, text->bytes, text->size);
    while (check_events_next(&events, &event) == CHECK_EVENTS_ONE) {
        see_error(&doubts, &event);
        see_times(&doubts, &event);
    }
    check_events_release(&events);

    if (doubts.call_count >= CALLS_MIN && doubts.repeated_line != 0 &&
        doubts.last_start.whole < doubts.first_end.whole) {
        check_complain(path, doubts.repeated_line,
                       "warning: all calls overlap, even those of one client, so any order is allowed; do "
                       "start and end have the same unit?");
    }
}
