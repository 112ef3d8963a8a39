# SPDX-License-Identifier: Apache-2.0
"""agreement.py PROGRAM ETCD FIRST LAST [ROWS]: for random descriptions, the core and etcd give the same table.

Each cell on etcd must lie within the range of the core's runs, widened by the calibration's margin: 20 % or 0.5 s, or
5 points for a share. A share of about ten clients may also differ by one client, and a TTL by one step. If one run on
etcd does not, as after a split vote, the median of three decides. ROWS limits each description to that many random rows.
"""
import json
import random
import subprocess
import sys
from pathlib import Path

program, etcd, first, last, *row_limit = sys.argv[1:]
CORE_SEEDS = 12
ROWS = ["follower crashes", "machine dies", "leader crashes", "leader loses", "most members", "cut off", "long before",
        "replaced"]
TTLS = [2, 3, 5, 10, 15, 20, 30, 60, float("inf")]
MARGINS = {"write_gap": None, "recovery_time": None, "writes_lost": 0, "balanced_failed_share": 0.05,
           "holders_gave_up_share": 0.12, "controllers_lost_share": 0.12}
is_old = "Version: 3.4." in subprocess.run([etcd, "--version"], capture_output=True, text=True, check=True).stdout


def describe(draw):
    # The core models etcd 3.5, but 3.4 also ends a peer's connection after 5 s of silence.
    network = f"rtt = {draw.choice([1, 4, 20])}*ms" + (", tcp = true, read_timeout = 5*s" if is_old else "")
    pings = draw.choice(["", "load = { keepalive = { every = 10*s, timeout = 2*s } },"])
    beat = draw.choice([50, 100])
    return f"""return {{ cluster = {{ members = {draw.choice([3, 3, 5])}, heartbeat = {beat}*ms, election = {10 * beat}*ms }},
  network = {{ {network} }}, disk = {{ sync = {draw.choice([1, 5, 20])}*ms }}, {pings}
  kubernetes = {{ endpoints = "{draw.choice(["all", "local"])}" }} }}"""


def measure(row, *options):
    Path("r.json").unlink(missing_ok=True)
    subprocess.run([program, "run", "--cluster", "d.lua", "--filter", row, "--jobs", "1", "--json", "r.json", "-q", *options],
                   capture_output=True, check=False)
    (scenario,) = json.loads(Path("r.json").read_text(encoding="utf-8"))["scenarios"]
    assert "faults_missing" in scenario["metrics"], f"{row}: no measurement with {options}"
    return scenario["metrics"]


def ttl_steps(metrics):
    safe = metrics.get("surviving_ttl_time", {"min": TTLS[-1], "max": TTLS[-1]})
    return TTLS.index(safe["min"]), len(TTLS) - 1 if metrics["ttls_all_lost"]["max"] else TTLS.index(safe["max"])


def is_known_miss(row, name, found, high):
    """The peers of etcd 3.4 connect again a second after a partition has healed, and the core's at once."""
    return is_old and row == "cut off" and name == "recovery_time" and high < found < high + 1.5


def compare(row, core, real):
    """Yields each cell, whether it agrees, and whether a miss would be a known one."""
    for name, margin in MARGINS.items():
        if name in core or name in real:
            low, high, found = core[name]["min"], core[name]["max"], real.get(name, {}).get("median", float("inf"))
            below, above = (max(0.2 * low, 0.5), max(0.2 * high, 0.5)) if margin is None else (margin, margin)
            cell = f"{name} is {found:.3g} on etcd, and {low:.3g} to {high:.3g} on the core"
            yield cell, low - below <= found <= high + above, is_known_miss(row, name, found, high)
    if "ttls_all_lost" in core:
        low, high = ttl_steps(core)
        found = min(ttl_steps(real), key=lambda step: abs(step - (low + high) / 2))  # Of three, that is like the median.
        cell = f"the safe TTL is {TTLS[found]} on etcd, and {TTLS[low]} to {TTLS[high]} on the core"
        yield cell, low - 1 <= found <= high + 1, False


def compare_row(row, seed):
    core, server = measure(row, "--seeds", str(CORE_SEEDS)), ["--server", "etcd", "--server-binary", etcd, "--known", "shipped"]
    cells = list(compare(row, core, measure(row, "--seed", str(seed), *server)))
    if all(agrees or is_known for _, agrees, is_known in cells):
        return cells
    return list(compare(row, core, measure(row, "--seeds", "3", *server)))


counts = {"agree": 0, "known misses": 0, "other misses": 0}
for case in range(int(first), int(last) + 1):
    chance = random.Random(case)
    Path("d.lua").write_text(describe(chance), encoding="utf-8")
    for chosen in chance.sample(ROWS, int(row_limit[0]) if row_limit else len(ROWS)):
        for text, is_agreed, is_traced in compare_row(chosen, case):
            counts["agree" if is_agreed else "known misses" if is_traced else "other misses"] += 1
            if not is_agreed:
                print(f"{'known' if is_traced else 'FAIL'}: seed {case}, {chosen}: {text}", flush=True)
print(counts)
sys.exit(1 if counts["other misses"] else 0)
