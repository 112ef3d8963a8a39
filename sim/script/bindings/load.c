/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/client/load.h"

#include "sim/check/evidence.h"
#include "sim/script/api.h"
#include "sim/script/assertions.h"
#include "sim/script/bindings/client.h"
#include "sim/script/bindings/cluster.h"
#include "sim/script/bindings/metric_options.h"
#include "sim/script/cluster/description.h"
#include "sim/script/cluster/sites.h"
#include "sim/script/file.h"
#include "sim/script/lines/log.h"
#include "sim/script/strict/flow.h"
#include "sim/script/tape/marks.h"
#include "sim/world/activity/activity.h"
#include "sim/world/ending/evidence/used.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

struct load_object {
    struct sim_load *load; /* The world's. */
};

enum load_field {
#define LOAD_FIELD(name, text) FIELD_##name,
#include "sim/script/api.def"
    FIELD_COUNT
};

/* Fractions of requests become weights in thousandths. */
static void read_mix(lua_State *lua, const struct script_path *path, struct sim_load_options *out)
{
    static const char *const names[] = {
        [SIM_LOAD_PUT] = "put", [SIM_LOAD_GET] = "get",     [SIM_LOAD_RANGE] = "range", [SIM_LOAD_DELETE] = "delete",
        [SIM_LOAD_TXN] = "txn", [SIM_LOAD_WATCH] = "watch", [SIM_LOAD_LEASE] = "lease", [SIM_LOAD_LOCK] = "lock"};
    struct script_key keys[SIM_LOAD_KINDS];
    double weights[SIM_LOAD_KINDS] = {0};
    uint64_t sum = 0;
    for (size_t i = 0; i < SIM_LOAD_KINDS; i++) {
        keys[i] = (struct script_key){
            .name = names[i], .type = SCRIPT_NUMBER, .offset = i * sizeof weights[0]};
    }
    script_read_table(lua, -1, path, keys, SIM_LOAD_KINDS, weights);
    for (size_t i = 0; i < SIM_LOAD_KINDS; i++) {
        if (!(weights[i] >= 0 && weights[i] <= 1000000)) {
            struct script_path inner = script_path_in(path, names[i]);
            script_path_error(lua, &inner, "found %.12g, expected a weight from 0 to 1000000", weights[i]);
        }
        out->mix[i] = (uint32_t)(weights[i] * 1000 + 0.5);
        sum += out->mix[i];
    }
    if (sum == 0) {
        script_path_error(lua, path, "found no positive weight, expected at least one");
    }
}

struct load_reading {
    struct sim_load_options options;
    double rate; /* NAN: not said. */
    uint32_t pick;
    const char *metric; /* Borrowed from the table of options; may be NULL. */
};

#define OPTION(key, kind, member, low, high) \
    {key, kind, offsetof(struct load_reading, options.member), low, high, NULL}

