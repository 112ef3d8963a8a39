# SPDX-License-Identifier: Apache-2.0
"""Scores `faultline fuzz` on mutants of the sample servers. run.sh --score --samples starts it; see SCORES.md.

A folder holds one draw, and each step adds to it:

    origin.csv    the key, and the commit whose servers and drivers are used
    draw.csv      the mutants in the key's order, with the labels that a reader gives them
    screen.csv    what two seeds said about the harmful ones, up to the last survivor
    NAME.csv      what one program's default campaign said about the survivors

A row is written when its campaign ends, so a step resumes after an interruption. A file of results names the hash
of its program, and takes no rows of another. The hash does not cover the program's Lua files."""
import argparse
import csv
import hashlib
import io
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
from collections import Counter
from pathlib import Path

from core_copy import ROOT
from core_sites import Site
from sample_sites import SERVERS, draw, mutate
from score import first_checker, run_campaign

Row = dict[str, str]

MUTANT_COLUMNS = ["number", "server", "file", "line", "code", "change"]
RESULT_COLUMNS = ["number", "server", "result", "cpu_seconds", "checker", "budget", "program"]
LABELS = ("harmful", "harmless")
UNCHANGED = "0"  # The number of a server without a mutant.
FOUND, PASSED, OUT_OF_TIME = "found", "passed", "out of time"


def read_rows(path: Path) -> list[Row]:
    if not path.exists():
        return []
    with path.open(newline="", encoding="utf-8-sig") as file:
        return list(csv.DictReader(file, restval=""))


