# SPDX-License-Identifier: Apache-2.0
"""law.py PROGRAM COUNT [OPTION…]: the law of sim/world/diagnosis, on generated scripts that fail.

1. Each link of a diagnosis is true of the events that `replay -v` prints. A link that no rule here knows fails the test.
2. If a request has timed out under a fault that blocks its member, the diagnosis names a fault.
3. The rules can fail: they refute most links once a member, time or line in them is changed.
"""
import os
import random
import re
import subprocess
import sys

from links import refute
from recording import Recording

PROGRAM, COUNT, *OPTIONS = sys.argv[1:]

# A fault and its repair.
FAULTS = [
    ("{m}:crash()", "{m}:restart()"),
    ("{m}:power_off()", "{m}:restart()"),
    ("{m}:stop()", "{m}:restart()"),
    ("{m}:pause()", "{m}:resume()"),
    ("c:isolate({m})", "c:heal()"),
    ("c:isolate(cli)", "c:heal()"),
    ("c:cut({m}, {other})", "c:heal()"),
    ("c:partition({{ {m}, {other} }}, {{ {rest} }})", "c:heal()"),
    ("{m}:disk {{ stall = 6*s }}", None),
]
# What comes before the faults, what comes between them, and an assertion that must fail.
PROBES = [
    ("", "", 'expect(cli:put("k", "last") and false)'),
    ("", 'other:put("k", "{n}")', 'expect(cli:get("k") == "never")'),
    ("", 'other:put("k", "{n}")', 'expect(cli:get("k", { serializable = true }) == "never")'),
    ("", "", 'expect(c:leader() == "nobody")'),
    ("", "", 'expect(c[1].role == "learner")'),
    ("", "", "expect(c[2].term == 0)"),
    ('local lease = cli:grant(4*s) lease:auto(true) cli:put("k", "leased", { lease = lease })', "",
     'expect(other:get("k") == "never")'),
    ('local lease = cli:grant(6*s) cli:put("k", "leased", { lease = lease })', "", 'expect(other:get("k") == "never")'),
    ('cli:lock("job", { ttl = 4*s })', "", 'expect(other:lock("job", { within = 3*s }) == "never")'),
    ('cli:lock("job", { ttl = 4*s })\nlocal holders = 1\n'
     'spawn(function() if other:lock("job") then note("locked") holders = holders + 1 end end)', "", "expect(holders == 0)"),
    ('cli:lock("job", { ttl = 4*s })', "", 'cli:put("k", "late") expect(other:get("k") == "never")'),
    ("local failures = 0", 'if not other:put("k", "{n}") then failures = failures + 1 end', "expect(failures < 0)"),
    ('local watch = cli:watch("w")', 'other:put("other", "{n}")',
     'other:put("w", "1") expect(watch:next { within = 2*s } == "never")'),
]


def generate_faults(rng, size, between):
    lines, repairs = [], {}
    for number in range(rng.randint(1, 5)):
        member, other, *rest = rng.sample(range(1, size + 1), size)
        if member in repairs:
            lines.append(repairs.pop(member))
        else:
            fault, repair = rng.choice(FAULTS)
            names = {"m": f"c[{member}]", "other": f"c[{other}]", "rest": ", ".join(f"c[{n}]" for n in rest)}
            lines.append(fault.format(**names))
            if repair:
                repairs[member] = repair.format(**names)

        lines.append(between.format(n=number))
        lines.append(f"sleep({rng.choice([100, 1500, 3000, 6000])}*ms)")
    return lines


def generate(rng):
    size = rng.choice([3, 3, 5])
    before, between, assertion = rng.choice(PROBES)
    lines = ["c:await_healthy()",
             *(f"local {name} = c:client {{ endpoints = c[{rng.randint(1, size)}], timeout = 2*s }}" for name in ("cli", "other")),
             'cli:put("k", "first")', *before.splitlines(), *generate_faults(rng, size, between), assertion]
    body = "".join(f'  note("line {number}") {line}\n' for number, line in enumerate(filter(None, lines), 2))
    return f'scenario "generated" {{ cluster = {{ members = {size} }}, run = function(c)\n{body}end }}\n'


def read_links(output):
    chain = re.search(r"^why: (.*(?:\n     .*)*)", output, re.M)
    return [link.strip() for link in re.split(r"\n|; (?!the key's)", chain[1])] if chain else []


def is_blocked(run):
    """Has the script's last request timed out while its member was down, paused or cut off from the client?"""
    last = run.find(None, ("return",))[-1]
    if "timeout" not in last.text or last.time != run.end or last.machine != "c2":
        return False
    member = "m" + re.search(r"local cli = .*?c\[(\d)\]", "\n".join(run.script))[1]
    return not run.is_up(member, run.end) or run.is_paused(member, run.end) or run.is_cut("c2", member, run.end)


def falsify(link):
    changes = [(r"\bm(\d)", lambda found: f"m{int(found[1]) % 3 + 1}"), (r"line (\d+)", lambda found: f"line {int(found[1]) - 1}"),
               (r"(\d+)(\.\d{3}s)", lambda found: f"{int(found[1]) + 1}{found[2]}")]
    return [re.sub(pattern, change, link, count=1) for pattern, change in changes if re.search(pattern, link)]


def main():
    seed = int(os.environ.get("FAULTLINE_LAW_SEED", "1"))
    problem_count = link_count = forged_count = refuted_count = 0
    for number in range(int(COUNT)):
        script = generate(random.Random(f"{seed} {number}"))
        path = f"generated-{number}.lua"
        with open(path, "w", encoding="utf-8") as file:
            file.write(script)
        output = subprocess.run([PROGRAM, "replay", path, "--seed", str(number + 1), "-v", *OPTIONS],
                                capture_output=True, text=True, check=False).stdout

        run = Recording(output, script)
        links = read_links(output)
        problems = [f"{why}: {link}" for link in links if (why := refute(run, link))]
        if is_blocked(run) and not any(re.search(r"(at|since) line \d+", link) for link in links):
            problems.append(f"no fault is named in {links}")
        for problem in problems:
            print(f"{path}, seed {number + 1}: {problem}")

        forged = [other for link in links for other in falsify(link)]
        problem_count += len(problems)
        link_count += len(links)
        forged_count += len(forged)
        refuted_count += sum(refute(run, link) is not None for link in forged)

    print(f"{link_count} links in {COUNT} runs, {problem_count} problems; {refuted_count} of {forged_count} forged links refuted")
    if problem_count == 0 and link_count >= int(COUNT) and refuted_count >= 0.8 * forged_count:
        print("all held")
        return 0
    return 1


sys.exit(main())
