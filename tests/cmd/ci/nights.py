# SPDX-License-Identifier: Apache-2.0
"""nights.py PROGRAM SEQUENCES: the law of the CI job, on generated sequences of eight nights.

A job is red if, and only if, the project has a failure that this job or an earlier night has met, and that is neither
fixed nor accepted. `expected_statuses` is that model. All else plays the project's owner and GitLab, whose jobs share
only the package registry (service.sh), the shards' artifacts, and whatever a runner's cache has kept.
"""
from __future__ import annotations

import os
import random
import resource
import shutil
import signal
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

SERVICE = Path(__file__).resolve().with_name("service.sh")
PROGRAM = Path(sys.argv[1]).resolve()
SCRIPT = subprocess.check_output([str(PROGRAM), "version", "--job-script"], text=True).strip()
RECORD_BASELINE = [str(PROGRAM), "run", "scenarios", "--param", "offset=0", "--db", "base.db", "-q", "--jobs", "1"]
NIGHT_COUNT = 8
SCREEN_LINES = 24
FAULT_KINDS = ["bug", "many bugs", "maximum", "mean", "regression"]
MISHAPS = ["typo", "misspelt metric", "kill", "timeout", "full disk"]

# Runs the nightly campaign for a moment, and then kills it and the job, which leads a process group of its own.
KILLER = """#!/bin/sh
case "$*" in *" --db "*/nightly.*) "{program}" "$@" & sleep {seconds}; kill -9 0 ;; esac
exec "{program}" "$@"
"""


@dataclass
class Fault:
    kind: str
    seeds: list[int]  # A first and a last seed, of one night.
    is_met: bool = False
    is_open: bool = True  # Neither fixed nor accepted.
    is_fixed: bool = False


def expected_statuses(faults: list[Fault], mishap: str) -> set[int]:
    if mishap == "typo":
        return {2}
    if mishap:
        return set(range(-9, 256)) - {0}
    return {1} if any(fault.is_met and fault.is_open for fault in faults) else {0}


def limit_files(size_bytes: int) -> None:
    """A longer write then fails, as on a full disk."""
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (size_bytes, size_bytes))


