/* The language as the Lua language server reads it: classes and functions with what
 * they do, from the same table as the bindings and `faultline help api`. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/define.h"

#include "sim/base/compare.h"
#include "sim/script/script.h"

#include <ctype.h>
#include <stdbool.h>
#include <string.h>

enum { NAME_MAX_BYTES = 64 };

/* "the cluster c" → "cluster": the last word but for single letters. */
static void class_of(const char *of, char out[NAME_MAX_BYTES])
{
    const char *word = strchr(of, ' ');
    size_t size = word ? strcspn(word + 1, " ") : 0;
    (void)snprintf(out, NAME_MAX_BYTES, "faultline.%.*s", (int)size, word ? word + 1 : "");
}

/* Names of types that are Lua's own. */
static const char *const own_types[] = {"string", "integer", "number", "boolean", "table", "any",
                                        "fun",    "nil",     "false",  "true",    NULL};

/* A type as rows write it, "member|string[]", with the prefix of what is ours. What a
 * scenario `gives` may be a member, its number or its name. */
static void print_type(const char *type, bool gives, FILE *out)
{
    bool is_quoted = false;
    while (*type) {
        char word[NAME_MAX_BYTES];
        size_t size = 0;
        while (!is_quoted && size + 1 < sizeof word &&
               (isalnum((unsigned char)type[size]) || type[size] == '_')) {
            word[size] = type[size];
            size++;
        }
        word[size] = '\0';
        if (size == 0) {
            is_quoted ^= *type == '"';
            fputc(*type++, out);
            continue;
        }
        type += size;
        bool is_ours = *type != ':' && !sim_is_listed(word, own_types);
        bool is_any = gives && (strcmp(word, "member") == 0 || strcmp(word, "machine") == 0);
        fprintf(out, "%s%s%s", is_ours ? "faultline." : "", is_ours && is_any ? "any_" : "", word);
    }
}

static const char *field_type(const char *name)
{
    static const char *const texts[] = {"name",       "member_id", "cluster_id", "role", "exit",
                                        "store_hash", "hash",      "address",    "site", NULL};
    static const char *const flags[] = {"alive", "paused", "done", NULL};
    static const char *const times[] = {"now", "wall", "p50", "p99", NULL};
    static const char *const members[] = {"leader", "vote", NULL};
    return sim_is_listed(name, texts)       ? "string?"
           : sim_is_listed(name, flags)     ? "boolean"
           : sim_is_listed(name, times)     ? "duration"
           : sim_is_listed(name, members)   ? "member?"
           : strcmp(name, "err") == 0   ? "error?"
           : strcmp(name, "value") == 0 ? "any"
                                        : "integer";
}

