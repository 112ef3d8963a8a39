/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/native.h"

#include "sim/campaign/recordings.h"
#include "sim/campaign/result.h"
#include "sim/campaign/workers/cpu_count.h"
#include "sim/campaign/workers/pool.h"
#include "sim/cmd/cmd.h"
#include "sim/script/unconfirmed.h"
#include "sim/servers/server/machine/native.h"

#include <assert.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

static bool refuse(const char *command, const char *subject, const char *reason)
{
    fprintf(stderr, "faultline %s: --native: %s%s\n", command, subject, reason);
    return false;
}

bool cmd_native_allows(const struct campaign_plan_options *options, const char *command, const char *option)
{
    return !options->native || !option ||
           refuse(command, option,
                  " needs the simulation's exact replay, and a native run happens only once");
}

bool cmd_native_check(const struct campaign_plan_options *options, const char *command)
{
    if (!options->native) {
        return true;
    }
    if (options->compose) {
        return refuse(command, "Compose files and Kubernetes manifests", " run only in the simulation");
    }
    if (options->image || options->app_image) {
        return refuse(command, "container images", " run only in the simulation; use --server-binary");
    }
    if (options->workspaces[0]) {
        return refuse(command, "faultline test and --workspace",
                      " need the simulated disk; run the program by itself instead");
    }
    if (!options->server) {
        return refuse(command, "found no --server", "; only etcd and the servers of drivers run natively");
    }

    bool is_repeating =
        strcmp(command, "explain") == 0 || strcmp(command, "shrink") == 0 || strcmp(command, "debug") == 0;
    return cmd_native_allows(options, command, is_repeating ? "this command" : NULL) &&
           cmd_native_allows(options, command, options->exhaust ? "--exhaust" : NULL) &&
           cmd_native_allows(options, command, options->plant ? "--plant" : NULL) &&
           cmd_native_allows(options, command, options->branch ? "--branch" : NULL) &&
           cmd_native_allows(options, command, options->without ? "--without" : NULL);
}

bool cmd_native_begin(struct cmd_plan *plan, const char *command)
{
    char error[SERVER_ERROR_MAX];
    assert(plan->options.target == &plan->target);
    if (plan->target.choices.checks.named & CHECK_BIT(PERSISTED)) {
        return refuse(command, "",
                      "the checker persisted needs the simulation, which observes writes to files");
    }
    if (!server_make_native(&plan->target, error)) {
        return refuse(command, "", error);
    }
    return campaign_recordings_open() ||
           refuse(command,
                  "cannot reserve address space for the recordings (see ulimit -v): ", strerror(errno));
}

/* --- replay --native --- */

struct confirming {
    struct cmd_confirmation *confirmation;
    const struct campaign_plan_options *options;
    const struct campaign_unit *unit;
};

static void run_attempt(void *context, uint64_t task, struct base_buffer *result)
{
    const struct confirming *confirming = context;
    const struct campaign_unit *unit = confirming->unit;
    const struct script_run_options options = {.seed = confirming->options->seed_first,
                                               .point = unit->scenario->point,
                                               .params = confirming->options->params,
                                               .param_count = confirming->options->param_count,
                                               .steps = &campaign_worker_steps};
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome = {0};
    campaign_run_once(unit->file, unit->scenario->number, &options, (uint32_t)task + 1, &worlds, &outcome);
    campaign_result_put(result, &outcome, "");
    script_outcome_release(&outcome);
}

static bool take_loss(void *context, uint64_t task, const char *why)
{
    struct cmd_native_attempt *attempt = &((const struct confirming *)context)->confirmation->attempts[task];
    attempt->verdict = SCRIPT_UNJUDGED;
    (void)snprintf(attempt->text, sizeof attempt->text, "%s", why);
    return true;
}

static bool take_result(void *context, uint64_t task, struct base_bytes bytes)
{
    struct cmd_confirmation *confirmation = ((const struct confirming *)context)->confirmation;
    struct cmd_native_attempt *attempt = &confirmation->attempts[task];
    struct campaign_result result;
    campaign_result_get(&result, bytes);

    attempt->verdict = result.outcome.verdict;
    (void)snprintf(attempt->text, sizeof attempt->text, "%s", result.outcome.error);
    if (attempt->verdict == SCRIPT_VIOLATED) {
        script_outcome_signature(&result.outcome, attempt->text);
        attempt->is_same = strcmp(attempt->text, confirmation->signature) == 0;
    }
    campaign_result_release(&result);
    fprintf(stderr, "native run %u of %d has ended\n", (unsigned)task + 1, CMD_NATIVE_ATTEMPTS);
    return true;
}

