/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/client/open_requests.h"

#include "core/client/waits.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/world/client/lease_reader.h"
#include "sim/world/client/operation.h"
#include "sim/world/inside.h"
#include "sim/world/trace/call_text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { KIND_COUNT = CLIENT_WAIT_WATCH + 1, NAMED_MAX = 2, ITEM_BYTES = SIM_CALL_TEXT + 120 };

/* The waits of one kind for one member. A few are named, and more are counted. */
struct group {
    uint32_t count;
    char items[NAMED_MAX][ITEM_BYTES];
};

struct survey {
    struct sim_world *world;
    const struct sim_machine *client;
    bool skips_reads;
    struct group groups[KIND_COUNT][SIM_MEMBERS_MAX + 1]; /* Member 0 stands for none. */
};

static void add_member(char item[ITEM_BYTES], const char *preposition, uint32_t member)
{
    if (member != 0) {
        sim_text_append(item, ITEM_BYTES, " %s m%" PRIu32, preposition, member);
    }
}

/* A member that is behind the watch sends nothing until it has caught up. */
static void add_revisions(const struct survey *survey, const struct client_wait *wait, uint32_t member,
                          char item[ITEM_BYTES])
{
    if (member == 0 || wait->next_revision == 0) {
        return;
    }

    struct sim_member_view view;
    sim_member_view(survey->world, member, false, &view);
    sim_text_append(item, ITEM_BYTES, ", for revision %" PRId64, wait->next_revision);
    if (view.revision > 0 && view.revision + 1 < wait->next_revision) {
        sim_text_append(item, ITEM_BYTES, ", but m%" PRIu32 " is at %" PRId64, member, view.revision);
    }
}

static void describe(const struct survey *survey, const struct client_wait *wait, uint32_t member,
                     char item[ITEM_BYTES])
{
    char request[SIM_CALL_TEXT];
    if (wait->kind == CLIENT_WAIT_RENEWAL) {
        (void)snprintf(request, sizeof request, "renew lease %" PRIx64, (uint64_t)wait->lease);
    } else {
        sim_call_text(wait->request, request);
    }

    (void)snprintf(item, ITEM_BYTES, "c%" PRIu32 " %s", sim_client_number(survey->client->number), request);
    add_member(item, "on", member);
    add_revisions(survey, wait, member, item);
}

static void add_wait(void *context, const struct client_wait *wait)
{
    struct survey *survey = context;
    if (survey->skips_reads && wait->request && wait->request->kind == WIRE_KV) {
        return;
    }

    uint32_t member = 0;
    if (wait->endpoint != CLIENT_NO_ENDPOINT) {
        member = survey->client->as_client.endpoints[wait->endpoint];
    }

    struct group *group = &survey->groups[wait->kind][member];
    if (group->count < NAMED_MAX) {
        describe(survey, wait, member, group->items[group->count]);
    }
    group->count++;
}

static void add_client(struct survey *survey)
{
    const struct sim_machine *client = survey->client;
    client_visit_waits(client->as_client.client, add_wait, survey);

    for (uint32_t slot = 0; slot < client->as_client.call_count; slot++) {
        const struct sim_call *call = &client->as_client.calls[slot];
        if ((call->call & SIM_PERFORMED_CALL) != 0) {
            add_wait(survey, &(struct client_wait){.kind = CLIENT_WAIT_REQUEST,
                                                   .endpoint = CLIENT_NO_ENDPOINT,
                                                   .request = &call->request->request});
        }
    }
}

static void print_group(const struct group *group, const char *plural, uint32_t member, char *list,
                        size_t size)
{
    if (group->count <= NAMED_MAX) {
        for (uint32_t slot = 0; slot < group->count; slot++) {
            sim_text_append_item(list, size, "; ", "%s", group->items[slot]);
        }
        return;
    }

    char item[ITEM_BYTES];
    (void)snprintf(item, sizeof item, "%" PRIu32 " %s", group->count, plural);
    add_member(item, "on", member);
    sim_text_append_item(list, size, "; ", "%s", item);
}

static bool is_probe(const struct sim_world *world, uint32_t client)
{
    return client == world->prober || client == world->final_reads.client ||
           sim_is_lease_reader(world, client);
}

void sim_open_requests_describe(struct sim_world *world, sim_machine_number operator_client, char *list,
                                size_t size)
{
    static const char *const plurals[KIND_COUNT] = {"requests", "renewals", "watches"};
    struct survey *survey = sim_allocate(sizeof *survey);
    survey->world = world;
    for (uint32_t number = SIM_MEMBERS_MAX + 1; number <= world->machine_count; number++) {
        survey->client = world->machines[number];
        survey->skips_reads = number == operator_client;
        bool is_client = survey->client && !sim_is_app_number(number) && survey->client->as_client.client;
        if (is_client && !is_probe(world, number)) {
            add_client(survey);
        }
    }

    for (int kind = 0; kind < KIND_COUNT; kind++) {
        for (uint32_t member = 0; member <= SIM_MEMBERS_MAX; member++) {
            print_group(&survey->groups[kind][member], plurals[kind], member, list, size);
        }
    }
    free(survey);
}
