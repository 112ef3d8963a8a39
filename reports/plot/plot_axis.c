/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/plot/plot_axis.h"

#include "reports/plot/plot_units.h"

#include <assert.h>
#include <math.h>
#include <string.h>

enum { LIST_MARKS_MAX = 10, LOG_MARKS_MIN = 4, LOG_MARKS_MAX = 8, NUMBER_BYTES = 32 };

/* The characters that fit along the x axis of a panel. */
static const double AXIS_LETTERS = 46;

/* The factor by which a logarithmic axis extends beyond the data. */
static const double LOG_MARGIN = 1.08;

struct report_axis report_axis_new(char letter, const char *name, const char *label, const char *unit,
                                   bool is_log)
{
    return (struct report_axis){.letter = letter,
                                .name = name,
                                .label = label,
                                .unit = unit,
                                .unit_size = script_unit_size(unit),
                                .is_log = is_log,
                                .low = (double)INFINITY,
                                .high = (double)-INFINITY};
}

double report_axis_place(struct report_axis *axis, double value)
{
    double place = value / axis->unit_size;
    if (!isfinite(place) || (axis->is_log && place <= 0)) {
        return (double)NAN;
    }
    axis->low = fmin(axis->low, place);
    axis->high = fmax(axis->high, place);
    return place;
}

/* Quotes are doubled, and a gnuplot string cannot span lines. */
void report_plot_quoted(FILE *out, const char *text)
{
    fputc('\'', out);
    for (; *text != '\0'; text++) {
        if (*text == '\'') {
            fputs("''", out);
        } else {
            fputc(*text == '\n' ? ' ' : *text, out);
        }
    }
    fputc('\'', out);
}

void report_plot_name(FILE *out, const char *name)
{
    char text[400];
    (void)snprintf(text, sizeof text, "%.399s", name);
    for (char *at = strchr(text, '_'); at; at = strchr(at, '_')) {
        *at = ' ';
    }
    report_plot_quoted(out, text);
}

/* "leaderless for (ms)" */
void report_axis_put_label(const struct report_axis *axis, FILE *out)
{
    char unit[64] = "";
    if (axis->unit && !report_axis_label_states(axis, axis->unit)) {
        (void)snprintf(unit, sizeof unit, " (%.60s)", axis->unit);
    }

    char text[400];
    (void)snprintf(text, sizeof text, "%.300s%s", axis->label ? axis->label : axis->name, unit);
    if (axis->label) {
        report_plot_quoted(out, text);
    } else {
        report_plot_name(out, text);
    }
}

/* A size such as 4194304 keeps all its digits. Returns the length of the text. */
static int print_number(double value, char out[NUMBER_BYTES])
{
    bool is_whole = floor(value) == value && fabs(value) < 1e9;
    return snprintf(out, NUMBER_BYTES, "%.*g", is_whole && fmod(value, 1e5) != 0 ? 9 : 6, value);
}

static void put_mark(const struct report_axis *axis, double place, unsigned *count, FILE *out)
{
    char number[NUMBER_BYTES];
    (void)print_number(place, number);
    if (*count == 0) {
        fprintf(out, "set %ctics (", axis->letter);
    }
    fprintf(out, "%s'%s' %.9g", (*count)++ == 0 ? "" : ", ", number, place);
}

/* Counts the ticks that these digits give, and writes them if `out` is set. */
static unsigned mark_digits(const struct report_axis *axis, const char *digits, int step, FILE *out)
{
    unsigned count = 0;
    unsigned put = 0;
    int first = (int)floor(log10(axis->low));
    for (int power = first; power <= log10(axis->high); power += step) {
        for (const char *digit = digits; *digit != '\0'; digit++) {
            double place = (*digit - '0') * pow(10, power);
            if (place >= axis->low / LOG_MARGIN && place <= axis->high * LOG_MARGIN) {
                count++;
                if (out) {
                    put_mark(axis, place, &put, out);
                }
            }
        }
    }
    return count;
}

