/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/relay.h"

static void pass_on(void *context, const struct sim_event *event)
{
    struct script_relay *relay = context;
    if (!*relay->is_void && relay->seen_count++ == relay->told_count) {
        relay->told_count++;
        relay->to->recorder = relay->sink.recorder;
        relay->to->event(relay->to->context, event);
    }

    /* Details pass through the relay too, so that each attempt counts the same events. */
    if (relay->sink.recorder && relay->sink.recorder->detail_sink == relay->to) {
        relay->wants_details = true;
        relay->trail = relay->sink.recorder->trail;
    }
    if (relay->wants_details) {
        sim_details_ask(&relay->sink, relay->trail);
    }
}

void script_relay_init(struct script_relay *relay, struct sim_sink *to, const bool *is_void)
{
    *relay =
        (struct script_relay){.sink = {.context = relay, .event = pass_on}, .to = to, .is_void = is_void};
}
