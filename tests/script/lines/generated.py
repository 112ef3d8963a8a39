# SPDX-License-Identifier: Apache-2.0
"""generated.py PROGRAM faults|explained|prompt COUNT [OPTION…]: laws on generated scripts.

faults     Each fault of a failing script has a row: its statement, at its time and with its line.
explained  The same for each fault that `explain` calls needed. This takes seconds for each script.
prompt     Whatever was typed, mistaken and undone, the saved scenario has the digest of the session.
"""
import json
import os
import random
import re
import subprocess
import sys

PROGRAM, LAW, COUNT, *OPTIONS = sys.argv[1:]

# A fault and its repair.
FAULTS = [
    ("{m}:crash()", "{m}:restart()"),
    ("{m}:power_off()", "{m}:restart()"),
    ("{m}:pause()", "{m}:resume()"),
    ("c:isolate({m})", "c:heal()"),
    ("c:partition({{ {m} }}, {{ {others} }})", "c:heal()"),
    ("c:cut({m}, {other})", "c:heal()"),
    ("c:hold({m}, {other})", "c:release({m}, {other})"),
    ("{m}:slow(2000)", "{m}:slow(1)"),
    ("{m}:disk {{ stall = 1*s }}", None),
    ("{m}:clock {{ jump = 3*s }}", None),
    ("c:link({m}, {other}, {{ latency = 30*ms }})", None),
]
FATAL = FAULTS[:5]


def run(*arguments, text=None):
    return subprocess.run([PROGRAM, *arguments, *OPTIONS], input=text, capture_output=True, text=True, check=False)


def fill(template, member):
    others = [f"c[{n}]" for n in (1, 2, 3) if n != member]
    return template.format(m=f"c[{member}]", other=others[0], others=", ".join(others))


def failing_script(rng):
    """The holder knows only m1, and one long fault of m1 ends its lease. Returns the lines, and those of the faults."""
    lines = ['scenario "generated" { run = function(c)', "c:await_healthy()",
             "local holder, cli = c:client { endpoints = c[1] }, c:client { endpoints = c[2], timeout = 1*s }",
             "local lease = holder:grant(5*s)", "lease:auto(true)", 'holder:put("k", "v", { lease = lease })']
    if rng.random() < 0.3:
        lines.append("c:load { rate = 20 }")
    if rng.random() < 0.3:
        lines.append('spawn(function() for i = 1, 200 do cli:put("w", i) sleep(200*ms) end end)')

    fault_lines = []
    count = rng.randint(2, 8)
    fatal = rng.randrange(count)
    for place in range(count):
        fault, repair = rng.choice(FATAL if place == fatal else FAULTS)
        member = 1 if place == fatal else rng.choice((2, 3))
        lines.append(fill(fault, member))
        fault_lines.append(len(lines))
        lines.append("sleep(15*s)" if place == fatal else f"sleep({rng.randint(1, 15)}00*ms)")
        if repair:
            lines.append(fill(repair, member))
        lines.append("c:await_healthy()")
        if rng.random() < 0.5:
            lines.append(f'for i = 1, {rng.randint(1, 30)} do cli:put("other", i) end')
    return [*lines, 'expect(c:client():get("k") == "v")', "end }"], fault_lines


def shown_lines(output):
    return {int(number) for number in re.findall(r"^[ >] +[\d.]+s +(\d+)  ", output, re.M)}


def check_faults(rng):
    """Returns how many faults it has checked."""
    lines, fault_lines = failing_script(rng)
    with open("generated.lua", "w", encoding="utf-8") as file:
        file.write("\n".join(lines) + "\n")
    replay = run("replay", "generated.lua", "--seed", "1")
    assert replay.returncode == 1, replay.stdout + replay.stderr

    if LAW == "explained":
        run("explain", "generated.lua", "--seed", "1", "--jobs", "1", "--json", "why.json")
        with open("why.json", encoding="utf-8") as file:
            fault_lines = [fault["line"] for fault in json.load(file)["faults"] if fault["needed"]]
    missing = set(fault_lines) - shown_lines(replay.stdout)
    assert not missing, f"no row for lines {missing}:\n{replay.stdout}"
    assert re.search(r"lease \w+ expired|proposes to revoke lease", replay.stdout), replay.stdout
    return len(fault_lines)


STATEMENTS = [
    'cli:put("k", n)', 'cli:get("k")', "n = n + 1", "local n = n * 2", "sleep(random(1, 900) * ms)", "n", "c:leaders()",
    "table.insert(list, random(100))", "cli:put(#list, list[#list] or 0)", 'cli:get("k") == "1"', "c:isolate(c[random(3)])",
    "c:heal()", "local cli = c:client { timeout = 1*s }", "cli:put(unique_value(), 1)", "print(list, n)", "(cli):get(n)",
    "spawn(function()\n  sleep(200*ms)\n  n = n + 10\n  cli:put('spawned', n)\nend)", "local function bump() n = n + 1 end",
    "bump()", "cli:put('text', [[a\n  b]]) -- a comment", "n + bump_and_get()", "undo", "undo",
    # Mistakes, some of which have effects first.
    "c:leadr()", "1 +* 2", "n = n + 1; error('no')", "cli:put('k', 0) cli:put()", "spoil()", "return 1",
    "cli:put(unique_value())", "sleep(random(5) .. 'x')", "table.insert(list, 1) nothing()", "c[1]:crash(1, 2, 3) c[9]:crash()",
]
PREAMBLE = ["local cli, n, list = c:client { timeout = 1*s }, 1, {}", "function spoil() n = n + 100; error('spoilt') end",
            "function bump_and_get() n = n + 1; return n end",
            'c:client():put("first", 1) -- A session in which no write succeeds is not judged.'] + ["sleep(0)"] * 12


def check_prompt(rng):
    typed = [*PREAMBLE, *(rng.choice(STATEMENTS) for _ in range(rng.randint(5, 25))), "print(list, n)", "save saved.lua"]
    if os.path.exists("saved.lua"):
        os.remove("saved.lua")
    seed = str(rng.randint(1, 1000))
    session = run("replay", "-i", "--seed", seed, text="\n".join(typed) + "\n")
    has_error = re.search(r"^error: ", session.stdout + session.stderr, re.M)
    assert session.returncode == (2 if has_error else 0), session.stdout + session.stderr

    saved = run("replay", "saved.lua", "--seed", seed)
    assert "digest" in saved.stdout and saved.stdout.splitlines()[-1] == session.stdout.splitlines()[-1], (
        session.stdout + saved.stdout + saved.stderr)
    return len(typed)


first = int(os.environ.get("FAULTLINE_LAW_SEED", "1"))
total = 0
for law_seed in range(first, first + int(COUNT)):
    try:
        total += (check_prompt if LAW == "prompt" else check_faults)(random.Random(law_seed))
    except AssertionError:
        print(f"FAULTLINE_LAW_SEED={law_seed}")
        raise
assert total > 0
print(f"{LAW}: {COUNT} scripts, {total} {'statements' if LAW == 'prompt' else 'faults'}, all held")
