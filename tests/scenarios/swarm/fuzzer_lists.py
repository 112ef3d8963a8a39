#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""fuzzer_lists.py PROGRAM ROOT: the tables of the fuzzer reference are those of scenarios/swarm. REWRITE=1 updates them.

A comment `<!-- generated: NAME -->` precedes each table. Its rows and cells come from fuzzer_lists.lua, except for the
second column: that description is written on the page, and a row without one fails.
"""
import difflib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

TABLE = re.compile(r"^<!-- generated: ([a-z ]+) -->\n\n(\|.*\n\|.*\n)((?:\|.*\n)*)", re.MULTILINE)


def read_tables(program: str, root: Path) -> dict[str, dict[str, list[str]]]:
    with tempfile.TemporaryDirectory() as work:
        swarm = Path(shutil.copytree(root / "scenarios/swarm", Path(work, "swarm")))
        # These modules keep their tables to themselves.
        for module in (swarm / "etcd/features.lua", swarm / "profiles/select.lua"):
            module.write_text(re.sub(r"\nreturn \w+\n$", "\nreturn all\n", module.read_text(encoding="utf-8")), encoding="utf-8")
        script = shutil.copy(Path(__file__).with_suffix(".lua"), swarm)
        printed = subprocess.run([program, "replay", script, "--seed", "1", "-v"], check=True, stdout=subprocess.PIPE,
                                 encoding="utf-8").stdout

    tables: dict[str, dict[str, list[str]]] = {}
    for line in re.findall(r"\brow\|(.*)", printed):
        table, name, *cells = line.split("|")
        tables.setdefault(table, {})[name] = cells
    return tables


def main() -> int:
    root = Path(sys.argv[2])
    tables, errors = read_tables(sys.argv[1], root), []

    def generate(found: re.Match[str]) -> str:
        descriptions = dict(re.findall(r"^\| `([^`]+)` \| ([^|]+) \|", found[3], re.MULTILINE))
        text = found.string[found.start():found.start(3)]
        for name, cells in sorted(tables.pop(found[1]).items()):
            if name not in descriptions:
                errors.append(f"describe {name} in the table '{found[1]}'")
            text += " | ".join([f"| `{name}`", descriptions.get(name, ""), *cells]).replace("  ", " ") + " |\n"
        return text

    path = root / "scenarios/manual/fuzzer-reference.md"
    page = path.read_text(encoding="utf-8")
    generated = TABLE.sub(generate, page)
    errors += [f"the page lacks the table '{name}'" for name in tables]

    if os.environ.get("REWRITE") == "1":
        path.write_text(generated, encoding="utf-8")
    elif generated != page:
        sys.stdout.writelines(difflib.unified_diff(page.splitlines(True), generated.splitlines(True), "page", "source"))
        errors.append(f"{path.name} differs from scenarios/swarm; use REWRITE=1")
    for error in errors:
        print(f"FAIL: {error}")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
