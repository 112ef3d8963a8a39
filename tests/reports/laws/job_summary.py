# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
"""job_summary.py PROGRAM: the summary for GitHub Actions says what it truncates, and is never lost silently."""
import re

from harness import has, main, read, run, same, scenario, write


def test_a_job_summary_stays_within_its_limits():
    write("a.lua", "for i = 1, 201 do scenario('s' .. i) { cluster = { members = 1 }, expect = { { stat = 'max', of = 'x', max = 1 } },"
                   " run = function() record('x', 2) expect(i > 21) end } end")
    printed = run(1, "a.lua", "--seeds", 1, GITHUB_ACTIONS="true", GITHUB_STEP_SUMMARY="summary.md")
    summary = read("summary.md")
    same((printed.count("::error"), len(re.findall(r"^\| s\d", summary, re.M)), summary.count("<details")), (10, 200, 20))
    has(summary, "and 1 more")


def test_a_lost_job_summary_is_reported():
    write("a.lua", scenario("a"))
    has(run(3, "a.lua", GITHUB_ACTIONS="true", GITHUB_STEP_SUMMARY="/dev/full"), "GITHUB_STEP_SUMMARY")


main(globals())