/* Uses the fewest digits per decade that give enough ticks, or even spacing for a narrow range. */
static void put_log_marks(const struct report_axis *axis, FILE *out)
{
    static const char *const digits[] = {"1", "13", "125", "12357", "123468", "123456789"};
    int step = (int)(log10(axis->high / axis->low) / LOG_MARKS_MAX) + 1;
    bool is_done = false;
    for (size_t i = 0; i < sizeof digits / sizeof digits[0] && !is_done; i++) {
        is_done = mark_digits(axis, digits[i], step, NULL) >= LOG_MARKS_MIN;
        if (is_done) {
            (void)mark_digits(axis, digits[i], step, out);
            fputs(")\n", out);
        }
    }
    if (!is_done) {
        double apart = pow(10, floor(log10((axis->high - axis->low) + axis->low * 0.01)));
        apart /= (axis->high - axis->low) / apart < LOG_MARKS_MIN ? 4 : 1;
        unsigned count = 0;
        for (double place = ceil(axis->low / LOG_MARGIN / apart) * apart; place <= axis->high * LOG_MARGIN;
             place += apart) {
            put_mark(axis, place, &count, out);
        }
        fputs(count > 0 ? ")\n" : "", out);
    }
    double bottom = axis->starts_at_zero ? axis->low : axis->low / LOG_MARGIN;
    fprintf(out, "set %crange [%.9g:%.9g]\n", axis->letter, bottom, axis->high * LOG_MARGIN);
}

/* The position along the axis, from 0 to 1. */
static double share_of(const struct report_axis *axis, double place)
{
    return axis->is_log ? log(place / axis->low) / log(axis->high / axis->low)
                        : (place - axis->low) / (axis->high - axis->low);
}

static const char *category_text(const struct report_axis *axis, uint32_t slot, char room[NUMBER_BYTES])
{
    const struct script_value *value = &axis->list->values[slot];
    if (isnan(value->number)) {
        return value->text;
    }
    (void)print_number(value->number / axis->unit_size, room);
    return room;
}

unsigned report_axis_tick_lines(const struct report_axis *axis)
{
    enum { LINES_MAX = 3 };
    if (!axis->has_categories) {
        return 1;
    }

    double longest = 0;
    for (uint32_t slot = 0; slot < axis->list->value_count; slot++) {
        char room[NUMBER_BYTES];
        longest = fmax(longest, (double)strlen(category_text(axis, slot, room)));
    }
    double lines = ceil(longest * axis->list->value_count / AXIS_LETTERS);
    return (unsigned)fmax(1, fmin(lines, LINES_MAX));
}

static void put_categories(const struct report_axis *axis, FILE *out)
{
    const struct script_axis *list = axis->list;
    unsigned lines = report_axis_tick_lines(axis);
    for (uint32_t i = 0; i < list->value_count; i++) {
        fputs(i == 0 ? "set xtics (" : ", ", out);
        for (unsigned line = 0; line < i % lines; line++) {
            fputs("\"\\n\".", out);
        }

        char room[NUMBER_BYTES];
        report_plot_quoted(out, category_text(axis, i, room));
        fprintf(out, " %u", (unsigned)i);
    }
    fprintf(out, ")\nset xrange [-0.5:%u.5]\nset grid noxtics\n", (unsigned)list->value_count - 1);
}

/* Puts ticks at the grid's values where they fit. */
static void put_list_marks(const struct report_axis *axis, FILE *out)
{
    const struct script_axis *list = axis->list;
    unsigned count = 0;
    double shares[LIST_MARKS_MAX];
    double widths[LIST_MARKS_MAX]; /* Of the ticks' texts, as shares of the axis too. */
    assert(list->value_count <= LIST_MARKS_MAX);
    for (uint32_t i = 0; i < list->value_count; i++) {
        double place = list->values[i].number / axis->unit_size;
        bool fits = isfinite(place) && (!axis->is_log || place > 0);
        char number[NUMBER_BYTES];
        double width = print_number(place, number) / AXIS_LETTERS;
        for (unsigned other = 0; other < count && fits; other++) {
            double least = fmax(1.0 / LIST_MARKS_MAX / 2, (width + widths[other]) / 2);
            fits = fabs(share_of(axis, place) - shares[other]) >= least;
        }
        if (fits) {
            widths[count] = width;
            shares[count] = share_of(axis, place);
            put_mark(axis, place, &count, out);
        }
    }
    fputs(count > 0 ? ")\n" : "", out);
}

