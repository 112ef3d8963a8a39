# SPDX-License-Identifier: Apache-2.0
"""fuzz_metrics.py PROGRAM: a damaged metrics.txt is read, or refused with its line or for its encoding. FAULTLINE_DEEP=1 tries more."""
import os
import random
import re
import subprocess
import sys
from pathlib import Path

PIECES = [b"", b"\n", b"{", b"}", b'"', b"NaN", b"+Inf", b"-1", b"1e999", b"\0", b"\xff", b" ", b"0", b'le="1"']
original = Path("metrics.txt").read_bytes()
Path("fuzzed.lua").write_text('return { metrics = "fuzzed.txt", data = 0, disk = { sync = 1*ms }, network = { rtt = 1*ms } }')
Path("idle.lua").write_text('scenario "idle" { seeds = 1, run = function() end }')

for seed in range(3000 if os.environ.get("FAULTLINE_DEEP") == "1" else 40):
    generator, page = random.Random(seed), bytearray(original)
    for _ in range(generator.randint(1, 4)):
        at = generator.randrange(len(page))
        page[at:at + generator.randrange(8)] = generator.choice(PIECES)
    Path("fuzzed.txt").write_bytes(page)

    result = subprocess.run([sys.argv[1], "run", "idle.lua", "--cluster", "fuzzed.lua"],
                            capture_output=True, check=False)
    is_refused = result.returncode == 2 and re.search(rb"fuzzed\.txt(:\d+: |: found a zero byte)", result.stderr)
    assert result.returncode == 0 or is_refused, (seed, result)
