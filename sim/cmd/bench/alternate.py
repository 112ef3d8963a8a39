#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares the CPU time of shell commands, such as one campaign with two releases.

The commands take turns of a quarter of a second, so that all meet the same noise of a busy machine. The time includes
every process that they start. With --own, each command instead runs under perf, which shows how its time relates to
that of the servers' own code: their instructions and those of their libraries, without the kernel and the stub.
"""
import argparse
import ctypes
import os
import re
import resource
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

TURN_SECONDS = 0.25
PR_SET_CHILD_SUBREAPER = 36
# The names of the shell, of Faultline, and of a server's process before it has loaded its program.
OTHER_PROCESSES = re.compile(r"sh|perf-exec|faultline.*|exe")


@dataclass
class Contestant:
    command: str
    output: Path
    pid: int = 0
    status: int = 0
    usage: resource.struct_rusage | None = None


def start(contestant: Contestant) -> None:
    """The command runs below a process that reaps all its descendants, so that their time counts."""
    contestant.pid = os.fork()
    if contestant.pid != 0:
        os.setpgid(contestant.pid, contestant.pid)
        return

    os.setpgid(0, 0)
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
    with contestant.output.open("w") as output:
        status = subprocess.call(contestant.command, shell=True, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    try:
        while True:
            os.wait()
    except ChildProcessError:
        os._exit(status & 255)


def take_turn(contestant: Contestant) -> None:
    if contestant.pid == 0:
        start(contestant)
    os.killpg(contestant.pid, signal.SIGCONT)
    time.sleep(TURN_SECONDS)
    os.killpg(contestant.pid, signal.SIGSTOP)

    pid, status, usage = os.wait4(contestant.pid, os.WNOHANG)
    if pid != 0:
        contestant.status, contestant.usage = os.waitstatus_to_exitcode(status), usage


def alternate(contestants: list[Contestant]) -> None:
    try:
        while running := [contestant for contestant in contestants if contestant.usage is None]:
            for contestant in running:
                take_turn(contestant)
    finally:
        for contestant in contestants:
            if contestant.pid != 0 and contestant.usage is None:
                os.killpg(contestant.pid, signal.SIGKILL)


def cpu_seconds(contestant: Contestant) -> float:
    assert contestant.usage
    return contestant.usage.ru_utime + contestant.usage.ru_stime


def describe(contestant: Contestant, first: Contestant) -> str:
    assert contestant.usage
    seconds = cpu_seconds(contestant)
    parts = [f"{seconds:.1f} CPU-seconds", f"speed {cpu_seconds(first) / seconds:.2f}"]

    counts = re.findall(r"\((\d+) runs?\)$", contestant.output.read_text(errors="replace"), re.MULTILINE)
    if counts:
        parts.append(f"{int(counts[-1]) * 60 / seconds:.0f} runs a CPU-minute")

    # At a stop of a server, both it and Faultline wait once.
    parts += [f"{contestant.usage.ru_nvcsw // 2} stops", f"status {contestant.status}"]
    return ", ".join(parts)


def describe_own_share(command: str, folder: Path) -> str:
    profile = str(folder / "perf.data")
    subprocess.run(["perf", "record", "-q", "-e", "cpu-clock", "-F", "500", "-o", profile, "sh", "-c", command],
                   stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False)
    report = subprocess.run(["perf", "report", "-q", "-i", profile, "-F", "sample,comm,dso", "-t", "\t"],
                            capture_output=True, text=True, check=False).stdout

    total = own = kernel = 0
    for line in filter(str.strip, report.splitlines()):
        count, process, library = (field.strip() for field in line.split("\t"))
        total += int(count)
        if library.startswith("[kernel"):
            kernel += int(count)
        elif not OTHER_PROCESSES.fullmatch(process) and not library.startswith("memfd:faultline"):
            own += int(count)

    if kernel == 0:
        sys.exit("alternate: perf could not sample the kernel; run as root, or set kernel.perf_event_paranoid to 1")
    if own == 0:
        return "no server ran"
    return f"{total / own:.1f} times the servers' own code, which takes {own / total:.0%}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--own", action="store_true", help="measure the share of the servers' own code; needs perf")
    parser.add_argument("commands", nargs="+", metavar="COMMAND", help="speeds are relative to the first")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))

    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        if arguments.own:
            for command in arguments.commands:
                print(f"{command}\n  {describe_own_share(command, folder)}")
            return

        contestants = [Contestant(command, folder / str(slot)) for slot, command in enumerate(arguments.commands)]
        alternate(contestants)
        for contestant in contestants:
            print(f"{contestant.command}\n  {describe(contestant, contestants[0])}")


if __name__ == "__main__":
    main()
