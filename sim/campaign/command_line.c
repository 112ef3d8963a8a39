/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/command_line.h"

#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/run_options.h"
#include "sim/check/utf8.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *started_as;

void campaign_program_started_as(const char *name)
{
    started_as = name;
}

char *campaign_program_find(const char *name)
{
    const char *folders = getenv("PATH");
    for (folders = folders ? folders : "/bin:/usr/bin";; folders++) {
        size_t length = strcspn(folders, ":");
        size_t size = length + strlen(name) + sizeof "./";
        char *path = campaign_alloc(size);
        struct stat facts;
        (void)snprintf(path, size, "%.*s%s/%s", (int)length, folders, length == 0 ? "." : "", name);
        if (stat(path, &facts) == 0 && S_ISREG(facts.st_mode) && access(path, X_OK) == 0) {
            return path;
        }
        free(path);
        folders += length;
        if (*folders == '\0') {
            return NULL;
        }
    }
}

/* A different faultline on PATH does not count: it may not reproduce this build's runs. */
static bool is_on_path(void)
{
    struct stat found;
    struct stat self;
    char *path = campaign_program_find("faultline");
    bool is_same = path && stat(path, &found) == 0 && stat("/proc/self/exe", &self) == 0 &&
                   found.st_dev == self.st_dev && found.st_ino == self.st_ino;
    free(path);
    return is_same;
}

void campaign_print_program(FILE *out)
{
    bool is_console = out == stdout || out == stderr;
    campaign_print_quoted(out, is_console && started_as && !is_on_path() ? started_as : "faultline");
}

/* The size of the first character, or 0 if a terminal or a report would alter it. */
static size_t printable_size(const char *text)
{
    const unsigned char *at = (const unsigned char *)text;
    size_t size = at[0] < 0x20 || at[0] == 0x7f ? 0 : check_utf8_size(at, strnlen(text, 4));
    bool is_control = size == 2 && at[0] == 0xc2 && at[1] < 0xa0;
    bool is_separator = size == 3 && at[0] == 0xe2 && at[1] == 0x80 && (at[2] & 0xfe) == 0xa8;
    bool is_noncharacter = size == 3 && at[0] == 0xef && at[1] == 0xbf && at[2] >= 0xbe;
    return is_control || is_separator || is_noncharacter ? 0 : size;
}

/* Uses printf because dash has no $'...'. Command substitution drops trailing newlines, so those
 * are written literally. */
static void print_escaped(FILE *out, const char *text)
{
    const char *end = text + strlen(text);
    while (end > text && end[-1] == '\n') {
        end--;
    }
    fputs("\"$(printf '", out);
    for (const char *at = text; at < end;) {
        size_t size = printable_size(at);
        if (size == 0 || strchr("'\"\\%!`", *at) || (at == text && *at == '-')) {
            fprintf(out, "\\%03o", (unsigned)(unsigned char)*at++);
        } else {
            (void)fwrite(at, 1, size, out);
            at += size;
        }
    }
    fprintf(out, "')%s\"", end);
}

void campaign_print_quoted(FILE *out, const char *text)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+./:=,@%";
    if (text[0] != '\0' && strspn(text, plain) == strlen(text)) {
        fputs(text, out);
        return;
    }
    for (const char *at = text; *at != '\0'; at += printable_size(at)) {
        if (printable_size(at) == 0) {
            print_escaped(out, text);
            return;
        }
    }
    fputc('\'', out);
    for (const char *at = text; *at != '\0'; at++) {
        if (*at == '\'') {
            fputs("'\\''", out);
        } else {
            fputc(*at, out);
        }
    }
    fputc('\'', out);
}

void campaign_print_path(FILE *out, const char *path)
{
    fputs(path[0] == '-' ? "./" : "", out);
    campaign_print_quoted(out, path);
}

