/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/bench_scale.h"

#include "sim/base/budget.h"
#include "sim/base/trim.h"
#include "sim/campaign/workers/pool.h"
#include "sim/script/script.h"
#include "sim/servers/server/server.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { SAMPLE_NS = 50000000 };

/* In the order of enum bench_scale. */
static const char source[] =
    "local amount = param('amount', 1)\n"
    "local function each(count, work)\n"
    "  local done = 0\n"
    "  for first = 1, 50 do\n"
    "    spawn(function() for i = first, count, 50 do work(i) done = done + 1 end end)\n"
    "  end\n"
    "  eventually(function() return done == count end, { within = 10*min })\n"
    "end\n"
    "local function restart(c, m)\n"
    "  m:restart()\n"
    "  c:await_healthy { within = 5*min }\n"
    "end\n"
    "scenario 'prepared' { data = amount * 1000000, run = function(c)\n"
    "  c:await_healthy()\n"
    "  expect(c:client():put('k', 'v'))\n"
    "  sleep(6*s)\n"
    "  local added = c:replace_member(c:followers()[1])\n"
    "  added:crash()\n"
    "  restart(c, added)\n"
    "end }\n"
    "scenario 'written' { cluster = { snapshot_entries = 3000, memory = 16*GiB }, run = function(c)\n"
    "  c:await_healthy()\n"
    "  local client, follower = c:client { endpoints = c:leader() }, c:followers()[1]\n"
    "  local value = ('x'):rep(amount * 100)\n"
    "  follower:crash()\n"
    "  each(10000, function(i) expect(client:put('k' .. i, i .. value)) end)\n"
    "  restart(c, follower)\n"
    "  follower:crash()\n"
    "  restart(c, follower)\n"
    "end }\n"
    "scenario 'rate' { run = function(c)\n"
    "  c:await_healthy()\n"
    "  local load = c:load { clients = 10, rate = amount, mix = { put = 1 } }\n"
    "  sleep(10*s)\n"
    "  expect(load.ok >= 9.9 * amount)\n"
    "end }\n"
    "scenario 'clients' { run = function(c)\n"
    "  c:await_healthy()\n"
    "  each(amount, function(i) expect(c:client():put('k' .. i, 'v')) end)\n"
    "end }\n";

struct sampler {
    uint64_t next_ns; /* Real time. */
    uint64_t peak_kib;
};

static uint64_t status_kib(long pid, const char *field)
{
    char line[256];
    uint64_t size = 0;
    (void)snprintf(line, sizeof line, "/proc/%ld/status", pid);
    FILE *file = fopen(line, "r");
    if (!file) {
        return 0;
    }
    while (size == 0 && fgets(line, sizeof line, file)) {
        size = strncmp(line, field, strlen(field)) == 0 ? strtoull(line + strlen(field), NULL, 10) : 0;
    }
    (void)fclose(file);
    return size;
}

/* The members' large mapped files are shared memory of this process too, so they count only here. */
static uint64_t resident_kib(void)
{
    char text[1024];
    uint64_t total = status_kib(getpid(), "RssAnon:") + status_kib(getpid(), "RssShmem:");
    FILE *children = fopen("/proc/thread-self/children", "r");
    if (!children) {
        return total;
    }
    char *at = fgets(text, sizeof text, children);
    for (long pid; at && (pid = strtol(at, &at, 10)) > 0;) {
        total += status_kib(pid, "RssAnon:");
    }
    (void)fclose(children);
    return total;
}

static void sample(void *context, struct sim_world *world)
{
    struct sampler *sampler = context;
    (void)world;
    if (sim_budget_clock_ns() >= sampler->next_ns) {
        uint64_t size = resident_kib();
        sampler->peak_kib = size > sampler->peak_kib ? size : sampler->peak_kib;
        sampler->next_ns = sim_budget_clock_ns() + SAMPLE_NS;
    }
}

static void sample_last(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    (void)outcome;
    ((struct sampler *)context)->next_ns = 0;
    sample(context, world);
}

bool cmd_bench_scale(const struct sim_target *target, enum bench_scale kind, uint32_t amount,
                     struct bench_scale_result *out)
{
    char text[SCRIPT_TEXT_MAX];
    struct script_file *file = script_open_text_for(target, "bench.lua", base_bytes_of(source), text);
    if (!file) {
        fprintf(stderr, "faultline bench: %s\n", text);
        return false;
    }

    (void)snprintf(text, sizeof text, "%u", (unsigned)amount);
    struct sampler sampler = {0};
    const struct script_param param = {.name = "amount", .value = text};
    const struct script_observer observer = {.context = &sampler,
                                             .before_step = sample,
                                             .at_end = sample_last};
    const struct script_run_options options = {.seed = 1,
                                               .params = &param,
                                               .param_count = 1,
                                               .observer = &observer};
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    uint64_t began_ns = campaign_cpu_ns() + server_cpu_ns(target);
    script_run(file, kind, &options, &worlds, &outcome);
    script_worlds_free(worlds);
    out->cpu_s = (double)(campaign_cpu_ns() + server_cpu_ns(target) - began_ns) / 1e9;
    out->peak_mebibytes = (double)sampler.peak_kib / 1024;

    if (outcome.verdict != SCRIPT_HELD) {
        fprintf(stderr, "faultline bench: %s%s\n", outcome.error, outcome.violation.sentence);
    }
    script_outcome_release(&outcome);
    script_close(file);
    sim_memory_trim(); /* The next measurement must not count what this one has freed. */
    return outcome.verdict == SCRIPT_HELD;
}
