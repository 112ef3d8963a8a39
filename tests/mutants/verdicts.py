# SPDX-License-Identifier: Apache-2.0
"""verdicts.py BUILD WORK KEY COUNT SECONDS [FILE[:LINE]…]: run the tests of every CI run on drawn mutants. run.sh calls this.

WORK becomes a copy of BUILD made of links, in which each program that a test names is linked again with the mutant.
Each mutant first meets its nearest tests alone. The survivors then share one program, so that all tests run only once, and a
bisection finds the mutant that fails a test by itself.
"""
import csv
import os
import re
import resource
import shutil
import signal
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "selection"))
from concerned import ROOT, by_distance, list_tests
from draw import AREAS, draw, patch
from sample import is_always_run

USUAL_COST_S = 4.0  # Of a test without a measurement.
ALONE_S = 2.0
TIMEOUT_S = 600
SKIPPED = 77
RELATED = {"verdicts": "verdicts_|gates_|campaign|cli", "checkers": "check_|clients_|reference_|models_|txn_",
           "faults": "faults_|sim_(disk|fault)|authors_", "audit": "search_|gates_", "reports": "campaign|results|reports|trend|cli"}


def cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def promise_of(tests, costs, mutant):
    """By test. It is greater the cheaper the test is, and the more it has to do with the mutant's file."""
    nearest = next(by_distance(tests, mutant.file), [])
    words = {word.rstrip("s") for word in re.split(r"[/_]", str(Path(mutant.file).with_suffix("")))[1:]}

    def promise(test):
        signs = [test in nearest, re.match(RELATED[mutant.area], test.name), any(word in test.name for word in words)]
        weight = 5 ** sum(map(bool, signs)) if any(signs) else 0.1
        return weight / (costs.get(test.name, USUAL_COST_S) + 1)

    return {test: promise(test) for test in tests}


def passes(command, folder):
    with subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                          start_new_session=True) as process:
        try:
            return process.wait(TIMEOUT_S) in (0, SKIPPED)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            return False


def shell(script, *arguments):
    return subprocess.run(["sh", HERE / script, *arguments], check=False, capture_output=True).returncode == 0


