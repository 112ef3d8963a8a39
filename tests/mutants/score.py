# SPDX-License-Identifier: Apache-2.0
"""score.py BUILD FOLDER KEY SECONDS: scores `faultline fuzz` on the mutants that KEY draws; see SCORES.md.

Each mutant gets SECONDS of CPU time. The rows go to FOLDER/scores.csv."""
import csv
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

from core_copy import HERE, ROOT, CoreCopy
from core_sites import draw

MEMORY_BYTES = 8 << 30  # A mutant may allocate without end.


def build_switched(build, folder, sites):
    copy = CoreCopy(build, folder, ["-include", HERE / "core_switch.h"])
    for number, site in sorted(enumerate(sites, 1), key=lambda pair: -pair[1].start):
        text = (copy.tree / site.file).read_text()
        (copy.tree / site.file).write_text(text[:site.start] + site.new.replace("@", str(number), 1) + text[site.end:])
    shutil.copy(HERE / "core_switch.c", copy.tree)
    return copy.link()


def session_seconds(session):
    """The CPU time of a session's processes, and of the children that they have waited for."""
    ticks = 0
    for path in Path("/proc").glob("[0-9]*/stat"):
        try:
            fields = path.read_text().rpartition(")")[2].split()
        except OSError:
            continue
        if int(fields[3]) == session:
            ticks += sum(map(int, fields[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


def run_campaign(command: list[str], folder: Path, budget: float, **variables: str) -> tuple[int | None, float, str]:
    """Returns the exit status (None if the budget ran out), the CPU-seconds and the output."""
    log = folder / "fuzz.log"
    environment = dict(os.environ, CI="true", **variables)
    with log.open("w") as out:
        process = subprocess.Popen(command, cwd=folder, env=environment, stdout=out, stderr=out, start_new_session=True,
                                   preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (MEMORY_BYTES, MEMORY_BYTES)))
    seconds = 0.0
    try:
        while process.poll() is None and seconds < budget:
            time.sleep(0.2)
            seconds = max(seconds, session_seconds(process.pid))
    finally:
        status = process.poll()
        if status is None:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()
    return status, seconds, log.read_text(errors="replace")


def first_checker(printed: str) -> str:
    return "".join(re.findall(r"^scenario .*, seed .*\n([a-z-]+): ", printed, re.M)[:1])


def fuzz(program, folder, number, budget):
    """Returns what `run_campaign` does, and the triggered mutants."""
    triggers = folder / "triggers"
    triggers.write_bytes(bytes(4096))
    ending = run_campaign([program, "fuzz", "--fail-fast", "--jobs", "1"], folder, budget, MUTANT=str(number), MUTANT_TRIGGERS=str(triggers))
    return *ending, {slot for slot, byte in enumerate(triggers.read_bytes()) if byte}


def main(build, folder, key, budget):
    folder, budget = Path(folder).resolve(), float(budget)
    sites = draw(ROOT, key)
    program = build_switched(build, folder, sites)

    # A mutant runs as the sound core does until it is triggered, so the others need no campaign of their own.
    status, _, printed, triggered = fuzz(program, folder, 0, budget)
    if status not in (None, 0):
        sys.exit(f"{printed}\nthe campaign fails without a mutant")

    results = Counter()
    with (folder / "scores.csv").open("w", newline="", buffering=1) as file:
        rows = csv.writer(file, lineterminator="\n")
        rows.writerow(["area", "file", "line", "code", "change", "result", "cpu_seconds", "checker"])
        for number, site in enumerate(sites, 1):
            result, seconds, checker = "not triggered", "", ""
            if number in triggered:
                status, spent, printed, _ = fuzz(program, folder, number, budget)
                result = {1: "found", None: "not found", 0: "not found"}.get(status, f"status {status}")
                seconds = f"{spent:.1f}"
                checker = first_checker(printed)
            rows.writerow([site.area, site.file, site.line, " ".join(site.old.split()), site.change, result, seconds, checker])
            results[result] += 1

    print(f"{len(sites)} mutants: " + ", ".join(f"{count} {result}" for result, count in results.most_common()))
    has_failed = results["found"] < len(triggered) / 3  # Far below any measurement, so chance cannot cause it.
    print(f"{int(not has_failed)} passed, {int(has_failed)} failed, 0 skipped")
    return has_failed


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
