/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/data/fill.h"

#include "sim/world/client/values.h"
#include "sim/world/inside.h"

#include <inttypes.h>
#include <stdio.h>

enum { FAILURES_MAX = 40, VALUE_BYTES_MIN = 64 };

struct base_bytes sim_data_key(uint32_t number, char out[SIM_DATA_KEY_BYTES])
{
    (void)snprintf(out, SIM_DATA_KEY_BYTES, "faultline-data-%08" PRIu32, number);
    return base_bytes_of(out);
}

static void write_more(struct sim_fill *fill);

static void on_reply(void *context, const struct wire_response *response, bool is_unknown)
{
    struct sim_fill *fill = context;
    fill->in_flight--;
    if (response->status == BASE_OK && !is_unknown) {
        fill->written_bytes += fill->value_bytes;
        fill->failure_count = 0;
        write_more(fill);
        return;
    }

    if (fill->written_bytes == 0 && fill->value_bytes > VALUE_BYTES_MIN) {
        fill->value_bytes /= 2;
    }
    if (++fill->failure_count == FAILURES_MAX) {
        sim_world_halt(fill->world, SIM_HALT_UNJUDGED,
                       "data: the cluster took only %" PRIu64 " of %" PRIu64
                       " bytes; then %d writes failed (%s)",
                       fill->written_bytes, fill->world->options.data.size_bytes, FAILURES_MAX,
                       base_status_text(response->status));
    }
}

static void write_more(struct sim_fill *fill)
{
    uint32_t writers = fill->written_bytes == 0 ? 1 : SIM_FILL_WRITERS;
    uint64_t size_bytes = fill->world->options.data.size_bytes;
    while (fill->in_flight < writers &&
           fill->written_bytes + (uint64_t)fill->in_flight * fill->value_bytes < size_bytes) {
        char key[SIM_DATA_KEY_BYTES];
        uint32_t number = fill->key_count++;
        const struct wire_request put = {
            .kind = WIRE_KV,
            .op = {.kind = KV_PUT,
                   .key = sim_data_key(number, key),
                   .value = sim_data_value(number, fill->value, fill->value_bytes)},
        };
        fill->in_flight++;
        (void)sim_client_call(fill->world, fill->client, &put, on_reply, fill);
    }
}

bool sim_fill_is_done(struct sim_fill *fill)
{
    if (fill->client == 0) {
        struct sim_client_options options = {.timeout_ns = UINT64_C(30000000000)};
        for (uint32_t member = 1; member <= fill->world->options.cluster.members; member++) {
            options.endpoints[options.endpoint_count++] = member;
        }
        fill->client = sim_client_new(fill->world, &options);
        fill->value_bytes = SIM_FILL_VALUE_BYTES;
    }
    write_more(fill);
    return fill->written_bytes >= fill->world->options.data.size_bytes;
}