enum interest { WITHOUT_VERDICT, WITHOUT_FAILURE, OTHER_FAILURE, SAME_FAILURE };

static enum interest interest_of(const struct cmd_native_attempt *attempt)
{
    if (attempt->verdict == SCRIPT_VIOLATED) {
        return attempt->is_same ? SAME_FAILURE : OTHER_FAILURE;
    }
    return attempt->verdict == SCRIPT_HELD ? WITHOUT_FAILURE : WITHOUT_VERDICT;
}

uint32_t cmd_native_confirm(struct cmd_confirmation *confirmation,
                            const struct campaign_plan_options *options, const struct campaign_unit *unit)
{
    struct confirming confirming = {confirmation, options, unit};
    uint32_t cpu_count = campaign_cpu_count();
    const struct campaign_pool pool = {.context = &confirming,
                                       .workers =
                                           cpu_count < CMD_NATIVE_ATTEMPTS ? cpu_count : CMD_NATIVE_ATTEMPTS,
                                       .tasks = CMD_NATIVE_ATTEMPTS,
                                       .work = run_attempt,
                                       .watch = {.run_ns = campaign_seed_ns(options->target),
                                                 .interrupt = script_interrupt},
                                       .done = take_result,
                                       .lost = take_loss};
    for (uint32_t i = 0; i < CMD_NATIVE_ATTEMPTS; i++) {
        (void)take_loss(&confirming, i, "it did not run");
    }
    fprintf(stderr, "making %d native runs in real time, %u at once\n", CMD_NATIVE_ATTEMPTS,
            (unsigned)pool.workers);
    (void)campaign_pool_run(&pool);

    uint32_t shown = 0;
    for (uint32_t i = 1; i < CMD_NATIVE_ATTEMPTS; i++) {
        shown =
            interest_of(&confirmation->attempts[i]) > interest_of(&confirmation->attempts[shown]) ? i : shown;
    }
    return shown + 1;
}

int cmd_native_report(const struct cmd_confirmation *confirmation, FILE *out)
{
    static const char *const words[] = {[SCRIPT_HELD] = "held",
                                        [SCRIPT_VIOLATED] = "violated",
                                        [SCRIPT_WRONG] = "script error",
                                        [SCRIPT_UNJUDGED] = "not judged",
                                        [SCRIPT_INAPPLICABLE] = "does not apply"};
    unsigned counts[sizeof words / sizeof words[0]] = {0};
    unsigned same_count = 0;
    bool has_failure = confirmation->signature[0] != '\0';
    fprintf(out, "simulated: %s%s%s\n", words[confirmation->simulated], has_failure ? ": " : "",
            confirmation->signature);

    for (unsigned i = 0; i < CMD_NATIVE_ATTEMPTS; i++) {
        const struct cmd_native_attempt *attempt = &confirmation->attempts[i];
        counts[attempt->verdict]++;
        same_count += attempt->is_same;
        fprintf(out, "native %u:  %s%s%s\n", i + 1, words[attempt->verdict],
                attempt->text[0] != '\0' ? ": " : "", attempt->text);
    }

    if (counts[SCRIPT_INAPPLICABLE] == CMD_NATIVE_ATTEMPTS) {
        fputs("not confirmed: the scenario does not apply to native runs\n", out);
    } else if (has_failure) {
        fprintf(out, "%s: the same failure in %u of %d native runs\n",
                same_count > 0 ? "confirmed" : "not confirmed", same_count, CMD_NATIVE_ATTEMPTS);
    } else {
        fprintf(out, "the simulated run has no failure to confirm; %u of %d native runs failed\n",
                counts[SCRIPT_VIOLATED], CMD_NATIVE_ATTEMPTS);
    }

    if (same_count > 0 || (!has_failure && counts[SCRIPT_VIOLATED] > 0)) {
        return CMD_VIOLATED;
    }
    return counts[SCRIPT_HELD] == CMD_NATIVE_ATTEMPTS ? CMD_HELD : CMD_UNJUDGED;
}
