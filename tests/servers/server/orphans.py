#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""orphans.py COMMAND…: runs the command, and fails if it leaves a process behind, whether alive or not reaped."""
import ctypes
import os
import subprocess
import sys

PR_SET_CHILD_SUBREAPER = 36

assert ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
print("status", subprocess.run(sys.argv[1:], check=False).returncode)
try:
    os.waitpid(-1, os.WNOHANG)
except ChildProcessError:
    sys.exit(0)
sys.exit("found an orphan")
