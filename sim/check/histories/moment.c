/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/moment.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { BILLION = 1000000000 };

int check_moment_compare(struct check_moment a, struct check_moment b)
{
    if (a.whole != b.whole) {
        return a.whole < b.whole ? -1 : 1;
    }
    return a.billionths < b.billionths ? -1 : a.billionths > b.billionths;
}

/* Parses a fraction as billionths, ignoring digits after the ninth. */
static size_t read_fraction(struct base_bytes text, size_t at, uint32_t *billionths)
{
    uint32_t worth = BILLION / 10;
    for (*billionths = 0; at < text.size && isdigit(text.data[at]); at++, worth /= 10) {
        *billionths += worth * (uint32_t)(text.data[at] - '0');
    }
    return at;
}

static bool read_decimal(struct base_bytes text, struct check_moment *moment)
{
    bool is_negative = text.size > 0 && text.data[0] == '-';
    size_t at = is_negative;
    uint64_t whole = 0;
    for (; at < text.size && isdigit(text.data[at]); at++) {
        if (whole > (uint64_t)INT64_MAX / 10 - 1) {
            *moment = (struct check_moment){.whole = INT64_MAX}; /* Effectively never. */
            return true;
        }
        whole = whole * 10 + (uint64_t)(text.data[at] - '0');
    }
    uint32_t billionths = 0;
    if (at < text.size && text.data[at] == '.') {
        at = read_fraction(text, at + 1, &billionths);
    }
    *moment = (struct check_moment){is_negative ? -(int64_t)whole : (int64_t)whole, billionths};
    if (is_negative && billionths > 0) {
        *moment = (struct check_moment){moment->whole - 1, BILLION - billionths};
    }
    return at == text.size && at > is_negative;
}

/* 1.7e9 and the like. */
static bool read_float(struct base_bytes text, struct check_moment *moment)
{
    char copy[40] = "";
    if (text.size == 0 || text.size >= sizeof copy || !(isdigit(text.data[0]) || text.data[0] == '-')) {
        return false;
    }
    memcpy(copy, text.data, text.size);
    char *end = copy;
    double value = strtod(copy, &end);
    if (*end != '\0' || !(value > -9e18 && value < 9e18)) {
        return false;
    }
    int64_t whole = (int64_t)value - (value < (double)(int64_t)value);
    uint32_t billionths = (uint32_t)((value - (double)whole) * BILLION);
    *moment = (struct check_moment){whole, billionths < BILLION ? billionths : BILLION - 1};
    return true;
}

/* Two or four digits. */
static bool read_digits(struct base_bytes text, size_t at, size_t count, int64_t *out)
{
    *out = 0;
    for (size_t i = 0; i < count; i++) {
        if (at + i >= text.size || !isdigit(text.data[at + i])) {
            return false;
        }
        *out = *out * 10 + (text.data[at + i] - '0');
    }
    return true;
}

/* Days since 1970-01-01; years begin in March, so that the leap day is the last. */
static int64_t days_of(int64_t year, int64_t month, int64_t day)
{
    year -= month <= 2;
    int64_t day_of_year = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1;
    return 365 * year + year / 4 - year / 100 + year / 400 + day_of_year - 719468;
}

/* 2024-01-31T12:30:59.123+02:00; a space may replace the T, and a comma the point. */
static bool read_date(struct base_bytes text, struct check_moment *moment)
{
    static const struct {
        size_t at, count;
    } fields[] = {{0, 4}, {5, 2}, {8, 2}, {11, 2}, {14, 2}, {17, 2}};
    int64_t numbers[6];
    for (size_t i = 0; i < 6; i++) {
        if (!read_digits(text, fields[i].at, fields[i].count, &numbers[i])) {
            return false;
        }
    }
    if (text.data[4] != '-' || text.data[7] != '-' || text.data[13] != ':' || text.data[16] != ':' ||
        numbers[1] < 1 || numbers[1] > 12) {
        return false;
    }
    moment->whole = days_of(numbers[0], numbers[1], numbers[2]) * 86400 + numbers[3] * 3600 +
                    numbers[4] * 60 + numbers[5];
    size_t at = 19;
    moment->billionths = 0;
    if (at < text.size && (text.data[at] == '.' || text.data[at] == ',')) {
        at = read_fraction(text, at + 1, &moment->billionths);
    }
    int64_t hours = 0;
    int64_t minutes = 0;
    if (at < text.size && (text.data[at] == '+' || text.data[at] == '-') &&
        read_digits(text, at + 1, 2, &hours)) {
        (void)(read_digits(text, at + 4, 2, &minutes) || read_digits(text, at + 3, 2, &minutes));
        moment->whole -= (text.data[at] == '-' ? -1 : 1) * (hours * 3600 + minutes * 60);
    }
    return true;
}

bool check_moment_read(struct base_bytes text, struct check_moment *moment)
{
    return read_decimal(text, moment) || read_date(text, moment) || read_float(text, moment);
}
