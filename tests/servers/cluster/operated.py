# SPDX-License-Identifier: Apache-2.0
"""Runs a scenario that uses operated.lua, and gives the members' logs to --cluster. The arguments are PROGRAM and ETCD."""
import re
import subprocess
import sys
from pathlib import Path

program, etcd = sys.argv[1:3]
TOOLS = [path for name in ("etcd", "etcdctl", "etcdutl") if (path := Path(etcd).with_name(name)).exists()]


def simulate(script, seed, *options):
    """Yields the text of each line "mark TEXT", with the files that have each member's log until then."""
    words = [program, "replay", Path(__file__).with_name(script), "--seed", str(seed), "-v", *options,
             *(f"--program={tool}" for tool in TOOLS)]
    result = subprocess.run(words, capture_output=True, text=True, check=False)
    assert result.returncode == 0, f"{options}: {result.stdout[-2500:]}{result.stderr}"

    logs = {}
    for who, kind, text in re.findall(r"^ *[\d.]+s  (\w+) +(log|note) +(.*)$", result.stdout, re.MULTILINE):
        if kind == "log" and re.fullmatch(r"a\d", who) and not text.startswith("$ "):
            logs.setdefault(f"n{who[1]}.log", []).append(text + "\n")
        elif text.startswith("note: mark "):
            for name, lines in logs.items():
                Path(name).write_text("".join(lines), encoding="utf-8")
            yield text.removeprefix("note: mark "), sorted(logs)


def diagnose(files):
    """Returns the status and the output, in one line."""
    Path("idle.lua").write_text('scenario "idle" { seeds = 1, run = function() end }', encoding="utf-8")
    result = subprocess.run([program, "run", "idle.lua", "--brief", "--jobs", "1", *(f"--cluster={file}" for file in files)],
                            capture_output=True, text=True, check=False)
    assert result.returncode in (0, 1, 2, 3), result.stderr
    return result.returncode, " ".join((result.stdout + result.stderr).split())
