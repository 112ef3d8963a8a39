#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""usage: fuzz_yield.py CPU_SECONDS RESULTS.db PROGRAM ARGUMENT...

Runs `PROGRAM fuzz ARGUMENT...` with one worker until it has used that CPU time, and prints a CSV row for each run.
A row has the campaign's CPU time when the run appeared in the results file, which may be a second late.
"""
import contextlib
import csv
import json
import os
import pathlib
import sqlite3
import subprocess
import sys
import time

RUNS = """SELECT name, seed, verdict, events, json FROM run JOIN scenario ON id = run.scenario
          LEFT JOIN finding USING(scenario, seed) ORDER BY id, seed"""
USAGE_STATUS = 2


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


def main() -> None:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    budget, path = float(sys.argv[1]), pathlib.Path(sys.argv[2]).absolute()
    if path.exists():
        sys.exit(f"{path}: exists already")

    command = [sys.argv[3], "fuzz", *sys.argv[4:], "--jobs", "1", "--db", str(path)]
    table = csv.writer(sys.stdout, lineterminator="\n")
    table.writerow(["cpu_seconds", "scenario", "seed", "verdict", "events", "bug"])
    seen = set()
    used = 0.0
    with subprocess.Popen(command, stdout=sys.stderr) as campaign:
        while used < budget and campaign.returncode is None:
            time.sleep(0.25)
            used = max(used, cpu_seconds(campaign.pid))
            campaign.poll()
            for name, seed, verdict, events, finding in stored_runs(path):
                if (name, seed) not in seen:
                    seen.add((name, seed))
                    table.writerow([f"{used:.2f}", name, seed, verdict, events, json.loads(finding or "{}").get("bug_id")])
            sys.stdout.flush()
        campaign.terminate()

    if campaign.returncode == USAGE_STATUS or not seen:
        sys.exit("the campaign did not run")


main()
