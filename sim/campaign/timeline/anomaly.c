/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/anomaly.h"

#include "sim/campaign/memory.h"
#include "sim/campaign/names.h"
#include "sim/trace/call_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct operation {
    uint64_t call;
    uint64_t invoked_ns;
    uint64_t time_ns; /* Of its last event, like the next. */
    uint64_t number;
};

struct campaign_anomaly {
    struct operation *operations; /* By call. */
    size_t operation_count;
    struct campaign_event rows[CAMPAIGN_ANOMALY_ROWS];
    size_t row_count;
};

struct campaign_anomaly *campaign_anomaly_new(void)
{
    return campaign_alloc(sizeof(struct campaign_anomaly));
}

static void drop_rows(struct campaign_anomaly *anomaly)
{
    while (anomaly->row_count > 0) {
        free(anomaly->rows[--anomaly->row_count].text);
    }
}

void campaign_anomaly_free(struct campaign_anomaly *anomaly)
{
    if (anomaly) {
        drop_rows(anomaly);
        free(anomaly->operations);
        free(anomaly);
    }
}

static int compare_call(const void *key, const void *item)
{
    uint64_t call = *(const uint64_t *)key;
    const struct operation *operation = item;
    return (call > operation->call) - (call < operation->call);
}

static void add_row(struct campaign_anomaly *anomaly, const struct sim_event *event,
                    const struct operation *operation)
{
    bool is_edge = event->fields[2] != 0;
    char span[SIM_SPAN_TEXT] = "";
    char text[600];
    if (!is_edge && event->fields[1] == 1) {
        drop_rows(anomaly); /* They were those of a known finding. */
    }
    if (anomaly->row_count == CAMPAIGN_ANOMALY_ROWS) {
        return;
    }
    struct campaign_event *row = &anomaly->rows[anomaly->row_count++];
    *row = (struct campaign_event){.time_ns = event->time_ns,
                                   .number = event->number,
                                   .machine = is_edge ? 0 : event->machine};
    if (!is_edge && operation) {
        row->time_ns = operation->time_ns;
        row->number = operation->number;
    }
    if (!is_edge && operation && operation->time_ns > operation->invoked_ns) {
        sim_span_text(operation->time_ns - operation->invoked_ns, span);
    }
    (void)snprintf(text, sizeof text, "%.*s%s%s", (int)event->text.size, (const char *)event->text.data,
                   span[0] ? ", took " : "", span);
    row->text = campaign_text_copy(text);
    campaign_names_machine(row->machine, row->member);
}

void campaign_anomaly_learn(struct campaign_anomaly *anomaly, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_INVOKE) {
        anomaly->operations =
            campaign_grow(anomaly->operations, anomaly->operation_count, sizeof *anomaly->operations);
        anomaly->operations[anomaly->operation_count++] =
            (struct operation){event->fields[0], event->time_ns, event->time_ns, event->number};
        return;
    }
    struct operation *operation = anomaly->operation_count == 0
                                      ? NULL
                                      : bsearch(&event->fields[0], anomaly->operations,
                                                anomaly->operation_count, sizeof *operation, compare_call);
    if (event->kind == SIM_EVENT_ANOMALY) {
        add_row(anomaly, event, operation);
    } else if (operation) {
        operation->time_ns = event->time_ns;
        operation->number = event->number;
    }
}

uint64_t campaign_anomaly_loss_since(const struct campaign_anomaly *anomaly)
{
    uint64_t since = UINT64_MAX;
    for (size_t i = 0; i < anomaly->row_count; i++) {
        if (anomaly->rows[i].machine == 0) {
            return UINT64_MAX; /* The edge of a cycle. */
        }
        since = anomaly->rows[i].number < since ? anomaly->rows[i].number : since;
    }
    return since;
}

size_t campaign_anomaly_merge(struct campaign_anomaly *anomaly, struct campaign_event *rows, size_t count)
{
    for (size_t i = 0; i < anomaly->row_count; i++) {
        size_t slot = count++;
        for (; slot > 0 && rows[slot - 1].number > anomaly->rows[i].number; slot--) {
            rows[slot] = rows[slot - 1];
        }
        rows[slot] = anomaly->rows[i];
    }
    anomaly->row_count = 0;
    return count;
}
