# SPDX-License-Identifier: Apache-2.0
"""conditions.py BUILD [PATH…]: count the conditions that the tests of every CI run decide, and list the others in those paths.

BUILD is the folder of selection/measure.sh.
"""
import sys
from pathlib import Path

from draw import within
from switches import Switches

sys.path.append(str(Path(__file__).resolve().parents[1] / "selection"))
from measurements import read_measurements
from places import tests_of_every_run


def measured_in_ci(build):
    """The measurements of the tests that every CI run has."""
    counted = tests_of_every_run()
    measurements = {test: found for test, found in read_measurements(build).items() if test in counted}
    if not measurements:
        print(f"mutants: found no measurement in {build}; run tests/selection/measure.sh", file=sys.stderr)
        sys.exit(2)
    return measurements


def select(switches, places):
    mutants = within(switches.mutants, places)
    if not mutants:
        print(f"mutants: found no condition in {' '.join(places)}; tests/mutants/draw.py lists the areas", file=sys.stderr)
        sys.exit(2)
    return mutants


def main(build, *places):
    decided = {name for found in measured_in_ci(build).values() for name in found["decided"]}
    mutants = select(Switches(build), places)

    for mutant in mutants:
        if places and mutant.name not in decided:
            print(f"{mutant.file}:{mutant.line}: {mutant.removed}")

    for area in [*dict.fromkeys(mutant.area for mutant in mutants), "all"]:
        names = {mutant.name for mutant in mutants if area in (mutant.area, "all")}
        print(f"{area}: {len(names & decided)} of {len(names)} decided, {len(names & decided) / len(names):.1%}")


if __name__ == "__main__":
    main(*sys.argv[1:])
