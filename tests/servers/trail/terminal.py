# SPDX-License-Identifier: Apache-2.0
"""terminal.py PROGRAM ARGUMENT...: runs the program as `faultline` on a terminal of $WIDTH or 80 columns, and prints what remains."""
import os
import pty
import re
import subprocess
import sys
import termios

width = int(os.environ.get("WIDTH", 80))
outer, inner = pty.openpty()
termios.tcsetwinsize(inner, (24, width))
environment = dict(os.environ, PATH=os.path.dirname(sys.argv[1]) + ":" + os.environ["PATH"])
process = subprocess.Popen(["faultline", *sys.argv[2:]], stdout=inner, stderr=inner, env=environment)
os.close(inner)

output = b""
try:
    while piece := os.read(outer, 4096):
        output += piece
except OSError:
    pass

for line in output.decode().split("\r\n")[:-1]:
    line = re.sub(r"\x1b\[[0-9;]*[mK]", "", line.split("\r")[-1])
    print(line if len(line) <= width else "TOO WIDE: " + line)
sys.exit(process.wait())
