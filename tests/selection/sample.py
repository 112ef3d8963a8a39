# SPDX-License-Identifier: Apache-2.0
"""sample.py BUILD KEY [sanitized] <CHANGED-FILES: print the tests that CI adds to the README's command, as a pattern for ctest -R.

They are the tests with the place `ci`, and sampled ones for a twelfth of the time that all of those take. A long test is only
sampled, and one with the label `always_in_ci` never is. The tests that concern the changed files come first, and KEY decides the order of the rest.

With `sanitized`, print those to repeat under the sanitizers: all short ones, and the others for a quarter of their time.
"""
import csv
import hashlib
import math
import sys
from pathlib import Path

from concerned import by_distance, list_tests

SHARE = 1 / 12
LONG_S = 6.0
SANITIZED_SHARE = 1 / 4
SANITIZED_LONG_S = 1.0


def distances(tests, files):
    """For each test that concerns one of the files, how many nearer groups of tests that file has."""
    found = {}
    for file in files:
        for distance, group in enumerate(by_distance(tests, file)):
            for test in group:
                found[test.name] = min(distance, found.get(test.name, distance))
    return found


def draw(costs, distance_of, key, share=SHARE):
    """The first test always runs, so that a slow one can be drawn too."""
    def order(name):
        return distance_of.get(name, math.inf), hashlib.sha256(f"{key} {name}".encode()).digest()

    sample, left = [], share * sum(costs.values())
    for name in sorted(costs, key=order):
        if costs[name] <= left or not sample:
            sample.append(name)
            left -= costs[name]
    return sample


def is_always_run(row, labels):
    """Whether every CI run has the test. `row` is None for a new one."""
    if row is None or row["place"] == "quick" or "always_in_ci" in labels:
        return True
    return row["place"] == "ci" and float(row["cpu_s"] or 0) < LONG_S


def choose_extended(rows, tests, distance_of, key):
    labels = {test.name: test.labels for test in tests}
    rows = [row for row in rows if row["place"] != "quick"]
    sampled = [row for row in rows if not is_always_run(row, labels.get(row["test"], ()))]

    # A row that was placed by hand has no figures.
    measured = [float(row["cpu_s"]) for row in sampled if row["cpu_s"]]
    costs = {row["test"]: float(row["cpu_s"] or sum(measured) / len(measured)) for row in sampled}
    return [row["test"] for row in rows if row["test"] not in costs] + draw(costs, distance_of, key)


def choose_sanitized(rows, tests, distance_of, key):
    seconds = {row["test"]: float(row["cpu_s"] or 0) for row in rows}
    names = [test.name for test in tests if not test.labels & {"sanitized_when_deep", "unsanitized"}]
    costs = {name: seconds[name] for name in names if seconds.get(name, 0) >= SANITIZED_LONG_S}
    return [name for name in names if name not in costs] + draw(costs, distance_of, key, SANITIZED_SHARE)


def main(build, key, step="extended"):
    with open(Path(__file__).with_name("places.csv"), encoding="utf-8", newline="") as file:
        rows = list(csv.DictReader(file))

    tests = list_tests(build)
    choose = {"extended": choose_extended, "sanitized": choose_sanitized}[step]
    chosen = choose(rows, tests, distances(tests, sys.stdin.read().splitlines()), key)
    print(f"^({'|'.join(sorted(chosen))})$")


if __name__ == "__main__":
    main(*sys.argv[1:])
