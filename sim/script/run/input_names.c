/* The names of the counts of inputs. Reading results needs them, but no interpreter. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/inputs.h"

#include "sim/world/ending/evidence/used.h"

#include <assert.h>
#include <string.h>

/* Results files store these. */
static const char *const prefixes[SCRIPT_INPUT_COUNT] = {
    [SCRIPT_INPUT_PARAM] = "used param: ",        [SCRIPT_INPUT_COMPOSE] = "used compose",
    [SCRIPT_INPUT_SERVER] = "used server",        [SCRIPT_INPUT_GUARANTEE] = SIM_USED_GUARANTEE,
    [SCRIPT_INPUT_WORKLOAD] = SIM_USED_WORKLOAD,  [SCRIPT_INPUT_WRITES] = SIM_USED_WRITES,
    [SCRIPT_INPUT_POINT] = "used point: ",        [SCRIPT_INPUT_COMMAND] = SIM_USED_COMMAND,
    [SCRIPT_INPUT_INJECTOR] = "used injector: ",  [SCRIPT_INPUT_OWN_FAULT] = "used injection: ",
    [SCRIPT_INPUT_VALUE] = "used value: ",        [SCRIPT_INPUT_FAULTS] = "used faults",
    [SCRIPT_INPUT_FAULT_KIND] = "used fault: ",   [SCRIPT_INPUT_MODE] = "used failure_mode: ",
    [SCRIPT_INPUT_METRIC] = "used metric: ",      [SCRIPT_INPUT_OPTION] = "used option: ",
    [SCRIPT_INPUT_SIZE] = "used size: ",          [SCRIPT_INPUT_ASSERTION] = "used assertion: ",
    [SCRIPT_INPUT_SOMETIMES] = "used sometimes: "};

const char *script_input_prefix(enum script_input input)
{
    assert(input < SCRIPT_INPUT_COUNT);
    return prefixes[input];
}

enum script_input script_input_of(const char *count, const char **name)
{
    for (enum script_input input = 0; input < SCRIPT_INPUT_COUNT; input++) {
        if (strncmp(count, prefixes[input], strlen(prefixes[input])) == 0) {
            *name = count + strlen(prefixes[input]);
            return input;
        }
    }
    return SCRIPT_INPUT_COUNT;
}
