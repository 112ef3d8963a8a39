#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""usage: fuzz_yield.py CPU_SECONDS RESULTS.db PROGRAM ARGUMENT...
       fuzz_yield.py CPU_SECONDS FLAWS.csv[:PATTERN] PROGRAM ARGUMENT...

The first form runs `PROGRAM fuzz ARGUMENT...` with one worker until it has used that CPU time, and prints a CSV row
for each run. A row has the campaign's CPU time when the run appeared in the results file, which may be a second late.
`bug` is the known bug of its finding, and `other_bugs` lists the others that it met. At the end, the standard error
gets each bug with the time of its first run, and its number of runs.

The second form prints, for each flaw whose name matches, the CPU time until such a campaign finds it. It exits with 1
if a flaw is missed. tests/flaws/README.md describes the lists.
"""
import contextlib
import csv
import dataclasses
import json
import os
import pathlib
import re
import shlex
import sqlite3
import subprocess
import sys
import tempfile
import time
from collections.abc import Generator
from typing import Any, TextIO

RUNS = """SELECT name, seed, verdict, events, json FROM run JOIN scenario ON id = run.scenario
          LEFT JOIN finding USING(scenario, seed) ORDER BY id, seed"""
USAGE_STATUS = 2
VIOLATED = 1


@dataclasses.dataclass
class Run:
    cpu_seconds: float
    scenario: str
    seed: int
    verdict: int
    events: int
    finding: dict[str, Any]

    def bugs(self) -> list[str]:
        findings = [self.finding, *self.finding.get("also", [])]
        return [finding["bug_id"] for finding in findings if "bug_id" in finding]


def cpu_seconds(pid: int) -> float:
    """Returns the time of a process and all its descendants, living or reaped."""
    try:
        fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        children = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except OSError:
        return 0
    own = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
    return own + sum(cpu_seconds(int(child)) for child in children)


def stored_runs(path: pathlib.Path) -> list[tuple[str, int, int, int, str]]:
    try:
        with contextlib.closing(sqlite3.connect(f"{path.as_uri()}?mode=ro", uri=True)) as results:
            return results.execute(RUNS).fetchall()
    except sqlite3.OperationalError:  # The campaign has not yet created the file.
        return []


def fuzz(budget: float, results: pathlib.Path, program: str, arguments: list[str],
         log: TextIO) -> Generator[Run, None, None]:
    """Yields the runs of one campaign, which ends with its budget or when the generator is closed."""
    command = [program, "fuzz", *arguments, "--jobs", "1", "--db", str(results)]
    seen = set()
    used = 0.0
    with subprocess.Popen(command, stdout=log, stderr=log) as campaign:
        try:
            while used < budget and campaign.returncode is None:
                time.sleep(0.25)
                used = max(used, cpu_seconds(campaign.pid))
                campaign.poll()
                for name, seed, verdict, events, finding in stored_runs(results):
                    if (name, seed) not in seen:
                        seen.add((name, seed))
                        yield Run(used, name, seed, verdict, events, json.loads(finding or "{}"))
        finally:
            campaign.terminate()

    if campaign.returncode == USAGE_STATUS or not seen:
        sys.exit(f"the campaign did not run: {shlex.join(command)}")


def print_row(*cells: object) -> None:
    csv.writer(sys.stdout, lineterminator="\n").writerow(cells)
    sys.stdout.flush()


def print_runs(budget: float, results: pathlib.Path, program: str, arguments: list[str]) -> None:
    if results.exists():
        sys.exit(f"{results}: exists already")

    times: dict[str, list[float]] = {}
    print_row("cpu_seconds", "scenario", "seed", "verdict", "events", "bug", "other_bugs")
    for run in fuzz(budget, results, program, arguments, sys.stderr):
        own = run.finding.get("bug_id")
        others = " ".join(bug for bug in run.bugs() if bug != own)
        print_row(f"{run.cpu_seconds:.2f}", run.scenario, run.seed, run.verdict, run.events, own, others)
        for bug in run.bugs():
            times.setdefault(bug, []).append(run.cpu_seconds)

    print(f"known bugs: {len(times)}", file=sys.stderr)
    for bug, own_times in times.items():
        print(f"  {bug}: first after {own_times[0]:.0f} CPU-seconds; runs: {len(own_times)}", file=sys.stderr)


def shows(run: Run, flaw: dict[str, str]) -> bool:
    if flaw.get("bug"):
        return flaw["bug"] in run.bugs()
    return run.verdict == VIOLATED


def named_rule(run: Run, flaw: dict[str, str]) -> tuple[str, str]:
    """Returns the rule of Raft that the finding names first, and whether the list expects that one."""
    operands = {operand["name"]: operand["value"] for operand in run.finding.get("operands", [])}
    rule = operands.get("broken_rule", "")
    if not flaw.get("broken_rule"):
        return rule, ""
    if rule in flaw["broken_rule"].split("|"):
        return rule, "yes"
    return rule, "no"


def search(runs: Generator[Run, None, None], flaws: list[dict[str, str]]) -> list[float]:
    """Prints a row for each flaw, and returns the times of those that were found."""
    missing, times = list(flaws), []
    with contextlib.closing(runs):
        for run in runs:
            for flaw in [flaw for flaw in missing if shows(run, flaw)]:
                print_row(flaw["name"], f"{run.cpu_seconds:.1f}", run.seed, run.finding.get("checker"),
                          run.finding.get("rule"), run.scenario, *named_rule(run, flaw))
                missing.remove(flaw)
                times.append(run.cpu_seconds)
            if not missing:
                break

    for flaw in missing:
        print_row(flaw["name"], "missed", "", "", "", "", "", "")
    return times


def print_flaws(budget: float, sample: pathlib.Path, pattern: str, program: str, arguments: list[str]) -> bool:
    """Returns whether all were found. Flaws with the same arguments share a campaign."""
    campaigns: dict[str, list[dict[str, str]]] = {}
    with sample.open(newline="", encoding="utf-8-sig") as file:
        for flaw in csv.DictReader(file):
            if re.search(pattern, flaw["name"]):
                campaigns.setdefault(flaw["arguments"], []).append(flaw)
    if not campaigns:
        sys.exit(f"{sample}: no flaw matches '{pattern}'")

    times = []
    print_row("flaw", "cpu_seconds", "seed", "checker", "rule", "scenario", "broken_rule", "as_expected")
    with tempfile.TemporaryDirectory() as folder, open(os.devnull, "w") as log:
        os.chdir(folder)
        subprocess.run(["sh", sample.with_name("prepare.sh"), program], check=True, stdout=sys.stderr)
        for number, (own, flaws) in enumerate(campaigns.items()):
            results = pathlib.Path(folder, f"{number}.db")
            stop = [] if flaws[0].get("bug") else ["--fail-fast"]
            times += search(fuzz(budget, results, program, shlex.split(own) + stop + arguments, log), flaws)

    count = sum(map(len, campaigns.values()))
    print(f"found {len(times)} of {count}; their times add up to {sum(times):.0f} CPU-seconds", file=sys.stderr)
    return len(times) == count


def main() -> None:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    budget, program, arguments = float(sys.argv[1]), sys.argv[3], sys.argv[4:]
    if "/" in program:
        program = os.path.abspath(program)

    sample = re.fullmatch(r"(.*?\.csv)(?::(.*))?", sys.argv[2])
    if not sample:
        print_runs(budget, pathlib.Path(sys.argv[2]).absolute(), program, arguments)
    elif not print_flaws(budget, pathlib.Path(sample[1]).absolute(), sample[2] or "", program, arguments):
        sys.exit(1)


main()
