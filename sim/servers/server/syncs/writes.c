/* Reports a write that is acknowledged although no member has begun and finished a sync since the client sent it.
 *
 * The protocol is unknown here. The last bytes that any member sent to the client before it had its reply stand for the
 * acknowledgement, which cannot have left later than they did. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/syncs/syncs.h"

#include "sim/base/memory.h"
#include "sim/check/verdict.h"
#include "sim/check/workloads/writes.h"

#include <stdlib.h>

enum {
    PENDING_MAX = 64, /* The oldest gives way, since some never get a reply. */
    UNWINDS_MAX = 64  /* In a run. */
};

/* A deletion may find nothing to delete, and then needs no sync. */
static bool stores_data(const struct wire_request *request)
{
    if (request->kind != WIRE_KV) {
        return request->kind == WIRE_OPERATION && check_request_writes(request);
    }
    const struct kv_op *op = &request->op;
    for (uint32_t slot = 0; op->kind == KV_TXN && slot < op->txn->success_count; slot++) {
        if (op->txn->success[slot].kind == KV_PUT) {
            return true;
        }
    }
    return op->kind == KV_PUT;
}

/* Stack traces are slow, so they are taken for a run's first write, and once a write has been acknowledged early.
 * gRPC sends other frames before each reply, and from a goroutine that says little, so its servers are spared the first. */
static void choose_unwinding(const struct sim_world *world, struct server_syncs *syncs)
{
    const struct server *server = world->target->context;
    bool is_first = syncs->acknowledged_count == 0 && !server->driver->uses_grpc;
    bool lacks_caller = syncs->early.client != 0 && syncs->early.caller[0] == '\0';
    syncs->wants_callers =
        (is_first || lacks_caller) && syncs->pending_count > 0 && syncs->unwind_count < UNWINDS_MAX;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct server_node *node = world->machines[number]->target_state;
        if (node) {
            linux_kernel_stop_at_calls(node->kernel, syncs->wants_callers);
        }
    }
}

static void remove_pending(struct server_syncs *syncs, uint32_t slot)
{
    syncs->pending_count--;
    memmove(&syncs->pending[slot], &syncs->pending[slot + 1],
            (syncs->pending_count - slot) * sizeof *syncs->pending);
}

void server_syncs_see_request(const struct server_node *client, uint64_t connection, bool is_direct,
                              const struct wire_request *request)
{
    struct server_syncs *syncs = server_syncs_of(client->world);
    bool sees_writes = !sim_world_can(client->world, SIM_CAN_NATIVE);
    if (!stores_data(request) || !sees_writes) {
        return;
    }
    if (syncs->pending_count == PENDING_MAX) {
        remove_pending(syncs, 0);
    }
    syncs->pending =
        sim_grow(syncs->pending, &syncs->pending_capacity, syncs->pending_count + 1, sizeof *syncs->pending);
    syncs->pending[syncs->pending_count++] =
        (struct server_pending_write){.client = client->machine->number,
                                      .connection = connection,
                                      .id = request->id,
                                      .sent_ns = client->world->now_ns,
                                      .is_conditional =
                                          request->kind == WIRE_KV && request->op.kind == KV_TXN,
                                      .is_direct = is_direct};
    choose_unwinding(client->world, syncs);
}

void server_syncs_see_tap(const struct server_node *node, const struct linux_tap *event)
{
    struct server_syncs *syncs = server_syncs_of(node->world);
    if (event->kind != LINUX_TAP_SENT || event->is_initiator || syncs->pending_count == 0) {
        return;
    }
    uint32_t client = server_machine_at(node->world, event->peer_address);
    for (uint32_t slot = 0; slot < syncs->pending_count; slot++) {
        struct server_pending_write *write = &syncs->pending[slot];
        if (write->client != client || !write->is_direct) {
            continue;
        }
        write->sender = node->machine->number;
        write->answered_ns = node->world->now_ns;
        write->was_synced = syncs->covered_ns >= write->sent_ns;
        write->caller[0] = '\0';
        if (!write->was_synced && syncs->wants_callers && syncs->unwind_count < UNWINDS_MAX) {
            syncs->unwind_count++;
            server_syncs_name_caller(node, write->caller);
        }
    }
}

static void see_acknowledgement(const struct sim_world *world, struct server_pending_write *write,
                                uint32_t member)
{
    struct server_syncs *syncs = server_syncs_of(world);
    syncs->acknowledged_count++;
    check_examined(world->check, CHECK_PERSISTED);
    if (write->sender == 0) {
        write->sender = member;
        write->answered_ns = world->now_ns;
        write->was_synced = syncs->covered_ns >= write->sent_ns;
    }
    bool is_better_example =
        syncs->early.client == 0 || (syncs->early.caller[0] == '\0' && write->caller[0] != '\0');
    if (!write->was_synced && is_better_example) {
        syncs->early = *write;
    }
}

void server_syncs_see_reply(const struct server_node *client, uint64_t connection, uint32_t member,
                            const struct wire_response *response)
{
    struct server_syncs *syncs = server_syncs_of(client->world);
    for (uint32_t slot = 0; slot < syncs->pending_count; slot++) {
        struct server_pending_write *write = &syncs->pending[slot];
        if (write->client != client->machine->number || write->connection != connection ||
            write->id != response->id) {
            continue;
        }
        if (response->status == BASE_OK && (!write->is_conditional || response->result.succeeded)) {
            see_acknowledgement(client->world, write, member);
        }
        remove_pending(syncs, slot);
        choose_unwinding(client->world, syncs);
        return;
    }
}

void server_syncs_conclude(struct sim_world *world)
{
    const struct server *server = world->target->context;
    const struct server_pending_write *write = &server_syncs_of(world)->early;
    const char *lead = write->caller[0] != '\0' ? ", in " : "";
    if (write->client == 0 || (!server->driver->syncs_writes && !sim_world_can(world, SIM_CAN_CRASH))) {
        return;
    }
    if (!server->driver->syncs_writes) {
        server_syncs_warn(world->check, "a write was acknowledged before any member had synced",
                          write->caller);
        return;
    }
    struct check_finding *finding = check_finding_new(CHECK_PERSISTED, write->answered_ns, write->sender,
                                                      "write acknowledged before any sync");
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, write->sender);
    check_finding_number(finding, "client", CHECK_OPERAND_MACHINE, write->client);
    check_finding_time(finding, "sent_at", write->sent_ns);
    check_finding_bytes(finding, "caller", CHECK_OPERAND_TEXT, base_bytes_of(write->caller));
    check_finding_describe(finding,
                           "no member had synced in the %.3f ms since %s sent the write when %s replied%s%s",
                           (double)(write->answered_ns - write->sent_ns) / 1e6,
                           sim_machine_at(world, write->client)->name,
                           sim_machine_at(world, write->sender)->name, lead, write->caller);
    check_defer(world->check, finding);
}

void server_syncs_end_run(struct sim_world *world)
{
    struct server_run *run = world->target_state;
    if (run->syncs) {
        free(run->syncs->pending);
        free(run->syncs);
    }
}
