/* A property: whatever happens in a campaign, each report format shows what the exit status says. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/ci/github.h"
#include "reports/db/db.h"
#include "sim/base/random.h"
#include "sim/campaign/print.h"
#include "sim/campaign/statistics/regression.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "tests/campaign/fixture.h"

#include <criterion/criterion.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CAMPAIGNS = 200 };

struct trial {
    struct fixture fixture;
    struct report_db *db;
    struct campaign_changes changes;
    char lines[512];
    char db_path[128];
};

/* See tests/campaign/fake_script.c. Half of them hold, so that a single failure often decides. */
static const char *const behaviours[] = {
    "",
    "",
    "",
    "",
    "",
    "",
    "expect 90",
    "shows violate 1",
    "unfit 1",
    "unfit 2",
    "doubt 2",
    "violate 2",
    "wrong 2",
    "rare 50",
    "unfit 1 shows",
    "unfit 1 expect 1",
    "param 1",
    "plant 1",
    "expect 1",
    "shows",
    "nemesis 1",
    "plant 1",
    "faultless 1",
    "idle 1",
    "observed 1",
    "broken",
    "doubted",
};

static void draw_lines(struct trial *trial, struct sim_random *random, bool is_sweep)
{
    uint64_t count = 1 + sim_random_below(random, 3);
    size_t used = 0;
    for (uint64_t i = 0; i < count; i++) {
        const char *behaviour =
            behaviours[sim_random_below(random, sizeof behaviours / sizeof behaviours[0])];
        const char *miss = sim_random_below(random, 4) == 0 ? "miss 9" : "miss 2";
        used += (size_t)snprintf(trial->lines + used, sizeof trial->lines - used, "case %u|2|%s %s\n",
                                 (unsigned)i, behaviour, is_sweep ? miss : "");
    }
}

static void store_run(void *context, const struct campaign_unit *unit, uint64_t seed,
                      const struct campaign_result *result)
{
    report_db_put_run(((struct trial *)context)->db, unit->scenario, seed, result);
}

static bool has_two_runs(void *context)
{
    return ((struct trial *)context)->fixture.campaign.tallied >= 2;
}

static void run(struct trial *trial, struct sim_random *random)
{
    char error[REPORT_TEXT_MAX];
    bool is_sweep = sim_random_below(random, 4) == 0;
    draw_lines(trial, random, is_sweep);
    fixture_init(&trial->fixture, trial->lines);
    (void)snprintf(trial->db_path, sizeof trial->db_path, "%s.db", trial->fixture.folder);
    trial->db = report_db_new(trial->db_path, error);
    cr_assert(trial->db, "%s", error);

    struct campaign_options *options = &trial->fixture.options;
    options->plan.kind = is_sweep ? CAMPAIGN_EXPERIMENTS : options->plan.kind;
    options->context = trial;
    options->run_done = store_run;
    options->fail_fast = sim_random_below(random, 8) == 0;
    options->must_stop = sim_random_below(random, 8) == 0 ? has_two_runs : NULL;
    fixture_run(&trial->fixture);
    cr_assert(report_db_end(trial->db));
}

static void draw_changes(struct trial *trial, struct sim_random *random)
{
    uint64_t draw = sim_random_below(random, 12);
    if (draw < 3) {
        trial->changes = (struct campaign_changes){.compared_count = draw > 0, .regressed_count = draw > 1};
        trial->fixture.campaign.changes = &trial->changes;
    }
}

/* --- what each format shows --- */

static void write_console(const struct campaign *campaign, FILE *out)
{
    campaign_print_sum(&(struct campaign_printer){.out = out, .volume = CAMPAIGN_QUIET}, campaign);
    campaign_print_conclusion(out, campaign);
}

static bool console_fails(char *text)
{
    text[strlen(text) - 1] = '\0';
    const char *last = strrchr(text, '\n');
    return strstr(last ? last : text, " held, 0 did not") == NULL;
}

static bool page_fails(char *text)
{
    *strstr(text, "<p class=\"soft\">") = '\0'; /* A sweep's verdict is below its title. */
    const char *headline = strstr(text, "<h1>");
    return strstr(headline, "class=\"bad\"") || strstr(headline, "Incomplete");
}

static bool junit_fails(char *text)
{
    return strstr(text, "<failure") || strstr(text, "<error");
}

static bool junit_counts_fail(char *text)
{
    bool has_count = false;
    for (const char *suite = text; (suite = strstr(suite + 1, " failures=\""));) {
        has_count |=
            strncmp(suite, " failures=\"0\" errors=\"0\"", strlen(" failures=\"0\" errors=\"0\"")) != 0;
    }
    return has_count;
}

static bool tap_fails(char *text)
{
    unsigned long planned = strtoul(strstr(text, "\n1..") + 4, NULL, 10);
    unsigned long found = 0;
    for (const char *line = text; (line = strchr(line + 1, '\n'));) {
        found += strncmp(line, "\nok ", 4) == 0 || strncmp(line, "\nnot ok ", 8) == 0;
    }
    cr_assert_eq(found, planned, "%s", text);
    return strstr(text, "\nnot ok ") || strstr(text, "\nBail out!");
}