/* What a call answers; `of` is the last word of what it belongs to. */
static const struct {
    const char *of;
    const char *name;
    const char *type;
} answers[] = {
    {"", "now", "duration"},
    {"", "eventually", "any"},
    {"", "random", "number"},
    {"", "choose", "any"},
    {"", "shuffle", "any[]"},
    {"", "param", "any"},
    {"", "at", "trigger"},
    {"", "begin_step", "boolean"},
    {"", "compared_systems", "string[]?"},
    {"", "cluster_description", "table?"},
    {"", "uniform", "distribution"},
    {"", "normal", "distribution"},
    {"", "lognormal", "distribution"},
    {"", "exponential", "distribution"},
    {"", "pareto", "distribution"},
    {"", "constant", "distribution"},
    {"", "empirical", "distribution"},
    {"", "scenario", "fun(options: scenario_options)"},
    {"", "fuzzer", "fun(options: table)"},
    {"", "experiment", "fun(options: scenario_options)"},
    {"cluster", "members", "member[]"},
    {"cluster", "leaders", "member[]"},
    {"cluster", "inject", "fault|false, string?"},
    {"cluster", "workload", "table"},
    {"cluster", "isolation_levels", "table<string, string>"},
    {"cluster", "followers", "member[]"},
    {"cluster", "minority", "member[]"},
    {"cluster", "majority", "member[]"},
    {"cluster", "is_quorum", "boolean"},
    {"cluster", "spare", "integer"},
    {"cluster", "leader", "member?"},
    {"cluster", "discovery", "discovery"},
    {"cluster", "await_leader", "member"},
    {"cluster", "client", "client"},
    {"cluster", "load", "load"},
    {"cluster", "add_member", "member|false, error?"},
    {"cluster", "promote", "boolean, error?"},
    {"cluster", "remove_member", "boolean, error?"},
    {"cluster", "replace_member", "member|false, error?"},
    {"cluster", "change_members", "member[]|false, error?"},
    {"cluster", "update_member", "boolean, error?"},
    {"cluster", "move_leader", "boolean, error?"},
    {"cluster", "backup", "backup|false, error?"},
    {"cluster", "restore", "member[]|false, error?"},
    {"cluster", "force_new_cluster", "boolean, error?"},
    {"cluster", "exec", "{ status: integer, stdout: string, stderr: string }"},
    {"cluster", "app", "application"},
    {"cluster", "endpoints", "string"},
    {"cluster", "http",
     "{ status: integer, headers: table<string, string>, body: string, json: any }|false, error?"},
    {"application", "await", "string"},
    {"application", "image", "image"},
    {"application", "read_file", "string?, string?"},
    {"application", "list_files", "string[]?, string?"},
    {"cluster", "lost", "integer"},
    {"cluster", "lease_margin", "duration?"},
    {"cluster", "cost", "table<string, number>"},
    {"cluster", "reset", "integer"},
    {"cluster", "seed", "integer"},
    {"application", "processes", "string[]"},
    {"member", "lock_sites", "table[]?"},
    {"member", "processes", "string[]"},
    {"member", "await", "string"},
    {"member", "term_at", "integer?"},
    {"member", "move", "string"},
    {"member", "defrag", "boolean, error?"},
    {"member", "compact", "boolean, error?"},
    {"member", "image", "image"},
    {"member", "read_file", "string?, string?"},
    {"member", "list_files", "string[]?, string?"},
    {"member", "stat_file", "table?, string?"},
    {"client", "put", "integer|false, record|error|nil"},
    {"client", "get", "string|records|false|nil, record|error|nil"},
    {"client", "range", "records|false, error?"},
    {"client", "delete", "integer|false, integer|error, records?"},
    {"client", "txn", "table|false, error?"},
    {"client", "compact", "integer|false, error?"},
    {"client", "watch", "watch"},
    {"client", "grant", "lease|false, error?"},
    {"client", "lock", "table|false, error?"},
    {"client", "unlock", "boolean, error?"},
    {"client", "elect", "table|false, error?"},
    {"client", "proclaim", "boolean, error?"},
    {"client", "resign", "boolean, error?"},
    {"client", "elected", "string|false|nil, record|error|nil"},
    {"client", "sync", "member[]|false, error?"},
    {"client", "members", "table[]|false, error?"},
    {"client", "status", "table|false, error?"},
    {"client", "leases", "integer[]|false, error?"},
    {"client", "lease", "lease"},
    {"client", "alarms", "table[]|false, error?"},
    {"client", "disarm", "boolean, error?"},
    {"client", "add_user", "boolean, error?"},
    {"client", "remove_user", "boolean, error?"},
    {"client", "set_password", "boolean, error?"},
    {"client", "add_role", "boolean, error?"},
    {"client", "remove_role", "boolean, error?"},
    {"client", "grant_role", "boolean, error?"},
    {"client", "revoke_role", "boolean, error?"},
    {"client", "grant_permission", "boolean, error?"},
    {"client", "revoke_permission", "boolean, error?"},
    {"client", "transact", "integer[][]|false, error?"},
    {"client", "append", "integer|boolean, error?"},
    {"client", "read_log", "integer[][]|false, error?"},
    {"client", "add", "boolean, error?"},
    {"client", "read_set", "integer[]|false, error?"},
    {"client", "enqueue", "boolean, error?"},
    {"client", "dequeue", "integer|false|nil, error?"},
    {"client", "invoke", "boolean, any"},
    {"client", "async", "handle"},
    {"lease", "alive", "boolean"},
    {"lease", "ttl", "integer|false|nil, error?"},
    {"lease", "keepalive", "integer|false, error?"},
    {"lease", "revoke", "boolean, error?"},
    {"watch", "next", "event|false, error?"},
    {"load", "latency", "duration?"},
    {"handle", "await", "any"},
    {"backup", "truncate", "backup"},
    {"backup", "flip", "backup"},
    {"backup", "copy", "backup"},
    {"backup", "data", "string"},
    {"discovery", "registered", "integer"},
};

static const char *answer_type(const struct script_api_line *line)
{
    char class[NAME_MAX_BYTES] = "faultline.";
    if (line->of[0] != '\0') {
        class_of(line->of, class);
    }
    for (size_t i = 0; i < sizeof answers / sizeof answers[0]; i++) {
        if (strcmp(answers[i].of, strchr(class, '.') + 1) == 0 && strcmp(answers[i].name, line->name) == 0) {
            return answers[i].type;
        }
    }
    return NULL;
}

static bool is_keyword(const char *name)
{
    static const char *const keywords[] = {"end", "function", "repeat", "until", "in",
                                           "or",  "and",      "not",    NULL};
    return sim_is_listed(name, keywords);
}

