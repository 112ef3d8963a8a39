/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700 /* realpath */
#include "reports/plot/figures.h"

#include "reports/plot/draw.h"
#include "reports/plot/figures_origin.h"
#include "reports/spreadsheet.h"
#include "reports/write_error.h"
#include "sim/base/affixes.h"
#include "sim/base/file_guard.h"
#include "sim/base/text.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/statistics/interval.h"
#include "sim/campaign/text_stream.h"
#include "sim/campaign/verdicts/demand.h"
#include "sim/campaign/verdicts/verdict.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { PATH_MAX_BYTES = 4096, SLUG_MAX = 84 };

struct report_figures {
    char folder[PATH_MAX_BYTES / 2];
    char db[PATH_MAX_BYTES];
    char page[PATH_MAX_BYTES];
    bool has_figures; /* Else tables only. */
    const struct script_scenario *writing; /* Whose values are being written; NULL: nobody's. */
    FILE *values;
    char (*slugs)[SLUG_MAX]; /* Given so far, in order, */
    const struct script_scenario **wholes; /* and to which experiments. */
    size_t slug_count;
    char failed[PATH_MAX_BYTES]; /* The first file that could not be written; "" none. */
    int cause;                   /* Its errno value. */
};

/* The experiment that a point is of. */
static const struct script_scenario *whole_of(const struct script_file *file,
                                              const struct script_scenario *point)
{
    return script_get(file, point->number);
}

/* --- files --- */

static bool is_taken(const struct report_figures *figures, const char *slug)
{
    for (size_t i = 0; i < figures->slug_count; i++) {
        if (strcmp(figures->slugs[i], slug) == 0) {
            return true;
        }
    }
    return false;
}

/* "Time without a leader" → "time-without-a-leader", another one than those before. */
static const char *new_slug(struct report_figures *figures, const struct script_scenario *whole)
{
    const char *name = whole->name;
    char slug[SLUG_MAX - 12] = "";
    size_t used = 0;
    for (const char *at = name; *at != '\0' && used < sizeof slug - 1; at++) {
        bool is_word = isalnum((unsigned char)*at) != 0;
        if (is_word || (used > 0 && slug[used - 1] != '-')) {
            slug[used++] = is_word ? (char)tolower((unsigned char)*at) : '-';
        }
    }
    while (used > 0 && slug[used - 1] == '-') {
        used--;
    }
    slug[used] = '\0';
    figures->slugs = campaign_grow(figures->slugs, figures->slug_count, sizeof figures->slugs[0]);
    figures->wholes = campaign_grow(figures->wholes, figures->slug_count, sizeof figures->wholes[0]);
    figures->wholes[figures->slug_count] = whole;
    char *out = figures->slugs[figures->slug_count];
    (void)snprintf(out, SLUG_MAX, "%s", used == 0 ? "experiment-1" : slug);
    for (unsigned number = 2; is_taken(figures, out); number++) {
        (void)snprintf(out, SLUG_MAX, "%s-%u", used == 0 ? "experiment" : slug, number);
    }
    figures->slug_count++;
    return out;
}

const char *report_figures_slug(const struct report_figures *figures, const struct script_scenario *whole)
{
    for (size_t i = 0; i < figures->slug_count; i++) {
        if (figures->wholes[i] == whole) {
            return figures->slugs[i];
        }
    }
    return NULL;
}

static void fail(struct report_figures *figures, const char *path)
{
    if (figures->failed[0] == '\0') {
        figures->cause = errno;
        (void)snprintf(figures->failed, sizeof figures->failed, "%s", path);
    }
}

/* NULL, after a complaint, when it cannot be. */
static FILE *open_file(struct report_figures *figures, const char *slug, const char *ending)
{
    char path[PATH_MAX_BYTES];
    (void)snprintf(path, sizeof path, "%s/%s.%s", figures->folder, slug, ending);
    FILE *file = sim_guard_may_replace("-o", path, SIM_FORMAT_SWEEP) ? sim_guard_open(path, "wb") : NULL;
    if (!file) {
        fail(figures, path);
    }
    return file;
}

