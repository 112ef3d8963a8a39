# SPDX-License-Identifier: Apache-2.0
"""suggestions.py PROGRAM: run every command that Faultline prints, for each kind of result.

The program is off PATH, under a relative path with a space. Each printed command goes to a shell as it is, and so do the
commands that it prints in turn. A replay, an explanation or a reduction must meet the same failure. suggestions.sh has
built the programs of inputs/ in the current folder.

In CI, the console prints the commands of the default layout and the portable replay line. With -v, each command is portable.
A deep test tries all three layouts on every result.
"""
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
import xml.etree.ElementTree as xml
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WORK = Path.cwd()
PROGRAM = "'../my tools/faultline'"
NAMES = "run|fuzz|test|sweep|replay|explain|shrink|debug|init|server|core|merge|help"
IS_DEEP = os.environ.get("FAULTLINE_DEEP") == "1"
CAN_UNSHARE = subprocess.run("unshare --user --map-root-user --net --pid --fork --mount-proc true", shell=True,
                             capture_output=True, check=False).returncode == 0
failures = []


@dataclass
class Result:
    name: str
    arguments: str
    status: int
    witness: str  # A pattern that the replay and the explanation print too.
    suggests: str  # The commands that must appear, in this result's output or in that of its commands.
    statuses: dict = field(default_factory=dict)  # Of the commands that do not end like the first one.
    cheaper: dict = field(default_factory=dict)  # Options that only cut a command's work down, except in a deep test.
    before: str = "true"
    layouts: tuple = ("CI",)


LAYOUTS = ("default", "CI", "verbose")
SERVER = "--server echo_driver.lua"
RESULTS = [
    Result("violation", "run results.lua --filter down --param 'word=is $late'", 1, r"the put is \$late", "replay explain shrink",
           layouts=LAYOUTS),
    Result("violation on a server", f"run served.lua {SERVER}", 1, "another answer", "replay explain shrink",
           cheaper={"explain": "--runs 2"}),
    Result("bound", "run bound.lua", 1, "max of took", "replay explain"),
    Result("estimate", "run results.lua --filter estimate", 1, "mean of drawn", "replay explain", cheaper={"explain": "--runs 2"}),
    Result("objective", "run --cluster tight.lua --seeds 1 --filter 'leader loses'", 1, "write_gap", "sweep",
           {"sweep": 0, "run": 0} if IS_DEEP else {},  # Only the whole sweep has timeouts that meet the objective.
           cheaper={"sweep": "--seeds 1 --filter 100/1000", "explain": "--runs 1 --time 1us"}),
    Result("sometimes", "run never.lua", 1, "never true", "replay", {"replay": 0}),
    Result("difference", f"run compare.lua --seed 1 {SERVER} --server-binary ./new --base-binary ./base", 1, "wrong",
           "replay"),
    Result("difference in steps", f"run compare_steps.lua --seed 1 {SERVER} --server-binary ./new --base-binary ./base", 1,
           "wrong", "replay shrink"),
    Result("flaky test", "test --seeds 3 --known known.txt --seed-time 30s -- ./slow_sync", 1, "the sync was late",
           "replay debug test", cheaper={"explain": "--runs 2", "shrink": "--time 1us"}),
    Result("not judged", "run results.lua --filter large", 3, "no .* succeeded", "replay"),
    Result("script error", "run results.lua --filter mistake", 2, "no_such_call", "replay"),
    Result("trial", "run steps.lua --exhaust crash", 0, "the script ends at line 4", "replay"),
    Result("pass without a fault", "run app.lua --program app=/bin/true", 0, "held", "fuzz", {"fuzz": (0, 3)}),
    Result("missing shard", "merge 1.db -o all.db", 3, "", "run", {"run": 0}, before=f"{PROGRAM} run steps.lua --seeds 2 --shard 1/2 --db 1.db"),
    Result("wrong first guess", "run cluster.lua", 2, "", "run", {"run": 0}, {"run": "--seeds 1 --filter 'leader loses'"},
           before="echo 'return { cluster = { members = 3 } }' >cluster.lua"),
    Result("new driver", "server --new mine", 0, "", "server"),
]


def fail(where, problem, output=""):
    failures.append(where)
    print(f"FAIL: {where}: {problem}\n" + "".join(f"    {line}\n" for line in output.splitlines()[-25:]), flush=True)