static void put_linear_range(const struct report_axis *axis, bool is_shared, FILE *out)
{
    bool is_flat = axis->high == axis->low;
    double margin = is_flat ? 1 : (axis->high - axis->low) * 0.03;
    if (axis->starts_at_zero) {
        double high = fmax(axis->high, 0);
        double low = fmin(axis->low, 0);
        margin = high > low ? (high - low) * 0.04 : 1;
        fprintf(out, "set %crange [%.9g:%.9g]\n", axis->letter, low < 0 ? low - margin : 0, high + margin);
    } else if (is_shared || axis->letter == 'x' || is_flat) {
        fprintf(out, "set %crange [%.9g:%.9g]\n", axis->letter, axis->low - margin, axis->high + margin);
    }
}

/* gnuplot puts up to ten ticks on an axis, however long their texts are. This takes the smallest step that fits. */
static void put_linear_marks(const struct report_axis *axis, FILE *out)
{
    enum { GNUPLOT_MARKS_MAX = 10 };
    static const double digits[] = {1, 2, 5, 10, 20, 50};
    double span = axis->high - axis->low;
    double power = pow(10, floor(log10(span / GNUPLOT_MARKS_MAX)));
    bool is_crowded = false;

    for (size_t slot = 0; slot < sizeof digits / sizeof digits[0]; slot++) {
        double step = digits[slot] * power;
        double last = floor(axis->high / step);
        char number[NUMBER_BYTES];
        double width = fmax(print_number(last * step, number), print_number((last - 1) * step, number)) + 1;
        double count = span / step;
        if (count * width <= AXIS_LETTERS) {
            if (is_crowded) {
                fprintf(out, "set xtics %.9g\n", step);
            }
            return;
        }
        is_crowded = count <= GNUPLOT_MARKS_MAX;
    }
}

/* Published points may lie far beyond the grid, and would have no ticks. */
static bool is_spanned_by_list(const struct report_axis *axis)
{
    double first = 1;
    double last = 0;
    for (uint32_t slot = 0; slot < axis->list->value_count; slot++) {
        double share = share_of(axis, axis->list->values[slot].number / axis->unit_size);
        first = fmin(first, share);
        last = fmax(last, share);
    }
    return axis->low == axis->high || last - first > 0.6;
}

void report_axis_put(const struct report_axis *axis, bool is_shared, FILE *out)
{
    fprintf(out, "%sset logscale %c\n", axis->is_log ? "" : "un", axis->letter);
    if (axis->has_categories) {
        put_categories(axis, out);
        return;
    }

    struct report_axis shown = *axis;
    if (axis->range) {
        shown.low = axis->range[0] / axis->unit_size;
        shown.high = axis->range[1] / axis->unit_size;
    }
    if (shown.low <= shown.high && axis->is_log) {
        /* Bars start at a power of ten, well below the smallest one. */
        if (axis->starts_at_zero && !axis->range) {
            shown.low = pow(10, floor(log10(shown.low / 2)));
        }
        put_log_marks(&shown, out);
    } else if (shown.low <= shown.high && !axis->range) {
        put_linear_range(&shown, is_shared, out);
    }
    if (axis->range) {
        fprintf(out, "set %crange [%.9g:%.9g]\n", axis->letter, shown.low, shown.high);
    }
    if (axis->list && axis->list->value_count <= LIST_MARKS_MAX && is_spanned_by_list(&shown)) {
        put_list_marks(&shown, out);
    } else if (axis->letter == 'x' && !axis->is_log && shown.low < shown.high) {
        put_linear_marks(&shown, out);
    }
}
