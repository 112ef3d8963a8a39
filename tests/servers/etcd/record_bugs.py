# SPDX-License-Identifier: Apache-2.0
"""usage: record_bugs.py PROGRAM ETCD [REPRODUCTION…]

Runs every reproduction of scenarios/servers/etcd on this binary, and writes its column of failing_seeds.txt. Exits with
1 if a reproduction cannot run, or fails in a way that its row does not name. That cell is then left unmeasured.
"""
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
TABLE = HERE / "failing_seeds.txt"
REPRODUCTIONS = HERE.parents[2] / "scenarios/servers/etcd"
SEEDS, SEEDS_IF_RARE = 2, 10


def is_rare(cell: str) -> bool:
    if cell == "-":
        return False
    failed, seeds = map(int, cell.split("/"))
    return 0 < 2 * failed <= seeds


def seed_count(row: list[str]) -> int:
    """Never more than the reproduction's own seeds, since its timing may suit only those."""
    wanted = SEEDS_IF_RARE if any(map(is_rare, row[1:-1])) else SEEDS
    own = re.search(r"\bseeds = (\d+)", (REPRODUCTIONS / row[0]).read_text())
    return min(wanted, int(own[1])) if own else wanted


def allowed_names(cell: str) -> list[str]:
    names = cell.rstrip("?").split(",")
    return names + ["-"] if cell.endswith("?") else names


def measure(program: str, etcd: str, row: list[str]) -> str:
    """Returns the row's cell, or raises ValueError."""
    seeds = seed_count(row)
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "report.json")
        command = [program, "run", str(REPRODUCTIONS / row[0]), "--seeds", str(seeds), "--jobs", "1"]
        command += ["--server", "etcd", "--server-binary", etcd, "--json", str(path)]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        if result.returncode not in (0, 1):
            raise ValueError(f"status {result.returncode}\n{result.stdout}{result.stderr}")
        findings = json.loads(path.read_text())["findings"]

    for finding in findings:
        name = finding.get("bug", {}).get("id", "-")
        if name not in allowed_names(row[-1]):
            raise ValueError(f"found the name {name} for \"{finding['signature']}\", expected {row[-1]}")
    return f"{sum(finding['count'] for finding in findings)}/{seeds}"


def write_table(comments: list[str], rows: list[list[str]]) -> None:
    lines = [f"{row[0]:37} " + "".join(f"{cell:7} " for cell in row[1:-1]) + row[-1] for row in rows]
    TABLE.write_text("\n".join(comments + lines) + "\n")


def main(program: str, etcd: str, *chosen: str) -> int:
    lines = TABLE.read_text().splitlines()
    comments = [line for line in lines if line.startswith("#")]
    heading, *rows = (line.split() for line in lines if not line.startswith("#"))
    for name in set(chosen) - {row[0] for row in rows}:
        sys.exit(f"{TABLE}: found no row for {name}")

    version = subprocess.check_output([etcd, "--version"], text=True).splitlines()[0].split()[-1]
    if version not in heading:
        heading.insert(-1, version)
        for row in rows:
            row.insert(-1, "-")

    status, column = 0, heading.index(version)
    for row in rows:
        if chosen and row[0] not in chosen:
            continue
        before = row[column]
        try:
            row[column] = measure(program, etcd, row)
            print(f"{row[0]}: {row[column]} (was {before})", flush=True)
        except ValueError as error:
            status, row[column] = 1, "-"
            print(f"{row[0]}: FAILED: {error}", flush=True)
        write_table(comments, [heading, *rows])
    return status


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 2 else __doc__)
