# SPDX-License-Identifier: Apache-2.0
"""progress.py NAME LOG: follow the log of a running check, until standard input is closed.

A terminal gets a count that is rewritten in place. Any other output gets a line every half minute. Each failure is printed as
soon as it is logged, with the command that repeats it.
"""
import os
import re
import select
import sys
import time

INTERVAL_S = float(os.environ.get("FAULTLINE_PROGRESS_S", 30))
EXCERPT_LINES = 24

BUILD_STEP = re.compile(r"\[(\d+)/(\d+)\] |  (\d+%)$")
CTEST_FOLDER = re.compile(r"Test project (.*)")
CTEST_RESULT = re.compile(r" *(\d+)/(\d+) Test +#\d+: (\S+) \.* *(\S+)")
CTEST_START = re.compile(r" *Start +\d+: |\d+% tests passed")
MUTANT_RESULT = re.compile(r"(ok|FAIL) (\S+): ")


class Progress:
    def __init__(self, name):
        self.name = name
        self.began = time.monotonic()
        self.is_terminal = sys.stderr.isatty()
        self.count = "running"
        self.failures = 0
        self.mutants = 0
        self.folder = "."
        self.excerpt_left = 0

    def erase_count(self):
        if self.is_terminal:
            print("\r\033[K", end="", file=sys.stderr, flush=True)

    def say(self, text):
        self.erase_count()
        print(text, flush=True)

    def fail(self, what, command):
        self.failures += 1
        self.say(f"FAIL {what}\n  repeat it: {command}")

    def read_test(self, done, total, test, result):
        self.count = f"{done} of {total} tests"
        self.excerpt_left = 0
        if result not in ("Passed", "***Skipped"):
            self.fail(test, f"ctest --test-dir {self.folder} -R '^{test}$' --output-on-failure")
            self.excerpt_left = EXCERPT_LINES

    def read_mutant(self, line, result, mutant):
        self.mutants += 1
        self.count = f"{self.mutants} mutants"
        if result == "FAIL":
            self.fail(line.removeprefix("FAIL "), f"sh tests/mutants/run.sh --build build-tests --only {mutant}")

    def read(self, line):
        if found := CTEST_RESULT.match(line):
            self.read_test(*found.groups())
        elif CTEST_START.match(line):
            self.excerpt_left = 0
        elif self.excerpt_left > 0:
            self.excerpt_left -= 1
            self.say(f"    {line}")
        elif found := CTEST_FOLDER.match(line):
            self.folder = os.path.relpath(found[1])
        elif found := BUILD_STEP.match(line):
            self.count = found[3] or f"{found[1]} of {found[2]} steps"
        elif self.name == "mutants" and (found := MUTANT_RESULT.match(line)):
            self.read_mutant(line, *found.groups())

    def text(self):
        failed = f", {self.failures} failed" if self.failures else ""
        return f"  {self.name}: {self.count}{failed}, after {time.monotonic() - self.began:.0f} s"


def follow(progress, log):
    unfinished_line = ""
    next_line_at = progress.began + INTERVAL_S
    has_ended = False

    while not has_ended:
        has_ended = bool(select.select([sys.stdin], [], [], min(0.5, INTERVAL_S))[0])
        *lines, unfinished_line = (unfinished_line + log.read()).split("\n")
        for line in lines:
            progress.read(line)

        if progress.is_terminal:
            print(f"\r\033[K{progress.text()}", end="", file=sys.stderr, flush=True)
        elif time.monotonic() >= next_line_at and not has_ended:
            progress.say(progress.text())
            next_line_at += INTERVAL_S

    progress.erase_count()


with open(sys.argv[2], encoding="utf-8", errors="replace") as file:
    follow(Progress(sys.argv[1]), file)
