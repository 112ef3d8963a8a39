/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/workloads/writes.h"

#include "sim/check/service/answer.h"
#include "sim/check/workloads/state.h"

#include <assert.h>

/* kinds.c describes the shape of a transaction. */
static bool has_append(struct base_bytes text)
{
    json_t *arguments = json_loadb((const char *)text.data, text.size, 0, NULL);
    const json_t *steps = json_array_get(arguments, 0);
    bool is_found = false;
    for (size_t i = 0; i < json_array_size(steps); i++) {
        const json_t *value = json_array_get(json_array_get(steps, i), 2);
        is_found |= json_is_integer(value);
    }
    json_decref(arguments);
    return is_found;
}

bool check_request_writes(const struct wire_request *request)
{
    if (request->kind == WIRE_KV) {
        return check_op_writes(&request->op);
    }
    assert(request->kind == WIRE_OPERATION);
    const struct workload_function *function = check_workload_function(request->operation.function);
    if (!function || strcmp(function->name, check_workload_kinds[function->workload].write) != 0) {
        return false;
    }
    return function->workload != CHECK_LISTS || has_append(request->operation.arguments);
}
