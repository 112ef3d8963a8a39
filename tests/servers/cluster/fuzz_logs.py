# SPDX-License-Identifier: Apache-2.0
"""fuzz_logs.py PROGRAM LOG…: a damaged or shuffled log is read or refused, and never causes a crash or a script's error."""
import os
import random
import subprocess
import sys
from pathlib import Path

program, *names = sys.argv[1:]
lines = [line for name in names for line in Path(name).read_bytes().splitlines()]
PIECES = [b'"', b"\\", b"\0", b"\xff", b"99999999999999999999", b"e308", b" ", b"\t", b"(", b"\n", b"0", b"-", b"x" * 20000]

for seed in range(2000 if os.environ.get("FAULTLINE_DEEP") == "1" else 30):
    draw = random.Random(seed)
    damaged = [lines[0]]
    for line in draw.choices(lines, k=draw.randint(1, 60)):
        for _ in range(draw.choice([0, 0, 1, 3])):
            at = draw.randint(0, len(line))
            line = line[:at] + draw.choice(PIECES) + line[at + draw.choice([0, 1, 5, 1000]):]
        damaged.append(line)
    Path("damaged.log").write_bytes(b"\n".join(damaged))

    result = subprocess.run([program, "replay", Path(__file__).parent / "show.lua", "--seed", "1", "--cluster", "damaged.log"],
                            capture_output=True, check=False, timeout=60)
    is_refused = result.returncode == 2 and any(text in result.stderr for text in (b"damaged.log", b"cluster.", b"etcd would refuse"))
    if result.returncode != 0 and not is_refused:
        sys.exit(f"seed {seed}: status {result.returncode}: {(result.stderr + result.stdout)[-600:]!r}")
