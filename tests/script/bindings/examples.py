# SPDX-License-Identifier: Apache-2.0
"""examples.py PROGRAM ETCD [PAGE...]: the manual's sound scenarios hold on 2,000 seeds of the core, or 30 of etcd.

A scenario is sound if manual.py runs its block, or if the page runs its file without expecting a failure. One that
measures a failure or has large data costs as much as a server, and gets 30 seeds too.
"""
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
BLOCK = re.compile(r"^( *)```([^\n]*)\n(.*?)^\1```$", re.M | re.S)


def sound_runs(page, work):
    """Saves the page's scenarios in `work`, and yields each file with whether it runs on etcd."""
    for number, (_, fence, body) in enumerate(BLOCK.findall(page.read_text(encoding="utf-8"))):
        language, *words = shlex.split(fence) or [""]
        options = dict(word.partition("=")[::2] for word in words)
        if language == "lua" and "/" not in options.get("file", "/"):
            (work / options["file"]).write_text(body, encoding="utf-8")
        elif language == "lua" and not options:
            if not re.search(r"^\s*(scenario|experiment)\b", body, re.M):
                body = f'scenario "example" {{ run = function(c) {body} end }}'
            (work / f"block{number}.lua").write_text(body, encoding="utf-8")
            yield f"block{number}.lua", False
        elif language == "sh" and "exit" not in options:
            for edit in re.findall(r"^sed -i (.*\.lua)$", body, re.M):  # The page corrects a scenario that has failed.
                script, *names = shlex.split(edit)
                for name in names:
                    if (work / name).exists():
                        subprocess.run(["sed", "-i", script, name], cwd=work, check=True)
            for name, rest in re.findall(r"faultline run ([\w-]+\.lua)(.*)", body):
                if (work / name).exists() and not re.search(r"--(core|known|program|server(?! etcd))\b", rest):
                    yield name, "--server etcd" in rest


def main(program, etcd, *pages):
    failures = runs = 0
    for page in map(Path, pages or [ROOT / "README.md", *sorted(ROOT.glob("scenarios/manual/**/*.md"))]):
        with tempfile.TemporaryDirectory() as work:
            for name, is_on_etcd in sorted(set(sound_runs(page, Path(work)))):
                target = ["--server", "etcd", "--server-binary", etcd] if is_on_etcd else []
                is_costly = is_on_etcd or re.search(r"measure_failure|\bdata =", Path(work, name).read_text("utf-8"))
                command = [program, "run", name, *target, "--seeds", "30" if is_costly else "2000", "--jobs", "1", "-q"]
                print(f"{page.name}: {name}", *target[1:2], flush=True)
                failures += subprocess.run(command, cwd=work, check=False).returncode != 0
                runs += 1
    print(f"{failures} of {runs} examples failed")
    return failures > 0 or runs == 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
