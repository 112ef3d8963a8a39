#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares simulated failures with those of a real etcd 3.5.30, in native.csv.

Each median must lie within the native range, widened by 20 % or 0.5 s, or by 5 points for a share.
misses.csv lists the figures that are known not to, each with a range of its own.
"""
import argparse
import csv
import json
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
SHARES = ("pinned_failed_share", "balanced_failed_share", "holders_gave_up_share")
TIMES = ("write_gap", "read_gap", "lease_overrun_time", "recovery_time")


def read_rows(name: str) -> list[dict[str, str]]:
    with open(HERE / name, newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def target_range(metric: str, samples: list[float]) -> tuple[float, float]:
    low, high = min(samples), max(samples)
    if metric in SHARES:
        return low - 0.05, high + 0.05
    return low - max(0.2 * low, 0.5), high + max(0.2 * high, 0.5)


def simulate(options: argparse.Namespace, condition: str) -> dict[str, float]:
    """Returns the median of each metric."""
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "report.json")
        command = [options.program, "run", str(HERE / "failures.lua"), "--param", f"conditions={condition}",
                   "--seeds", options.seeds, "--jobs", "1", "--json", str(report), "-q"]
        if options.etcd:
            command += ["--server", "etcd", "--server-binary", options.etcd, "--known", "shipped"]
        run = subprocess.run(command, capture_output=True, text=True, check=False)
        if run.returncode != 0:
            print(run.stdout, run.stderr)
            return {}
        metrics = json.loads(report.read_text(encoding="utf-8"))["scenarios"][0]["metrics"]
        return {name: summary["median"] for name, summary in metrics.items()}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("conditions", nargs="*", help="default: all")
    parser.add_argument("--etcd", help="a binary of etcd 3.5; default: the built-in core")
    parser.add_argument("--seeds", default="11")
    options = parser.parse_intermixed_args()

    native = read_rows("native.csv")
    target = "etcd" if options.etcd else "core"
    misses = {(row["condition"], row["metric"]): (float(row["low"]), float(row["high"]))
              for row in read_rows("misses.csv") if row["target"] == target}
    verdicts = []
    for condition in options.conditions or dict.fromkeys(row["condition"] for row in native):
        medians = simulate(options, condition)
        for metric in TIMES + SHARES:
            samples = [float(row[metric]) for row in native if row["condition"] == condition and row[metric]]
            if not samples:
                continue
            found = medians.get(metric, float("nan"))
            low, high = target_range(metric, samples)
            known_low, known_high = misses.get((condition, metric), (low, high))
            if low <= found <= high:
                verdicts.append("ok")
            elif known_low <= found <= known_high:
                verdicts.append("miss")
            else:
                verdicts.append("FAIL")
            print(f"{verdicts[-1]:4} {condition:13} {metric:21} {found:7.3f}  native {statistics.median(samples):.3f}"
                  f" ({min(samples):g} to {max(samples):g})", flush=True)
    print(f"{verdicts.count('ok')} of {len(verdicts)} medians meet the target")
    return 1 if "FAIL" in verdicts or not verdicts else 0


if __name__ == "__main__":
    sys.exit(main())
