/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/bench_server.h"

#include "sim/campaign/workers/pool.h"
#include "sim/script/script.h"
#include "sim/servers/server/server.h"

#include <stdio.h>
#include <sys/resource.h>

enum { STARTUP, IDLE, LOAD, PHASE_COUNT, MEMBERS = 3 };

static const char source[] =
    "for _, phase in ipairs { 'startup', 'idle', 'load' } do scenario(phase) {\n"
    "  network = { latency = { 0.2*ms, 0.4*ms } }, disk = { sync = { 0.5*ms, 1.5*ms } },\n"
    "  run = function(c)\n"
    "    c:await_healthy()\n"
    "    if phase == 'idle' then sleep(60*s) end\n"
    "    if phase ~= 'load' then return end\n"
    "    local load = c:load { rate = 50, mix = { put = 1 }, value = 8, endpoints = c:leader() }\n"
    "    sleep(20*s)\n"
    "    expect(load.ok >= 999)\n"
    "  end } end\n";

static bool measure(const struct script_file *file, uint32_t phase, double *cpu_s, double *simulated_s)
{
    const struct sim_target *target = script_file_target(file);
    const struct script_run_options options = {.seed = 1};
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    uint64_t began_ns = campaign_cpu_ns() + server_cpu_ns(target);
    script_run(file, phase, &options, &worlds, &outcome);
    script_worlds_free(worlds);
    *cpu_s = (double)(campaign_cpu_ns() + server_cpu_ns(target) - began_ns) / 1e9;
    *simulated_s = (double)outcome.time_ns / 1e9;
    if (outcome.verdict != SCRIPT_HELD) {
        fprintf(stderr, "faultline bench: %s%s\n", outcome.error, outcome.violation.sentence);
    }
    script_outcome_release(&outcome);
    return outcome.verdict == SCRIPT_HELD;
}

/* An upper bound: members share the pages of their binary. */
static double peak_mebibytes(void)
{
    struct rusage own;
    struct rusage largest_child;
    (void)getrusage(RUSAGE_SELF, &own);
    (void)getrusage(RUSAGE_CHILDREN, &largest_child);
    return (double)(own.ru_maxrss + MEMBERS * largest_child.ru_maxrss) / 1024;
}

bool cmd_bench_server(const struct sim_target *target, struct bench_server_result *out)
{
    char error[SCRIPT_TEXT_MAX];
    double cpu_s[PHASE_COUNT] = {0};
    double simulated_s[PHASE_COUNT] = {0};
    struct script_file *file = script_open_text_for(target, "bench.lua", base_bytes_of(source), error);
    bool is_held = file != NULL;
    for (uint32_t phase = 0; is_held && phase < PHASE_COUNT; phase++) {
        is_held = measure(file, phase, &cpu_s[phase], &simulated_s[phase]);
    }
    script_close(file);
    if (is_held) {
        out->startup_s = cpu_s[STARTUP];
        out->idle = (simulated_s[IDLE] - simulated_s[STARTUP]) / (cpu_s[IDLE] - cpu_s[STARTUP]);
        out->load = (simulated_s[LOAD] - simulated_s[STARTUP]) / (cpu_s[LOAD] - cpu_s[STARTUP]);
        out->memory_mebibytes = peak_mebibytes();
    }
    return is_held;
}
