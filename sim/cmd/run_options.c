/* The options of run, fuzz, sweep and test. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/run.h"

#include "sim/cmd/cmd.h"

static bool set_quiet(void *target, const char *value)
{
    (void)value;
    ((struct run *)target)->printer.volume = CAMPAIGN_QUIET;
    cmd_hide_boot_progress();
    return true;
}

static bool set_loud(void *target, const char *value)
{
    (void)value;
    ((struct run *)target)->printer.volume = CAMPAIGN_LOUD;
    return true;
}

static bool set_max_regression(void *target, const char *value)
{
    return report_trend_limit(&((struct run *)target)->against, value);
}

static bool set_against(void *target, const char *value)
{
    return report_trend_path(&((struct run *)target)->against, value);
}

bool cmd_run_read_request(struct run *run, const struct campaign_command *command,
                          const struct cmd_setter *own)
{
    run->campaign.verify = campaign_command_has(command, OPTION_VERIFY);
    run->campaign.sure_most = campaign_command_number(command, OPTION_UNTIL_SURE, 0);
    run->campaign.time_ns = campaign_command_duration(command, OPTION_TIME, 0);
    bool is_good = cmd_plan_read(&run->plan, command, own);
    run->campaign.seed_ns = run->plan.seed_ns;
    return is_good;
}

bool cmd_run_read(struct run *run, const struct cmd_line *line, const struct cmd_setter *own)
{
    static const struct cmd_setter setters[] = {{OPTION_QUIET, set_quiet},
                                                {OPTION_VERBOSE, set_loud},
                                                {OPTION_AGAINST, set_against},
                                                {OPTION_MAX_REGRESSION, set_max_regression},
                                                {0}};

    run->campaign.jobs = (uint32_t)campaign_command_number(&line->command, OPTION_JOBS, 0);
    run->campaign.fail_fast = cmd_has(line, OPTION_FAIL_FAST);
    run->campaign.avoids_checkpoints = cmd_has(line, OPTION_NO_CHECKPOINTS);

    run->db_path = cmd_text(line, OPTION_DB);
    run->may_start = cmd_has(line, OPTION_RESUME_OR_START);
    run->resumes = run->may_start || cmd_has(line, OPTION_RESUME);

    run->printer.with_claims = cmd_has(line, OPTION_CLAIMS);
    run->printer.is_brief = cmd_has(line, OPTION_BRIEF);
    run->files.json = cmd_text(line, OPTION_JSON);
    run->files.html = cmd_text(line, OPTION_HTML);
    run->files.junit = cmd_text(line, OPTION_JUNIT);
    run->files.tap = cmd_has(line, OPTION_TAP);
    run->coverage_path = cmd_text(line, OPTION_COVERAGE);
    run->figures_path = cmd_text(line, OPTION_FIGURES);
    run->has_tables_only = cmd_has(line, OPTION_TABLES);

    return cmd_apply(&line->command, setters, run) && cmd_run_read_request(run, &line->command, own);
}