@dataclass
class Project:
    dice: random.Random
    faults: list[Fault] = field(default_factory=list)
    shard_count: int = 0
    joins_values: bool = False  # --name=value
    log: str = ""
    bugs_name: str = "bugs"
    bugs_file: str = "bugs.lua"
    bounds_name: str = "bounds"

    def condition(self, kind: str) -> str:
        spans = [fault.seeds for fault in self.faults if fault.kind == kind and not fault.is_fixed]
        return " or ".join(f"(seed >= {first} and seed <= {last})" for first, last in spans) or "false"

    def write(self, mishap: str = "") -> None:
        """Each bug keeps its line, which is part of its signature. A mean of 4 would be hidden among other seeds."""
        bugs = [
            f'expect(seed < {fault.seeds[0]} or seed > {fault.seeds[1]}, "bug {chr(ord("a") + slot)}")'
            if "bug" in fault.kind and not fault.is_fixed else ""
            for slot, fault in enumerate(self.faults)
        ]
        head = "seeds = 8, cluster = { members = 1 }"
        begin = 'run = function(c) local seed = param("offset", 1000000) + c:seed()'
        Path("scenarios", self.bugs_file).write_text(
            f'scenario "{self.bugs_name}" {{ {head}, {begin} expect(seed > 0)\n' + "\n".join(bugs) + "\nend }\n")
        Path("scenarios/bounds.lua").write_text(f"""scenario "{self.bounds_name}" {{ {head},
  expect = {{ {{ of = "gap", stat = "max", max = 3 }}, {{ of = "gap", stat = "count", max = 100 }},
    {{ of = "size", stat = "mean", max = 3 }} }},
  {begin}
    sometimes("a seed ends in 5", seed % 10 == 5)
    record("{"gpa" if mishap == "misspelt metric" else "gap"}", ({self.condition("maximum")}) and 9 or 1)
    record("size", ({self.condition("mean")}) and 4 or 1, {{ better = "higher" }})
    record("cost", ({self.condition("regression")}) and 5 or 1, {{ better = "lower" }})
  end }}
""")
        Path("scenarios/typo.lua").unlink(missing_ok=True)
        if mishap == "typo":
            Path("scenarios/typo.lua").write_text('scenario "typo" {\n')

    def spell(self, *pairs: tuple[str, str]) -> list[str]:
        return [word for pair in pairs for word in (["=".join(pair)] if self.joins_values else pair)]

    def environment(self, night: int, mishap: str = "") -> dict[str, str]:
        top = Path.cwd()
        killer = f"{top}/killer:" if mishap == "kill" else ""
        return dict(os.environ, PATH=f"{killer}{top}/bin:{os.environ['PATH']}", SERVICE=f"{top}/service", GITLAB_CI="true",
                    CI_API_V4_URL="https://service.invalid", CI_PROJECT_ID="1", CI_JOB_TOKEN="token",
                    CI_PIPELINE_SOURCE="schedule" if night else "push", CI_PIPELINE_IID=str(night),
                    CI_COMMIT_BRANCH="main", CI_DEFAULT_BRANCH="main")

    def transfer(self, night: int, option: str, folder: str = ".") -> None:
        subprocess.run(["sh", SCRIPT, option], env=self.environment(night), cwd=folder, check=True, stdout=subprocess.DEVNULL)

    def machine(self, night: int, mishap: str, arguments: list[str], folder: str = ".") -> int:
        Path("killer/faultline").write_text(KILLER.format(program=PROGRAM, seconds=self.dice.choice([0, 0.01, 0.03])))
        Path("killer/faultline").chmod(0o755)
        limit = self.dice.choice([0, 2000, 20000]) if mishap == "full disk" else resource.RLIM_INFINITY
        done = subprocess.run(["sh", SCRIPT, *arguments], env=self.environment(night, mishap), cwd=folder, text=True,
                              check=False, start_new_session=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              preexec_fn=lambda: limit_files(limit))
        self.log = done.stdout
        return done.returncode

    def options(self) -> list[str]:
        return self.spell(("--without", "fuzz"), ("--param", "offset=0"), ("--against", "base.db"),
                          ("--max-regression", "20"), ("--jobs", "1"))

    def shards(self, night: int, mishap: str, options: list[str]) -> int:
        victims = range(1, self.shard_count + 1)
        if mishap in ("kill", "full disk") and self.dice.random() < 0.5:
            victims = range(1, 2)
        Path("artifacts").mkdir()
        for shard in range(1, self.shard_count + 1):
            own = self.spell(("--shard", f"{shard}/{self.shard_count}"))
            self.machine(night, mishap if shard in victims else "", own + options)
            shutil.copytree("faultline-parts", "artifacts", dirs_exist_ok=True)
        shutil.rmtree("faultline-parts")
        Path("artifacts").rename("faultline-parts")

        Path("base.db").rename("elsewhere.db")
        status = self.machine(night, "", ["--merge"])
        Path("elsewhere.db").rename("base.db")
        return status

    def job(self, night: int, mishap: str = "") -> int:
        """Night 0 is a push. The status is that of the last machine alone."""
        options = self.options()
        if mishap == "timeout":
            options += self.spell(("--time", "1us"))

        self.transfer(night, "--fetch-memory")
        status = self.shards(night, mishap, options) if self.shard_count else self.machine(night, mishap, options)
        self.transfer(night, "--store-memory")
        return status

    def begin_overlapping_job(self, night: int) -> None:
        """It runs on another machine, and stores only after the next job has."""
        self.write()
        shutil.copytree("scenarios", "other/scenarios")
        for name in ("base.db", "known.txt"):
            if Path(name).exists():
                shutil.copy(name, "other")
        self.transfer(night, "--fetch-memory", "other")

    def end_overlapping_job(self, night: int) -> int:
        own_log = self.log
        status = self.machine(night, "", self.options(), "other")
        self.transfer(night, "--store-memory", "other")
        shutil.rmtree("other")
        self.log = own_log
        return status

    def lose_memory(self) -> str:
        """Someone deletes the package. No later night has the same seeds."""
        shutil.rmtree("faultline-night", ignore_errors=True)
        Path("service/package").unlink(missing_ok=True)
        for fault in self.faults:
            fault.is_met = False
        return "lost memory"

    def withdraw_acceptances(self) -> str:
        Path("known.txt").unlink(missing_ok=True)
        for fault in self.faults:
            if "bug" in fault.kind:
                fault.is_open = not fault.is_fixed
        return "withdrawal"

    def rename(self, night: int) -> str:
        """The lines of known.txt and the baseline name their scenarios, so they end with the old name."""
        if self.dice.random() < 0.3 and all(fault.kind != "regression" for fault in self.faults):
            self.bounds_name = f"bounds {night}"
        else:
            self.withdraw_acceptances()
            self.bugs_name = f"bugs {night}"
            if self.dice.random() < 0.3:
                Path("scenarios", self.bugs_file).unlink()
                self.bugs_file = f"bugs{night}.lua"

        if all(fault.kind != "regression" for fault in self.faults):
            self.write()
            Path("base.db").unlink()
            subprocess.run(RECORD_BASELINE, check=True, stdout=subprocess.DEVNULL)
        return "rename"

    def add_fault(self, night: int, kind: str) -> None:
        first = night * 10000 + 1
        rare = first + self.dice.randrange(80)
        seeds = {"bug": [rare, rare], "many bugs": [rare, rare + 14], "maximum": [rare, rare]}
        self.faults.append(Fault(kind, seeds.get(kind, [first, first + 99])))

    def fix(self) -> str:
        """The first of many failing seeds may be fixed alone."""
        candidates = [fault for fault in self.faults if fault.is_open and fault.is_met]
        if not candidates:
            return ""

        fault = self.dice.choice(candidates)
        if fault.kind == "many bugs" and fault.seeds[0] < fault.seeds[1]:
            fault.seeds[0] = fault.seeds[1]
            return "partial fix"
        fault.is_open, fault.is_fixed = False, True
        return "fix"

    def accept(self) -> str:
        """The owner copies the last line of the last log."""
        line = self.log.splitlines()[-1] if self.log else ""
        for slot, fault in enumerate(self.faults):
            if line.startswith(f"  [scenario: {self.bugs_name}]") and line.endswith(f"bug {chr(ord('a') + slot)}"):
                with open("known.txt", "a", encoding="utf-8") as known:
                    print(line, file=known)
                fault.is_open = False
                return "acceptance"
        return ""

    def renew_baseline(self, status: int) -> str:
        """The owner follows the last line of the last log. The new baseline accepts all regressions that were met."""
        line = self.log.splitlines()[-1] if status == 1 else ""
        if not line.startswith("to accept it, record the baseline again with --retry "):
            return ""

        self.write()
        subprocess.run([*RECORD_BASELINE, *line.split()[-2:]], check=False, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        for fault in self.faults:
            if fault.kind == "regression" and fault.is_met:
                fault.is_open = False
        return "new baseline"

    def check(self, status: int, mishap: str, had_memory: bool, history: list[str]) -> None:
        problem = ""
        if status not in expected_statuses(self.faults, mishap):
            problem = f"status {status} differs from the model"
        elif status == 0 and len(self.log.splitlines()) > SCREEN_LINES:
            problem = "a green log is longer than a screen"
        elif status == 1 and not mishap and "repeat it with" not in self.log.splitlines()[-4:]:
            problem = "a red log does not end with its failure"
        elif not mishap and ("their memory is lost" in self.log) == had_memory:
            problem = "the log does not tell whether there was a memory"
        if problem:
            sys.exit("\n".join([self.log, *history, *map(str, self.faults), f"FAIL in {Path.cwd()}: {problem}"]))


def play(seed: int, counts: Counter[str]) -> None:
    project = Project(random.Random(seed))
    dice = project.dice
    for folder in ("scenarios", "bin", "killer"):
        Path(folder).mkdir()
    Path("bin/faultline").symlink_to(PROGRAM)
    Path("bin/curl").symlink_to(SERVICE)
    project.write()
    subprocess.run(RECORD_BASELINE, check=True, stdout=subprocess.DEVNULL)

    history: list[str] = []
    status, mishap = 0, ""
    for night in range(1, NIGHT_COUNT + 1):
        events = [project.renew_baseline(status) if not mishap and dice.random() < 0.5 else "",
                  project.accept() if dice.random() < 0.4 else "", project.fix() if dice.random() < 0.5 else ""]
        if dice.random() < 0.3:
            project.shard_count = dice.choice([0, 0, 1, 2, 3])
            events.append(f"{project.shard_count} shards")
        if dice.random() < 0.2:
            project.joins_values = not project.joins_values
            events.append("spelling")
        events += [project.rename(night) if dice.random() < 0.2 else "",
                   project.withdraw_acceptances() if dice.random() < 0.1 else "",
                   project.lose_memory() if dice.random() < 0.04 else ""]
        if dice.random() < 0.5:
            shutil.rmtree("faultline-night", ignore_errors=True)
            events.append("lost cache")

        # The overlapping job is a push, or a night whose seeds have no fault.
        overlapping = dice.choice([0, night + 100]) if dice.random() < 0.25 else None
        statuses_before = expected_statuses(project.faults, "")
        if overlapping is not None:
            project.begin_overlapping_job(overlapping)
            events.append("overlapping night" if overlapping else "overlapping push")

        # Only a typo makes it certain that a night has not met its new fault.
        mishap = dice.choice(MISHAPS) if dice.random() < 0.25 else ""
        if dice.random() < 0.35 and mishap in ("", "typo"):
            project.add_fault(night, dice.choice(FAULT_KINDS))
            project.faults[-1].is_met = not mishap
            events.append(project.faults[-1].kind)

        project.write(mishap)
        had_memory = Path("service/package").exists()
        status = project.job(night, mishap)
        events = [event for event in [*events, mishap] if event]
        history.append(f"seed {seed}, night {night}: {', '.join(events)}: status {status}")
        project.check(status, mishap, had_memory, history)
        if overlapping is not None and project.end_overlapping_job(overlapping) not in statuses_before:
            sys.exit("\n".join([*history, f"FAIL in {Path.cwd()}: the overlapping job's status differs from the model"]))
        counts.update([*events, "red nights" if status else "green nights"])

        if dice.random() < 0.15:
            project.write()
            had_memory = Path("service/package").exists()
            status, mishap = project.job(0), ""
            history.append(f"seed {seed}, a push: status {status}")
            project.check(status, "", had_memory, history)
            counts["pushes"] += 1


def main() -> None:
    first_seed = int(os.environ.get("FAULTLINE_LAW_SEED", "1"))
    counts: Counter[str] = Counter()
    top = Path.cwd()
    for seed in range(first_seed, first_seed + int(sys.argv[2])):
        folder = top / str(seed)
        folder.mkdir()
        os.chdir(folder)
        play(seed, counts)
        os.chdir(top)
        shutil.rmtree(folder)
    print("no status differs from the model:", ", ".join(f"{count} {event}" for event, count in sorted(counts.items())))


main()
