/* Small writers: what they write, and that they report a write that fails at any point. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "reports/functions.h"
#include "reports/html/anomaly.h"
#include "reports/plot/figures_origin.h"
#include "reports/write_error.h"
#include "sim/check/finding/finding.h"
#include "tests/world/host_files.h"

#include <criterion/criterion.h>
#include <errno.h>
#include <stdlib.h>

TestSuite(reports_writers, .init = host_files_enter, .fini = host_files_leave);

static void expect_in(const char *text, const char *part)
{
    cr_expect(strstr(text, part), "expected %s in %s", part, text);
}

/* The writer fills the file "out". */
static void fail_at_each_size(bool (*writer)(size_t limit_bytes))
{
    cr_assert(writer(SIZE_MAX));
    size_t size = strlen(host_files_read("out"));
    for (size_t limit = (size - 1) % 509; limit < size; limit += 509) {
        cr_expect(!writer(limit), "%zu of %zu bytes", limit, size);
    }
    cr_expect(writer(size));
}

static const char *long_text(void)
{
    static char text[10000];
    memset(text, 'x', sizeof text - 1);
    return text;
}

static struct report_functions two_packages(void)
{
    struct report_functions functions = {0};
    report_functions_add(&functions, (struct report_function){"wal", "w.go", "wal.Sync", 3, false});
    report_functions_add(&functions, (struct report_function){"raft", "r.go", long_text(), 5, true});
    report_functions_add(&functions, (struct report_function){"wal", "w.go", "walk", 7, false});
    report_functions_add(&functions, (struct report_function){"wal", "w.go", "log.Open", 9, false});
    report_functions_settle(&functions);
    return functions;
}

static bool write_coverage(size_t limit_bytes)
{
    struct report_functions functions = two_packages();
    host_files_limit(limit_bytes);
    bool is_written = report_functions_write(&functions, "out");
    host_files_limit(SIZE_MAX);
    report_functions_release(&functions);
    return is_written;
}

Test(reports_writers, coverage_has_a_record_for_each_file)
{
    fail_at_each_size(write_coverage);
    expect_in(host_files_read("out"), "LF:1\nLH:1\nend_of_record\nTN:\nSF:w.go\n");
    expect_in(host_files_read("out"), "LF:3\nLH:0\nend_of_record\n");
}

Test(reports_writers, a_function_is_shown_without_its_own_package)
{
    struct report_functions functions = two_packages();
    struct report_package package = {0};
    cr_expect(report_functions_next(&functions, &package) && package.count == 1);

    char page[4096] = "";
    FILE *out = fmemopen(page, sizeof page - 1, "w");
    report_functions_html(&functions, out);
    (void)fclose(out);
    report_functions_release(&functions);

    expect_in(page, "<code>Sync<");
    expect_in(page, "<code>walk<");
    expect_in(page, "<code>log.Open<");
}

static bool describe_figure(size_t limit_bytes)
{
    char figure[16384];
    (void)snprintf(figure, sizeof figure, "<svg>%s</svg>", long_text());
    host_files_write("out", figure);

    host_files_limit(limit_bytes);
    bool is_written = report_svg_describe("out", "a<b");
    host_files_limit(SIZE_MAX);
    return is_written;
}

Test(reports_writers, a_figure_gets_its_origin)
{
    fail_at_each_size(describe_figure);
    expect_in(host_files_read("out"), "<svg>\n<metadata>a&lt;b</metadata>xxx");
    cr_expect(!report_svg_describe("missing", ""));
}

Test(reports_writers, failed_storage_is_no_mistake_of_the_user)
{
    static const int statuses[][2] = {{ENOSPC, 3}, {EDQUOT, 3}, {EFBIG, 3},
                                      {EIO, 3},    {ENOENT, 2}, {EACCES, 2}};
    for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++) {
        cr_expect_eq(report_write_error("run", "out", statuses[i][0]), statuses[i][1]);
    }
}

static void expect_drawn(struct campaign_failure failure, bool is_drawn)
{
    char *svg = report_anomaly_svg(&failure);
    cr_assert_eq(svg != NULL, is_drawn);
    if (svg) {
        expect_in(svg, "the witness");
    }
    free(svg);
}

Test(reports_writers, an_anomaly_is_drawn_only_with_its_rule_witness_and_timeline)
{
    enum { NOTHING, CHECKER, TIMELINE, FINDING, RULE, WITNESS, PART_COUNT };
    for (int missing = NOTHING; missing < PART_COUNT; missing++) {
        char row[] = "a row";
        struct check_witness witness = {.client = 65, .text = "the witness"};
        struct check_finding finding = {.rule = missing == RULE ? NULL : "G1a",
                                        .detail = "unnamed: from an older file",
                                        .witness = &witness,
                                        .witness_count = missing != WITNESS};
        expect_drawn((struct campaign_failure){.judge = missing == CHECKER ? CHECK_EXPECT : CHECK_LOG,
                                               .events = &(struct campaign_event){.text = row},
                                               .event_count = missing != TIMELINE,
                                               .finding = missing == FINDING ? NULL : &finding},
                     missing == NOTHING);
    }
}