static void close_file(struct report_figures *figures, FILE *file, const char *slug)
{
    bool has_error = file && ferror(file) != 0;
    if (file && (fclose(file) != 0 || has_error)) {
        char path[PATH_MAX_BYTES];
        (void)snprintf(path, sizeof path, "%s/%s", figures->folder, slug);
        fail(figures, path);
    }
}

/* Make the folder and those above it. */
static bool make_folder(const char *folder)
{
    char path[PATH_MAX_BYTES];
    (void)snprintf(path, sizeof path, "%s", folder);
    for (char *at = path + 1; *at != '\0'; at++) {
        if (*at == '/') {
            *at = '\0';
            (void)mkdir(path, 0777);
            *at = '/';
        }
    }
    struct stat found;
    return mkdir(path, 0777) == 0 || (errno == EEXIST && stat(path, &found) == 0 && S_ISDIR(found.st_mode));
}

struct report_figures *report_figures_new(const char *folder, bool has_figures, char error[REPORT_TEXT_MAX])
{
    bool names_picture = sim_ends_with(folder, ".png") || sim_ends_with(folder, ".svg") || sim_ends_with(folder, ".pdf");
    struct stat found;
    if (names_picture && stat(folder, &found) != 0) {
        (void)snprintf(error, REPORT_TEXT_MAX,
                       "%.300s: expected the name of a folder, which gets each figure as SVG, PDF and PNG", folder);
        errno = EINVAL;
        return NULL;
    }

    struct report_figures *figures = sim_allocate(sizeof *figures);
    if (strlen(folder) >= sizeof figures->folder || !make_folder(folder)) {
        (void)snprintf(error, REPORT_TEXT_MAX, "%.300s: cannot create the folder: %s", folder,
                       report_write_error_text(strlen(folder) >= sizeof figures->folder ? ENAMETOOLONG
                                                                                        : errno));
        free(figures);
        return NULL;
    }
    figures->has_figures = has_figures;
    (void)snprintf(figures->folder, sizeof figures->folder, "%s", folder);
    (void)snprintf(figures->db, sizeof figures->db, "%s/results.db", folder);
    (void)snprintf(figures->page, sizeof figures->page, "%s/index.html", folder);
    return figures;
}

const char *report_figures_db(const struct report_figures *figures)
{
    return figures->db;
}

const char *report_figures_page(const struct report_figures *figures)
{
    return figures->page;
}

bool report_figures_are_drawn(const struct report_figures *figures)
{
    return figures->has_figures;
}

char *report_figures_path_from(const struct report_figures *figures, const char *page)
{
    char from[PATH_MAX_BYTES];
    char to[PATH_MAX_BYTES + 1];
    if (!realpath(page, from) || !realpath(figures->folder, to)) {
        return NULL;
    }
    if (!sim_ends_with(to, "/")) {
        sim_text_append(to, sizeof to, "/");
    }

    size_t common = 0;
    for (size_t size = 0; from[size] != '\0' && from[size] == to[size]; size++) {
        if (from[size] == '/') {
            common = size + 1;
        }
    }

    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    for (const char *slash = strchr(from + common, '/'); slash; slash = strchr(slash + 1, '/')) {
        fputs("../", out);
    }
    fputs(to + common, out);
    return campaign_text_close(&text);
}

/* --- tables --- */

/* A cell of a CSV file (RFC 4180), and what stands behind it. */
static void put_text(FILE *out, const char *text, char after)
{
    const char *mark = report_text_is_formula(text) ? "'" : "";
    if (strpbrk(text, ",\"\r\n") == NULL) {
        fprintf(out, "%s%s%c", mark, text, after);
        return;
    }
    fprintf(out, "\"%s", mark);
    for (; *text != '\0'; text++) {
        fprintf(out, *text == '"' ? "\"\"" : "%c", *text);
    }
    fprintf(out, "\"%c", after);
}

/* NAN is an empty cell. */
static void put_number(FILE *out, double number, char after)
{
    if (number == number) {
        fprintf(out, "%.12g", number);
    }
    fputc(after, out);
}

static void put_axes(FILE *out, const struct script_scenario *whole)
{
    for (uint32_t axis = 0; axis < whole->axis_count; axis++) {
        put_text(out, whole->axes[axis].name, ',');
    }
}

