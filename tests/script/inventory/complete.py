#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# test: ROOT
"""complete.py ROOT: each fault, each option of a disk or network, and each function of a driver is in the inventory.

The check then runs on damaged copies of the sources, in order to show that it can fail.
"""
import re
import sys
from pathlib import Path

SOURCES = {
    "inventory": "sim/script/inventory/inventory.def",
    "faults": "sim/world/faults/faults.def",
    "options": "sim/world/option_support.def",
    "aspects": "sim/world/faults/amounts.c",
    "fields": "sim/servers/drivers/declaration.lua",
}
LEFT_OUT = re.compile(r"\b(SCRIPT|SCRIPT_IF|ASKED|HAS_FAULTS)\b")


def list_problems(texts):
    rows = re.findall(r"^(FAULT|OPTION|OPERATION|BASIS)\((.*)\)$", texts["inventory"], re.MULTILINE)
    faults = {row.split(",")[0] for group, row in rows if group == "FAULT"}
    options = {row.split('"')[1] for group, row in rows if group == "OPTION"}
    fields = set()
    for group, row in rows:
        if group in ("OPERATION", "BASIS"):
            fields.update(row.split('"')[3 if group == "OPERATION" else 1].split())

    for fault in re.findall(r"^FAULT\((\w+),", texts["faults"], re.MULTILINE):
        if fault not in faults:
            yield f"the fault {fault} has no row"
    for option in re.findall(r'^SUPPORT\("((?:network|disk)\.\w+|\w+_names)"', texts["options"], re.MULTILINE):
        if option not in options:
            yield f"the option {option} has no row"
    for field in re.findall(r'(\w+) = "function[^"]*"', texts["fields"]):
        if field not in fields:
            yield f"the field {field} has no row"

    for group, row in rows:
        if LEFT_OUT.search(row) and row.endswith("NULL"):
            yield f"{row.split(',')[0]} is left out without a reason"
        aspect = re.match(r'"[^"]*", *("[^"]*")', row)
        if group == "OPTION" and aspect and aspect[1] not in texts["aspects"]:
            yield f"no fault has the aspect {aspect[1]}"


def main():
    texts = {name: Path(sys.argv[1], path).read_text() for name, path in SOURCES.items()}
    problems = [f"{SOURCES['inventory']}: {problem}" for problem in list_problems(texts)]

    additions = [
        ("faults", 'FAULT(FLOOD, "flood", DISK, SLOWS)'),
        ("options", 'SUPPORT("disk.tears", TAKES)'),
        ("fields", 'vacuum = "function or string",'),
        ("inventory", "FAULT(FLOOD, DRAWN, DRAWN, SCRIPT, ABSENT, NULL)"),
        ("inventory", 'OPTION("disk.tears", "torn writes", DRAWN, DRAWN, DRAWN, ABSENT, NULL)'),
    ]
    for name, line in additions:
        changed = {**texts, name: f"{texts[name]}\n{line}\n"}
        if len(list(list_problems(changed))) != len(list(list_problems(texts))) + 1:
            problems.append(f"the check does not notice: {line}")

    for problem in problems:
        print(f"FAIL: {problem}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
