# SPDX-License-Identifier: Apache-2.0
"""measurements.py BUILD: turn the marks of the tests that have just run into files of BUILD/measured.

Marks fit only the programs that made them. These files name conditions instead, and so outlast a rebuild.
"""
import json
import re
import shutil
import sys
from pathlib import Path

from switches import Switches


def file_name(test):
    """As harness/register.cmake names the test's file in BUILD/cpu."""
    return test.replace("/", ".")


def read_measurements(build):
    """By file name: the test's `seconds`, and the names of the conditions that it `decided`."""
    return {path.stem: json.loads(path.read_text()) for path in sorted((Path(build) / "measured").glob("*.json"))}


def cpu_seconds(output_of_times):
    children = output_of_times.splitlines()[1]
    return sum(60 * int(minutes) + float(seconds) for minutes, seconds in re.findall(r"(\d+)m([\d.]+)s", children))


def main(build):
    switches = Switches(build)
    (build / "measured").mkdir(exist_ok=True)

    for marks in sorted((build / "blocks").glob("*")):
        times = build / "cpu" / marks.name
        if not times.exists():
            continue  # The test has not ended.
        measurement = {"seconds": cpu_seconds(times.read_text()), "decided": switches.decided(marks)}
        (build / "measured" / f"{marks.name}.json").write_text(json.dumps(measurement))
        shutil.rmtree(marks)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
