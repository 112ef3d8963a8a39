/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/script/data.h"

#include "sim/base/file_guard.h"
#include "sim/check/evidence.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/file.h"
#include "sim/script/modules.h"
#include "sim/script/needs.h"
#include "sim/script/script.h"
#include "sim/script/tape/taping.h"
#include "sim/world/data/fill.h"
#include "sim/world/data/snapshot_file.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define MIB (UINT64_C(1) << 20)
#define EMPTY_MEMBER_BYTES (64 * MIB)
#define ETCD_BYTES_MAX (3584 * MIB) /* The simulated kernel has no files of 4 GiB. */

/* sim/world/data/README.md describes these. */
enum method { MODELLED, INSTALLED, WRITTEN };

static enum method method_of(const struct sim_target *target)
{
    if (sim_target_can(target, SIM_CAN_MODEL)) {
        return MODELLED;
    }
    bool is_etcd = sim_target_can(target, SIM_CAN_PROCESSES) && sim_target_can(target, SIM_CAN_ETCD);
    return is_etcd && !target->deployment ? INSTALLED : WRITTEN;
}

/* A relative name is looked for beside the scenario or description, and then in the current folder. */
static const struct sim_snapshot_file *open_file(lua_State *lua, const struct script_path *path,
                                                 const char *name)
{
    const char *scenario = (path->source ? path->source : &script_state_of(lua)->sources->items[0])->path;
    const char *slash = name[0] == '/' ? NULL : strrchr(scenario, '/');
    char beside[PATH_MAX];
    char found[PATH_MAX];
    (void)snprintf(beside, sizeof beside, "%.*s%s", slash ? (int)(slash - scenario) + 1 : 0, scenario, name);
    bool is_beside = realpath(beside, found) != NULL;
    if (!is_beside && !realpath(name, found)) {
        script_path_error(lua, path, "%.300s: %s; expected a snapshot file, or a size such as 100*MiB", name,
                          strerror(errno));
    }

    const char *error = NULL;
    const struct sim_snapshot_file *file = sim_snapshot_open(found, &error);
    if (!file) {
        script_path_error(lua, path, "%.300s: %s", name, error);
    }

    const struct script_reading *reading = script_state_of(lua)->reading;
    if (reading && reading->adding) {
        sim_guard_input(found);
        script_snapshot_add(reading->adding, is_beside ? beside : name, file->checksum);
    }

    (void)lua_pushstring(lua, found); /* A shrunk scenario may lie in another folder. */
    script_tape_option(lua, "data");
    lua_pop(lua, 1);
    return file;
}

void script_data_read(lua_State *lua, const struct script_path *path, bool has_own_quota,
                      struct sim_options *out)
{
    static const struct script_key size = {.name = "data", .type = SCRIPT_BYTES, .max = UINT64_C(1) << 40};
    struct sim_data_options *data = &out->data;
    if (lua_type(lua, -1) == LUA_TSTRING) {
        data->file = open_file(lua, path, lua_tostring(lua, -1));
        data->size_bytes = data->file->database.bytes.size;
    } else if (!lua_isnil(lua, -1)) {
        data->file = NULL;
        script_read_value(lua, -1, path, &size, &data->size_bytes);
    }

    enum method method = method_of(script_target(lua));
    uint64_t quota_bytes = out->cluster.quota_bytes;
    bool is_over_quota = quota_bytes != 0 && data->size_bytes >= quota_bytes;
    if (is_over_quota && lua_isnil(lua, -1) && has_own_quota) {
        *data =
            (struct sim_data_options){0}; /* A scenario's own small quota overrides the data of --cluster. */
        return;
    }
    if (method == MODELLED && is_over_quota) {
        script_path_error(lua, path,
                          "found %" PRIu64 " MiB, expected less than cluster.quota, which is %" PRIu64 " MiB",
                          data->size_bytes / MIB, quota_bytes / MIB);
    }
    if (method == INSTALLED && data->size_bytes > ETCD_BYTES_MAX) {
        script_path_error(lua, path,
                          "found %" PRIu64 " MiB, expected at most %" PRIu64
                          " MiB on etcd, whose files are held in memory; the built-in core has no such limit",
                          data->size_bytes / MIB, ETCD_BYTES_MAX / MIB);
    }
}

/* A prepared member has its database, and in its heap an index and garbage. Written data is also in its log, on disk and in
 * memory. One more member allows for a replacement, or for a copy of the file. */
uint64_t script_data_memory_bytes(const struct sim_target *target, const struct sim_options *options)
{
    uint64_t size_bytes = options->data.size_bytes;
    if (size_bytes == 0 || method_of(target) == MODELLED) {
        return 0;
    }
    uint64_t member_bytes = method_of(target) == INSTALLED ? size_bytes / 4 * 5 : 3 * size_bytes;
    return (options->cluster.members + options->cluster.learners + 1) * (EMPTY_MEMBER_BYTES + member_bytes);
}

static int is_filled(lua_State *lua)
{
    lua_pushboolean(lua, sim_fill_is_done(lua_touserdata(lua, lua_upvalueindex(1))));
    return 1;
}

static void fill_first(lua_State *lua, struct script_run *run)
{
    script_need(lua, SIM_CAN_REGISTERS);
    struct sim_fill *fill = memset(base_arena_alloc(run->arena, sizeof *fill), 0, sizeof *fill);
    fill->world = run->world;

    lua_newtable(lua);
    lua_insert(lua, -2);
    lua_setfield(lua, -2, "run");
    lua_pushcfunction(lua, script_cluster_await_healthy);
    lua_setfield(lua, -2, "await_healthy");
    lua_pushlightuserdata(lua, fill);
    lua_pushcclosure(lua, is_filled, 1);
    lua_setfield(lua, -2, "is_filled");
    script_module_open(lua, "data");
}

void script_data_begin(lua_State *lua, struct script_run *run)
{
    const struct sim_options *options = sim_world_options(run->world);
    const struct sim_snapshot_file *file = options->data.file;
    struct check *check = sim_world_check(run->world);
    enum method method = method_of(script_target(lua));
    sim_private_values_use(file && method == INSTALLED ? &file->values : NULL);
    if (file && method != INSTALLED) {
        check_skipped(check, CHECK_EVIDENCE_SKIPPED_KEYS, "", "");
    }
    if (options->data.size_bytes == 0 || method != WRITTEN) {
        return;
    }

    const char *mode = run->scenario->failure_mode;
    if (options->cluster.start_none || (mode && strcmp(mode, "bootstrap") == 0)) {
        check_skipped(check, CHECK_EVIDENCE_SKIPPED_DATA, "", "");
    } else {
        fill_first(lua, run);
    }
}