/* One argument as it is written, as a name that Lua takes: "{a=, b=}" is options. */
static void print_argument(const char *at, size_t size, unsigned number, FILE *out)
{
    char name[NAME_MAX_BYTES];
    size_t used = 0;
    while (size > 0 && (*at == ' ' || *at == '[' || *at == '"')) {
        at++;
        size--;
    }
    if (size > 0 && *at == '{') {
        fprintf(out, "%soptions", number > 0 ? ", " : "");
        return;
    }
    if (size >= 3 && strncmp(at, "…", 3) == 0) {
        fprintf(out, "%s...", number > 0 ? ", " : "");
        return;
    }
    while (used < size && used + 1 < sizeof name && (isalnum((unsigned char)at[used]) || at[used] == '_')) {
        name[used] = at[used];
        used++;
    }
    name[used] = '\0';
    fprintf(out, "%s%s%s", number > 0 ? ", " : "", used > 0 ? name : "value", is_keyword(name) ? "_" : "");
}

/* The arguments between the first brackets of how a call is written. */
static void print_arguments(const char *written, FILE *out)
{
    const char *open = strpbrk(written, "({\"");
    if (!open || strstr(written, "), ")) { /* Written in more than one way. */
        fprintf(out, "(...)");
        return;
    }
    if (*open != '(') {
        fprintf(out, "(%s)", *open == '"' ? "name" : "options");
        return;
    }
    unsigned number = 0;
    int depth = 0;
    const char *start = open + 1;
    fprintf(out, "(");
    for (const char *at = start; *at; at++) {
        bool is_last = *at == ')' && depth == 0;
        if ((*at == ',' && depth == 0) || is_last) {
            if (at > start) {
                print_argument(start, (size_t)(at - start), number++, out);
            }
            start = at + 1;
        }
        depth += *at == '{' || *at == '(' ? 1 : 0;
        depth -= (*at == '}' || *at == ')') ? 1 : 0;
        if (is_last) {
            break;
        }
    }
    fprintf(out, ")");
}

static bool has_options(const char *of)
{
    uint32_t count = 0;
    const struct script_api_line *options = script_api_options(&count);
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(options[i].of, of) == 0) {
            return true;
        }
    }
    return false;
}

/* The class of the options that a call takes, where they are listed: its own, or those
 * of its name; a member's clock is not a scenario's. */
static void print_options_type(const struct script_api_line *line, const char *class, FILE *out)
{
    char of[2 * NAME_MAX_BYTES];
    const char *local = strchr(class, '.');
    bool is_machine = strcmp(class, "faultline.client") == 0; /* Its clock is as a member's. */
    bool is_app = strcmp(class, "faultline.application") == 0;
    is_machine |= is_app && (strcmp(line->name, "clock") == 0 || strcmp(line->name, "disk") == 0);
    snprintf(of, sizeof of, "%s_%s", local && !is_machine ? local + 1 : "member", line->name);
    const char *found = has_options(of) ? of : has_options(line->name) ? line->name : NULL;
    const char *open = strpbrk(line->written, "({\"");
    if (found && open && *open != '"' && strchr(open, '{')) {
        bool may_start_with_function = strstr(open, "},] fn") != NULL;
        fprintf(out, "---@param options? faultline.%s_options%s\n", found,
                may_start_with_function ? "|function" : "");
    }
}

static void print_function(const struct script_api_line *line, const char *class, FILE *out)
{
    if (line->is_internal) {
        return;
    }
    const char *type = answer_type(line);
    fprintf(out, "\n---`%s`: %s\n", line->written, line->text);
    print_options_type(line, class, out);
    if (strstr(line->written, "…)")) { /* Without it, the server takes `...` for one argument. */
        fprintf(out, "---@param ... any\n");
    }
    if (type) {
        fprintf(out, "---@return ");
        print_type(type, false, out);
        fprintf(out, "\n");
    }
    if (class[0] != '\0') {
        const char *local = strchr(class, '.') + 1;
        fprintf(out, "function %s:%s", local, line->name);
    } else {
        fprintf(out, "function %s", line->name);
    }
    print_arguments(line->written, out);
    fprintf(out, " end\n");
}

static bool is_field(const struct script_api_line *line)
{
    return strpbrk(line->written, "({") == NULL;
}

