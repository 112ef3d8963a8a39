/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/api.h"

#include "sim/base/affixes.h"
#include "sim/base/nearest.h"
#include "sim/base/text.h"
#include "sim/script/arguments.h"
#include "sim/script/json.h"
#include "sim/script/script.h"
#include "sim/script/text.h"
#include "sim/world/faults/table.h"

#include <stdio.h>
#include <string.h>

/* A text of api.def may end with one of these marks, which stands for a list from a table. */
#define API_LIST_OF_CAPABILITIES "\1"
#define API_LIST_OF_FAULTS "\2"
/* This mark follows a row's text, and so continues the row's initialiser. */
#define API_INTERNAL , .is_internal = true

enum { LISTING_BYTES = 4096 };

static struct script_api_line api_lines[] = {
#define GLOBAL(name, written, text) {"", #name, written, text, .type = NULL},
#define VALUE(name, number, text) {"", #name, #name, text, .type = NULL},
#define RUN_VALUE(name, text) {"", #name, #name, text, .type = NULL},
#define CLUSTER(name, written, text) {"the cluster c", #name, written, text, .type = NULL},
#define CLUSTER_LUA(name, written, text) {"the cluster c", #name, written, text, .type = NULL},
#define MEMBER(name, written, text) {"a member m", #name, written, text, .type = NULL},
#define MEMBER_FIELD(name, text) {"a member m", #name, "m." #name, text, .type = NULL},
#define CLIENT(name, written, text) {"a client cli", #name, written, text, .type = NULL},
#define CLIENT_LUA(name, written, text) {"a client cli", #name, written, text, .type = NULL},
#define CLIENT_FIELD(name, text) {"a client cli", #name, "cli." #name, text, .type = NULL},
#define LEASE(name, written, text) {"a lease", #name, written, text, .type = NULL},
#define LEASE_FIELD(name, text) {"a lease", #name, "lease." #name, text, .type = NULL},
#define WATCH(name, written, text) {"a watch", #name, written, text, .type = NULL},
#define WATCH_FIELD(name, text) {"a watch", #name, "watch." #name, text, .type = NULL},
#define LOAD(name, written, text) {"a load", #name, written, text, .type = NULL},
#define LOAD_FIELD(name, text) {"a load", #name, "load." #name, text, .type = NULL},
#define HANDLE(name, written, text) {"a handle", #name, written, text, .type = NULL},
#define HANDLE_FIELD(name, text) {"a handle", #name, "handle." #name, text, .type = NULL},
#define BACKUP(name, written, text) {"a backup", #name, written, text, .type = NULL},
#define BACKUP_FIELD(name, text) {"a backup", #name, "backup." #name, text, .type = NULL},
#define DISCOVERY(name, written, text) {"the discovery service", #name, written, text, .type = NULL},
#define DISCOVERY_FIELD(name, text) {"the discovery service", #name, "discovery." #name, text, .type = NULL},
#define APP(name, written, text) {"an application a", #name, written, text, .type = NULL},
#define APP_FIELD(name, text) {"an application a", #name, "a." #name, text, .type = NULL},
#include "sim/script/api.def"
};

enum { LINES = sizeof api_lines / sizeof api_lines[0] };

static struct script_api_line option_lines[] = {
#define API_OPTION(of, name, lua_type, written, text) {#of, #name, written, text, .type = (lua_type)},
#include "sim/script/api.def"
};

enum { OPTION_LINES = sizeof option_lines / sizeof option_lines[0] };

static void append_capabilities(char out[LISTING_BYTES])
{
    static const char *const rows[][2] = {
#define CAPABILITY(name, lua, text) {lua, text},
#include "sim/world/target/capabilities.def"
    };
    for (size_t slot = 0; rows[slot][0]; slot++) {
        sim_text_append(out, LISTING_BYTES, "%s\"%s\": %s", slot > 0 ? "; " : "", rows[slot][0],
                        rows[slot][1]);
    }
}

static void append_faults(char out[LISTING_BYTES])
{
    for (int wants_default = 1; wants_default >= 0; wants_default--) {
        sim_text_append(out, LISTING_BYTES, "%s", wants_default ? "nil:" : "; also available:");
        for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
            const struct sim_fault_row *row = sim_fault_row(kind);
            if ((row->users & SIM_BY_NEMESIS) && (row->nemesis_place > 0) == wants_default) {
                sim_text_append(out, LISTING_BYTES, " %s", row->name);
            }
        }
    }
}

/* Replaces the mark in the one line that has it. `out` is empty until then, and holds that line's text afterwards. */
static void insert_list(struct script_api_line *lines, size_t count, const char *mark,
                        void (*append)(char out[LISTING_BYTES]), char out[LISTING_BYTES])
{
    for (size_t slot = 0; out[0] == '\0' && slot < count; slot++) {
        if (sim_ends_with(lines[slot].text, mark)) {
            sim_text_append(out, LISTING_BYTES, "%.*s", (int)strlen(lines[slot].text) - 1, lines[slot].text);
            append(out);
            lines[slot].text = out;
        }
    }
}

const struct script_api_line *script_api(uint32_t *count)
{
    static char text[LISTING_BYTES];
    insert_list(api_lines, LINES, API_LIST_OF_CAPABILITIES, append_capabilities, text);
    *count = LINES;
    return api_lines;
}

const struct script_api_line *script_api_options(uint32_t *count)
{
    static char text[LISTING_BYTES];
    insert_list(option_lines, OPTION_LINES, API_LIST_OF_FAULTS, append_faults, text);
    *count = OPTION_LINES;
    return option_lines;
}

void script_api_hint_global(const char *name, char *out, size_t size)
{
    static const char *const left_out[][2] = {
        {"os", "use now() for the time"},
        {"io", "use print or note to write to the trace"},
        {"debug", NULL},
        {"package", "use require to load a module"},
        {"collectgarbage", NULL},
        {"dofile", "use require to load a module"},
        {"loadfile", "use require to load a module"},
    };
    for (size_t i = 0; i < sizeof left_out / sizeof left_out[0]; i++) {
        if (strcmp(left_out[i][0], name) == 0) {
            (void)snprintf(out, size, ": not available in the sandbox%s%s", left_out[i][1] ? "; " : "",
                           left_out[i][1] ? left_out[i][1] : "");
            return;
        }
    }
    const char *names[LINES];
    size_t count = 0;
    for (size_t i = 0; i < LINES; i++) {
        /* What is there and nil is not misspelt. */
        if (api_lines[i].of[0] == '\0' && strcmp(api_lines[i].name, name) != 0) {
            names[count++] = api_lines[i].name;
        }
    }
    const char *nearest = sim_nearest(name, names, count);
    (void)snprintf(out, size, "%s%s%s", nearest ? ": did you mean \"" : "", nearest ? nearest : "",
                   nearest ? "\"?" : "");
}

void script_api_open(lua_State *lua)
{
    script_globals_open(lua);
    script_random_open(lua);
    script_cluster_open(lua);
    script_member_open(lua);
    script_client_open(lua);
    script_lease_open(lua);
    script_watch_open(lua);
    script_load_open(lua);
    script_handle_open(lua);
    script_backup_open(lua);
    script_discovery_open(lua);
    script_app_open(lua);
    script_json_open(lua);
    script_prelude_open(lua);
    script_arguments_open(lua);
}
