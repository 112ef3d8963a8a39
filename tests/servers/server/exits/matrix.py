# SPDX-License-Identifier: Apache-2.0
"""matrix.py PROGRAM: every kind of process, way of ending, state and declaration, against the manual's rules.

matrix.sh provides ./ending and its image. Each kind and declaration is one command, with a scenario for each case.
All 1,180 cases take 2 CPU-minutes, so only FAULTLINE_DEEP=1 runs more than every eleventh.
"""
import itertools
import json
import os
import subprocess
import sys
from pathlib import Path

STRIDE = 1 if os.environ.get("FAULTLINE_DEEP") == "1" else 11
KINDS = ["member", "sidecar", "application", "checked service", "plain service", "restarting service", "client"]
CRASHES = ["exception", "rust_panic", "go_panic", "abort", "bad_access"]
WAYS = ["none", "success", "failure", "other_failure", "status_143", *CRASHES]
STATES = {
    "running": "sleep(3)",
    "stopping": "p:stop() sleep(3)",
    "lingering": "p:stop() sleep(102)",  # It ends 100 s after SIGTERM.
    "restarted": "p:crash() p:restart() sleep(3)",
}
DECLARATIONS: dict[str, dict[str, object]] = {
    "nothing": {}, "stop": {"stop": 1}, "running": {"final": "running"}, "completed": {"final": "completed"},
    "any": {"final": "any"},
}


def is_possible(kind: str, declared: str) -> bool:
    if kind == "client":
        return declared in ("nothing", "running", "any")
    return declared != "completed" or kind not in ("member", "sidecar")


def expected_verdict(kind: str, declared: str, way: str, state: str) -> str:
    is_stopping = state in ("stopping", "lingering")
    if declared == "any" or (kind == "client" and declared != "running"):
        return "held"
    if way == "none":
        return "violated" if declared == "completed" and not is_stopping else "held"
    if way in CRASHES:
        return "violated"
    if is_stopping:
        is_declared = (declared, way, state) == ("stop", "failure", "stopping")
        is_accepted = way in ("success", "status_143") or is_declared or kind == "restarting service"
        return "held" if is_accepted else "violated"
    if way != "success" or declared == "running":
        return "violated"
    if declared == "completed":
        return "held"
    if kind == "plain service":  # It passes for a job, unless it gives up after a restart.
        return "held" if state == "running" else "not_judged"
    if kind == "restarting service" and state == "running":  # Each round takes a second.
        return "held"
    return "violated"


def prepare(kind: str, exits: dict[str, object]) -> tuple[list[str], str]:
    """Returns the command's options, and Lua code that starts the process as `p`."""
    in_lua = "exits = { " + ", ".join(f"{key} = {json.dumps(value)}" for key, value in exits.items()) + " }"
    if kind == "application":
        return ["--program", "./ending"], f'local p = c:app {{ "ending", "follow", {in_lua} }} sleep(1)'
    if kind.endswith("service"):
        service = {"image": "ending:1", "command": "ending follow", "volumes": ["/data"],
                   "x-faultline": {"exits": exits}}
        if kind == "checked service":
            service["healthcheck"] = {"test": ["CMD", "ending", "healthy"], "interval": "60s"}
        if kind == "restarting service":
            service["restart"] = "always"
        Path("compose.yaml").write_text(json.dumps({"services": {"p": service}}))
        return ["--compose", "compose.yaml", "--images", "images"], "local p = c:compose().p"
    first = '{ "ending", "idle" }, ' if kind == "sidecar" else ""
    Path("driver.lua").write_text(f"""return {{
      name = "ending", programs = {{ "./ending" }}, guarantees = {{}}, ready = 7000, poll = 1,
      start = function() return {first}{{ "ending", "follow" }} end,
      client = {{ "ending", "client", operations = {{ "get", "put" }}, {in_lua if kind == "client" else ""} }},
      {in_lua if kind != "client" else ""}
    }}""")
    return ["--server", "./driver.lua"], "c:await_healthy() local p = c[3]"


def steps(kind: str, way: str, state: str) -> str:
    if kind == "client":
        crash = 'client:put("abort", "")' if state == "restarted" and way != "none" else ""
        return f'local client = c:client() client:put("k", "") {crash} client:put("{way}", "")'
    return f'c:exec({{ "ending", "plan", "{way}", "{state}" }}, {{ on = p }}) {STATES[state]}'


def check(program: str, kind: str, declared: str, offset: int) -> list[str]:
    """Returns a line for each wrong result."""
    options, start = prepare(kind, DECLARATIONS[declared])
    states = ["running", "restarted"] if kind == "client" else list(STATES)  # Nothing asks a client to stop.
    cases = list(itertools.product(WAYS, states))[offset % STRIDE::STRIDE]
    Path("cases.lua").write_text("".join(
        f'scenario "{way} {state}" {{ run = function(c) {start} {steps(kind, way, state)} end }}\n'
        for way, state in cases))
    done = subprocess.run([program, "run", "cases.lua", "--seed", "1", "--jobs", "1", "--json", "out.json", *options],
                          capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1, 3):
        return [f"{kind} that declares {declared}: {done.stdout[:600]}{done.stderr[:600]}"]
    results = {scenario["name"]: scenario for scenario in json.loads(Path("out.json").read_text())["scenarios"]}
    wrong = []
    for way, state in cases:
        name, result = f"{kind} that declares {declared}, {way} while {state}", results[f"{way} {state}"]
        wanted = expected_verdict(kind, declared, way, state)
        if result["seeds"][wanted] != 1:
            wrong.append(f"{name}: found {result['seeds']}, expected {wanted}")
        elif wanted == "held" and way in CRASHES and result["excused_exits"] == 0:
            wrong.append(f"{name}: the report does not count the crash")
    return wrong


def main() -> int:
    groups = [group for group in itertools.product(KINDS, DECLARATIONS) if is_possible(*group)]
    wrong = []
    for offset, (kind, declared) in enumerate(groups):
        wrong += check(sys.argv[1], kind, declared, offset)
    print(*wrong, sep="\n")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