def shell(command, folder, environment):
    done = subprocess.run(command, shell=True, cwd=folder, env=environment, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", check=False)
    return done.returncode, done.stdout


def printed_commands(output):
    """A command fills the rest of its line, after an indent or a label. Errors start with "faultline NAME:" instead."""
    start = rf"(?:go test -exec |(?:'[^']*/faultline'|\S*faultline) (?:{NAMES}) )"
    return re.findall(rf"(?:^ +|: +)({start}.*)$", output, re.M)


def name_of(command):
    return "test" if command.startswith("go test") else shlex.split(command)[1]


def new_folder(name):
    folder = WORK / re.sub(r"\W", "-", name)
    shutil.copytree(WORK / "inputs", folder)
    (folder / ".git").mkdir()
    return folder


def environment_for(layout):
    environment = {name: value for name, value in os.environ.items() if name != "CI"}
    folders = [folder for folder in os.environ["PATH"].split(":") if not Path(folder, "faultline").exists()]
    return environment | {"PATH": ":".join(folders)} | ({"CI": "true"} if layout == "CI" else {})


def check_command(result, where, command, folder, environment):
    """Returns what the command has printed."""
    name = name_of(command)
    is_native = command.endswith(" --native")
    if is_native and not CAN_UNSHARE:
        print(f"skipped: {command}: this host forbids user namespaces")
        return ""

    began = time.time()
    status, output = shell(f"{command} {'' if IS_DEEP else result.cheaper.get(name, '')}", folder, environment)
    print(f"{where}: {time.time() - began:.1f} s: {command}"[:160])
    # `explain` prints the branches on which the violation does not occur.
    is_branch = " --branch " in command
    expected = 0 if is_branch or name == "debug" else result.statuses.get(name, result.status)
    is_too_busy = is_native and "the host was too busy" in output
    if status not in (expected if isinstance(expected, tuple) else (expected,)) and not is_too_busy:
        fail(where, f"{command}: found the status {status}, expected {expected}", output)
    elif name in ("replay", "explain", "shrink", "test") and not is_branch and not re.search(result.witness, output):
        fail(where, f"{command}: found no \"{result.witness}\"", output)
    elif name == "debug" and "(gdb)" not in output:
        fail(where, f"{command}: found no prompt of gdb", output)
    # These two start over with a result of the same kind.
    return "" if is_native or name == "test" else output


def reported_commands(folder):
    """Reports name the program as if it were on PATH, so that their bytes do not depend on the installation."""
    texts = []
    if (folder / "r.xml").exists():
        texts = [element.text or "" for element in xml.parse(folder / "r.xml").iter() if element.tag in ("failure", "error")]
    if (folder / "r.json").exists():
        texts += [f"  {json.loads(line)}" for line in re.findall(r'"replay": (".*")', (folder / "r.json").read_text())]
    return [PROGRAM + command.removeprefix("faultline") for command in printed_commands("\n".join(texts))]


def check_result(result, layout):
    where = f"{result.name}, {layout} layout"
    folder, environment = new_folder(where), environment_for(layout)
    shell(result.before, folder, environment)
    name, rest = result.arguments.split(" ", 1)
    has_reports = layout == "CI" and name in ("run", "test") and result.witness
    options = "--junit r.xml --json r.json" if has_reports else "-v" if layout == "verbose" and name in ("run", "test") else ""
    status, output = shell(f"{PROGRAM} {name} {options} {rest}", folder, environment)
    if status != result.status:
        fail(where, f"found the status {status}, expected {result.status}", output)

    reported = reported_commands(folder)
    if has_reports and result.status == 1 and not reported:
        fail(where, "found no command in the reports")

    waiting, done = printed_commands(output) + reported, set()
    while waiting:
        waiting.sort(key=lambda line: line.endswith(" --native"))  # A native failure would replace `last`.
        command = waiting.pop(0)
        if command not in done:
            done.add(command)
            output = check_command(result, where, command, folder, environment)
            waiting += printed_commands(output)

    missing = set(result.suggests.split()) - {name_of(command) for command in done}
    if missing:
        fail(where, f"found no suggestion of {' or '.join(sorted(missing))}, only {sorted(done)}")


def check_resumption():
    folder, environment = new_folder("resumption"), environment_for("default")
    with subprocess.Popen(["../my tools/faultline", "fuzz", "--time", "1h", "--jobs", "1", "--db", "my runs.db"], cwd=folder,
                          env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as campaign:
        campaign.stdout.readline()  # The first line follows the plan, so the signal is caught.
        campaign.send_signal(signal.SIGINT)
        output = campaign.stdout.read()
    commands = printed_commands(output)
    if len(commands) != 1:
        fail("resumption", f"found the commands {commands}, expected one", output)
        return

    for seconds in 1, 4, 16, 64:  # A verdict needs a run of each scenario.
        status, output = shell(f"{commands[0]} --time {seconds}s", folder, environment)
        if status != 3:
            break
    if status != 0:
        fail("resumption", f"{commands[0]}: found the status {status}, expected 0", output)


def check_examples():
    """The command that `init` suggests finds the flaw of its example."""
    cheaper = {"cluster": "--filter stalls", "app": "--scenario 'the holder is cut off' --jobs 1",
               "replicated": "--filter 'with a driver' --param turns=true --jobs 1"}
    environment = environment_for("default")
    environment["PATH"] = f"{WORK / 'my tools'}:{environment['PATH']}"
    for name, page in {"cluster": "your-cluster", "flaky": "flaky-tests", "app": "application", "replicated": "server"}.items():
        init = f"faultline init --example {name}"
        folder = WORK / f"example-{name}"
        folder.mkdir()
        command = printed_commands(shell(init, folder, environment)[1])[-1]
        if f"--example {name}" not in (ROOT / f"scenarios/manual/guides/{page}.md").read_text():
            fail(page, f"found no {init}")
        if command.startswith("go ") and not shutil.which("go"):
            print(f"skipped: {command}: found no Go")
            continue

        began = time.time()
        status, output = shell(f"{command} {'' if IS_DEEP else cheaper.get(name, '')}", folder, environment)
        print(f"{init}: {time.time() - began:.1f} s")
        if status != 1 or not printed_commands(output):
            fail(init, f"{command}: found the status {status}, expected 1 and a next step", output)


def main(program, names):
    (WORK / "my tools").mkdir()
    (WORK / "my tools/faultline").symlink_to(program)
    for result in (result for result in RESULTS if not names or result.name in names):
        for layout in LAYOUTS if IS_DEEP else result.layouts:
            check_result(result, layout)
    if not names:
        check_resumption()
        check_examples()
    sys.exit(1 if failures else 0)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
