# SPDX-License-Identifier: Apache-2.0
"""truth.py PROGRAM ETCD FIRST LAST [-v]: what --cluster reads in the logs and pages of a simulated etcd is true.

Each seed draws a cluster and its faults, and runs them on etcd. Several subsets of the members' files then go to
--cluster. A value that it calls measured must be right, and an incident must have its true name or be unexplained. With
all logs, each fault that etcd has noticed must have its name.
"""
import datetime
import json
import random
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).parent
START = datetime.datetime(2024, 1, 1)
NAMES = {"follower": "a follower fails", "leader": "the leader fails", "majority": "a majority fails",
         "partition": "the network splits", "bootstrap": "the bootstrap fails", "planned": "planned"}
FAULTS = ["follower-crash", "follower-power", "leader-crash", "leader-power", "majority-crash", "majority-power",
          "partition-leader", "partition-follower", "planned-transfer", "planned-stop", "leader-stall", "leader-pause"]
UNNAMEABLE = {"leader-pause"}  # It leaves no line of its own.
program, etcd, first, last = sys.argv[1:5]
is_verbose = "-v" in sys.argv


def stamp(seconds, form):
    return (START + datetime.timedelta(seconds=seconds)).strftime(form)


WRAPPERS = [
    lambda name, time, line: line,
    lambda name, time, line: f"{stamp(time, '%b %d %H:%M:%S')} {name} etcd[911]: {line}",
    lambda name, time, line: f"[pod/etcd-{name}/etcd] {stamp(time, '%Y-%m-%dT%H:%M:%S.%fZ')} {line}",
    lambda name, time, line: f"{stamp(time, '%Y-%m-%dT%H:%M:%S.%fZ')} stderr F {line}\r",
    lambda name, time, line: json.dumps({"log": line + "\n", "stream": "stderr"}, separators=(",", ":")),
]


def simulate(seed, cluster):
    """Returns each member's log as (time, line), its page, and the faults as (time, name)."""
    words = [program, "replay", HERE / "incidents.lua", "--seed", str(seed), "-v", "--server", "etcd", "--server-binary",
             etcd, "--checks", "safety", "--server-args", cluster["logger"]]
    words += [f"--param={name}={value}" for name, value in cluster.items() if name != "logger"]
    trace = subprocess.run(words, capture_output=True, text=True, check=False).stdout
    logs, pages, faults = {}, {}, []
    for time, who, kind, text in re.findall(r"^ *([\d.]+)s  (\w+) +(log|note) +(.*)$", trace, re.MULTILINE):
        if kind == "log" and not text.startswith("$ "):
            logs.setdefault(who, []).append((float(time), text))
        elif text.startswith("note: page "):
            _, _, name, line = text.split(" ", 3)
            pages.setdefault(name, []).append(line)
        elif text.startswith("note: fault "):
            faults.append((float(time), text.split()[-1]))
    assert len(pages) == cluster["size"], trace[-2000:]
    return logs, pages, faults


