# SPDX-License-Identifier: Apache-2.0
"""table.py MANUAL DAMAGES: compares the manual's table of reply fields with the output of damage_fields."""

import json
import re
import sys
from pathlib import Path


def quoted(cell: str) -> list[str]:
    return re.findall(r"`([^`]+)`", cell)


def main(manual: str, output: str) -> int:
    damages: list[dict[str, str]] = [json.loads(line) for line in Path(output).read_text().splitlines()]
    section = Path(manual).read_text(encoding="utf-8").split("## The fields of etcd's replies")[1].split("\n#")[0]
    unlisted = {damage["field"] for damage in damages}
    errors = []
    for row in re.findall(r"^\| (`.*)\|$", section, re.MULTILINE):
        names, _, rules, unchecked = row.split("|")
        method = ""
        found = set()
        for name in quoted(names):  # A name that starts with a dot continues the method before it.
            method = name.split(".")[0] or method
            field = f"{method}.{name.split('.')[1]}"
            unlisted.discard(field)
            own = [damage for damage in damages if damage["field"] == field]
            missed = [damage for damage in own if not damage["rule"]]
            found |= {damage["rule"] for damage in own}
            if len(missed) == len(own):
                errors.append(f"{field}: no damage was detected")
            elif missed and not unchecked.strip():
                errors.append(f"{field}: {len(missed)} damages were missed, such as {missed[0]}")
            elif unchecked.strip() and not missed:
                errors.append(f"{field}: the manual lists a gap, but every damage was detected")
        errors += [f"{names}: no damage broke the rule {rule}" for rule in quoted(rules) if rule not in found]
    errors += [f"{field}: the manual lacks it" for field in sorted(unlisted)]
    print(*errors, f"{sum(bool(damage['rule']) for damage in damages)} of {len(damages)} detected", sep="\n")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
