# SPDX-License-Identifier: Apache-2.0
"""terminal.py COLUMNS COMMAND...: print what the command writes to a terminal of that width, without colours."""
import contextlib
import fcntl
import os
import re
import struct
import subprocess
import sys
import termios

reader, terminal = os.openpty()
fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", 24, int(sys.argv[1]), 0, 0))
with subprocess.Popen(sys.argv[2:], stdout=terminal, stderr=subprocess.DEVNULL) as process:
    os.close(terminal)
    output = b""
    with contextlib.suppress(OSError):  # Linux reports the end as EIO.
        while chunk := os.read(reader, 4096):
            output += chunk

sys.stdout.buffer.write(re.sub(rb"\x1b\[[0-9;]*[mK]|\r", b"", output))
sys.exit(process.returncode)
