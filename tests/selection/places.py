# SPDX-License-Identifier: Apache-2.0
"""Reads and writes places.csv, which gives each test its place and its cost."""
import csv
import re
from pathlib import Path

PLACES = Path(__file__).with_name("places.csv")


def cpu_seconds(build, test):
    """The cost of the test's last run. The second line of the shell's `times` has the user and system time of its children."""
    children = (Path(build) / "cpu" / test).read_text().splitlines()[1]
    return sum(60 * int(minutes) + float(seconds) for minutes, seconds in re.findall(r"(\d+)m([\d.]+)s", children))


def sampled_tests():
    with open(PLACES, encoding="utf-8", newline="") as file:
        return {row["test"] for row in csv.DictReader(file) if row["place"] == "sampled"}
