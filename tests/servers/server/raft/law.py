# SPDX-License-Identifier: Apache-2.0
"""law.py PROGRAM FIRST LAST [fuzz] [grpc]: a sound server holds in every packaging, and a flawed one in none.

Each seed chooses a packaging and a flaw. The current folder has ./raft and the Lua files beside this one.
"""
import collections
import random
import subprocess
import sys

# Each flaw, with the scenario of failures.lua that exposes it.
FLAWS = {
    "unanimous": "followers", "dies-on-gap": "followers",
    "elects-once": "leader", "any-log": "leader",
    "no-sync": "majority", "forgets-log": "majority",
    "early-reply": "partition", "commits-alone": "partition", "local-reads": "partition", "keeps-conflict": "conflict",
    "founds-alone": "bootstrap", "gives-up": "bootstrap",
}


def draw_packaging(draw):
    protocol = draw.choice(["http", "http", "line", "line-close", "maelstrom", "grpc"])
    if "grpc" in sys.argv:
        protocol = "grpc"
    is_http = protocol == "http"
    return {
        "protocol": protocol,
        "words": draw.choice(["plain", "odd", "flag", "code"] + ["counters"] * (is_http or protocol == "grpc")),
        "followers": draw.choice(["refuse", "forward"] + ["redirect"] * is_http),
        "folder": draw.choice(["/data", "/store", "/tmp", "/var/lib/raft"]),
        "files": draw.choice(["one", "two"]),
        "stop": draw.choice([0, 1, 3, 143]),
        "election": round(100 * 100 ** draw.random()),
        "members": draw.choice([3, 3, 4, 5]),
        "driver": draw.choice(["strings", "all-strings", "functions"]),
    }


def run(*arguments):
    command = [sys.argv[1], *arguments, "--jobs", "1"]
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


def check_seed(seed):
    """Yields the name and result of each command, and whether that obeys the law."""
    packaging = draw_packaging(random.Random(seed))
    flaw = list(FLAWS)[seed % len(FLAWS)]
    with open(f"seed{seed}.lua", "w") as out:
        print('return require "packaging" {', *(f"{name} = {value!r}," for name, value in packaging.items()), "}", file=out)
    target = ["--server", out.name, "--seeds", f"{seed}..{seed}"]
    failures = ["run", "failures.lua", "--param", f"election={packaging['election']}", *target]
    if packaging["protocol"] == "maelstrom":
        failures += ["--param", "maelstrom=true"]

    result = run(*failures, "--param", f"only={FLAWS[flaw]},table")
    yield "sound", result, result.returncode == 0
    if "fuzz" in sys.argv:
        result = run("fuzz", *target)
        yield "sound, fuzzed", result, result.returncode == 0

    result = run(*failures, "--param", "only=" + FLAWS[flaw], "--server-args", "flaw=" + flaw)
    is_in_doubt = result.returncode == 3 and "only in numbers" in result.stdout
    yield "flawed", result, result.returncode == 1 or is_in_doubt


def main():
    statuses, exceptions = collections.Counter(), 0
    for seed in range(int(sys.argv[2]), int(sys.argv[3]) + 1):
        for name, result, is_lawful in check_seed(seed):
            statuses[f"{name}: status {result.returncode}"] += 1
            if not is_lawful:
                exceptions += 1
                print(result.stdout, f"EXCEPTION: status {result.returncode} of", *result.args, flush=True)
    print(f"{exceptions} exceptions;", dict(statuses))
    return exceptions > 0


sys.exit(main())
