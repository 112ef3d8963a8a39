# SPDX-License-Identifier: Apache-2.0
"""measurements.py BUILD: turn the marks of the tests that have just run into files of BUILD/measured.

Marks fit only the programs that made them. These files name lines and conditions instead, and so outlast a rebuild.
"""
import json
import shutil
import sys
from pathlib import Path

from places import cpu_seconds
from reached import Lines

sys.path.append(str(Path(__file__).resolve().parents[1] / "mutants"))
from switches import Switches


def read_measurements(build):
    """By test: its `seconds`, its `lines` as reached.py gives them, and the names of the conditions that it `decided`."""
    return {path.stem: json.loads(path.read_text()) for path in sorted((Path(build) / "measured").glob("*.json"))}


def main(build):
    lines, switches = Lines(build), Switches(build)
    (build / "measured").mkdir(exist_ok=True)

    for marks in sorted((build / "blocks").glob("*")):
        if not (build / "cpu" / marks.name).exists():
            continue  # The test has not ended.
        measurement = {"seconds": cpu_seconds(build, marks.name), "lines": lines.reached(marks), "decided": switches.decided(marks)}
        (build / "measured" / f"{marks.name}.json").write_text(json.dumps(measurement))
        shutil.rmtree(marks)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
