#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""table.py PROGRAM ROOT: the manual's three tables of faults are those of the program. REWRITE=1 updates them."""
import os
import re
import subprocess
import sys
from pathlib import Path


def main() -> int:
    printed = subprocess.run([sys.argv[1], "list", "--fault-table"], check=True, capture_output=True, text=True).stdout
    status = 0
    for name, table in zip(["faults.md", "fuzzer-reference.md", "exhaustive.md"], printed.split("\n\n"), strict=True):
        path = Path(sys.argv[2], "scenarios/manual", name)
        page, table = path.read_text(), table.strip() + "\n"
        heading = "|".join(table.split("|")[:3])
        found = re.search(rf"^{re.escape(heading)}.*\n(\|.*\n)+", page, re.MULTILINE)
        if found and os.environ.get("REWRITE") == "1":
            path.write_text(page[:found.start()] + table + page[found.end():])
        elif not found or found.group() != table:
            print(f"FAIL: the table in {name} differs from `faultline list --fault-table`; use REWRITE=1")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
