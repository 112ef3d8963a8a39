# SPDX-License-Identifier: Apache-2.0
"""edit.py BUILD [SUBJECT…]: build only what the tests of the subjects need, and run them. tests/edit.sh calls this.

A test that passes and has no row in places.csv gets one, with its cost.
"""
import os
import re
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

from concerned import ROOT, by_distance, list_tests
from places import cpu_seconds, first_row, read_rows, write_rows

# For the tests of one source folder or file, in recorded CPU-seconds. This build is slower than the measuring one.
BUDGET_S = 18
# A test of the next folder above is worth this much less.
DISTANCE_FACTOR = 8


def select_for_source(tests, rows, path):
    """Returns the cheapest and nearest tests within the budget, and the nearest ones that it leaves out."""
    groups = list(by_distance(tests, path))
    costs = {test: rows[test.name].seconds for group in groups for test in group if test.name in rows}
    ranks = {}
    for distance, group in enumerate(groups):
        for test in group:
            ranks.setdefault(test, costs.get(test, 0) * DISTANCE_FACTOR ** distance)  # A new test runs, to get its cost.

    chosen, left_s = [], BUDGET_S
    for test in sorted(ranks, key=ranks.get):
        if costs.get(test, 0) <= left_s or not chosen:
            chosen.append(test)
            left_s -= costs.get(test, 0)
    return chosen, [test for group in groups[:1] for test in group if test not in chosen]


def select_for_path(tests, rows, path):
    if path.startswith("tests/"):
        return next(by_distance(tests, path), [])

    chosen, left_out = select_for_source(tests, rows, path)
    if left_out:
        print(f"edit: {path} also has slower tests: sh tests/edit.sh", *(test.name for test in left_out), flush=True)
    return chosen


def select(tests, rows, subject):
    """A subject is a path in the source tree, the name of a test, or a pattern for names."""
    named = [test for test in tests if test.name == subject]
    if named:
        return named
    if (ROOT / subject).exists():
        return select_for_path(tests, rows, os.path.relpath(ROOT / subject, ROOT))
    try:
        return [test for test in tests if re.search(subject, test.name)]
    except re.error as error:
        print(f"edit: {subject}: {error}", file=sys.stderr)
        sys.exit(2)


def targets_of(tests, build):
    listing = subprocess.run(["ninja", "-C", build, "-t", "targets", "all"], check=True, capture_output=True, text=True).stdout
    known = {line.split(":")[0] for line in listing.splitlines()}

    targets = {"faultline"}
    for word in (word for test in tests for word in test.command):
        if word == str(build):
            return {"all"}  # This test installs the build, or chooses among its files.
        if word.startswith(f"{build}/") and os.path.relpath(word, build) in known:
            targets.add(os.path.relpath(word, build))
    return targets


def run(*command):
    status = subprocess.run(command, check=False).returncode
    if status != 0:
        sys.exit(1)


def record_costs(build, tests, rows, report):
    """A skipped or failed test has not shown its cost."""
    passed = {case.get("name") for case in ElementTree.parse(report).iter("testcase") if case.get("status") == "run"}
    new = {test.name: first_row(test.labels, cpu_seconds(build, test.name)) for test in tests if test.name in passed - rows.keys()}
    for name, row in new.items():
        print(f"edit: {name} costs {row.seconds:.2f} CPU-seconds, and has the place {row.place} in tests/selection/places.csv")
    if new:
        write_rows(rows | new)


def main(build, subjects):
    # The program comes first, since that also brings the list of tests up to date.
    run("ninja", "-C", build, "faultline")
    if not subjects:
        return

    tests, rows, chosen = list_tests(build), read_rows(), []
    for subject in subjects:
        found = select(tests, rows, subject)
        if not found:
            print(f"edit: found no test for {subject}; expected a folder, a file or a test's name", file=sys.stderr)
            sys.exit(2)
        chosen += found

    run("ninja", "-C", build, *sorted(targets_of(chosen, build)))
    names = "|".join(sorted({test.name for test in chosen}))
    report = build / "ctest.xml"
    ctest = subprocess.run(["ctest", "--test-dir", build, "--output-on-failure", "--output-junit", report,
                            "-j", str(os.cpu_count()), "-R", f"^({names})$"], check=False)
    record_costs(build, chosen, rows, report)
    sys.exit(int(ctest.returncode != 0))


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), sys.argv[2:])
