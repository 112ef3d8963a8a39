# SPDX-License-Identifier: Apache-2.0
"""Reads the tables of scenarios/swarm with fuzzer_lists.lua, for tests/manual/generate.py."""
import re
import shutil
import subprocess
import tempfile
from pathlib import Path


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
