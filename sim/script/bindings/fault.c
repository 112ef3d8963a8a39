/* Faults of a member's disk, and copies of what is on it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/member.h"

#include "sim/script/bindings/stopping.h"
#include "sim/script/fields.h"
#include "sim/script/run/inputs.h"
#include "sim/world/deployment.h"
#include "sim/world/faults/disk_bandwidth.h"
#include "sim/world/native.h"

static const char image_name[] = "image of a directory";

/* What is asked for beside the disk's behaviour. */
struct disk_reading {
    struct sim_disk_behaviour behaviour;
    uint64_t bandwidth_bytes; /* UINT64_MAX: unchanged. */
    uint64_t stall_ns;
    uint32_t only; /* Of enum sim_disk_part, or the count of them. */
    uint32_t rot;
    uint32_t file;    /* Where that is: of file_choices, as enum sim_rot. */
    const char *path; /* Or part of the files' paths. */
    bool removes;
    bool flushes;
};

static const char *const part_choices[] = {[SIM_DISK_DATA] = "data", [SIM_DISK_LOG] = "log", NULL};

static const char *const file_choices[] = {"any", "snapshot", "snapshots", NULL};

#define BEHAVIOUR(key, kind, member)                                                                         \
    {                                                                                                        \
        key, kind, offsetof(struct disk_reading, behaviour.member), 0, 0, NULL                               \
    }

static void read_errors(lua_State *lua, const struct script_path *path, struct disk_reading *out)
{
    static const struct script_key keys[] = {
        BEHAVIOUR("sync", SCRIPT_PPM, sync_error_ppm),
        BEHAVIOUR("write", SCRIPT_PPM, write_error_ppm),
        BEHAVIOUR("read", SCRIPT_PPM, read_error_ppm),
    };
    struct script_path inner = script_path_in(path, "error");
    if (lua_getfield(lua, 2, "error") != LUA_TNIL) {
        script_read_table(lua, -1, &inner, keys, sizeof keys / sizeof keys[0], out);
    }
    lua_pop(lua, 1);
}

static void read_file(lua_State *lua, const struct script_path *path, struct disk_reading *out)
{
    struct script_path inner = script_path_in(path, "file");
    if (!out->path || strchr(out->path, '/')) {
        return;
    }
    while (file_choices[out->file] && strcmp(file_choices[out->file], out->path) != 0) {
        out->file++;
    }
    if (!file_choices[out->file]) {
        script_path_error(lua, &inner,
                          "found \"%.60s\", expected \"any\", \"snapshot\", \"snapshots\", or part of a "
                          "path with a slash, such as \"/wal/\"",
                          out->path);
    }
    out->path = NULL;
}

static void damage_files(lua_State *lua, sim_machine_number member, const struct disk_reading *reading)
{
    static const char call[] = "m:disk";
    struct sim_world *world = script_run_check(lua, call)->world;
    bool truncates = lua_getfield(lua, 2, "truncate") != LUA_TNIL;
    int64_t size =
        truncates ? script_check_whole(lua, lua_gettop(lua), "m:disk{truncate=}", -INT64_MAX, INT64_MAX) : 0;
    if ((truncates || reading->removes) && !reading->path) {
        script_error(lua, "m:disk: truncate and remove need part of a path, such as file = \"/wal/\"");
    }
    if (reading->rot > 0 && !reading->path) {
        (void)sim_member_rot(world, member, reading->rot, (enum sim_rot)reading->file);
    } else if (reading->rot > 0) {
        script_check_done(lua, call,
                          sim_member_damage(world, member, reading->path, SIM_DAMAGE_ROT, reading->rot));
    }
    if (truncates) {
        script_check_done(lua, call,
                          sim_member_damage(world, member, reading->path, SIM_DAMAGE_TRUNCATE, size));
    }
    if (reading->removes) {
        script_check_done(lua, call, sim_member_damage(world, member, reading->path, SIM_DAMAGE_REMOVE, 0));
    }
}