def read(files):
    words = [program, "replay", HERE / "show.lua", "--seed", "1", "-v", *(f"--cluster={file}" for file in files)]
    result = subprocess.run(words, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout[-1000:] + result.stderr
    return [re.split(r"\s+|\\x09|\\t", line, maxsplit=1) for line in re.findall(r"note: ((?:measured|sync|rtt|incident|problem).*)", result.stdout)]


def check_values(shown, cluster, paged):
    """`paged` has the true number of each member whose page was given."""
    beat = float(cluster["beat"][:-2]) / 1000
    truth = {"members": cluster["size"], "heartbeat": beat, "election": 10 * beat, "quota": 2 ** 31}
    far_links = 0
    for kind, rest in shown:
        words = re.split(r"\s+|\\x09|\\t", rest)
        if kind == "measured" and words[0] in truth and abs(float(words[1]) - truth[words[0]]) > 1e-6:
            yield f"{rest}, but it is {truth[words[0]]}"
        if kind == "sync":  # Each lies in the middle of a bucket.
            true_sync = 0.024 if paged[int(words[0]) - 1] == cluster["slow"] else 0.003
            if not 2 / 3 < float(words[1]) / true_sync < 4 / 3:
                yield f"fsync of {rest}, but it is {true_sync}"
        if kind == "rtt" and words[0] not in ("within", "between"):
            is_far = float(words[1]) > 0.01
            far_links += is_far
            is_measured = ["measured", "rtt"] in shown  # Otherwise it may be too low.
            true_trip = 0.04 if cluster["far"] and (is_far or not is_measured) else 0.001
            if not (0.6 if is_measured else 0) < float(words[1]) / true_trip < 1.6:
                yield f"round trip {rest}"
        if kind == "problem":
            yield f"the cluster has recovered, but: {rest}"

    # Only the far member's page does not show that the others are near each other.
    if cluster["far"] and paged and cluster["far"] not in paged and ["measured", "rtt"] in shown and far_links != cluster["size"] - 1:
        yield f"{far_links} links are slow, but only those of m{cluster['far']} are"


def check_incidents(shown, faults, has_all, counts):
    named = set()
    for kind, rest in shown:
        found = re.match(r"(?:2024-01-01|Jan 01) (\d+):(\d+):(\d+): ([a-z ]+):", rest) if kind == "incident" else None
        if not found:
            continue
        time = 3600 * int(found[1]) + 60 * int(found[2]) + int(found[3])
        begun = [fault for fault in faults if fault[0] <= time + 1]
        counts["unexplained" if found[4] == "unexplained" else "named"] += 1
        if not begun:
            yield f"no fault has begun: {rest}"
        elif found[4] == NAMES[begun[-1][1].split("-")[0]]:
            named.add(begun[-1])
        elif found[4] != "unexplained" and not (begun[-1][1] == "planned-stop" and found[4] in (NAMES["follower"], NAMES["leader"])):
            yield f"{begun[-1]} is misnamed: {rest}"

    for fault in faults if has_all else []:
        counts["faults"] += 1
        counts["faults named with all logs"] += fault in named
        if fault not in named and fault[1] not in UNNAMEABLE:
            yield f"{fault} has no name, although all logs were given"


def run_case(seed, counts):
    draw = random.Random(seed)
    size = draw.choice([3, 3, 5])
    cluster = {"size": size, "far": draw.choice([0, draw.randint(1, size)]), "slow": draw.choice([0, draw.randint(1, size)]),
               "beat": draw.choice(["100ms", "100ms", "200ms"]), "pre": draw.choice(["true", "false"]),
               "late": draw.choice(["true", "false", "false", "false"]), "logger": draw.choice(["--logger=zap", "--log-level=info"]),
               "rest": 1200 if seed % 10 == 0 else 35,  # Round trips need a long time.
               "faults": ",".join(f"{name}:{draw.randint(15, 25)}" for name in draw.sample(FAULTS, 2))}
    logs, pages, faults = simulate(seed, cluster)
    wrap = draw.choice(WRAPPERS)
    for name, lines in logs.items():
        Path(f"{name}.log").write_text("".join(wrap(name, *line) + "\n" for line in lines), encoding="utf-8")
        Path(f"{name}.txt").write_text("\n".join(pages[name]) + "\n", encoding="utf-8")

    numbers = list(range(1, size + 1))
    subsets = [(numbers, numbers), *(([number], []) for number in numbers), ([], [draw.choice(numbers)])]
    subsets += [(draw.sample(numbers, draw.randint(1, size - 1)), draw.sample(numbers, draw.randint(0, size))) for _ in range(3)]
    for logged, paged in subsets:
        files = [f"m{number}.log" for number in logged] + [f"m{number}.txt" for number in paged]
        shown = read(files)
        counts["subsets"] += 1
        mistakes = [*check_values(shown, cluster, paged), *check_incidents(shown, faults, logged == numbers, counts)]
        for mistake in mistakes:
            yield f"FAIL: seed {seed}, {' '.join(files)}: {mistake}"
        if mistakes and is_verbose:
            print(cluster, faults, *(rest for kind, rest in shown if kind == "incident"), sep="\n    ")


totals = dict.fromkeys(["subsets", "named", "unexplained", "faults", "faults named with all logs"], 0)
failures = [print(failure, flush=True) for seed in range(int(first), int(last) + 1) for failure in run_case(seed, totals)]
print(totals)
sys.exit(1 if failures else 0)