static void read_load(lua_State *lua, int table, struct script_path path, const struct sim_site_options *sites,
                      struct load_reading *out)
{
    static const char *const picks[] = {
        [SIM_PICK_UNIFORM] = "uniform", [SIM_PICK_ZIPF] = "zipf", [SIM_PICK_HOT] = "hot", [SIM_PICK_HOT + 1] = NULL};
    static const struct script_key keys[] = {
        OPTION("clients", SCRIPT_U32, clients, 1, 2048),
        OPTION("keys", SCRIPT_U32, keys, 1, 10000000),
        OPTION("value", SCRIPT_U32, value_bytes, 0, 1048576),
        OPTION("serializable", SCRIPT_BOOL, is_serializable, 0, 0),
        OPTION("raw", SCRIPT_BOOL, is_raw, 0, 0),
        OPTION("pinned", SCRIPT_BOOL, is_pinned, 0, 0),
        OPTION("timeout", SCRIPT_NS, client.timeout_ns, 1, 0),
        {"rate", SCRIPT_NUMBER, offsetof(struct load_reading, rate), 0, 0, NULL},
        {"pick", SCRIPT_CHOICE, offsetof(struct load_reading, pick), 0, 0, picks},
        {"record", SCRIPT_TEXT, offsetof(struct load_reading, metric), 0, 0, NULL},
        {"mix", SCRIPT_TABLE, 0, 0, 0, NULL},
        {"endpoints", SCRIPT_ANY, 0, 0, 0, NULL},
        {"site", SCRIPT_ANY, 0, 0, 0, NULL},
        {"keepalive", SCRIPT_TABLE, 0, 0, 0, NULL},
    };
    script_read_table(lua, table, &path, keys, sizeof keys / sizeof keys[0], out);
    if (out->metric && path.source) {
        script_path_error(lua, &path, "found record, which only a scenario can name");
    }
    if (!isnan(out->rate)) {
        if (!(out->rate >= 0.001 && out->rate <= 1e9)) {
            struct script_path inner = script_path_in(&path, "rate");
            script_path_error(lua, &inner, "found %.12g, expected 0.001 to 1e9 requests per second",
                              out->rate);
        }
        out->options.rate_millihertz = (uint64_t)(out->rate * 1000 + 0.5);
    }
    out->options.pick = (enum sim_load_pick)out->pick;
    if (lua_istable(lua, table)) {
        if (lua_getfield(lua, table, "site") != LUA_TNIL) {
            out->options.client.site = script_site_read(lua, &path, sites);
        }
        script_client_keepalive(lua, table, &path, &out->options.client);
        if (lua_getfield(lua, table, "mix") != LUA_TNIL) {
            struct script_path inner = script_path_in(&path, "mix");
            read_mix(lua, &inner, &out->options);
        }
        if (lua_getfield(lua, table, "endpoints") != LUA_TNIL) {
            if (path.source) {
                script_path_error(lua, &path, "found endpoints, which only a scenario can name");
            }
            script_client_endpoints(lua, -1, "c:load{endpoints=}", &out->options.client);
        }
    }
}

static void read_described(lua_State *lua, const struct sim_site_options *sites, struct load_reading *out)
{
    if (script_description_push(lua, "load")) {
        struct script_path path = script_description_path(lua);
        read_load(lua, lua_gettop(lua), script_path_in(&path, "load"), sites, out);
    }
}

void script_load_check_described(lua_State *lua, const struct sim_site_options *sites)
{
    read_described(lua, sites, &(struct load_reading){.rate = NAN});
}

struct latency_metric {
    struct script_run *run;
    char name[];
};

static void record_latency(void *context, struct sim_load_sample sample)
{
    const struct latency_metric *metric = context;
    struct script_run *run = metric->run;
    for (uint64_t i = 0; i < sample.count; i++) {
        script_metric_add(run, metric->name, (double)sample.latency_ns / 1e9);
        if (!sample.is_timed) {
            run->metrics[run->metric_count - 1].time_ns = SCRIPT_NO_TIME;
        }
    }

    if (sample.timeout_ns > 0) {
        char timeout[24];
        (void)snprintf(timeout, sizeof timeout, "%" PRIu64, sample.timeout_ns);
        check_evidence_add(sim_world_check(run->world),
                           (struct check_evidence){.kind = CHECK_EVIDENCE_UNSERVED_REQUESTS,
                                                   .subject = metric->name,
                                                   .detail = timeout,
                                                   .count = sample.count});
    }
}

/* The registry owns the result, since a load outlives its Lua object. */
static struct latency_metric *new_latency_metric(lua_State *lua, struct script_run *run, const char *name)
{
    struct latency_metric *metric = lua_newuserdatauv(lua, sizeof *metric + strlen(name) + 1, 0);
    *metric = (struct latency_metric){.run = run};
    memcpy(metric->name, name, strlen(name) + 1);
    (void)luaL_ref(lua, LUA_REGISTRYINDEX);
    return metric;
}

int script_cluster_load(lua_State *lua)
{
    struct script_run *run = script_cluster_self(lua, "load");
    struct load_reading reading = {.options = {.clients = 1, .keys = 100, .value_bytes = 64}, .rate = NAN};
    reading.options.mix[SIM_LOAD_PUT] = 1000;
    reading.options.mix[SIM_LOAD_GET] = 1000;
    lua_settop(lua, 2);
    const struct sim_site_options *sites = &sim_world_options(run->world)->sites;
    read_described(lua, sites, &reading);
    read_load(lua, 2, (struct script_path){.call = "c:load"}, sites, &reading);
    if (reading.metric) {
        reading.options.on_latency = record_latency;
        reading.options.context = new_latency_metric(lua, run, reading.metric);
        check_evidence_count(sim_world_check(run->world), CHECK_EVIDENCE_LOAD_METRIC, reading.metric, 1);
        sim_activity_begin_recording(run->world);
    }
    if (run->state->tape && run->state->tape->content == SCRIPT_TAPE_MARKS_AND_LOADS) {
        reading.options.listener = (struct sim_load_listener){script_marks_see_load, run->state->tape};
    }
    script_client_reserve(lua, run->world, reading.options.clients);
    struct load_object *object = script_object_new(lua, &script_load_class, sizeof *object);
    sim_used_generating(run->world);
    object->load = sim_load_start(run->world, &reading.options);
    script_line_log_load(run->lines, object->load);
    return 1;
}

