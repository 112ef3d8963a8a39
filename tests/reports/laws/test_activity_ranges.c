/* Stored activity is read if each number lies at an end of its range, and refused just outside it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/activity.h"

#include <criterion/criterion.h>
#include <stdio.h>

#define UNBOUNDED INT64_MAX

/* The text around a number replaces one field of a run of 10 s with three members. */
static const struct range {
    const char *before, *after;
    long long low, high;
} ranges[] = {
    {"'end_ns':", "", 0, UNBOUNDED},
    {"'bucket_ns':", "", 1, UNBOUNDED},
    {"'members':", "", 0, 64},
    {"'faults_omitted':", "", 0, UNBOUNDED},
    {"'leases_omitted':", "", 0, UNBOUNDED},
    {"'requests':[[", ",1,0,0,0,1]]", 0, 11},
    {"'requests':[[0,", ",0,0,0,1]]", 0, 3},
    {"'requests':[[0,1,0,", ",0,1]]", 0, SIM_REQUEST_OUTCOME_COUNT - 1},
    {"'requests':[[0,1,0,0,", ",1]]", 0, 127},
    {"'requests':[[0,1,0,0,0,", "]]", 1, UINT32_MAX},
    {"'states':[[", ",'leader',0,5]]", 1, 3},
    {"'states':[[1,'leader',", ",5]]", 0, 5},
    {"'faults':[{'label':'cut','to_ns':5,'from_ns':", "}]", 0, UNBOUNDED},
    {"'faults':[{'label':'cut','from_ns':5,'to_ns':", "}]", 0, UNBOUNDED},
    {"'leases':[{'id':'a','renewed_ns':[],'extended_ns':[],'revoked':false,'due_ns':5,'granted_ns':0,'ttl_ns'"
     ":",
     "}]", 0, UNBOUNDED},
    {"'leases':[{'id':'a','renewed_ns':[],'extended_ns':[],'revoked':false,'due_ns':5,'ttl_ns':1,'granted_ns'"
     ":",
     "}]", 0, 5},
    {"'holders':[[", ",'holds',0,5]]", 1, 64},
    {"'holders':[[1,'holds',", ",5]]", 0, 5},
};

static void check(const struct range *range, long long number, const char *suffix, bool is_valid)
{
    char text[512];
    (void)snprintf(text, sizeof text,
                   "{'end_ns':10000000000,'bucket_ns':1000000000,'members':3,'faults_omitted':0,'leases_"
                   "omitted':0,%s%lld%s%s}",
                   range->before, number, suffix, range->after);
    for (char *quote = strchr(text, '\''); quote; quote = strchr(quote, '\'')) {
        *quote = '"';
    }

    struct report_activity *activity = report_activity_read(text);
    cr_expect_eq(activity != NULL, is_valid, "%s", text);
    report_activity_free(activity);
}

Test(reports_activity_ranges, each_number_is_an_integer_within_its_range)
{
    for (const struct range *range = ranges; range < ranges + sizeof ranges / sizeof ranges[0]; range++) {
        check(range, range->low, "", true);
        check(range, range->high, "", true);

        check(range, range->low, ".5", false);
        check(range, range->low - 1, "", false);
        if (range->high != UNBOUNDED) {
            check(range, range->high + 1, "", false);
        }
    }
}
