/* The sections on the five failure modes, and their pictures. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_HTML_HTML_MODES_H
#define REPORTS_HTML_HTML_MODES_H

#include "reports/report.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/modes/modes.h"

/* One measurement of a comparison. */
struct report_side {
    const struct campaign *campaign;
    const struct campaign_tally *tally; /* NULL if that campaign did not make it. */
    const char *title;
    const char *detail; /* May be NULL. */
};

/* --- html_modes.c --- */

/* The table of sim/campaign/modes/table.h. Each row links to its picture. */
void report_html_table(const struct campaign *campaign, FILE *out);
/* A section for each mode, with its measurements and claims; then the other claims. */
void report_html_modes(const struct campaign *campaign, const struct report_files *files, FILE *out);

/* --- html_documentation.c --- */

/* For the page's header: what the claims are, and those that hold only in a corrected form. */
void report_html_introduction(const struct campaign *campaign, const struct campaign_claims *claims,
                              FILE *out);
/* A paragraph on what etcd's documentation says, if it has a section on this mode. */
void report_html_documented(const struct campaign_mode *mode, FILE *out);
/* Two sentences: what the documentation says, and what is true. */
void report_html_correction(const struct campaign_claim *claim, FILE *out);

/* --- html_pictures.c --- */

/* The plot of one run, if its activity was kept. */
void report_html_activity(const char *activity, FILE *out);
/* The sentence, the median run and, collapsed, the worst. Several sides stand next to each other, on equal axes. */
void report_html_sides(const struct report_side *sides, size_t count, FILE *out);

/* --- html_claims.c --- */

/* Writes the claims of one mode; if that is NULL, those of none. Returns how many there are. `out` may be NULL. */
size_t report_html_claims_of(const struct campaign *campaign, const struct campaign_mode *mode, FILE *out);
/* The words for claims that a driver does not make, if there are any. */
void report_html_claims_legend(const struct campaign *campaign, FILE *out);
/* The known bugs of the system's version, if the campaign has claims. */
void report_html_bugs(const struct campaign *campaign, FILE *out);

/* --- svg.c --- */

/* The histogram of a claim's figure, with the figure's unit on its scale. */
void report_svg_claim_distribution(const char *claim, const struct campaign_metric *metric, FILE *out);

/* --- html.c --- */

/* As report_html_figure, with the label and unit that the metric has for this claim. */
void report_html_claim_figure(const char *claim, const struct campaign_metric *metric, FILE *out);
void report_html_figure_label(const char *claim, const char *metric, FILE *out);

#endif
