/* Compares failure rates, run lengths and metrics across campaigns. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_TREND_H
#define REPORTS_TREND_H

#include "reports/db/db.h"
#include "sim/campaign/verdicts/verdict.h"

#include <stdio.h>

/* Ordered by severity; each regression precedes its opposite. */
enum report_change {
    REPORT_NEWLY_RED, /* It held, or was absent, in the previous campaign. */
    REPORT_GREEN_AGAIN,
    REPORT_FLAKIER, /* Significantly more seeds fail. */
    REPORT_STEADIER,
    REPORT_SLOWER, /* Runs take more time or more events. */
    REPORT_FASTER,
    REPORT_HIGHER, /* A metric rose, which may be good or bad. */
    REPORT_LOWER,
    REPORT_OTHER_VERDICT, /* Any other change of verdict. */
    REPORT_NEW,
    REPORT_GONE,
    REPORT_MOVED, /* Moved by more than 10 %, but not significantly. */
    REPORT_SAME
};

enum report_figure { REPORT_FAILED, REPORT_COST, REPORT_METRIC };

/* A value in one campaign, with its 95 % confidence interval. */
struct report_trend_point {
    double value; /* NAN if absent. */
    double low;
    double high;
    /* For REPORT_FAILED: the scenario's verdict, including requirements across seeds. */
    bool is_there;
    enum campaign_verdict verdict;
};

struct report_trend_row {
    char *file;
    char *scenario;
    enum report_figure kind;
    char *figure;
    const char *unit; /* "%", "s", "". */
    size_t number;    /* The scenario's position in the latest campaign, from 1; 0 if absent. */
    struct report_trend_point *points;    /* One for each campaign. */
    enum report_change change;            /* Between the last two campaigns. */
    size_t place;                         /* The original order. */
    char *why;                            /* The reason for failing, or "". */
    struct campaign_declaration declared; /* Of a metric, in the latest campaign that has it. */
};

enum { REPORT_TREND_MAX = 1000 };

/* Earlier results files, the oldest first. */
struct report_trend_paths {
    const char *paths[REPORT_TREND_MAX];
    size_t count;
    bool has_limit; /* --max-regression */
    double limit_percent;
};

struct report_trend_campaign {
    const char *name; /* Borrowed. */
    size_t scenarios;
    uint64_t runs;
    bool is_native;
};

struct report_trend {
    struct report_trend_campaign *campaigns; /* Oldest first. */
    size_t count;
    size_t added;                  /* Campaigns read so far. */
    struct report_trend_row *rows; /* The most severe changes first. */
    size_t row_count;
    /* With --max-regression. report_trend_end sets `changes`. */
    struct report_loaded *baseline;
    double limit_percent;
    struct campaign_changes *changes;
    struct report_loaded *previous; /* The last of the earlier campaigns, which `baseline` borrows. */
};

/* Adds a path. Returns false if it is empty or the list is full. */
bool report_trend_path(struct report_trend_paths *paths, const char *path);
/* Sets --max-regression. Returns false unless the text is a percentage. */
bool report_trend_limit(struct report_trend_paths *paths, const char *text);
/* Reads the earlier results files. Sets `error` on failure. */
bool report_trend_init(struct report_trend *trend, const struct report_trend_paths *paths,
                       char error[REPORT_TEXT_MAX]);
/* Native and simulated results cannot regress against each other. Sets `error` if an earlier file is of the other kind. */
bool report_trend_is_comparable(const struct report_trend *trend, const struct campaign_plan_options *plan,
                                char error[REPORT_TEXT_MAX]);
/* Adds the current campaign and classifies the changes. */
void report_trend_end(struct report_trend *trend, const struct campaign *campaign, const char *name);
void report_trend_release(struct report_trend *trend);
/* "now failing", "slower" … */
const char *report_change_text(enum report_change change);
/* Print the changes as text or HTML. The HTML also has unchanged rows, and trend lines for more than two
 * campaigns. */
void report_trend_print(const struct report_trend *trend, FILE *out);
void report_trend_html(const struct report_trend *trend, FILE *out);

#endif
