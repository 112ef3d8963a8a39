/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/short_failure.h"

#include "sim/base/console.h"
#include "sim/base/console_filter.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/failure_text.h"
#include "sim/campaign/heading.h"
#include "sim/campaign/next_steps.h"
#include "sim/campaign/timeline/ring.h"

#include <inttypes.h>
#include <string.h>

enum {
    INDENT = 2,
    COMMANDS_MAX = 3,        /* Besides the one that draws the page. */
    PARAMETER_BYTES_MAX = 95 /* A fuzzer's long list is left to -v. */
};

/* A command is never broken, so that it can be copied. */
static void print_command(FILE *out, const char *purpose, const struct campaign_step *step,
                          const char *options)
{
    fprintf(out, "%-17s", purpose);
    campaign_step_print(out, step, true);
    fprintf(out, "%s\n", options);
}

/* For the failure that `last` stands for. */
static void print_commands(FILE *out, const struct campaign_printer *printer,
                           const struct campaign_steps *steps, bool has_page)
{
    static const char *const purposes[CAMPAIGN_STEP_KIND_COUNT] = {[CAMPAIGN_STEP_REPLAY] = "replay it:",
                                                                   [CAMPAIGN_STEP_EXPLAIN] =
                                                                       "find its cause:",
                                                                   [CAMPAIGN_STEP_SHRINK] = "reduce it:",
                                                                   [CAMPAIGN_STEP_CONFIRM] =
                                                                       "try real Linux:",
                                                                   [CAMPAIGN_STEP_DEBUG] = "debug it:"};
    int count = 0;
    for (size_t slot = 0; slot < steps->count && count < COMMANDS_MAX + has_page; slot++) {
        enum campaign_step_kind kind = steps->items[slot].kind;
        bool is_running = (kind == CAMPAIGN_STEP_REPLAY && printer->is_replaying) ||
                          (kind == CAMPAIGN_STEP_EXPLAIN && printer->is_explaining);
        if (!is_running) {
            print_command(out, purposes[kind], &steps->items[slot], "");
            count++;
        }
        if (kind == CAMPAIGN_STEP_REPLAY && has_page) {
            print_command(out, "draw it:", &steps->items[slot], " --html run.html");
            count++;
        }
    }
}

static void print_head(const struct campaign_printer *printer, const struct campaign_tally *tally,
                       const struct campaign_failure *failure)
{
    const char *on = printer->has_colour ? "\033[1m" : "";
    const char *off = printer->has_colour ? "\033[0m" : "";
    sim_console_control(printer->out, on);
    sim_console_print(printer->out, INDENT, "scenario \"%s\", seed %" PRIu64, tally->scenario->name,
                      exhaust_seed_of(tally->scenario, failure->seed));
    sim_console_control(printer->out, off);

    bool has_parameters = failure->drawn && failure->drawn[0] != '\0';
    if (has_parameters && strlen(failure->drawn) <= PARAMETER_BYTES_MAX) {
        sim_console_print(printer->out, INDENT, "with %s", failure->drawn);
    }
}

void campaign_short_print_failure(const struct campaign_printer *printer,
                                  const struct campaign_plan_options *plan,
                                  const struct campaign_tally *tally, const struct campaign_failure *failure)
{
    FILE *out = printer->out;
    struct campaign_failure_text text;
    campaign_failure_text(failure, &text);
    struct campaign_steps steps = campaign_next_steps(plan, tally, failure);

    print_head(printer, tally, failure);
    if (printer->is_replaying) {
        campaign_heading_print(plan, tally->scenario, out);
    }
    if (failure->event_count > 0) {
        campaign_events_print(failure->events, failure->event_count, failure->event_count, out);
    }
    campaign_failure_print_stacks(out, failure);
    campaign_failure_text_print(out, failure, &text);
    campaign_failure_print_remarks(out, failure, &text);

    if (failure == printer->last) {
        print_commands(out, printer, &steps, failure->event_count > 0 && !printer->has_drawn);
    }
    if (failure != printer->last || campaign_is_in_ci()) {
        fputs("replay it with\n  ", out);
        campaign_step_print(out, steps.items, false);
        fputc('\n', out);
    }
    campaign_steps_release(&steps);
}