class Bench:
    def __init__(self, build, work):
        self.build, self.work = build, work
        self.objects = {}  # By the mutants of one file; None if they do not compile.
        self.linked = {}  # The mutants that each program has.
        self.results = {}  # By test and mutants.

        shutil.rmtree(work)
        (work / "tests").mkdir(parents=True)
        for path in [*build.iterdir(), *(build / "tests").iterdir()]:
            if path != build / "tests" and not path.name.startswith("."):
                (work / path.relative_to(build)).symlink_to(path)

    def programs_of(self, test):
        inside = (Path(word) for word in test.command if word.startswith(f"{self.build}/"))
        return [str(path.relative_to(self.build)) for path in inside
                if path.is_file() and os.access(path, os.X_OK) and path.parent in (self.build, self.build / "tests")]

    def compile(self, mutants):
        if mutants not in self.objects:
            folder = self.work / "objects" / str(len(self.objects))
            (self.work / "drawn.mutant").write_text(patch(ROOT, mutants))
            is_built = shell("build.sh", self.build, self.work / "drawn.mutant", folder, "--compile")
            self.objects[mutants] = next(folder.glob("patched/*.o"), None) if is_built else None
        return self.objects[mutants]

    def link(self, program, mutants):
        """A program gets only the mutants of the libraries that it has."""
        if self.linked.get(program) == set(mutants):
            return
        self.linked[program] = set(mutants)

        inputs = subprocess.run(["ninja", "-C", self.build, "-t", "query", program], check=False, capture_output=True, text=True).stdout
        files = {mutant.file for mutant in mutants if f"libfaultline_{mutant.file.split('/')[0]}.a" in inputs}
        shutil.rmtree(self.work / "patched", ignore_errors=True)
        (self.work / "patched").mkdir()
        for number, file in enumerate(sorted(files)):
            shutil.copy(self.compile(tuple(mutant for mutant in mutants if mutant.file == file)), self.work / f"patched/{number}.o")

        if files and shell("link.sh", self.build, self.work, program):
            return
        if files:
            print(f"mutants: {program} does not link with a mutant, so it runs without", file=sys.stderr)
        (self.work / program).unlink(missing_ok=True)
        shutil.copy(self.build / program, self.work / program)

    def fails(self, test, mutants):
        if (test, mutants) not in self.results:
            for program in self.programs_of(test):
                self.link(program, mutants)
            command = [word.replace(f"{self.build}/", f"{self.work}/") for word in test.command]
            self.results[test, mutants] = not passes(command, self.work / "tests")
        return self.results[test, mutants]

    def noticed(self, test, mutants):
        """Those that fail the test by themselves. A test that also fails without a mutant notices none."""
        if not mutants or not self.fails(test, mutants) or self.fails(test, ()):
            return []
        if len(mutants) == 1:
            return list(mutants)
        likely_count = max(1, len(mutants) // 4)
        return self.noticed(test, mutants[:likely_count]) + self.noticed(test, mutants[likely_count:])


def report(result, mutant, detail):
    print(f"{result} {mutant.area} {mutant.file}:{mutant.line} without `{mutant.removed}`: {detail}", flush=True)


def try_together(bench, mutants, promises, seconds):
    """Returns the survivors, and the number of tests that they have met."""
    deadline = cpu_seconds() + seconds
    tests = sorted(promises[mutants[0]], key=lambda test: -sum(promises[mutant][test] for mutant in mutants))
    for count, test in enumerate(tests, 1):
        for mutant in bench.noticed(test, tuple(sorted(mutants, key=lambda mutant: -promises[mutant][test]))):
            report("ok", mutant, test.name)
            mutants = [other for other in mutants if other != mutant]
        if not mutants or cpu_seconds() > deadline:
            break
    return mutants, count


def in_groups(mutants):
    """Two mutants of one condition could overlap, or undo each other."""
    groups = []
    for mutant in mutants:
        group = next((group for group in groups if all(other.file != mutant.file or abs(other.line - mutant.line) > 1 for other in group)), None)
        if group is None:
            groups.append([mutant])
        else:
            group.append(mutant)
    return groups


def select(key, count, places):
    def is_named(mutant):
        return any(place in (mutant.file, f"{mutant.file}:{mutant.line}") or mutant.file.startswith(f"{place}/") for place in places)

    mutants = [mutant for mutant in draw(ROOT, key, None) if not places or is_named(mutant)][:count]
    if not mutants:
        print(f"mutants: found no condition there, expected one in {', '.join(sum(AREAS.values(), []))}", file=sys.stderr)
        sys.exit(2)
    return mutants


def main(build, work, key, count, seconds, *places):
    bench = Bench(Path(build).resolve(), Path(work).resolve())
    with open(ROOT / "tests/selection/places.csv", encoding="utf-8", newline="") as file:
        rows = {row["test"]: row for row in csv.DictReader(file)}
    costs = {name: float(row["cpu_s"]) for name, row in rows.items() if row["cpu_s"]}
    tests = [test for test in list_tests(bench.build) if bench.programs_of(test) and is_always_run(rows.get(test.name), test.labels)]

    drawn = select(key, int(count), places)
    promises, survivors, failed_count = {}, [], 0
    for mutant in drawn:
        if bench.compile((mutant,)):
            promises[mutant] = promise_of(tests, costs, mutant)
            survivors += try_together(bench, [mutant], promises, ALONE_S)[0]
        else:
            report("skipped:", mutant, "it does not compile")

    for group in in_groups(survivors):
        left, test_count = try_together(bench, group, promises, float(seconds))
        failed_count += len(left)
        for mutant in left:
            report("FAIL", mutant, f"it survives {test_count} of {len(tests)} tests")

    print(f"{len(promises) - failed_count} passed, {failed_count} failed, {len(drawn) - len(promises)} skipped")
    return int(failed_count > 0)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
