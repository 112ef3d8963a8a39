#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""table.py PROGRAM ROOT: the manual's three tables of faults are those of the program."""
import subprocess
import sys

sys.exit(subprocess.call([sys.executable, "-B", f"{sys.argv[2]}/tests/manual/generate.py", sys.argv[1], "reference/fault-kinds"]))
