/* ShiViz's log format: a line "HOST {clock}", then the event. Simulator events have no cause on any
 * machine, so they get a host of their own. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/export/export.h"
#include "reports/flight.h"
#include "reports/text.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/world/options.h"
#include "sim/world/trace/details.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { TEXT_MAX = 512 };

/* The sender's vector clock when it sent a message. */
struct sent {
    uint64_t transfer; /* Its id, if the message is one. */
    uint64_t number;
    uint32_t *clock; /* NULL once delivered. */
    uint32_t size;
};

struct state {
    uint32_t *clocks[SIM_NUMBER_MAX + 1]; /* Their lengths are in `sizes`. */
    uint32_t sizes[SIM_NUMBER_MAX + 1];
    struct report_flight *flight;
    struct sent *sent; /* Sorted by event number. */
    size_t sent_count;
};

static bool is_shown(const struct sim_event *event)
{
    enum campaign_group group = campaign_group_of(event->kind);
    return group != CAMPAIGN_DISKS && event->kind != SIM_EVENT_DISK_LOST && event->kind != SIM_EVENT_APPEND &&
           event->kind != SIM_EVENT_WORLD;
}

static void reserve(struct state *state, uint32_t machine, uint32_t size)
{
    uint32_t old = state->sizes[machine];
    if (old < size) {
        state->clocks[machine] = sim_resize(state->clocks[machine], size * sizeof(uint32_t));
        memset(state->clocks[machine] + old, 0, (size - old) * sizeof(uint32_t));
        state->sizes[machine] = size;
    }
}

static void keep_sent(struct state *state, const struct sim_event *event, uint64_t transfer)
{
    uint32_t size = state->sizes[event->machine];
    struct sent sent = {.transfer = transfer,
                        .number = event->number,
                        .size = size,
                        .clock = sim_allocate(size * sizeof(uint32_t))};
    memcpy(sent.clock, state->clocks[event->machine], size * sizeof(uint32_t));
    state->sent = campaign_grow(state->sent, state->sent_count, sizeof state->sent[0]);
    state->sent[state->sent_count++] = sent;
}

static struct sent *find_message(const struct state *state, uint64_t number)
{
    size_t low = 0;
    size_t high = state->sent_count;
    while (low < high) {
        size_t middle = (low + high) / 2;
        if (state->sent[middle].number < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (low == state->sent_count || state->sent[low].number != number) {
        return NULL;
    }
    return &state->sent[low];
}

static struct sent *find_transfer(const struct state *state, uint64_t id)
{
    for (size_t slot = state->sent_count; slot-- > 0;) {
        if (state->sent[slot].transfer == id) {
            return &state->sent[slot];
        }
    }
    return NULL;
}

/* Merges the sender's clock into the receiver's. */
static void merge_clock(struct state *state, uint32_t machine, struct sent *sent)
{
    if (!sent || !sent->clock) {
        return;
    }
    reserve(state, machine, sent->size);
    for (uint32_t i = 0; i < sent->size; i++) {
        uint32_t *own = &state->clocks[machine][i];
        *own = sent->clock[i] > *own ? sent->clock[i] : *own;
    }
    free(sent->clock);
    sent->clock = NULL;
}

/* An uploaded file starts with the expression that parses it and the one that separates executions. */
static void begin(void *state, FILE *out)
{
    (void)state;
    fputs("(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n\n", out);
}

static void put_event(void *context, const struct sim_event *event, const struct sim_recorder *recorder,
                      const struct campaign_names *names, FILE *out)
{
    struct state *state = context;
    uint32_t machine = event->machine;
    if (!state->flight) {
        state->flight = report_flight_new();
    }
    uint64_t sent = report_flight_match(state->flight, event);
    if (!is_shown(event) || machine > SIM_NUMBER_MAX) {
        return;
    }
    reserve(state, machine, machine + 1);
    if (sent > 0 && (event->kind == SIM_EVENT_RECEIVE || event->kind == SIM_EVENT_RECEIVE_STREAM)) {
        merge_clock(state, machine, find_message(state, sent));
    }
    uint64_t transfer = sim_transfer_end_of(recorder).id;
    if (transfer != 0 && sim_event_ends_transfer(event->kind)) {
        merge_clock(state, machine, find_transfer(state, transfer));
    }
    state->clocks[machine][machine]++;
    if (event->kind == SIM_EVENT_SEND || event->kind == SIM_EVENT_SEND_STREAM ||
        sim_event_begins_transfer(event->kind)) {
        keep_sent(state, event, transfer);
    }
    char name[CAMPAIGN_NAME_MAX];
    char text[TEXT_MAX];
    const char *comma = "";
    campaign_names_machine(machine, name);
    fprintf(out, "%s {", name);
    for (uint32_t i = 0; i < state->sizes[machine]; i++) {
        if (state->clocks[machine][i] > 0) {
            campaign_names_machine(i, name);
            fprintf(out, "%s\"%s\":%" PRIu32, comma, name, state->clocks[machine][i]);
            comma = ",";
        }
    }
    campaign_names_text(names, recorder, event, text, sizeof text);
    char *clean = report_text_clean(text);
    for (char *at = clean; *at != '\0'; at++) {
        *at = *at == '\n' ? ' ' : *at;
    }
    fprintf(out, "}\n%" PRIu64 ".%06" PRIu64 "s %s\n", event->time_ns / 1000000000,
            event->time_ns % 1000000000 / 1000, clean);
    free(clean);
}

static void release(void *context)
{
    struct state *state = context;
    for (uint32_t i = 0; i <= SIM_NUMBER_MAX; i++) {
        free(state->clocks[i]);
    }
    for (size_t i = 0; i < state->sent_count; i++) {
        free(state->sent[i].clock);
    }
    free(state->sent);
    if (state->flight) {
        report_flight_free(state->flight);
    }
}

const struct report_form report_form_shiviz = {.end = ".shiviz",
                                               .state_size = sizeof(struct state),
                                               .begin = begin,
                                               .event = put_event,
                                               .release = release};