const char *campaign_portable_path(const char *path)
{
    static const char installed[] = "/share/faultline/scenarios/";
    const char *found = path[0] == '/' ? strstr(path, installed) : NULL;
    return found ? found + strlen(installed) : path;
}

/* --- the arguments that repeat a run --- */

static void visit_target(const struct campaign_plan_options *plan, campaign_argument_visitor visit,
                         void *context)
{
    for (const struct campaign_run_option *option = campaign_run_options; option->name; option++) {
        const char *value;
        for (size_t i = 0; (value = campaign_run_option_value(option, plan, i)) != NULL; i++) {
            visit(context, option->name, option->kind == CAMPAIGN_OPTION_SWITCH ? NULL : value);
        }
    }
}

static void visit_run(const struct campaign_plan_options *plan, const struct script_scenario *scenario,
                      uint64_t seed, campaign_argument_visitor visit, void *context)
{
    struct campaign_plan_options own = *campaign_run_options_of(plan, scenario);
    const struct exhaust_trial *trial = exhaust_trial_of(scenario, seed);
    if (trial) {
        own.exhaust = trial->text;
        seed = exhaust_seed_of(scenario, seed);
    }
    plan = &own;

    char number[32];
    (void)snprintf(number, sizeof number, "%" PRIu64, seed);
    visit(context, "", campaign_portable_path(scenario->file));
    visit(context, "--seed", number);
    visit(context, "--scenario", scenario->name);
    visit_target(plan, visit, context);
    for (uint32_t i = 0; i < plan->param_count; i++) {
        size_t size = strlen(plan->params[i].name) + strlen(plan->params[i].value) + 2;
        char *pair = campaign_alloc(size);
        (void)snprintf(pair, size, "%s=%s", plan->params[i].name, plan->params[i].value);
        visit(context, "--param", pair);
        free(pair);
    }
}

static void visit_variation(const struct campaign_plan_options *plan, campaign_argument_visitor visit,
                            void *context)
{
    if (plan->without) {
        visit(context, "--without", plan->without);
    }
    if (plan->branch) {
        visit(context, "--branch", plan->branch);
    }
}

static void visit_recorded(const struct campaign_failure *failure, campaign_argument_visitor visit,
                           void *context)
{
    if (failure && failure->marks) {
        visit(context, "--preempt", failure->marks);
    }
    if (failure && failure->inputs) {
        visit(context, "--digest", failure->digest);
        visit(context, "--inputs", failure->inputs);
    }
}

void campaign_visit_replay(const struct campaign_plan_options *plan, const struct script_scenario *scenario,
                           const struct campaign_failure *failure, campaign_argument_visitor visit,
                           void *context)
{
    visit_run(plan, scenario, failure->seed, visit, context);
    visit_variation(plan, visit, context);
    visit_recorded(failure, visit, context);
}

static void print_argument(void *out, const char *option, const char *value)
{
    fputc(' ', out);
    if (value && option[0] == '\0') {
        campaign_print_path(out, value);
        return;
    }
    fputs(option, out);
    if (value) {
        fputc(' ', out);
        campaign_print_quoted(out, value);
    }
}

void campaign_print_core(FILE *out, const struct campaign_plan_options *plan)
{
    visit_target(plan, print_argument, out);
}

void campaign_print_command(FILE *out, const char *command, const struct campaign_plan_options *plan,
                            const struct script_scenario *scenario, uint64_t seed)
{
    campaign_print_program(out);
    fprintf(out, " %s", command);
    visit_run(plan, scenario, seed, print_argument, out);
}

void campaign_print_replay(FILE *out, const struct campaign_plan_options *plan,
                           const struct script_scenario *scenario, uint64_t seed)
{
    campaign_print_command(out, "replay", plan, scenario, seed);
    visit_variation(plan, print_argument, out);
}

void campaign_print_recorded(FILE *out, const struct campaign_failure *failure)
{
    visit_recorded(failure, print_argument, out);
}
