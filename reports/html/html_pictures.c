/* Draws the measurements of a failure mode: for one campaign, or for several on equal axes. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/plot.h"
#include "reports/html/html.h"
#include "reports/html/html_modes.h"
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/campaign/modes/pictures.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

enum choice { MEDIAN, WORST, CHOICE_COUNT };

struct drawn_run {
    uint64_t seed;
    const char *role;
    struct report_activity *activity; /* NULL: there is nothing to draw. */
};

/* Scaled to a phone, a wide plot would be illegible, so the style sheet chooses between two. */
static void write_picture(const struct report_activity *activity, const struct report_axes *axes, int width,
                          FILE *out)
{
    bool is_wide = width == REPORT_PLOT_WIDE;
    fprintf(out, "<div class=\"picture%s\">", is_wide ? " on-wide" : "");
    report_activity_svg(activity, axes, width, out);
    if (is_wide) {
        fputs("</div><div class=\"picture on-narrow\">", out);
        report_activity_svg(activity, axes, REPORT_PLOT_NARROW, out);
    }
    fputs("</div>\n", out);
}

void report_html_activity(const char *activity, FILE *out)
{
    struct report_activity *read = report_activity_read(activity);
    if (read) {
        struct report_axes axes = {0};
        report_axes_include(&axes, read);
        write_picture(read, &axes, REPORT_PLOT_WIDE, out);
    }
    report_activity_free(read);
}

static const struct campaign_failure *first_drawable_failure(const struct campaign_tally *tally)
{
    for (size_t i = 0; i < tally->failure_count; i++) {
        if (tally->failures[i].activity) {
            return &tally->failures[i];
        }
    }
    return NULL;
}

/* A run that failed is worse than any that held. */
static struct drawn_run choose_run(const struct campaign_tally *tally, enum choice choice)
{
    const struct campaign_failure *failure = tally ? first_drawable_failure(tally) : NULL;
    const struct campaign_picture *median = tally ? campaign_picture_median(tally) : NULL;
    if (failure && (choice == WORST || !median || isinf(median->rank[0]))) {
        return (struct drawn_run){failure->seed, "The first run that failed",
                                  report_activity_read(failure->activity)};
    }
    if (!median) {
        return (struct drawn_run){0};
    }
    const struct campaign_picture *picture = choice == MEDIAN ? median : campaign_picture_worst(tally);
    const char *role = choice == MEDIAN ? "The median run" : "The worst run";
    return (struct drawn_run){picture->seed, tally->runs == 1 ? "The only run" : role,
                              report_activity_read(picture->activity)};
}

static void write_run(const struct report_side *side, const struct drawn_run *run,
                      const struct report_axes *axes, int width, FILE *out)
{
    if (!run->activity) {
        fputs("<div></div>\n", out);
        return;
    }
    char *replay = report_text_replay(side->campaign, side->tally->scenario, run->seed);
    fputs("<figure>", out);
    write_picture(run->activity, axes, width, out);
    fprintf(out,
            "<figcaption><details><summary class=\"soft\">%s, seed %" PRIu64 "</summary><pre tabindex=\"0\">",
            run->role, run->seed);
    report_text_escape(out, replay);
    fputs("</pre></details></figcaption></figure>\n", out);
    free(replay);
}

static void write_answer(const struct report_side *side, FILE *out)
{
    fputs("<div>", out);
    if (side->title) {
        fputs("<h4>", out);
        report_text_escape(out, side->title);
        fputs(" <span class=\"soft\">", out);
        report_text_escape(out, side->detail ? side->detail : "");
        fputs("</span></h4>\n", out);
    }
    if (!side->tally) {
        fputs("<p class=\"soft\">Not measured.</p></div>\n", out);
        return;
    }
    const struct campaign_tally *tally = side->tally;
    char *sentence = campaign_mode_sentence(tally);
    fputs("<p class=\"soft\">Scenario: ", out);
    report_text_escape(out, tally->scenario->name);
    if (tally->runs - tally->inapplicable > 1) {
        fprintf(out, ". Figures are medians of %" PRIu64 " runs", tally->runs - tally->inapplicable);
    }
    fputs(".</p>\n<p class=\"answer\">", out);
    report_text_escape(out, sentence);
    fputs("</p>\n", out);
    if (tally->scenario->note) {
        fputs("<p class=\"note\">", out);
        report_text_escape(out, tally->scenario->note);
        fputs("</p>\n", out);
    }
    fputs("</div>\n", out);
    free(sentence);
}

/* Sides come in pairs, so that each picture stands below its own sentence. */
static void write_pair(const struct report_side *sides, struct drawn_run (*runs)[CHOICE_COUNT], size_t count,
                       const struct report_axes *axes, bool is_compared, FILE *out)
{
    const char *open = is_compared ? "<div class=\"sides\">\n" : "<div>\n";
    int width = is_compared ? REPORT_PLOT_HALF : REPORT_PLOT_WIDE;
    bool has_worse = false;
    fputs(open, out);
    for (size_t i = 0; i < count; i++) {
        write_answer(&sides[i], out);
    }
    fprintf(out, "</div>%s", open);
    for (size_t i = 0; i < count; i++) {
        write_run(&sides[i], &runs[i][MEDIAN], axes, width, out);
        has_worse |= runs[i][WORST].activity && runs[i][WORST].seed != runs[i][MEDIAN].seed;
    }
    fputs("</div>\n", out);
    if (!has_worse) {
        return;
    }
    fprintf(out, "<details class=\"more worst\"><summary>the worst run%s</summary>%s", count > 1 ? "s" : "",
            open);
    for (size_t i = 0; i < count; i++) {
        write_run(&sides[i], &runs[i][WORST], axes, width, out);
    }
    fputs("</div></details>\n", out);
}

void report_html_sides(const struct report_side *sides, size_t count, FILE *out)
{
    struct drawn_run(*runs)[CHOICE_COUNT] = sim_allocate(count * sizeof *runs);
    struct report_axes axes = {.is_relative = true};
    for (size_t i = 0; i < count; i++) {
        for (enum choice choice = MEDIAN; choice < CHOICE_COUNT; choice++) {
            runs[i][choice] = choose_run(sides[i].tally, choice);
            if (runs[i][choice].activity) {
                report_axes_include(&axes, runs[i][choice].activity);
            }
        }
    }
    for (size_t i = 0; i < count; i += 2) {
        write_pair(&sides[i], &runs[i], count - i > 1 ? 2 : 1, &axes, count > 1, out);
    }
    for (size_t i = 0; i < count; i++) {
        report_activity_free(runs[i][MEDIAN].activity);
        report_activity_free(runs[i][WORST].activity);
    }
    free(runs);
}
