# SPDX-License-Identifier: Apache-2.0
"""guard.py ROOT GROUP FINDINGS: fails unless those findings have every kind of that group, and no other.

FINDINGS has a line for each pair of cases that has just behaved as it should. The group "pairs" is that of the rig, and
each other one is a script in ../runs.
"""
import re
import sys
from pathlib import Path

from derive import ANY, derive, fits, read_product

# The first pattern that matches "FILE: KIND" gives a kind its group.
GROUPS = {
    "pairs": r"sim/check/",
    "deployments": r"sim/(script/kubernetes|servers/(etcd|server/members|server/containers))/"
                   r"|.*(exited for good|finished its start|partial (failover|recovery)|stale value|missed change)",
    "cores": r"sim/(world/target|script/(bindings|run))/|sim/world/(client/|health/|programs/|machine\.c)|.*split brain",
    "servers": r"",
}


def group_of(kind):
    return next(group for group, pattern in GROUPS.items() if re.match(pattern, f"{kind.file}: {kind}"))


def parse(line):
    """The rig prints checker, rule and sentence with tabs between them. The program prints "checker: sentence"."""
    if "\t" in line:
        return line.split("\t")
    checker, _, sentence = line.partition(": ")
    return checker, None, sentence


def compare(kinds, lines):
    """A finding counts only for the kind that says most about it, so that a vague kind needs a pair of its own."""
    tripped = set()
    for line in dict.fromkeys(lines):
        finding = parse(line)
        fitting = [kind for kind in kinds if kind.matches(*finding)]
        if fitting:
            tripped.add(max(fitting, key=lambda kind: len(str(kind).replace(ANY, ""))))
        else:
            yield f"the source has no such kind in this group: {line}"

    for kind in kinds:
        if kind not in tripped:
            yield f"{kind.file}: no pair trips {kind}"


def compare_names(kinds, script):
    """A script may be skipped or sampled, so the words of its pairs are compared with the source in any case."""
    names = re.findall(r"^pair '(.*?)'", script.read_text(), re.M)

    def is_name_of(name, kind):
        return all(part in str(kind) for part in name.split(".*")) or (kind.rule and fits(kind.rule, name))

    for name in names:
        if not any(is_name_of(name, kind) for kind in kinds):
            yield f"{script.name}: the source has no such kind in this group: {name}"
    for kind in kinds:
        if not any(is_name_of(name, kind) for name in names):
            yield f"{kind.file}: no pair in {script.name} names {kind}"


def main(root, group, findings):
    kinds, errors = derive(read_product(Path(root)))
    groups = {name: [kind for kind in kinds if group_of(kind) == name] for name in GROUPS}

    errors += compare(groups[group], Path(findings).read_text().splitlines())
    for script in sorted(GROUPS.keys() - {"pairs"}):
        errors += compare_names(groups[script], Path(__file__).parents[1] / "runs" / f"{script}.sh")

    if errors:
        sys.exit("\n".join([*errors, "tests/check/finding/README.md says how to add or remove a kind"]))
    print(f"each of {len(groups[group])} kinds has a pair; the other groups have {len(kinds) - len(groups[group])}")


if __name__ == "__main__":
    main(*sys.argv[1:])