static void write_annotations(const struct campaign *campaign, FILE *out)
{
    cr_assert_eq(unsetenv("GITHUB_STEP_SUMMARY"), 0);
    cr_assert(report_github(campaign, out));
}

static bool annotations_fail(char *text)
{
    return strstr(text, "::error") != NULL;
}

static void write_summary(const struct campaign *campaign, FILE *out)
{
    char path[] = "/tmp/faultline-summary-XXXXXX";
    FILE *summary = fdopen(mkstemp(path), "r");
    FILE *log = tmpfile();
    cr_assert(summary && log);
    cr_assert_eq(setenv("GITHUB_STEP_SUMMARY", path, 1), 0);
    cr_assert(report_github(campaign, log));

    for (int byte; (byte = fgetc(summary)) != EOF;) {
        fputc(byte, out);
    }
    (void)fclose(log);
    (void)fclose(summary);
    (void)unlink(path);
}

static bool summary_fails(char *text)
{
    bool has_table = strstr(text, "| first failure |") != NULL;
    *strchr(text, '\n') = '\0';
    return has_table || !strstr(text, "scenarios held") || strstr(text, "(incomplete)");
}

static bool json_fails(char *text)
{
    json_t *report = json_loads(text, 0, NULL);
    bool has_failure = json_array_size(json_object_get(report, "objections")) > 0;
    const json_t *scenarios = json_object_get(report, "scenarios");
    for (size_t i = 0; i < json_array_size(scenarios); i++) {
        const char *verdict = json_string_value(json_object_get(json_array_get(scenarios, i), "verdict"));
        has_failure |= strstr("violated, wrong, not judged", verdict) != NULL;
    }
    cr_assert_eq(json_integer_value(json_object_get(report, "status")) != 0, has_failure);
    json_decref(report);
    return has_failure;
}

static const struct {
    const char *name;
    void (*write)(const struct campaign *campaign, FILE *out);
    bool (*fails)(char *text);
} formats[] = {
    {"console", write_console, console_fails},
    {"page", fixture_html, page_fails},
    {"JUnit", report_junit, junit_fails},
    {"JUnit's counts", report_junit, junit_counts_fail},
    {"TAP", report_tap, tap_fails},
    {"JSON", report_json, json_fails},
    {"GitHub's annotations", write_annotations, annotations_fail},
    {"GitHub's summary", write_summary, summary_fails},
};

static void check_formats(const struct trial *trial, int status)
{
    for (size_t i = 0; i < sizeof formats / sizeof formats[0]; i++) {
        char *text = fixture_report(&trial->fixture, formats[i].write);
        if (formats[i].write == report_junit) {
            cr_assert_eq(strstr(text, "<failure") != NULL, status == 1, "status %d of\n%s", status,
                         trial->lines);
        }
        cr_assert_eq(formats[i].fails(text), status != 0, "%s disagrees with status %d of\n%s",
                     formats[i].name, status, trial->lines);
        free(text);
    }
}

/* This file has no plan, so it cannot tell of missing runs; tests/campaign/incomplete.sh covers those. */
static void check_results_file(const struct trial *trial)
{
    char error[REPORT_TEXT_MAX];
    const struct campaign *campaign = &trial->fixture.campaign;
    if (campaign->gap_count > 0) {
        return;
    }

    struct report_loaded *loaded = report_db_load(trial->db_path, error);
    cr_assert(loaded, "%s", error);
    cr_assert_eq(campaign_exit_status(report_loaded_campaign(loaded)), campaign_exit_status(campaign), "%s",
                 trial->lines);
    report_loaded_free(loaded);
}

Test(reports, all_formats_agree_with_the_exit_status)
{
    unsigned statuses = 0;
    unsigned deciding_kinds = 0;
    cr_assert_eq(setenv("GITHUB_ACTIONS", "true", 1), 0);

    for (uint64_t seed = 1; seed <= CAMPAIGNS; seed++) {
        struct trial trial = {0};
        struct sim_random random;
        sim_random_init(&random, seed, 0, 0, SIM_FOR_SCRIPT);
        run(&trial, &random);
        check_results_file(&trial);

        draw_changes(&trial, &random);
        int status = campaign_exit_status(&trial.fixture.campaign);
        check_formats(&trial, status);

        struct campaign_conclusion conclusion = campaign_conclude(&trial.fixture.campaign);
        const struct campaign_objection *deciding = campaign_deciding_objection(&conclusion);
        statuses |= 1U << status;
        deciding_kinds |= deciding ? 1U << deciding->kind : 0;
        (void)unlink(trial.db_path);
        fixture_release(&trial.fixture);
    }

    cr_assert_eq(statuses, 0xF, "each status must occur");
    cr_assert_eq(deciding_kinds, (1U << CAMPAIGN_OBJECTION_KIND_COUNT) - 1,
                 "each objection must decide a campaign");
}
