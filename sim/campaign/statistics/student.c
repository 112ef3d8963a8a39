/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/statistics/student.h"

#include <math.h>
#include <stdbool.h>

/* Above this, the error of the asymptotic expansion is below 1e-11. */
enum { SERIES_FREEDOM_MAX = 1000, BISECTIONS = 60 };

static const double half_pi = 1.5707963267948966;

/* P(|T| <= t) with angle = atan(t / sqrt(freedom)). The series is finite for whole degrees of freedom. */
static double central_probability(uint64_t freedom, double angle)
{
    bool is_odd = freedom % 2 == 1;
    double cosine = cos(angle);
    double term = is_odd ? cosine : 1;
    double sum = 0;
    for (uint64_t power = is_odd; power + 2 <= freedom; power += 2) {
        sum += term;
        term *= cosine * cosine * (double)(power + 1) / (double)(power + 2);
    }
    return is_odd ? (angle + sin(angle) * sum) / half_pi : sin(angle) * sum;
}

static double cornish_fisher(double freedom, double z)
{
    double z3 = z * z * z;
    double z5 = z3 * z * z;
    return z + (z3 + z) / (4 * freedom) + (5 * z5 + 16 * z3 + 3 * z) / (96 * freedom * freedom) +
           (3 * z5 * z * z + 19 * z5 + 17 * z3 - 15 * z) / (384 * freedom * freedom * freedom);
}

double campaign_student(uint64_t freedom, double z)
{
    if (freedom > SERIES_FREEDOM_MAX) {
        return cornish_fisher((double)freedom, z);
    }
    double wanted = erf(z / sqrt(2));
    double low = 0;
    double high = half_pi;
    for (int i = 0; i < BISECTIONS; i++) {
        double middle = (low + high) / 2;
        if (central_probability(freedom, middle) < wanted) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return sqrt((double)freedom) * tan(high);
}