static void put_point(FILE *out, const struct script_scenario *point)
{
    for (uint32_t axis = 0; axis < point->axis_count; axis++) {
        put_text(out, script_point_value(point, point->point, axis)->text, ',');
    }
}

void report_figures_put_run(struct report_figures *figures, const struct campaign_unit *unit, uint64_t seed,
                            const struct campaign_result *result)
{
    const struct script_scenario *whole = whole_of(unit->file, unit->scenario);
    if (figures->writing != whole) {
        close_file(figures, figures->values, "values");
        figures->writing = whole;
        figures->values = open_file(figures, new_slug(figures, whole), "csv");
        if (figures->values) {
            put_axes(figures->values, whole);
            fprintf(figures->values, "seed,metric,value,time_s\n");
        }
    }
    for (uint32_t i = 0; figures->values && i < result->outcome.metric_count; i++) {
        const struct script_metric *metric = &result->outcome.metrics[i];
        put_point(figures->values, unit->scenario);
        fprintf(figures->values, "%" PRIu64 ",", seed);
        put_text(figures->values, metric->name, ',');
        put_number(figures->values, metric->value, ',');
        put_number(figures->values, metric->time_ns == SCRIPT_NO_TIME ? (double)NAN : (double)metric->time_ns / 1e9, '\n');
    }
    if (figures->values && ferror(figures->values) != 0) {
        fail(figures, figures->folder);
    }
}

bool report_figures_has_failed(const struct report_figures *figures)
{
    return figures->failed[0] != '\0';
}

/* A row for each metric at each point. */
static void put_points(const struct report_experiment *experiment, FILE *out)
{
    put_axes(out, experiment->whole);
    fprintf(out, "metric,count,min,median,mean,p90,p99,max\n");
    for (size_t i = 0; i < experiment->count; i++) {
        const struct campaign_tally *tally = &experiment->tallies[i];
        for (size_t j = 0; j < tally->metric_count; j++) {
            struct campaign_quantiles all;
            campaign_metric_quantiles(&tally->metrics[j], &all);
            put_point(out, tally->scenario);
            put_text(out, tally->metrics[j].name, ',');
            fprintf(out, "%zu,%.12g,%.12g,%.12g,%.12g,%.12g,%.12g\n", tally->metrics[j].count, all.min,
                    all.median, all.mean, all.p90, all.p99, all.max);
        }
    }
}

/* A row for each statistic that a sample can bound; an end without a bound is an empty cell. */
static void put_intervals(const struct report_experiment *experiment, FILE *out)
{
    static const char *const stats[] = {"median", "mean", "p90", "p99"};
    put_axes(out, experiment->whole);
    fprintf(out, "metric,stat,count,failed,found,low95,high95\n");
    for (size_t i = 0; i < experiment->count; i++) {
        const struct campaign_tally *tally = &experiment->tallies[i];
        uint64_t censored = campaign_censored(tally);
        for (size_t j = 0; j < tally->metric_count * (sizeof stats / sizeof stats[0]); j++) {
            const struct campaign_metric *metric = &tally->metrics[j / (sizeof stats / sizeof stats[0])];
            const struct script_expect row = {.stat = stats[j % (sizeof stats / sizeof stats[0])],
                                              .of = metric->name};
            struct campaign_interval interval;
            (void)campaign_interval(metric, row.stat, censored, &interval);
            put_point(out, tally->scenario);
            put_text(out, metric->name, ',');
            fprintf(out, "%s,%zu,%" PRIu64 ",", row.stat, metric->count, censored);
            put_number(out, campaign_expect_found(tally, &row), ',');
            put_number(out, isfinite(interval.low) ? interval.low : (double)NAN, ',');
            put_number(out, isfinite(interval.high) ? interval.high : (double)NAN, '\n');
        }
    }
}

