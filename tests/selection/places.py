# SPDX-License-Identifier: Apache-2.0
"""Reads, writes and checks places.csv, which gives each test its place and its cost."""
import csv
import re
import sys
from dataclasses import dataclass
from pathlib import Path

PLACES = Path(__file__).with_name("places.csv")
PLACE_NAMES = ("quick", "ci", "sampled")

# In recorded CPU-seconds. The tests of "sanitized" run a second time, and then cost several times as much.
BUDGETS_S = {"quick": 300, "ci": 360, "sanitized": 135}
# A test that is this cheap always runs, since it checks much that lines and conditions do not show.
CHEAP_S = 1.0
NOT_SANITIZED = {"unsanitized", "sanitized_by_gcc", "mutant", "determinism", "layering"}


@dataclass(frozen=True)
class Row:
    place: str
    is_sanitized: bool
    seconds: float


def cpu_seconds(build, test):
    """The cost of the test's last run. The second line of the shell's `times` has the user and system time of its children."""
    children = (Path(build) / "cpu" / test).read_text().splitlines()[1]
    return sum(60 * int(minutes) + float(seconds) for minutes, seconds in re.findall(r"(\d+)m([\d.]+)s", children))


def read_rows(path=PLACES):
    """By test. A row without a cost is an error, since it would count as free."""
    rows = {}
    with open(path, encoding="utf-8-sig", newline="") as file:
        reader = csv.DictReader(file, restval="")
        for row in reader:
            has_cost = re.fullmatch(r"\d+(\.\d+)?", row["cpu_s"]) and float(row["cpu_s"]) > 0
            if not has_cost or row["place"] not in PLACE_NAMES or row["sanitized"] not in ("yes", "no") or row["test"] in rows:
                sys.exit(f"{path}:{reader.line_num}: expected one row for {row['test']}, with a place, yes or no, and a cost above 0; "
                         f"delete this row, and run sh tests/edit.sh {row['test']}")
            rows[row["test"]] = Row(row["place"], row["sanitized"] == "yes", float(row["cpu_s"]))
    return rows


def write_rows(rows, path=PLACES):
    with open(path, "w", encoding="utf-8", newline="") as file:
        writer = csv.writer(file, lineterminator="\n")
        writer.writerow(["test", "place", "sanitized", "cpu_s"])
        for name, row in sorted(rows.items()):
            writer.writerow([name, row.place, "yes" if row.is_sanitized else "no", f"{max(row.seconds, 0.01):.2f}"])


def first_row(labels, seconds):
    """The least that a test gets. choose.py adds to that what the budgets allow."""
    place = "sampled"
    if seconds < CHEAP_S or "always" in labels:
        place = "quick"
    elif "always_in_ci" in labels:
        place = "ci"
    return Row(place, "always_sanitized" in labels, seconds)


def tests_of_every_run():
    return {name for name, row in read_rows().items() if row.place != "sampled"}


def spent_seconds(rows):
    spent = {place: sum(row.seconds for row in rows.values() if row.place == place) for place in PLACE_NAMES}
    return spent | {"sanitized": sum(row.seconds for row in rows.values() if row.is_sanitized)}


def find_errors(rows, tests):
    for test in tests:
        row = rows.get(test.name)
        if row is None:
            yield f"{test.name} has no recorded cost; sh tests/edit.sh {test.name} records it"
            continue

        least = first_row(test.labels, CHEAP_S)
        if PLACE_NAMES.index(row.place) > PLACE_NAMES.index(least.place):
            yield f"{test.name} has the place {row.place}, but its label asks for {least.place}"
        if least.is_sanitized and (not row.is_sanitized or test.labels & NOT_SANITIZED):
            yield f"{test.name} has the label always_sanitized, but its row or another label keeps it from the sanitizers"

    for name in sorted(rows.keys() - {test.name for test in tests}):
        yield f"{name} is no test; delete its row"

    spent = spent_seconds(rows)
    for name, budget in BUDGETS_S.items():
        if spent[name] > budget:
            yield f"the {name} tests cost {spent[name]:.1f} CPU-seconds, above their budget of {budget}; shorten one, or let it be sampled"