void script_disk(lua_State *lua, sim_machine_number member)
{
    static const char call[] = "m:disk";
    static const struct script_key keys[] = {
        BEHAVIOUR("latency", SCRIPT_DIST, write),
        BEHAVIOUR("sync", SCRIPT_DIST, sync),
        BEHAVIOUR("full", SCRIPT_BYTES, full_bytes),
        BEHAVIOUR("misdirect", SCRIPT_PPM, misdirect_ppm),
        BEHAVIOUR("lie", SCRIPT_BOOL, is_lying),
        {"bandwidth", SCRIPT_BYTES, offsetof(struct disk_reading, bandwidth_bytes), 0, UINT64_C(1) << 40, NULL},
        {"error", SCRIPT_TABLE, 0, 0, 0, NULL},
        {"stall", SCRIPT_NS, offsetof(struct disk_reading, stall_ns), 1, 0, NULL},
        {"only", SCRIPT_CHOICE, offsetof(struct disk_reading, only), 0, 0, part_choices},
        {"flush", SCRIPT_BOOL, offsetof(struct disk_reading, flushes), 0, 0, NULL},
        {"rot", SCRIPT_U32, offsetof(struct disk_reading, rot), 0, 1000000, NULL},
        {"file", SCRIPT_TEXT, offsetof(struct disk_reading, path), 0, 0, NULL},
        {"truncate", SCRIPT_ANY, 0, 0, 0, NULL},
        {"remove", SCRIPT_BOOL, offsetof(struct disk_reading, removes), 0, 0, NULL},
    };
    struct sim_world *world = script_run_check(lua, call)->world;
    const struct script_path path = {.call = call};
    struct disk_reading reading = {
        .behaviour = *sim_member_disk(world, member), .bandwidth_bytes = UINT64_MAX, .only = SIM_DISK_PART_COUNT};
    if (!lua_istable(lua, 2)) {
        script_argument_error(lua, 2, call, "a table");
    }
    script_read_table(lua, 2, &path, keys, sizeof keys / sizeof keys[0], &reading);
    if (reading.bandwidth_bytes > 0 && reading.bandwidth_bytes < 1024) {
        script_error(lua, "m:disk: bandwidth: found %d bytes a second, expected at least 1 KiB, or 0 for the usual rate",
                     (int)reading.bandwidth_bytes);
    }
    bool truncates = lua_getfield(lua, 2, "truncate") != LUA_TNIL;
    lua_settop(lua, 2);
    if (truncates || reading.removes) {
        script_await_stop(lua, member, call);
    }
    script_count_settings(lua, 2, call);
    read_errors(lua, &path, &reading);
    read_file(lua, &path, &reading);
    if (sim_dist_at(&reading.behaviour.write, UINT64_MAX) > 0) {
        (void)sim_use_simulation(world, "a latency of writes", "");
    }
    sim_member_set_disk(world, member, &reading.behaviour);
    if (reading.bandwidth_bytes != UINT64_MAX) {
        sim_machine_set_disk_bandwidth(world, member, reading.bandwidth_bytes);
    }
    if (reading.flushes) {
        script_check_done(lua, call, sim_member_flush_disk(world, member));
    }
    damage_files(lua, member, &reading);
    if (reading.stall_ns > 0) {
        script_check_done(lua, call, sim_member_stall_disk(world, member, reading.only, reading.stall_ns));
    }
}

int script_push_image(lua_State *lua, sim_machine_number member)
{
    uint32_t *image = lua_newuserdatauv(lua, sizeof *image, 0);
    *image = sim_member_image(script_run_check(lua, "m:image()")->world, member);
    if (*image == 0) {
        script_error(lua, "m:image(): the member has no data directory to copy");
    }
    if (luaL_newmetatable(lua, image_name) != 0) {
        script_field_flag(lua, "__metatable", 0);
    }
    (void)lua_setmetatable(lua, -2);
    return 1;
}

bool script_is_image(lua_State *lua, int index)
{
    return luaL_testudata(lua, index, image_name) != NULL;
}

const char *script_restart_image(lua_State *lua, int index, sim_machine_number member)
{
    static const char call[] = "m:restart{image=}";
    struct sim_world *world = script_run_check(lua, call)->world;
    const uint32_t *image = luaL_testudata(lua, index, image_name);
    if (!image) {
        script_argument_error(lua, index, call, "an image from m:image()");
    }
    return sim_member_restart_from(world, member, *image);
}
