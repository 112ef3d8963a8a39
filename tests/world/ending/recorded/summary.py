# SPDX-License-Identifier: Apache-2.0
"""summary.py REPORT.json [--portable]: print what a JSON report concludes, as text that a diff can show.

The times and counts of a real program's run depend on the libraries of the host, so --portable leaves them out.
"""
import json
import sys


def counts(table):
    return ", ".join(f"{name} {count}" for name, count in sorted(table.items()) if count)


def describe(scenario, is_portable):
    yield f"{scenario['name']}: {scenario['verdict']}"
    yield f"  seeds: {counts(scenario['seeds'])}"
    for fact, runs in sorted(scenario["not_shown"].items()):
        yield f"  not shown: {fact}: {counts(runs)}"
    for limit in scenario.get("limits", []):
        yield f"  exemption: {limit['kind']}" + ("" if is_portable else f": {limit['text']}")

    if not is_portable:
        yield f"  faults: {counts(scenario['faults'])}"
        yield f"  checks: {counts(scenario['armed'])}"
        yield f"  operations: {json.dumps(scenario.get('operations'), sort_keys=True)}"

    for failure in scenario["failures"]:
        yield f"  seed {failure['seed']}, {failure['kind']}: {failure.get('signature') or failure['sentence']}"
        for event in [] if is_portable else failure["events"]:
            yield f"    {event['time_ns']} {event['member']}: {event['what']}"


with open(sys.argv[1], encoding="utf-8") as file:
    report = json.load(file)
print(f"reported status: {report['status']}")
for entry in report["scenarios"]:
    for line in describe(entry, "--portable" in sys.argv):
        print(line.rstrip())
