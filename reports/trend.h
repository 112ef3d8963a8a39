/* What became of each scenario's figures from one campaign to the next: how many seeds failed, how
 * long a run took, and what it measured. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_TREND_H
#define REPORTS_TREND_H

#include "reports/db/db.h"
#include "sim/campaign/verdict.h"

#include <stdio.h>

/* Worse ones first, each before its reverse. */
enum report_change {
    REPORT_NEWLY_RED, /* In the campaign before it held, or was not there. */
    REPORT_GREEN_AGAIN,
    REPORT_FLAKIER, /* More seeds fail than chance explains. */
    REPORT_STEADIER,
    REPORT_SLOWER, /* A run takes longer, or more events. */
    REPORT_FASTER,
    REPORT_HIGHER, /* A metric: what is good is for the scenario to say. */
    REPORT_LOWER,
    REPORT_OTHER_VERDICT, /* Neither became red nor ceased to be. */
    REPORT_NEW,
    REPORT_GONE,
    REPORT_MOVED, /* By more than a tenth, and no more than chance explains: no change. */
    REPORT_SAME
};

enum report_figure { REPORT_FAILED, REPORT_COST, REPORT_METRIC };

/* A figure in one campaign. That it lies between `low` and `high` is 95 % sure. */
struct report_trend_point {
    double value; /* NAN: not there. */
    double low;
    double high;
    /* Of REPORT_FAILED: what the scenario came to, demands on all seeds included. */
    bool is_there;
    enum campaign_verdict verdict;
};

struct report_trend_row {
    char *file;
    char *scenario;
    enum report_figure kind;
    char *figure;
    const char *unit;                  /* "%", "s", "". */
    size_t number;                     /* The scenario's in the last campaign, from 1 on; 0: it is gone. */
    struct report_trend_point *points; /* One for each campaign. */
    enum report_change change;         /* From the last but one to the last. */
    size_t place;                      /* Among all, by scenario. */
    char *why;                         /* What is red now; "" else. */
};

enum { REPORT_TREND_MAX = 1000 };

/* What an option that asks for a trend says of itself. */
#define REPORT_TREND_HELP                                                                                    \
    "say what is newly red, flakier or slower than in this earlier results file; several, oldest first, "    \
    "draw "                                                                                                  \
    "a trend"
#define REPORT_TREND_EXPECTED "a results file, 1000 at most"

/* Earlier results files, the oldest first. */
struct report_trend_paths {
    const char *paths[REPORT_TREND_MAX];
    size_t count;
};

struct report_trend_campaign {
    const char *name; /* Borrowed. */
    size_t scenarios;
    uint64_t runs;
};

struct report_trend {
    struct report_trend_campaign *campaigns; /* Oldest first. */
    size_t count;
    size_t added;                  /* So many are known. */
    struct report_trend_row *rows; /* By what has changed, the worst first. */
    size_t row_count;
};

/* Add one, as a command line gives it. false: it is none, or there is no room. */
bool report_trend_path(struct report_trend_paths *paths, const char *path);
/* Read all of them. false: `error` says which one is none. */
bool report_trend_init(struct report_trend *trend, const struct report_trend_paths *paths,
                       char error[REPORT_TEXT_MAX]);
/* The campaign that is held against them. */
void report_trend_end(struct report_trend *trend, const struct campaign *campaign, const char *name);
void report_trend_release(struct report_trend *trend);
/* "newly red", "slower" … */
const char *report_change_text(enum report_change change);
/* What has changed, the worst first; and the same as a part of that campaign's page, with all that has not, and with lines
 * where there are more than two. */
void report_trend_print(const struct report_trend *trend, FILE *out);
void report_trend_html(const struct report_trend *trend, FILE *out);

#endif
