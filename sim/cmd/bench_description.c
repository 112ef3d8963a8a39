/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/bench_description.h"

#include "sim/cmd/cmd.h"
#include "sim/cmd/pack.h"

#include <stdio.h>
#include <sys/resource.h>

static const char description[] =
    "return {\n"
    "  sites = { east = 2, west = 2, north = 1 },\n"
    "  network = { rtt = { within = 2*ms, ['east-west'] = 30*ms, between = 70*ms } },\n"
    "  disk = { sync = { p50 = 4*ms, p99 = 25*ms }, bandwidth = 125*MiB },\n"
    "  data = 100*MiB,\n"
    "  load = { rate = 500 },\n"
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

bool cmd_bench_description(double *cpu_s)
{
    char folder[CMD_PATH_MAX];
    char path[CMD_PATH_MAX + sizeof "/cluster.lua"];
    if (!cmd_pack_folder(folder)) {
        perror("faultline bench: temporary folder");
        return false;
    }

    (void)snprintf(path, sizeof path, "%s/cluster.lua", folder);
    char *words[] = {(char[]){"run"}, (char[]){"-q"}, (char[]){"--cluster"}, path};
    bool has_held = write_description(path) &&
                    cmd_pack_run(".", cmd_run, sizeof words / sizeof words[0], words) == CMD_HELD;
    cmd_pack_remove(folder);

    struct rusage usage;
    (void)getrusage(RUSAGE_CHILDREN, &usage);
    *cpu_s = (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
             (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
    return has_held;
}
