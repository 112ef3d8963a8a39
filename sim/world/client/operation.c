/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/client/operation.h"

#include "sim/check/workloads/operations.h"
#include "sim/world/inside.h"

void sim_operation_returned(struct sim_machine *client, uint64_t call, const struct wire_response *response,
                            bool is_unknown)
{
    struct sim_world *world = client->world;
    uint32_t member = response->member_id != RAFT_NONE ? sim_member_of(world, response->member_id) : 0;
    if (member == 0 && client->as_client.endpoint_count == 1) {
        member = client->as_client.endpoints[0];
    }
    check_operation_returned(world->check, world->now_ns, call, member, response, is_unknown);
    sim_operations_explain(world);
}

void sim_operations_explain(struct sim_world *world)
{
    struct check_anomaly_line line;
    while (check_operations_take_line(world->check, &line)) {
        sim_emit_text(world, SIM_EVENT_ANOMALY, line.client,
                      (uint64_t[]){line.call, line.party, line.is_edge}, base_bytes_of(line.text));
    }
}

bool sim_has_registers(const struct sim_world *world)
{
    return sim_world_can(world, SIM_CAN_REGISTERS) || !sim_world_can(world, SIM_CAN_PROCESSES);
}

struct wire_request sim_operation_probe(struct sim_world *world)
{
    static const enum sim_capability needs[CHECK_WORKLOAD_COUNT] = {[CHECK_LISTS] = SIM_CAN_TRANSACTIONS,
                                                                    [CHECK_LOGS] = SIM_CAN_LOGS,
                                                                    [CHECK_SETS] = SIM_CAN_SETS,
                                                                    [CHECK_QUEUES] = SIM_CAN_QUEUES};
    /* One that the scenario has used comes first: the probe alone gives a checker little to check. */
    for (int i = 0; i < 2 * CHECK_WORKLOAD_COUNT; i++) {
        enum check_workload workload = (enum check_workload)(i % CHECK_WORKLOAD_COUNT);
        if (sim_world_can(world, needs[workload]) &&
            (i >= CHECK_WORKLOAD_COUNT || check_operations_has(world->check, workload))) {
            return check_operation_probe(world->check, workload);
        }
    }
    check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                "the driver has no known write, so progress means only that its members are ready");
    return (struct wire_request){.kind = WIRE_STATUS};
}
