/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/plot/omissions.h"

#include <assert.h>

/* `noun` is what the count counts, or NULL for an option. */
static const struct {
    const char *noun;
    const char *text;
} warnings[REPORT_OMISSION_KINDS] = {
    [REPORT_OMITS_UNMEASURED] = {"point", "not drawn: no run there recorded the metric"},
    [REPORT_OMITS_NOT_POSITIVE] = {"value", "not drawn: a logarithmic axis shows only values above 0"},
    [REPORT_OMITS_OUT_OF_RANGE] = {"point", "cut off: outside x_range or y_range"},
    [REPORT_OMITS_INTERVAL] =
        {"point", "without an error bar: the values do not bound the statistic at 95 %; add seeds"},
    [REPORT_OMITS_PUBLISHED_POINT] = {"published point",
                                      "not drawn: the grid has no such x; check the curve's x_unit"},
    [REPORT_OMITS_PUBLISHED_CURVE] = {"published curve",
                                      "not drawn: its `where` selects no point of the figure"},
    [REPORT_OMITS_CDF_Y] = {NULL, "y is ignored: a cdf has the share of the values along y"},
    [REPORT_OMITS_X_SCALE] =
        {NULL, "log_x and x_range are ignored: a value along x is no number, so all are categories"},
    [REPORT_OMITS_X_UNIT] = {NULL, "x_unit only labels the axis: the values are not converted to it"},
    [REPORT_OMITS_Y_UNIT] = {NULL, "y_unit only labels the axis: the values are not converted to it"},
    [REPORT_OMITS_BY] = {NULL, "by is ignored: it names the axis of x or of the panels"},
    [REPORT_OMITS_WIDE_RANGE] =
        {NULL, "x_range or y_range dwarfs the values: a range counts before conversion, as in { 0, 100*ms }"},
    [REPORT_OMITS_DISTANT_CURVE] =
        {"published curve",
         "over 100 times as large as the measured values; check the curve's own x_unit and y_unit"},
    [REPORT_OMITS_RUNS] = {"run", "left out: a run that fails or does not record the metric has no value"},
    [REPORT_OMITS_FAILED_INTERVAL] = {"point", "without an error bar: a failed run could have had any value"},
    [REPORT_OMITS_LABEL_UNIT] = {NULL,
                                 "a label names another unit than the values have; set x_unit or y_unit"},
};

bool report_omission_text(const struct report_omissions *omissions, enum report_omission kind,
                          char out[REPORT_WHY_MAX])
{
    assert(kind < REPORT_OMISSION_KINDS && warnings[kind].text);
    size_t count = omissions->counts[kind];
    if (count == 0) {
        return false;
    }

    if (!warnings[kind].noun) {
        (void)snprintf(out, REPORT_WHY_MAX, "%s", warnings[kind].text);
    } else if (count == 1) {
        (void)snprintf(out, REPORT_WHY_MAX, "1 %s is %s", warnings[kind].noun, warnings[kind].text);
    } else {
        (void)snprintf(out, REPORT_WHY_MAX, "%zu %ss are %s", count, warnings[kind].noun,
                       warnings[kind].text);
    }
    return true;
}