static struct sim_load *self(lua_State *lua, const char *method)
{
    const struct load_object *object = script_object_self(lua, &script_load_class, method);
    (void)script_run_check(lua, method);
    return object->load;
}

static int call_stop(lua_State *lua)
{
    sim_load_stop(self(lua, "stop"));
    return 0;
}

/* A load's keys are "k0", "k1" and so on. */
static void note_use(lua_State *lua)
{
    script_keys_used(lua, base_bytes_of("k0"), base_bytes_of("k:"), 0);
}

static void push_latency(lua_State *lua, struct sim_load *load, double quantile)
{
    note_use(lua);
    uint64_t latency_ns = sim_load_latency(load, (uint32_t)(quantile * 1e6 + 0.5));
    if (latency_ns == 0) {
        lua_pushnil(lua);
    } else {
        script_push_ns(lua, latency_ns);
    }
}

static int call_latency(lua_State *lua)
{
    struct sim_load *load = self(lua, "latency");
    double quantile = lua_type(lua, 2) == LUA_TNUMBER ? lua_tonumber(lua, 2) : -1;
    if (!(quantile >= 0 && quantile <= 1)) {
        script_argument_error(lua, 2, "load:latency(q)", "a quantile from 0 to 1");
    }
    push_latency(lua, load, quantile);
    return 1;
}

static void note_count_read(lua_State *lua, size_t field, const struct sim_load_counts *counts)
{
    struct script_run *run = script_state_of(lua)->run;
    if (!run) {
        return;
    }

    run->has_read_unknown |= field == FIELD_unknown;
    bool hides_unknown = field == FIELD_failed && counts->unknown > 0 && !run->has_read_unknown;
    if (hides_unknown && !script_field_may_be_too_small(lua, "failed")) {
        (void)script_where(lua, &run->failed_read, NULL);
    }

    bool counts_outcomes = field == FIELD_ok || field == FIELD_failed || field == FIELD_unknown;
    if (counts_outcomes && counts->ok == 0 && counts->failed + counts->unknown > 0 && !run->is_load_tested &&
        script_field_reaches_assertion(lua, script_load_class.fields[field])) {
        run->is_load_tested = true;
        run->tested_kinds = UINT32_MAX;
    }
}

static void get_load(lua_State *lua, const void *object, size_t field)
{
    const struct load_object *load = object;
    struct sim_load_counts counts;
    note_use(lua);
    sim_load_counts(load->load, &counts);
    note_count_read(lua, field, &counts);

    uint64_t value = 0;
    switch ((enum load_field)field) {
    case FIELD_offered: value = counts.offered; break;
    case FIELD_ok: value = counts.ok; break;
    case FIELD_failed: value = counts.failed; break;
    case FIELD_unknown: value = counts.unknown; break;
    case FIELD_pending: value = counts.pending; break;
    case FIELD_p50: push_latency(lua, load->load, 0.5); return;
    case FIELD_p99: push_latency(lua, load->load, 0.99); return;
    case FIELD_COUNT: break;
    }
    lua_pushinteger(lua, (lua_Integer)value);
}

static void print_load(const void *object, char out[64])
{
    (void)object;
    (void)snprintf(out, 64, "load");
}

void script_load_open(lua_State *lua)
{
    script_class_open(lua, &script_load_class);
}

static const luaL_Reg load_methods[] = {
#define LOAD(name, written, text) {#name, call_##name},
#include "sim/script/api.def"
    {NULL, NULL}};

static const char *const load_fields[] = {
#define LOAD_FIELD(name, text) #name,
#include "sim/script/api.def"
};

const struct script_class script_load_class = {
    .name = "load",
    .methods = load_methods,
    .fields = load_fields,
    .field_count = FIELD_COUNT,
    .get = get_load,
    .print = print_load,
};
