/* The options of run, fuzz and sweep. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/run.h"

#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/text.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/cmd/coverage.h"

enum { TRIALS_MAX = 1000000000 };

static bool set_jobs(void *target, const char *value)
{
    struct run *run = target;
    uint64_t jobs = 0;
    if (!campaign_text_u64(value, &jobs) || jobs == 0 || jobs > CAMPAIGN_WORKERS_MAX) {
        return false;
    }
    run->campaign.jobs = (uint32_t)jobs;
    return true;
}

static bool set_time(void *target, const char *value)
{
    struct run *run = target;
    return campaign_text_duration(value, &run->campaign.time_ns) && run->campaign.time_ns > 0;
}

static bool set_seed_time(void *target, const char *value)
{
    struct run *run = target;
    return campaign_seed_time_read(value, &run->campaign.seed_ns);
}

static bool set_verify(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->campaign.verify = true;
    return true;
}

static bool set_fail_fast(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->campaign.fail_fast = true;
    return true;
}

static bool set_claims(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->printer.with_claims = true;
    return true;
}

static bool set_brief(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->printer.is_brief = true;
    return true;
}

static bool set_quiet(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->printer.volume = CAMPAIGN_QUIET;
    return true;
}

static bool set_loud(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->printer.volume = CAMPAIGN_LOUD;
    return true;
}

static bool set_json(void *target, const char *value)
{
    struct run *run = target;
    run->files.json = value;
    return value[0] != '\0';
}

static bool set_html(void *target, const char *value)
{
    struct run *run = target;
    run->files.html = value;
    return value[0] != '\0';
}

static bool set_max_regression(void *target, const char *value)
{
    return report_trend_limit(&((struct run *)target)->against, value);
}

static bool set_against(void *target, const char *value)
{
    struct run *run = target;
    return report_trend_path(&run->against, value);
}

static bool set_junit(void *target, const char *value)
{
    struct run *run = target;
    run->files.junit = value;
    return value[0] != '\0';
}

static bool set_db(void *target, const char *value)
{
    struct run *run = target;
    run->db_path = value;
    return value[0] != '\0';
}

static bool set_resume(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->resumes = true;
    return true;
}

static bool set_resume_or_start(void *target, const char *value)
{
    struct run *run = target;
    run->may_start = true;
    return set_resume(target, value);
}

static bool set_tap(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->files.tap = true;
    return true;
}

static bool set_figures(void *target, const char *value)
{
    struct run *run = target;
    run->figures_path = value;
    return value[0] != '\0';
}

static bool set_tables(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->has_tables_only = true;
    return true;
}

static bool set_sure(void *target, const char *value)
{
    struct run *run = target;
    return campaign_text_u64(value, &run->campaign.sure_most) && run->campaign.sure_most > 0 &&
           run->campaign.sure_most <= TRIALS_MAX;
}

static bool set_trials(void *target, const char *value)
{
    struct run *run = target;
    struct campaign_plan_options *plan = &run->plan.options;
    plan->has_seeds = true;
    plan->seed_first = 1;
    return campaign_text_u64(value, &plan->seed_last) && plan->seed_last > 0;
}

static bool set_no_checkpoints(void *target, const char *value)
{
    (void)value;
    ((struct run *)target)->campaign.avoids_checkpoints = true;
    return true;
}

static bool set_coverage(void *target, const char *value)
{
    ((struct run *)target)->coverage_path = value;
    return value[0] != '\0';
}

static const struct campaign_argument known[] = {
    {"--seeds", "N|A..B", "run each scenario on seeds 1 to N, or A to B", cmd_plan_set_seeds,
     "a positive number, or A..B with A <= B"},
    {"--seed", "N", "run only this seed", cmd_plan_set_seed, "a number"},
    {"--jobs", "N", "number of worker processes (default: available CPUs)", set_jobs,
     "a number from 1 to 1024"},
    {"--time", "DURATION",
     "stop after this much real time, such as 10min; a run in flight is discarded unless stuck", set_time,
     "a duration such as 60s"},
    {"--seed-time", "DURATION", CMD_SEED_TIME_HELP, set_seed_time, "a duration such as 90s"},
    {"--filter", "TEXT", "only scenarios whose name contains TEXT", cmd_plan_set_filter, "a string"},
    {"--tag", "TAG", "only scenarios with this tag; repeat it for any of several", cmd_plan_set_tag,
     "a tag, at most 16 times"},
    {"--claim", "ID", "only scenarios that test this claim", cmd_plan_set_claim, "a claim id"},
    {"--scenario", "NAME", CMD_ONE_SCENARIO_HELP, cmd_plan_set_scenario, "a scenario name"},
    {"--param", "NAME=VALUE", "override a script's param()", cmd_plan_set_param, "name=value"},
    CMD_PLAN_CORE,
    CMD_PLAN_PLANT,
    {"--exhaust", "FAULTS",
     "run once for each step and fault: all, or kinds; add twice to fail each recovery too",
     cmd_plan_set_exhaust, cmd_exhaust_expected},
    CMD_PLAN_SHARD,
    {"--verify", NULL, "test determinism: run each seed twice and report the first divergence", set_verify,
     NULL},
    {"--no-checkpoints", NULL, "boot a server for every seed, also where seeds share a boot",
     set_no_checkpoints, NULL},
    {"--claims", NULL, "report the verdict and key metrics of each claim", set_claims, NULL},
    {"--brief", NULL, "print failures, then one line per claim or scenario; -v overrides it", set_brief,
     NULL},
    {"--fail-fast", NULL, "stop at the first failing run", set_fail_fast, NULL},
    {"--json", "FILE", "write a JSON report", set_json, "a file name"},
    {"--db", "FILE", "store every run in an SQLite results file", set_db, "a file name"},
    {"--resume", NULL, "resume the campaign in the --db file, with its stored options", set_resume, NULL},
    {"--resume-or-start", NULL,
     "resume if the results file holds exactly this campaign; start if there is none", set_resume_or_start,
     NULL},
    {"--html", "FILE", "write an HTML report", set_html, "a file name"},
    {"--against", "DB", REPORT_TREND_HELP, set_against, REPORT_TREND_EXPECTED},
    {"--max-regression", "PERCENT", REPORT_LIMIT_HELP, set_max_regression, REPORT_LIMIT_EXPECTED},
    {"--junit", "FILE", "write a JUnit XML report", set_junit, "a file name"},
    {"--coverage", "FILE", CMD_COVERAGE_HELP, set_coverage, "a file name"},
    {"--tap", NULL, "print TAP instead of the normal output", set_tap, NULL},
    {"-q", NULL, "print only failures", set_quiet, NULL},
    {"-v", NULL, "print all statistics and all distinct failures", set_loud, NULL},
};

static const struct campaign_argument known_to_sweep[] = {
    {"-o", "FOLDER", "write tables (CSV, SQLite) and figures (SVG, PDF) here; stored runs are reused",
     set_figures, "a folder"},
    {"--tables", NULL, "write tables only; does not need gnuplot", set_tables, NULL},
    {"--trials", "N", "an older name of --seeds N", set_trials, "a positive number"},
    {"--until-sure", "N",
     "double a point's seeds, up to N, until its confidence intervals decide; needs -o or --db", set_sure,
     "a number from 1 to 1000000000"},
    {"--seeds", "N|A..B", "run each grid point on seeds 1 to N, or A to B for an independent repeat",
     cmd_plan_set_seeds, "a positive number, or A..B with A <= B"},
    {"--seed", "N", "run only this seed", cmd_plan_set_seed, "a number"},
    {"--jobs", "N", "number of worker processes (default: available CPUs)", set_jobs,
     "a number from 1 to 1024"},
    {"--seed-time", "DURATION", CMD_SEED_TIME_HELP, set_seed_time, "a duration such as 90s"},
    {"--filter", "TEXT", "only grid points whose name (\"NAME [spread=5]\") contains TEXT",
     cmd_plan_set_filter, "a string"},
    {"--tag", "TAG", "only experiments with this tag; repeat it for any of several", cmd_plan_set_tag,
     "a tag, at most 16 times"},
    {"--scenario", "NAME", "only the experiment or grid point with this name", cmd_plan_set_scenario,
     "an experiment name"},
    {"--param", "NAME=VALUE", "override a script's param()", cmd_plan_set_param, "name=value"},
    CMD_PLAN_CORE,
    CMD_PLAN_SHARD,
    {"--fail-fast", NULL, "stop at the first failing run", set_fail_fast, NULL},
    {"--json", "FILE", "write a JSON report", set_json, "a file name"},
    {"--db", "FILE", "store every run in an SQLite results file", set_db, "a file name"},
    {"--resume", NULL, "resume the campaign in the --db file or the -o folder", set_resume, NULL},
    {"--resume-or-start", NULL,
     "resume if the results file holds exactly this campaign; start if there is none", set_resume_or_start,
     NULL},
    {"--html", "FILE", "write an HTML report", set_html, "a file name"},
    {"--junit", "FILE", "write a JUnit XML report", set_junit, "a file name"},
    {"-q", NULL, "print only failures", set_quiet, NULL},
    {"-v", NULL, "print all statistics and all distinct failures", set_loud, NULL},
};

const struct cmd_run_options cmd_scenario_options = {known, sizeof known / sizeof known[0]};
const struct cmd_run_options cmd_sweep_options = {known_to_sweep,
                                                  sizeof known_to_sweep / sizeof known_to_sweep[0]};