/* A row for each `expect` at each point it is about. */
static void put_verdicts(const struct report_experiment *experiment, FILE *out)
{
    put_axes(out, experiment->whole);
    fprintf(out, "stat,metric,found,near,within,min,max,published,verdict,parts,above,below\n");
    for (size_t i = 0; i < experiment->count; i++) {
        const struct campaign_tally *tally = &experiment->tallies[i];
        for (uint32_t j = 0; j < tally->scenario->expect_count; j++) {
            const struct script_expect *expect = &tally->scenario->expects[j];
            put_point(out, tally->scenario);
            put_text(out, expect->stat, ',');
            put_text(out, expect->of, ',');
            put_number(out, campaign_expect_found(tally, expect), ',');
            put_number(out, expect->near, ',');
            put_number(out, expect->within, ',');
            put_number(out, expect->min, ',');
            put_number(out, expect->max, ',');
            fprintf(out, "%s,%s,", expect->is_published ? "yes" : "no",
                    campaign_demand_word(campaign_expect_state(tally, expect)));
            put_text(out, expect->parts ? expect->parts : "", ',');
            /* Of one about two points, which is measured by which. */
            const char *own = expect->other ? tally->scenario->name : "";
            const char *other = expect->other ? expect->other : "";
            put_text(out, expect->is_under ? other : own, ',');
            put_text(out, expect->is_under ? own : other, '\n');
        }
    }
}

/* --- experiments --- */

/* An experiment that does not apply to the target has nothing to draw, and the summary already says so. */
static bool applies_to_target(const struct report_experiment *experiment)
{
    for (size_t i = 0; i < experiment->count; i++) {
        if (campaign_verdict_of(&experiment->tallies[i]) != CAMPAIGN_VERDICT_NOT_FIT) {
            return true;
        }
    }
    return false;
}

/* false: a figure was not drawn. */
static bool finish_experiment(struct report_figures *figures, const struct report_experiment *experiment,
                              const char *origin, char error[REPORT_TEXT_MAX])
{
    FILE *made = open_file(figures, experiment->slug, "origin.json");
    if (made) {
        fprintf(made, "%s\n", origin);
        close_file(figures, made, experiment->slug);
    }
    static const struct {
        const char *ending;
        void (*put)(const struct report_experiment *experiment, FILE *out);
    } tables[] = {{"points.csv", put_points}, {"intervals.csv", put_intervals}, {"expect.csv", put_verdicts}};
    for (size_t i = 0; i < sizeof tables / sizeof tables[0]; i++) {
        FILE *table = open_file(figures, experiment->slug, tables[i].ending);
        if (table) {
            tables[i].put(experiment, table);
            close_file(figures, table, experiment->slug);
        }
    }
    return !figures->has_figures || figures->failed[0] != '\0' || !applies_to_target(experiment) ||
           report_draw(experiment, figures->folder, origin, error);
}

void report_figures_free(struct report_figures *figures)
{
    if (figures) {
        close_file(figures, figures->values, "values");
        free(figures->slugs);
        free(figures->wholes);
        free(figures);
    }
}

enum report_figures_status report_figures_end(struct report_figures *figures, const struct campaign *campaign,
                                              char error[REPORT_TEXT_MAX])
{
    enum report_figures_status status = REPORT_FIGURES_DRAWN;
    close_file(figures, figures->values, "values");
    for (size_t first = 0; first < campaign->tally_count;) {
        const struct campaign_tally *tally = &campaign->tallies[first];
        struct report_experiment experiment = {.whole = whole_of(tally->file, tally->scenario), .tallies = tally};
        experiment.slug = report_figures_slug(figures, experiment.whole);
        while (first < campaign->tally_count &&
               whole_of(campaign->tallies[first].file, campaign->tallies[first].scenario) ==
                   experiment.whole) {
            experiment.count++;
            first++;
        }
        if (!experiment.slug) {
            continue; /* None of its runs were made: they are another shard's, or it was too late. */
        }
        char *origin = report_figures_origin(&experiment, campaign);
        char why[REPORT_TEXT_MAX];
        if (!finish_experiment(figures, &experiment, origin, why) && status == REPORT_FIGURES_DRAWN) {
            status = REPORT_FIGURES_UNDRAWN;
            (void)snprintf(error, REPORT_TEXT_MAX, "%s", why);
        }
        free(origin);
    }
    if (figures->failed[0] != '\0') {
        status = REPORT_FIGURES_UNWRITTEN;
        (void)snprintf(error, REPORT_TEXT_MAX, "%.400s: cannot be written: %s", figures->failed,
                       report_write_error_text(figures->cause));
    }
    figures->values = NULL;
    report_figures_free(figures);
    return status;
}