def write_rows(path: Path, columns: list[str], rows: list[Row]) -> None:
    temporary = path.with_suffix(".new")
    with temporary.open("w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, columns, lineterminator="\n", extrasaction="ignore")
        writer.writeheader()
        writer.writerows(rows)
    temporary.replace(path)


def git(*arguments: str) -> bytes:
    done = subprocess.run(["git", "-C", ROOT, *arguments], stdout=subprocess.PIPE)
    if done.returncode != 0:
        sys.exit(f"git {' '.join(arguments)} failed")
    return done.stdout


def describe(number: int, site: Site) -> Row:
    cells = [number, site.area, site.file, site.line, " ".join(site.old.split()), site.change]
    return dict(zip(MUTANT_COLUMNS, map(str, cells)))


def tally(rows: list[Row]) -> str:
    counts = Counter(row["result"] for row in rows)
    return ", ".join(f"{count} {result}" for result, count in counts.most_common())


class Draw:
    """The mutants of a folder. `scratch` gets the commit's sources and the builds."""

    def __init__(self, folder: Path, scratch: Path) -> None:
        origin = read_rows(folder / "origin.csv")
        if not origin:
            sys.exit(f"{folder}: has no draw; make one with --random N")

        archive = git("archive", f"{origin[0]['commit']}:tests/flaws", *SERVERS)
        with tarfile.open(fileobj=io.BytesIO(archive)) as sources:
            sources.extractall(scratch / "sources")

        self.folder, self.scratch = folder, scratch
        self.sites = draw(scratch / "sources", origin[0]["key"])
        self.rows = read_rows(folder / "draw.csv")
        for number, (row, site) in enumerate(zip(self.rows, self.sites), 1):
            if not describe(number, site).items() <= row.items():
                sys.exit(f"{folder}/draw.csv:{number + 1}: is not mutant {number} of the key; edit only labels and reasons")

    def is_harmful(self, row: Row) -> bool:
        label = row.get("label", "").strip()
        if label not in LABELS:
            sys.exit(f"{self.folder}/draw.csv:{int(row['number']) + 1}: found the label '{label}', expected harmful or harmless")
        return label == "harmful"

    def build(self, server: str, number: str) -> Path:
        """Returns a folder with the server, which has this mutant, and its driver."""
        build = self.scratch / "build"
        shutil.rmtree(build, ignore_errors=True)
        shutil.copytree(self.scratch / "sources" / server, build / "source")
        if number != UNCHANGED:
            site = self.sites[int(number) - 1]
            path = build / "source" / site.file
            path.write_text(mutate(path.read_text(), site))

        done = subprocess.run(["sh", "source/prepare.sh"], cwd=build, stderr=subprocess.PIPE, text=True)
        if done.returncode != 0:
            sys.exit(f"{done.stderr}mutant {number} does not compile; label it harmless")
        return build


class Results:
    """The file of one program's campaigns on a draw."""

    def __init__(self, mutants: Draw, name: str, program: str, options: list[str], budget: float) -> None:
        found = shutil.which(program)
        if not found:
            sys.exit(f"{program}: is not a program")

        self.mutants, self.options, self.budget = mutants, options, budget
        self.program = Path(found).absolute()
        self.path, self.logs = mutants.folder / f"{name}.csv", mutants.folder / "logs" / name
        self.setup = {"budget": f"{budget:g}", "program": hashlib.sha256(self.program.read_bytes()).hexdigest()[:12]}
        self.rows = read_rows(self.path)
        if not all(self.setup.items() <= row.items() for row in self.rows):
            sys.exit(f"{self.path}: has the results of another program or budget")

    def of(self, server: str, number: str) -> Row:
        """Runs the campaign unless the file has its result."""
        for row in self.rows:
            if (row["server"], row["number"]) == (server, number):
                return row

        command = [str(self.program), "fuzz", "--server", "driver.lua", *self.options, "--fail-fast", "--jobs", "1"]
        if SERVERS[server].arguments:
            command.append(f"--server-args={SERVERS[server].arguments}")
        status, seconds, printed = run_campaign(command, self.mutants.build(server, number), self.budget)
        self.logs.mkdir(parents=True, exist_ok=True)
        (self.logs / f"{server}-{number}.log").write_text(printed)

        result = {1: FOUND, 0: PASSED, None: OUT_OF_TIME}.get(status, f"status {status}")
        row = {"number": number, "server": server, "result": result, "cpu_seconds": f"{seconds:.1f}",
               "checker": first_checker(printed), **self.setup}
        self.rows.append(row)
        write_rows(self.path, RESULT_COLUMNS, self.rows)
        return row


def record_origin(folder: Path, key: str, commit: str) -> None:
    origin = {"key": key, "commit": git("rev-parse", "--verify", f"{commit}^{{commit}}").decode().strip()}
    recorded = read_rows(folder / "origin.csv")
    if recorded not in ([], [origin]):
        sys.exit(f"{folder}: has the draw of --key {recorded[0]['key']} --commit {recorded[0]['commit']}")

    folder.mkdir(parents=True, exist_ok=True)
    write_rows(folder / "origin.csv", list(origin), [origin])


def extend(mutants: Draw, count: int) -> None:
    """Lengthens the draw to `count` rows, and keeps the labels that it has."""
    if not 1 <= count <= len(mutants.sites):
        sys.exit(f"--random: found {count}, expected 1 to {len(mutants.sites)}")

    rows = [describe(number, site) for number, site in enumerate(mutants.sites[:count], 1)]
    rows[:len(mutants.rows)] = mutants.rows
    write_rows(mutants.folder / "draw.csv", [*MUTANT_COLUMNS, "label", "reason"], rows)
    print(f"{mutants.folder}/draw.csv has {len(rows)} of {len(mutants.sites)} mutants")


def screen(mutants: Draw, program: str, wanted: int, budget: float) -> None:
    """A survivor passes two seeds. A mutant that leaves them without a verdict is too gross to be one."""
    results = Results(mutants, "screen", program, ["--seeds", "2"], budget)
    survivor_count = 0
    for row in mutants.rows:
        if survivor_count < wanted and mutants.is_harmful(row):
            survivor_count += results.of(row["server"], row["number"])["result"] == PASSED

    print(f"{len(results.rows)} harmful mutants screened: {tally(results.rows)}")
    if survivor_count < wanted:
        sys.exit(f"only {survivor_count} of {wanted} survivors; draw and label more rows")


def measure(mutants: Draw, program: str, name: str, wanted: int, budget: float) -> None:
    """The unchanged servers get the same campaign, since a finding that they share says nothing about a mutant."""
    if name in ("origin", "draw", "screen"):
        sys.exit(f"--name: {name}.csv belongs to the draw")
    screened = read_rows(mutants.folder / "screen.csv")
    survivors = [row for row in screened if row["result"] == PASSED and mutants.is_harmful(mutants.rows[int(row["number"]) - 1])]
    if len(survivors) < wanted:
        sys.exit(f"only {len(survivors)} of {wanted} survivors; run --screen first")

    results = Results(mutants, name, program, [], budget)
    rows = [results.of(row["server"], row["number"]) for row in survivors[:wanted]]
    servers = [server for server in SERVERS if any(row["server"] == server for row in rows)]
    for server in servers:
        print(f"{server}: {tally([row for row in rows if row['server'] == server])}")
    print(f"{name} found {sum(row['result'] == FOUND for row in rows)} of {len(rows)}", flush=True)

    failing = [server for server in servers if results.of(server, UNCHANGED)["result"] not in (PASSED, OUT_OF_TIME)]
    if failing:
        sys.exit(f"the score is void, because the campaign fails without a mutant on {' and '.join(failing)}; see {results.logs}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="run.sh --score")
    parser.add_argument("--samples", type=Path, required=True, metavar="FOLDER")
    step = parser.add_mutually_exclusive_group(required=True)
    step.add_argument("--random", type=int, metavar="N")
    step.add_argument("--screen", metavar="PROGRAM")
    step.add_argument("--measure", metavar="PROGRAM")
    parser.add_argument("--key", default="1")
    parser.add_argument("--commit", default="HEAD")
    parser.add_argument("--name", default="scores")
    parser.add_argument("--survivors", type=int, default=40, metavar="N")
    parser.add_argument("--seconds", type=float, default=30, metavar="N")
    options = parser.parse_args()

    signal.signal(signal.SIGTERM, lambda *_: sys.exit("interrupted"))  # Unwinding ends the campaign too.
    if options.random is not None:
        record_origin(options.samples, options.key, options.commit)
    with tempfile.TemporaryDirectory() as scratch:
        mutants = Draw(options.samples, Path(scratch))
        if options.random is not None:
            extend(mutants, options.random)
        elif options.screen is not None:
            screen(mutants, options.screen, options.survivors, options.seconds)
        else:
            measure(mutants, options.measure, options.name, options.survivors, options.seconds)


if __name__ == "__main__":
    main()
