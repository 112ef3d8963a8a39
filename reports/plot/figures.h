/* What experiments found, in a folder: for each a table of all values, one of its
 * points, one of its verdicts (CSV), and the figure it asks for (SVG, drawn by gnuplot,
 * whose script stays beside it), with published values over ours. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_PLOT_FIGURES_H
#define REPORTS_PLOT_FIGURES_H

#include "reports/db/db.h"

struct report_figures;

enum report_figures_status {
    REPORT_FIGURES_DRAWN,
    REPORT_FIGURES_UNWRITTEN, /* A file could not be written. */
    REPORT_FIGURES_UNDRAWN    /* Tables are there, and a figure is not. */
};

/* The folder is made where it is missing. NULL: `error` says why not. */
struct report_figures *report_figures_new(const char *folder, bool has_figures, char error[REPORT_TEXT_MAX]);
/* Where the results file belongs: "FOLDER/results.db". */
const char *report_figures_db(const struct report_figures *figures);
/* Where the folder's own page belongs: "FOLDER/index.html". */
const char *report_figures_page(const struct report_figures *figures);
/* Whether the folder gets figures, and not only tables. */
bool report_figures_are_drawn(const struct report_figures *figures);
/* What the names of an experiment's files begin with. NULL: it has no run, and so no file. */
const char *report_figures_slug(const struct report_figures *figures, const struct script_scenario *whole);
/* The way from the folder of that page to this one, such as "../raft/" or "", for free(); or NULL if there is none. */
char *report_figures_path_from(const struct report_figures *figures, const char *page);
/* A run of one of the plan's points; they come point by point. */
void report_figures_put_run(struct report_figures *figures, const struct campaign_unit *unit, uint64_t seed,
                            const struct campaign_result *result);
/* True once a table could not be written. */
bool report_figures_has_failed(const struct report_figures *figures);
/* Write what is left, draw, and free it. `error` says what went wrong. */
enum report_figures_status report_figures_end(struct report_figures *figures, const struct campaign *campaign,
                                              char error[REPORT_TEXT_MAX]);
/* Instead of that: there is nothing to write. NULL is left alone. */
void report_figures_free(struct report_figures *figures);

#endif
