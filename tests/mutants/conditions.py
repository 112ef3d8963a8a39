# SPDX-License-Identifier: Apache-2.0
"""conditions.py BUILD [PATH…]: count the conditions that the tests decide, and list the others in those paths.

BUILD is the folder of measure.sh.
"""
import sys

from draw import within
from measurements import read_measurements
from switches import Switches


def measured(build):
    measurements = read_measurements(build)
    if not measurements:
        print(f"mutants: found no measurement in {build}; run tests/mutants/measure.sh", file=sys.stderr)
        sys.exit(2)
    return measurements


def select(switches, places):
    mutants = within(switches.mutants, places)
    if not mutants:
        print(f"mutants: found no condition in {' '.join(places)}; tests/mutants/draw.py lists the areas", file=sys.stderr)
        sys.exit(2)
    return mutants


def main(build, *places):
    decided = {name for found in measured(build).values() for name in found["decided"]}
    mutants = select(Switches(build), places)

    for mutant in mutants:
        if places and mutant.name not in decided:
            print(f"{mutant.file}:{mutant.line}: {mutant.removed}")

    for area in [*dict.fromkeys(mutant.area for mutant in mutants), "all"]:
        names = {mutant.name for mutant in mutants if area in (mutant.area, "all")}
        print(f"{area}: {len(names & decided)} of {len(names)} decided, {len(names & decided) / len(names):.1%}")


if __name__ == "__main__":
    main(*sys.argv[1:])
