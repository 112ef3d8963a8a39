# SPDX-License-Identifier: Apache-2.0
"""choose.py BUILD: rewrite places.csv from what measure.sh has recorded in BUILD.

Each set of tests starts with those that it must have. It then takes the test that adds the most conditions and lines for its
time, until its budget is nearly spent.
"""
import sys
from dataclasses import dataclass

from concerned import list_tests
from measurements import read_measurements
from places import BUDGETS_S, NOT_SANITIZED, Row, first_row, write_rows

# A condition of the code that gives verdicts counts as much as this many lines.
CONDITION_LINES = 20
# The rest of each budget is left for new tests.
FILLED_SHARE = 0.95


@dataclass(frozen=True, eq=False)
class Test:
    name: str
    seconds: float
    lines: int  # A bit for each line, and likewise for each condition.
    conditions: int
    labels: frozenset


def union(tests):
    lines = conditions = 0
    for test in tests:
        lines |= test.lines
        conditions |= test.conditions
    return lines, conditions


def extend(required, candidates, budget_s, condition_lines=CONDITION_LINES, beside=frozenset()):
    """The tests `beside` run anyway, on another budget."""
    chosen = set(required)
    while True:
        lines, conditions = union(chosen | beside)
        left_s = FILLED_SHARE * budget_s - sum(test.seconds for test in chosen)
        gains = {test: (test.lines & ~lines).bit_count() + condition_lines * (test.conditions & ~conditions).bit_count()
                 for test in candidates if test.seconds <= left_s}
        if not any(gains.values()):
            return chosen
        chosen.add(max(gains, key=lambda test: (gains[test] / max(test.seconds, 0.1), test.name)))


def choose(tests, budgets_s=BUDGETS_S):
    """Returns the tests of the README's command, those that every CI run adds, and those of the sanitizers."""
    least = {test: first_row(test.labels, test.seconds) for test in tests}
    in_ci = {test for test in tests if least[test].place == "ci"}

    quick = extend((test for test in tests if least[test].place == "quick"), tests, budgets_s["quick"])
    ci = extend(in_ci - quick, tests, budgets_s["ci"], beside=quick)

    able = [test for test in tests if test.labels.isdisjoint(NOT_SANITIZED)]
    sanitized = extend((test for test in tests if least[test].is_sanitized), able, budgets_s["sanitized"], condition_lines=0)
    return quick, ci, sanitized


def read_tests(build):
    measurements, listed = read_measurements(build), list_tests(build)
    missing = [test.name for test in listed if test.name not in measurements]
    if missing:
        sys.exit(f"choose: some tests have no measurement; run sh tests/selection/measure.sh {' '.join(missing)}")

    sizes, numbers = {}, {}
    for found in measurements.values():
        for file, bits in found["lines"].items():
            sizes[file] = max(sizes.get(file, 0), bits.bit_length() // 8 + 1)

    for test in listed:
        found = measurements[test.name]
        lines = b"".join(found["lines"].get(file, 0).to_bytes(size, "little") for file, size in sizes.items())
        conditions = sum(1 << numbers.setdefault(name, len(numbers)) for name in found["decided"])
        yield Test(test.name, found["seconds"], int.from_bytes(lines, "little"), conditions, test.labels)


def main(build):
    tests = list(read_tests(build))
    quick, ci, sanitized = choose(tests)

    places = dict.fromkeys(tests, "sampled") | dict.fromkeys(ci, "ci") | dict.fromkeys(quick, "quick")
    write_rows({test.name: Row(places[test], test in sanitized, test.seconds) for test in tests})

    all_lines = union(tests)[0].bit_count()
    for name, chosen in [("quick", quick), ("quick and ci", quick | ci), ("sanitized", sanitized), ("all", tests)]:
        print(f"{name}: {len(chosen)} tests, {sum(test.seconds for test in chosen):.0f} CPU-s, "
              f"{union(chosen)[0].bit_count() / all_lines:.1%} of the {all_lines} lines that all reach")


if __name__ == "__main__":
    main(sys.argv[1])
