# SPDX-License-Identifier: Apache-2.0
"""verdicts.py BUILD KEY COUNT SECONDS [PATH[:LINE]…]: run the measured tests on drawn mutants. run.sh calls this.

BUILD is the folder of measure.sh. The cheapest tests come first, and each runs with all the survivors whose
conditions it decides. If it fails, a bisection finds the mutants that fail it by themselves.
"""
import json
import os
import resource
import signal
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

from conditions import measured, select
from draw import draw
from measurements import file_name
from switches import Switches

SKIPPED = 77
# A mutant may loop for ever. A test counts as hung after a minute and this many times its cost.
HANG_FACTOR = 20


def cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def list_tests(build):
    listing = subprocess.run(["ctest", "--test-dir", build, "--show-only=json-v1"], check=True, capture_output=True).stdout
    return json.loads(listing)["tests"]


def trial_of(command, folder, switches, cost_s):
    """Returns a function that says whether the command fails with a tuple of mutants."""
    @cache
    def fails(mutants):
        with tempfile.TemporaryDirectory() as marks:
            os.chmod(marks, 0o1777)  # Some tests change to another user.
            switches.turn_on(marks, mutants)
            with subprocess.Popen(command, cwd=folder, env=os.environ | {"FAULTLINE_BLOCKS": marks, "TMPDIR": marks},
                                  stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                                  start_new_session=True) as process:
                try:
                    return process.wait(60 + HANG_FACTOR * cost_s) not in (0, SKIPPED)
                except subprocess.TimeoutExpired:
                    os.killpg(process.pid, signal.SIGKILL)
                    return True

    return fails


def noticed(fails, mutants):
    """Those that fail the test by themselves. A test that also fails without a mutant notices none."""
    if not fails(mutants) or fails(()):
        return []
    if len(mutants) == 1:
        return list(mutants)
    half = len(mutants) // 2
    return noticed(fails, mutants[:half]) + noticed(fails, mutants[half:])


def in_groups(mutants):
    """Two mutants of one condition could undo each other."""
    groups = []
    for mutant in mutants:
        group = next((group for group in groups if all(other.file != mutant.file or abs(other.line - mutant.line) > 1 for other in group)), None)
        if group is None:
            groups.append([mutant])
        else:
            group.append(mutant)
    return map(tuple, groups)


def main(build, key, count, seconds, *places):
    build = Path(build).resolve()
    switches, measurements = Switches(build), measured(build)
    drawn = draw(select(switches, places), key, int(count))
    tests = [test | measurements[file_name(test["name"])] for test in list_tests(build) if file_name(test["name"]) in measurements]

    survivors = {mutant: {"deciding": 0, "met": 0} for mutant in drawn}
    for test in sorted(tests, key=lambda test: test["seconds"]):
        decided = set(test["decided"])
        fails = trial_of(test["command"], build / "tests", switches, test["seconds"])

        for group in in_groups([mutant for mutant in survivors if mutant.name in decided]):
            has_time = cpu_seconds() < float(seconds)
            for mutant in group:
                survivors[mutant]["deciding"] += 1
                survivors[mutant]["met"] += has_time
            if not has_time:
                continue
            for mutant in noticed(fails, group):
                print(f"ok {mutant}: {test['name']}", flush=True)
                del survivors[mutant]

    for mutant, counts in survivors.items():
        print(f"FAIL {mutant}: it survives {counts['met']} of the {counts['deciding']} tests that decide its condition")
    print(f"{len(drawn) - len(survivors)} passed, {len(survivors)} failed, 0 skipped")
    return int(bool(survivors))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
