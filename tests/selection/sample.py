# SPDX-License-Identifier: Apache-2.0
"""sample.py BUILD KEY [sanitized] <CHANGED-FILES: print the tests that CI adds to the README's command, as a pattern for ctest -R.

They are the tests with the place `ci`, and a sample of the `sampled` ones. The tests that concern the changed files come
first, and KEY decides the order of the rest.

With `sanitized`, print those to repeat under the sanitizers: the tests that places.csv marks, and a sample of other short ones.
"""
import hashlib
import math
import sys

from concerned import by_distance, list_tests
from places import NOT_SANITIZED, read_rows

# In recorded CPU-seconds.
SAMPLE_S = 80
SANITIZED_SAMPLE_S = 5


def distances(tests, files):
    """For each test that concerns one of the files, how many nearer groups of tests that file has."""
    found = {}
    for file in files:
        for distance, group in enumerate(by_distance(tests, file)):
            for test in group:
                found[test.name] = min(distance, found.get(test.name, distance))
    return found


def draw(costs, distance_of, key, budget_s):
    """The first test always runs, so that a slow one can be drawn too."""
    def order(name):
        return distance_of.get(name, math.inf), hashlib.sha256(f"{key} {name}".encode()).digest()

    sample, left = [], budget_s
    for name in sorted(costs, key=order):
        if costs[name] <= left or not sample:
            sample.append(name)
            left -= costs[name]
    return sample


def choose_extended(rows, _tests, distance_of, key):
    costs = {name: row.seconds for name, row in rows.items() if row.place == "sampled"}
    return [name for name, row in rows.items() if row.place == "ci"] + draw(costs, distance_of, key, SAMPLE_S)


def choose_sanitized(rows, tests, distance_of, key):
    able = {test.name for test in tests if test.labels.isdisjoint(NOT_SANITIZED)}
    costs = {name: row.seconds for name, row in rows.items()
             if name in able and not row.is_sanitized and row.seconds <= SANITIZED_SAMPLE_S}
    return [name for name, row in rows.items() if row.is_sanitized] + draw(costs, distance_of, key, SANITIZED_SAMPLE_S)


def main(build, key, step="extended"):
    rows = read_rows()
    tests = list_tests(build)
    choose = {"extended": choose_extended, "sanitized": choose_sanitized}[step]
    chosen = choose(rows, tests, distances(tests, sys.stdin.read().splitlines()), key)
    print(f"^({'|'.join(sorted(chosen))})$")


if __name__ == "__main__":
    main(*sys.argv[1:])
