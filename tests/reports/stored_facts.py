# SPDX-License-Identifier: Apache-2.0
"""stored_facts.py REPORT: prints the facts of a JSON report that come from its results file."""
import json
import sys

with open(sys.argv[1], encoding="utf-8") as file:
    report = json.load(file)
for scenario in report["scenarios"]:
    print(f"  {scenario['name']}: {scenario['verdict']}, {scenario['seeds']['runs']} runs, digest {scenario['digest']}")
    for failure in scenario["failures"]:
        print(f"    seed {failure['seed']}: {len(failure.get('events', []))} events, {failure['sentence'][:100]}")
for finding in report.get("findings", []):
    print(f"  finding {finding['signature']}")
