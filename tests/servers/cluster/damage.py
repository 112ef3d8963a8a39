# SPDX-License-Identifier: Apache-2.0
"""damage.py PROGRAM ETCD SEED…: the logs of a damaged etcd pass only if it serves, and are broken only if it does not.

Each seed gives one flag to some members, at their first start, or after a stop or a kill. Half of the flags are common
mistakes. The others pair any flag of `etcd --help` with any value, at random. The truth is how many
members then acknowledge a write.
"""
import collections
import random
import re
import subprocess
import sys

from operated import diagnose, etcd, simulate

MISTAKES = ["--snapshot-cont=5", "--quota-backend-bytes=8GB", "--heartbeat-interval=500", "--auto-compaction-retention=1day",
            "--listen-peer-urls=http://0.0.0.0:2390", "--listen-peer-urls=http://127.0.0.1:2380", "--data-dir=/data/other",
            "--listen-peer-urls=https://0.0.0.0:2380", "--listen-client-urls=https://0.0.0.0:2379", "--wal-dir=/data/wal",
            "--data-dir=/dev/null/etcd", "--listen-metrics-urls=http://0.0.0.0:2379", "--cipher-suites=strong", "stray",
            "--config-file=/etc/missing.yml", "--initial-cluster-token=other", "--auth-token=jwt", "--log-level=verbose"]
VALUES = ["x", "0", "-1", "100000", "8GB", "5s", "true", "/missing/file"]

usage = subprocess.run([etcd, "--help"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout
FLAGS = sorted(set(re.findall(r"^  (--[a-z0-9-]+)", usage, re.MULTILINE)))
assert len(FLAGS) > 50, usage


def draw_case(seed):
    draw = random.Random(seed)
    size = draw.choice([1, 3, 3, 3])
    return {"size": size, "victims": draw.randint(1, size), "moment": draw.choice(["bootstrap", "stop", "kill"]),
            "flag": draw.choice([draw.choice(MISTAKES), f"{draw.choice(FLAGS)}={draw.choice(VALUES)}"]),
            "logger": draw.choice(["--logger=zap", "--log-level=info"])}


def verdict_of(files):
    status, said = diagnose(files)
    if status == 1:
        return re.search("cluster is (broken|degraded|failing)", said)[1], said
    return {0: "passed", 2: "refused", 3: "not judged"}[status], said


counts = collections.Counter()
for number in map(int, sys.argv[3:]):
    case = draw_case(number)
    ((serving, logs),) = simulate("damage.lua", number, *(f"--param={name}={value}" for name, value in case.items()))
    if int(serving) == case["size"]:
        truth, wrong = "all serve", ["broken"]
    elif 2 * int(serving) > case["size"]:
        truth, wrong = "a majority serves", ["broken", "passed"]
    else:
        truth, wrong = "no majority serves", ["degraded", "passed"]

    verdict, output = verdict_of(logs)
    counts[f"{truth}: {verdict}"] += 1
    results = [(verdict, output)]
    if "broken" in wrong:  # Nor may one member's log condemn the cluster.
        results += [result for log in logs if (result := verdict_of([log]))[0] == "broken"]
    for verdict, output in results:
        if verdict in wrong:
            counts["mistakes"] += 1
            print(f"FAIL: seed {number}, {case}: {truth}, but the verdict is {verdict}: {output}", flush=True)
print(*sorted(counts.items()), sep="\n")
sys.exit(1 if counts["mistakes"] else 0)
