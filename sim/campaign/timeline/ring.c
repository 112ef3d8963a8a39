/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/ring.h"

#include "sim/base/console.h"
#include "sim/base/memory.h"
#include "sim/campaign/service_names.h"
#include "sim/campaign/text.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/campaign/timeline/row_kind.h"
#include "sim/campaign/timeline/script/print.h"
#include "sim/campaign/timeline/why.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { TEXT_MAX = 512 };

/* A partition is many links at one instant: one row for all of them. */
bool campaign_is_of_links(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_CUT || kind == SIM_EVENT_HEAL || kind == SIM_EVENT_LINK ||
           kind == SIM_EVENT_HOLD || kind == SIM_EVENT_RELEASE;
}

static bool join_last(struct campaign_ring *ring, const struct sim_event *event)
{
    if (ring->count == 0 || ring->last_kind != event->kind || !campaign_is_of_links(event->kind)) {
        return false;
    }
    struct campaign_event *row = &ring->events[(ring->count - 1) % ring->capacity];
    if (row->time_ns != event->time_ns) {
        return false;
    }
    char text[TEXT_MAX];
    ring->more++;
    (void)snprintf(text, sizeof text, "%.*s, and %" PRIu32 " more link%s", (int)ring->last_size, row->text,
                   ring->more, ring->more == 1 ? "" : "s");
    free(row->text);
    row->text = sim_copy_text(text);
    return true;
}

static void keep(void *context, const struct sim_event *event)
{
    struct campaign_ring *ring = context;
    ring->offered++;
    campaign_names_learn(&ring->names, event);
    campaign_service_names_learn(&ring->services, event);
    if (event->time_ns > ring->until_ns || (campaign_group_of(event->kind) & ring->groups) == 0) {
        return;
    }
    if (join_last(ring, event)) {
        return;
    }
    char *text = campaign_names_whole_text(&ring->names, ring->sink.recorder, event, TEXT_MAX);
    text = event->machine == 0 ? campaign_service_names_rewrite(ring->services, text) : text;
    struct campaign_event *row = &ring->events[ring->count % ring->capacity];
    free(row->text);
    *row = (struct campaign_event){.time_ns = event->time_ns,
                                   .number = event->number,
                                   .machine = event->machine,
                                   .text = text,
                                   .kind = campaign_row_kind_of_event(event)};
    campaign_names_machine(event->machine, row->member);
    campaign_service_names_label(ring->services, row->member);
    ring->count++;
    ring->last_kind = event->kind;
    ring->last_size = strlen(text);
    ring->more = 0;
}

void campaign_ring_init(struct campaign_ring *ring, size_t capacity, uint32_t groups, uint64_t until_ns)
{
    assert(capacity > 0);
    *ring = (struct campaign_ring){.capacity = capacity, .groups = groups, .until_ns = until_ns};
    ring->sink = (struct sim_sink){.context = ring, .event = keep};
    ring->events = sim_allocate(capacity * sizeof ring->events[0]);
}

void campaign_ring_release(struct campaign_ring *ring)
{
    if (ring->events) {
        campaign_events_free(ring->events, ring->capacity);
    }
    campaign_names_release(&ring->names);
    free(ring->services);
    *ring = (struct campaign_ring){0};
}

struct campaign_event *campaign_ring_take_events(struct campaign_ring *ring, size_t *count)
{
    size_t kept = ring->count < ring->capacity ? (size_t)ring->count : ring->capacity;
    struct campaign_event *events = sim_allocate(kept * sizeof events[0]);
    for (size_t i = 0; i < kept; i++) {
        struct campaign_event *row = &ring->events[(ring->count - kept + i) % ring->capacity];
        events[i] = *row;
        row->text = NULL;
    }
    ring->count = 0;
    *count = kept;
    return events;
}

void campaign_events_free(struct campaign_event *events, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        free(events[i].text);
    }
    free(events);
}

uint32_t campaign_events_digits(const struct campaign_event *events, size_t count)
{
    uint64_t unit = 1000000;
    uint32_t digits = 3;
    for (size_t i = 1; i < count; i++) {
        while (unit > 1 && events[i].time_ns != events[i - 1].time_ns &&
               events[i].time_ns / unit == events[i - 1].time_ns / unit) {
            unit /= 1000;
            digits += 3;
        }
    }
    return digits;
}

static void print_selection(const struct campaign_event *events, size_t count, size_t limit, FILE *out)
{
    size_t first = count > limit ? count - limit : 0;
    uint32_t digits = campaign_events_digits(events + first, count - first);
    int width = 7;
    for (size_t i = first; i < count; i++) {
        width = (int)strlen(campaign_row_name(&events[i])) > width ? (int)strlen(campaign_row_name(&events[i])) : width;
    }
    fprintf(out, "  %*s  %-*s  %s\n", 8 + (int)digits, "time", width, "member", "what");
    for (size_t i = first; i < count; i++) {
        char time[32];
        campaign_text_time(events[i].time_ns, time);
        (void)sim_console_print(out, 14 + (int)digits + width, "  %*.*ss  %-*s  %s", 7 + (int)digits,
                                (int)(strlen(time) - 10 + digits), time, width, campaign_row_name(&events[i]),
                                events[i].text);
    }
}

void campaign_events_print(const struct campaign_event *events, size_t count, size_t limit, FILE *out)
{
    size_t row_count = campaign_why_start(events, count);
    if (campaign_rows_are_view(events, row_count)) {
        campaign_view_print(events, row_count, out);
    } else {
        print_selection(events, row_count, limit, out);
    }
    campaign_why_print(events, count, out);
}
