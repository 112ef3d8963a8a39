#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""usage: fuzz_yield.py CPU_SECONDS RESULTS.db PROGRAM ARGUMENT...
       fuzz_yield.py CPU_SECONDS FLAWS.csv[:PATTERN] PROGRAM ARGUMENT...
       fuzz_yield.py CPU_SECONDS MUTANTS_FOLDER[:PATTERN] PROGRAM ARGUMENT...

The first form runs `PROGRAM fuzz ARGUMENT...` with one worker until it has used that CPU time, and prints a CSV row
for each run. A row has the campaign's CPU time when the run appeared in the results file, which may be a second late.
`bug` is the known bug of its finding, and `other_bugs` lists the others that it met. At the end, the standard error
gets each bug with the time of its first run, and its number of runs.

The second form prints, for each flaw whose name matches, the CPU time until such a campaign finds it, and the case of
that run. It exits with 1 if a flaw is missed. tests/flaws/README.md describes the lists.

The third form does the same for the stored mutants below a folder, such as tests/mutants. It links each into PROGRAM,
which must be in its build folder.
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

RUNS = """SELECT name, seed, verdict, events, json,
            (SELECT group_concat(name || '=' || value, ' ') FROM drawn
             WHERE scenario = id AND seed = run.seed AND value NOT IN ('none', 'any', 'false') AND name IN
               ('case', 'change', 'ending', 'episode', 'errors', 'handovers', 'lease_rounds', 'operation', 'overlap',
                'path', 'profile', 'recovery', 'repetition', 'second_fault', 'sequence', 'size', 'tour', 'turns'))
          FROM run JOIN scenario ON id = run.scenario LEFT JOIN finding USING(scenario, seed) ORDER BY id, seed"""
ROOT = pathlib.Path(__file__).resolve().parents[3]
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
    case: str  # The drawn parameters that say what the run did. Only a failure has them.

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


def stored_runs(path: pathlib.Path) -> list[tuple[str, int, int, int, str, str]]:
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
                for name, seed, verdict, events, finding, case in stored_runs(results):
                    if (name, seed) not in seen:
                        seen.add((name, seed))
                        yield Run(used, name, seed, verdict, events, json.loads(finding or "{}"), case or "")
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
                          run.finding.get("rule"), run.scenario, run.case, *named_rule(run, flaw))
                missing.remove(flaw)
                times.append(run.cpu_seconds)
            if not missing:
                break

    for flaw in missing:
        print_row(flaw["name"], "missed", *[""] * 7)
    return times


def read_flaws(sample: pathlib.Path) -> list[dict[str, str]]:
    if sample.is_dir():
        return [{"name": path.stem, "arguments": "", "mutant": str(path)} for path in sorted(sample.rglob("*.mutant"))]
    with sample.open(newline="", encoding="utf-8-sig") as file:
        return list(csv.DictReader(file))


def build_mutant(mutant: str, program: str) -> str:
    """Returns the mutated program, which finds the same scenarios as the original."""
    build = pathlib.Path(program).parent
    if not os.path.lexists("scenarios"):
        os.symlink(build.parent / "scenarios", "scenarios")
    subprocess.run(["sh", ROOT / "tests/mutants/build.sh", build, mutant, "build"], check=True, stdout=sys.stderr)
    return os.path.abspath("build/faultline")


def print_flaws(budget: float, sample: pathlib.Path, pattern: str, program: str, arguments: list[str]) -> bool:
    """Returns whether all were found. Flaws with the same program and arguments share a campaign."""
    campaigns: dict[tuple[str, str], list[dict[str, str]]] = {}
    for flaw in read_flaws(sample):
        if re.search(pattern, flaw["name"]):
            campaigns.setdefault((flaw.get("mutant", ""), flaw["arguments"]), []).append(flaw)
    if not campaigns:
        sys.exit(f"{sample}: no flaw matches '{pattern}'")

    times = []
    print_row("flaw", "cpu_seconds", "seed", "checker", "rule", "scenario", "case", "broken_rule", "as_expected")
    with tempfile.TemporaryDirectory() as folder, open(os.devnull, "w") as log:
        os.chdir(folder)
        if not sample.is_dir():
            subprocess.run(["sh", sample.with_name("prepare.sh"), program], check=True, stdout=sys.stderr)
        for number, ((mutant, own), flaws) in enumerate(campaigns.items()):
            results = pathlib.Path(folder, f"{number}.db")
            stop = [] if flaws[0].get("bug") else ["--fail-fast"]
            flawed = build_mutant(mutant, program) if mutant else program
            times += search(fuzz(budget, results, flawed, shlex.split(own) + stop + arguments, log), flaws)

    count = sum(map(len, campaigns.values()))
    print(f"found {len(times)} of {count}; their times add up to {sum(times):.0f} CPU-seconds", file=sys.stderr)
    return len(times) == count


def main() -> None:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    budget, program, arguments = float(sys.argv[1]), sys.argv[3], sys.argv[4:]
    if "/" in program:
        program = os.path.abspath(program)

    sample, _, pattern = sys.argv[2].partition(":")
    if not (sample.endswith(".csv") or os.path.isdir(sample)):
        print_runs(budget, pathlib.Path(sys.argv[2]).absolute(), program, arguments)
    elif not print_flaws(budget, pathlib.Path(sample).absolute(), pattern, program, arguments):
        sys.exit(1)


main()