/* A class begins with its fields; its methods follow. */
static void print_class(const struct script_api_line *lines, uint32_t count, const char *of, FILE *out)
{
    char class[NAME_MAX_BYTES];
    class_of(of, class);
    fprintf(out, "\n---@class %s\n", class);
    if (strcmp(class, "faultline.cluster") == 0) {
        fprintf(out, "---@field [integer] faultline.member\n");
    }
    if (strcmp(class, "faultline.member") == 0) {
        fprintf(out, "---@field start fun(self: faultline.member, options?: table) the same as restart\n");
    }
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(lines[i].of, of) == 0 && is_field(&lines[i])) {
            fprintf(out, "---@field %s ", lines[i].name);
            print_type(field_type(lines[i].name), false, out);
            fprintf(out, " %s\n", lines[i].text);
        }
    }
    fprintf(out, "local %s = {}\n", strchr(class, '.') + 1);
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(lines[i].of, of) == 0 && !is_field(&lines[i])) {
            print_function(&lines[i], class, out);
        }
    }
}

static void print_globals(const struct script_api_line *lines, uint32_t count, FILE *out)
{
    for (uint32_t i = 0; i < count; i++) {
        if (lines[i].of[0] != '\0') {
            continue;
        }
        if (strcmp(lines[i].name, "json") == 0) {
            fprintf(out,
                    "\n---%s\n---@type { encode: (fun(value: any): string), decode: fun(text: string): any "
                    "}\njson = {}\n",
                    lines[i].text);
        } else if (is_field(&lines[i]) && strcmp(lines[i].name, "scenario") != 0) {
            fprintf(out, "\n---%s\n---@type number\n%s = 0\n", lines[i].text, lines[i].name);
        } else {
            print_function(&lines[i], "", out);
        }
    }
}

static void print_options(FILE *out)
{
    uint32_t count = 0;
    const struct script_api_line *options = script_api_options(&count);
    const char *of = "";
    for (uint32_t i = 0; i < count; i++) {
        if (options[i].is_internal) {
            continue;
        }
        if (strcmp(options[i].of, of) != 0) {
            of = options[i].of;
            fprintf(out, "\n---@class faultline.%s_options\n", of);
        }
        fprintf(out, "---@field %s? ", options[i].name);
        print_type(options[i].type, true, out);
        fprintf(out, " `%s`: %s\n", options[i].written, options[i].text);
    }
}

static const char basic_types[] =
    "\n---@alias faultline.duration number seconds: 3*s, 150*ms\n"
    "---@alias faultline.size number bytes: 64*KiB\n"
    "---@alias faultline.fraction number 0.1, 200*ppm\n"
    "---@class faultline.distribution\n"
    "---@alias faultline.delay faultline.duration|faultline.duration[]|faultline.distribution\n"
    "---@class faultline.image\n"
    "---@alias faultline.any_member faultline.member|integer|string a member, its number or its name\n"
    "---@alias faultline.any_machine faultline.any_member|faultline.client|faultline.application\n"
    "\n---@class faultline.error\n"
    "---@field code string the error name, as in etcd\n"
    "---@field unknown boolean the request may have taken effect\n"
    "\n---@class faultline.record\n"
    "---@field key string\n"
    "---@field value string\n"
    "---@field create_revision integer\n"
    "---@field mod_revision integer\n"
    "---@field version integer\n"
    "---@field lease integer\n"
    "\n---@class faultline.event: faultline.record\n"
    "---@field type \"put\"|\"delete\"\n"
    "---@field prev? faultline.record\n"
    "\n---@class faultline.fault\n"
    "---@field kind string\n"
    "---@field undo fun(self?: faultline.fault)\n"
    "---@field count fun(self?: faultline.fault): integer of the messages that it has acted on\n"
    "\n---@class faultline.trigger\n"
    "---@field cancel fun(self?: faultline.trigger)\n"
    "\n---@class faultline.message\n"
    "---@field type string\n"
    "---@field from faultline.member\n"
    "---@field to faultline.member\n"
    "---@field term integer\n"
    "---@field index integer\n"
    "---@field commit integer\n"
    "---@field entries integer\n"
    "---@field reject boolean\n"
    "\n---@class faultline.records\n"
    "---@field [integer] faultline.record\n"
    "---@field count integer\n"
    "---@field more boolean\n"
    "---@field revision integer\n";

void script_define(FILE *out)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api(&count);
    fprintf(out, "---@meta\n-- Generated by `faultline help lua` for the Lua language server.\n"
                 "-- luacheck: ignore\n"
                 "-- Several folders of one project may each have this file.\n"
                 "---@diagnostic disable: duplicate-doc-alias, duplicate-doc-field\n");
    fprintf(out, "%s", basic_types);
    print_options(out);
    const char *of = "";
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(lines[i].of, of) != 0) {
            of = lines[i].of;
            print_class(lines, count, of, out);
        }
    }
    print_globals(lines, count, out);
}
