/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"
#include "sim/cmd/pack.h"

#include <stdio.h>

static const char description[] =
    "return {\n"
    "  sites = { east = 2, west = 2, north = 1 },\n"
    "  network = { rtt = { within = 2*ms, ['east-west'] = 30*ms, between = 70*ms } },\n"
    "  disk = { sync = { p50 = 4*ms, p99 = 25*ms }, bandwidth = 125*MiB },\n"
    "  data = 100*MiB,\n"
    "  load = { rate = 500 },\n"
    "  objectives = { write_gap = param('gap', 3*s) },\n"
    "}\n";

static bool write_description(const char *path)
{
    FILE *file = fopen(path, "w");
    if (!file) {
        return false;
    }
    bool is_written = fputs(description, file) >= 0;
    return fclose(file) == 0 && is_written;
}

/* A missed objective is a result like any other. For the sweep, the objective is one that the cluster misses. */
static bool run_command(char *path, bool is_sweep)
{
    char *run[] = {(char[]){"run"}, (char[]){"-q"}, (char[]){"--cluster"}, path};
    char *sweep[] = {(char[]){"sweep"}, (char[]){"-q"}, (char[]){"--cluster"}, path,
                     (char[]){"--param=gap=1s"}};
    int status = is_sweep ? cmd_pack_run(".", sizeof sweep / sizeof sweep[0], sweep, true)
                          : cmd_pack_run(".", sizeof run / sizeof run[0], run, true);
    return status == CMD_HELD || status == CMD_VIOLATED;
}

bool cmd_bench_description(bool is_sweep, double *cpu_s)
{
    char folder[CMD_PATH_MAX];
    char path[CMD_PATH_MAX + sizeof "/cluster.lua"];
    if (!cmd_pack_folder(folder)) {
        perror("faultline bench: temporary folder");
        return false;
    }

    (void)snprintf(path, sizeof path, "%s/cluster.lua", folder);
    double before_s = cmd_pack_cpu_s();
    bool has_run = write_description(path) && run_command(path, is_sweep);
    cmd_pack_remove(folder);

    *cpu_s = cmd_pack_cpu_s() - before_s;
    return has_run;
}
