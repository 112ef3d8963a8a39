#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs random fault schedules on etcd, simulated and natively, and compares their figures.

A figure agrees if the ranges of its simulated and native runs overlap, with the tolerance of calibration/compare.py.
Elections and retransmissions make some figures bimodal, so a schedule that differs gets more runs before it fails.
The lease checker is off, because a stalled or paused leader triggers known bugs of etcd that would end the run.
"""
import argparse
import json
import random
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1] / "world/calibration"))
from compare import SHARES, TIMES, target_range  # noqa: E402

KINDS = ("crash", "power_off", "pause", "isolate", "disk_stall", "loss", "storm")
ROUNDS = ("1..3", "4..6", "7..12")
NOT_JUDGED, SKIPPED = 3, 77

Samples = dict[str, list[float]]


def draw_schedule(number: int) -> str:
    """One or two faults, of different kinds and on different members."""
    draws = random.Random(number)
    count = draws.randint(1, 2)
    faults = zip(draws.sample(KINDS, count), draws.sample(("leader", "follower"), count))
    return " ".join(f"{kind}:{role}:{draws.uniform(0, 3):.1f}:{draws.uniform(2, 12):.1f}" for kind, role in faults)


def measure(options: argparse.Namespace, arguments: list[str], samples: Samples) -> None:
    """Adds the extremes of each figure. A run on a busy host has none."""
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "report.json")
        command = [options.program, "run", str(HERE / "schedule.lua"), "--server", "etcd", "--server-binary", options.etcd,
                   "--checks", "-lease", "--known", "shipped", "--json", str(report), *arguments]
        run = subprocess.run(command, capture_output=True, text=True, check=False)
        is_busy = run.returncode == NOT_JUDGED and "the host was too busy" in run.stdout
        if run.returncode != 0 and not is_busy:
            sys.exit(f"FAIL {arguments}\n{run.stdout}{run.stderr}")
        metrics = json.loads(report.read_text(encoding="utf-8"))["scenarios"][0]["metrics"]

    for name in TIMES + SHARES:
        if name in metrics:
            samples.setdefault(name, []).extend((metrics[name]["min"], metrics[name]["max"]))


def agrees(metric: str, simulated: Samples, native: Samples) -> bool:
    if metric not in simulated or metric not in native:
        return False
    low, high = target_range(metric, native[metric])
    return min(simulated[metric]) <= high and max(simulated[metric]) >= low


def describe(values: list[float] | None) -> str:
    return f"{min(values):5.2f} to {max(values):5.2f}" if values else "none"


def compare(options: argparse.Namespace, schedule: str) -> list[bool]:
    simulated: Samples = {}
    native: Samples = {}
    for seeds in ROUNDS:
        arguments = ["--param", f"schedule={schedule}", "--seeds", seeds]
        measure(options, [*arguments, "--jobs", "1"], simulated)
        measure(options, [*arguments, "--jobs", "3", "--native"], native)
        verdicts = {metric: agrees(metric, simulated, native) for metric in simulated | native}
        if all(verdicts.values()):
            break

    print(f"{schedule} ({seeds.partition('..')[2]} runs each way)")
    if not native:
        print("  the host was too busy")
        return []
    for metric, is_good in verdicts.items():
        print(f"  {'ok' if is_good else 'FAIL':4} {metric:21} simulated {describe(simulated.get(metric))},"
              f" native {describe(native.get(metric))}", flush=True)
    return list(verdicts.values())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("etcd")
    parser.add_argument("numbers", nargs="*", type=int, default=range(1, 13), help="of the schedules; default: 1 to 12")
    options = parser.parse_args()

    verdicts = [verdict for number in options.numbers for verdict in compare(options, draw_schedule(number))]
    if not verdicts:
        print("skipped: this host is too busy for native runs")
        return SKIPPED
    print(f"{sum(verdicts)} of {len(verdicts)} figures agree")
    return 0 if all(verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
