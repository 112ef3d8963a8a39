/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/short_failure.h"

#include "sim/base/console.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/failure_text.h"
#include "sim/campaign/lock_table.h"
#include "sim/campaign/next_steps.h"
#include "sim/campaign/timeline/screen.h"

#include <inttypes.h>
#include <string.h>

enum {
    INDENT = 2,
    COMMANDS_MAX = 3, /* Besides the one that draws the page. */
    /* The lines around a failure. */
    CAMPAIGN_LINES = 3,  /* The subject, the scenario's verdict, and the summary. */
    SERVER_LINES = 3,    /* What the first boot has learned, the fuzzer's file, and a warning. */
    LOCK_TABLE_LINES = 7 /* Beyond the scenario's verdict, which is one of its rows. */
};

static int lines_around(const struct campaign_printer *printer, const struct campaign_tally *tally)
{
    if (printer->is_replaying) {
        return 1;
    }
    if (campaign_is_lock_row(tally)) {
        return CAMPAIGN_LINES + LOCK_TABLE_LINES;
    }
    if (tally->is_server) {
        return CAMPAIGN_LINES + SERVER_LINES;
    }
    return CAMPAIGN_LINES + 1;
}

/* Returns the number of lines. A command is never broken, so that it can be copied. */
static int print_command(FILE *out, const char *purpose, const struct campaign_step *step,
                         const char *options)
{
    if (out) {
        fprintf(out, "%-17s", purpose);
        campaign_step_print(out, step, true);
        fprintf(out, "%s\n", options);
    }
    return 1;
}

/* For the failure that `last` stands for. With a NULL `out`, it only counts the lines. */
static int print_commands(FILE *out, const struct campaign_printer *printer,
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
            count += print_command(out, purposes[kind], &steps->items[slot], "");
        }
        if (kind == CAMPAIGN_STEP_REPLAY && has_page) {
            count += print_command(out, "draw it:", &steps->items[slot], " --html run.html");
        }
    }
    return count;
}

/* Returns the number of lines. */
static int print_head(const struct campaign_printer *printer, const struct campaign_tally *tally,
                      const struct campaign_failure *failure, const struct campaign_failure_text *text)
{
    FILE *out = printer->out;
    const char *on = printer->has_colour ? "\033[1m" : "";
    const char *off = printer->has_colour ? "\033[0m" : "";
    int count =
        sim_console_print(out, INDENT, "%sscenario \"%s\", seed %" PRIu64 "%s", on, tally->scenario->name,
                          exhaust_seed_of(tally->scenario, failure->seed), off);
    count += campaign_failure_text_print(out, failure, text);

    bool has_parameters = failure->drawn && failure->drawn[0] != '\0';
    if (has_parameters && strlen("with ") + strlen(failure->drawn) <= (size_t)sim_console_columns()) {
        count += sim_console_print(out, INDENT, "with %s", failure->drawn);
    }
    return count;
}

void campaign_short_print_failure(const struct campaign_printer *printer,
                                  const struct campaign_plan_options *plan,
                                  const struct campaign_tally *tally, const struct campaign_failure *failure)
{
    FILE *out = printer->out;
    struct campaign_failure_text text;
    campaign_failure_text(failure, &text);
    struct campaign_steps steps = campaign_next_steps(plan, tally, failure);
    bool has_page = failure->event_count > 0;

    int used = lines_around(printer, tally) + print_head(printer, tally, failure, &text) +
               print_commands(NULL, printer, &steps, has_page);
    campaign_timeline_print_fitted(out, failure->events, failure->event_count, SIM_CONSOLE_ROWS - used);
    campaign_failure_print_remarks(out, failure, &text);

    if (failure == printer->last) {
        (void)print_commands(out, printer, &steps, has_page);
    } else {
        fputs("replay it with\n  ", out);
        campaign_step_print(out, steps.items, false);
        fputc('\n', out);
    }
    campaign_steps_release(&steps);
}
