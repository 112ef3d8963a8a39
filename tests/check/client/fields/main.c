/* damage_fields ETCD SCENARIO: records what the clients of one run exchange with etcd. Then it replays that to the
 * client-side checkers once for each way to damage one field of one reply, and prints a line of JSON for each. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"
#include "sim/check/ledger.h"
#include "sim/script/script.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/servers/server/protocols/buffer.h"
#include "sim/servers/server/server.h"
#include "sim/world/plant/plant.h"
#include "sim/world/target/target.h"
#include "tests/check/client/fields/damage.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { MESSAGES_MAX = 4096, EVENTS_MAX = 256 };

static struct exchange {
    uint64_t now_ns, connection;
    uint32_t client, member;
    struct wire_message *message;
} tape[MESSAGES_MAX];
static uint32_t tape_count;
static uint32_t scenario_client; /* The only one that watches. */

static struct wire_message *copy_of(const struct wire_message *message)
{
    return wire_flatten(message, sim_allocate(wire_flat_size(message)));
}

static void on_message(uint64_t now_ns, uint32_t client, uint32_t member, uint64_t connection,
                       const struct wire_message *message)
{
    if (message->kind == WIRE_WATCH) {
        scenario_client = client;
    }
    if (message->kind == WIRE_REQUEST || message->kind == WIRE_RESPONSE || message->kind == WIRE_WATCH) {
        assert(tape_count < MESSAGES_MAX);
        tape[tape_count++] = (struct exchange){now_ns, connection, client, member, copy_of(message)};
    }
}

static bool record(const char *binary, const char *path)
{
    char error[SERVER_ERROR_MAX + SCRIPT_TEXT_MAX];
    struct sim_target *target =
        server_open(&driver_products,
                    &(struct server_options){.name = "etcd",
                                             .arguments = "--max-request-bytes=300000",
                                             .binaries = &binary,
                                             .binary_count = 1},
                    error);
    struct script_file *file = target ? script_open_for(target, path, NULL, 0, error) : NULL;
    if (!file) {
        (void)fprintf(stderr, "%s\n", error);
        return false;
    }
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    struct plant *plant =
        plant_new(1 << PLANT_EXIT, &sim_memory); /* It chooses no place, so it plants nothing. */
    plant_listen(plant, on_message);
    script_run(file, 0, &(struct script_run_options){.seed = 1, .plant = plant}, &worlds, &outcome);
    bool has_held = outcome.verdict == SCRIPT_HELD;
    (void)fprintf(stderr, "%s%s", outcome.error, outcome.violation.sentence);
    script_outcome_release(&outcome);
    script_worlds_free(worlds);
    plant_free(plant);
    script_close(file);
    sim_target_close(target);
    return has_held;
}

/* Returns the violation, or NULL. Like the client, it joins fragments. */
static const struct check_violation *replay(struct check *check)
{
    static struct kv_event events[EVENTS_MAX];
    uint32_t event_count = 0;
    check_reset(check, &(struct check_options){.observations = CHECK_SEES_SERVER,
                                               .election_ns = 1000000000,
                                               .is_lease_unfenced = true,
                                               .sees_compactions = true});
    check_start(check, 0, 1, 1);
    for (const struct exchange *one = tape; one < tape + tape_count && !check_first(check); one++) {
        if (one->message->kind == WIRE_REQUEST) {
            check_client_sent(check, one->now_ns, one->client, one->member, one->connection, one->message);
        } else if (one->message->kind == WIRE_RESPONSE) {
            check_client_received(check, one->now_ns, one->client, one->message);
        } else {
            struct wire_watch batch = one->message->watch;
            assert(event_count + batch.event_count <= EVENTS_MAX);
            for (uint32_t slot = 0; slot < batch.event_count; slot++) {
                events[event_count++] = batch.events[slot];
            }
            if (!batch.fragment || batch.compact_revision != 0) {
                batch.events = events;
                batch.event_count = event_count;
                event_count = 0;
                check_watched(check, one->now_ns, one->client, batch.watch, &batch);
            }
        }
    }
    check_last_pass(check);
    check_end(check, tape[tape_count - 1].now_ns);
    return check_first(check);
}

static const struct wire_request *request_of(const struct exchange *reply)
{
    for (const struct exchange *one = tape; one < reply && reply->message->kind == WIRE_RESPONSE; one++) {
        if (one->client == reply->client && one->message->kind == WIRE_REQUEST &&
            one->message->request.id == reply->message->response.id) {
            return &one->message->request;
        }
    }
    return NULL;
}

static void damage_each_field(struct check *check, struct exchange *reply)
{
    struct wire_message *intact = reply->message;
    const struct wire_request *request = request_of(reply);
    bool is_damaged = true;
    for (uint32_t way = 0; is_damaged; way++) {
        struct damage damage = {.skipped = way};
        reply->message = copy_of(intact);
        is_damaged = damage_apply(&damage, request, reply->message);
        if (is_damaged) {
            const struct check_violation *violation = replay(check);
            printf("{\"field\": \"%s.%s\", \"how\": \"%s\", \"message\": %d, \"request\": \"%s\", \"rule\": "
                   "\"%s\"}\n",
                   damage.method, damage.field, damage.how, (int)(reply - tape),
                   request ? wire_request_text(request->kind) : "",
                   violation ? check_finding_of(check, violation)->rule : "");
        }
        free(reply->message);
    }
    reply->message = intact;
}

int main(int count, char **words)
{
    if (count != 3 || !record(words[1], words[2])) {
        return EXIT_FAILURE;
    }
    struct check *check = check_new();
    const struct check_violation *false_alarm = replay(check);
    if (false_alarm) {
        (void)fprintf(stderr, "without damage: %s\n", false_alarm->sentence);
    }
    /* The final write and reads come from other clients, and nothing follows that could contradict them. */
    for (uint32_t slot = 0; slot < tape_count && !false_alarm; slot++) {
        if (tape[slot].message->kind != WIRE_REQUEST && tape[slot].client == scenario_client) {
            damage_each_field(check, &tape[slot]);
        }
    }
    check_free(check);
    return false_alarm ? EXIT_FAILURE : EXIT_SUCCESS;
}
