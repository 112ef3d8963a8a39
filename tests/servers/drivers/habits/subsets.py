"""subsets.py PROGRAM: whichever fields a driver has, a command gives a verdict, or a message with the driver's line.

Run it in a folder with ./minikv. Each subset of a small sample is tried, and with FAULTLINE_DEEP=1 of a larger one.
Random subsets of all fields follow. An error of Faultline's own Lua is never right."""
# SPDX-License-Identifier: Apache-2.0
import itertools
import os
import random
import re
import subprocess
import sys
from pathlib import Path

FIELDS = {
    "start": '"./minikv {id} <all,{id}>"',
    "put": '":7000 PUT {key} {value}"',
    "get": '":7000 GET {key}"',
    "add_member": '":7000 ADD {id}"',
    "remove_member": '":7000 REMOVE {id}"',
    "members": '":7000 MEMBERS"',
    "operations": '{ list = function(m) return tcp(m, 7000):send("MEMBERS\\n"):read_line() end }',
    "grant": '":7000 GRANT {ttl}"',
    "renew": '":7000 RENEW {lease}"',
    "revoke": '":7000 REVOKE {lease}"',
    "put_with_lease": '":7000 PUT {key} {value} {lease}"',
    "delete": '":7000 DEL {key}"',
    "cas": '":7000 CAS {key} {expected} {value}"',
    "get_own": '":7000 GET {key}"',
    "leave": '":7000 REMOVE {id}"',
    "compact": '":7000 MEMBERS"',
    "added": '"--join"',
    "modes": '{ "bootstrap" }',
    "ready": "7000",
    "leader": '"became leader"',
    "guarantees": '{ "progress" }',
    "replies": '{ refused = "NO_" }',
    "protocol": '"raft"',
    "stale_reads": "true",
    "min_ttl": "5",
}
# Fields that need each other come and go together, so that random drivers often get as far as a run.
GROUPS = [["put", "get"], ["add_member", "remove_member", "added"], ["grant", "renew", "revoke", "put_with_lease"]]

SCENARIO = """scenario "all that it offers" { seeds = 1, run = function(c)
  c:await_healthy()
  local client = c:client {}
  if offers("registers") then client:put("k", "v") client:get("k") end
  if offers("delete") then client:delete("k") end
  if offers("leases") then client:put("k", "w", { lease = client:grant(5) or nil }) end
  if offers("compact") then c[1]:compact() end
  if offers("change") then c:remove_member(c[3]) end
  local leader = c:await_leader()
  leader:crash()
  sleep(10*E) -- Faultline searches for the next one.
  c:leader()
  leader:restart()
end }
"""
OWN_ERROR = re.compile(r"attempt to |sim/(servers/drivers|script)/|internal error|bad argument")


def is_right(names: list[str], statuses: list[int]) -> bool:
    text = "return {\n" + "".join(f"  {name} = {FIELDS[name]},\n" for name in names) + "}\n"
    Path("d.lua").write_text(text)
    command = [sys.argv[1], "run", "case.lua", "--jobs", "1", "--server", "d.lua"]
    result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    statuses.append(result.returncode)

    has_verdict = result.returncode in (0, 1, 3) and "1 scenario: " in result.stdout
    has_line = result.returncode == 2 and re.search(r"\bd\.lua:\d+: ", result.stdout) is not None
    if (has_verdict or has_line) and not OWN_ERROR.search(result.stdout):
        return True
    print(f"status {result.returncode} for\n{text}{result.stdout[-600:]}")
    return False


def draw(source: random.Random) -> list[str]:
    chosen = {name for name in FIELDS if source.random() < 0.35} | {"start"}
    for group in GROUPS:
        chosen = chosen | set(group) if source.random() < 0.6 else chosen - set(group)
    if source.random() < 0.3:
        chosen ^= {source.choice(list(FIELDS))}
    return [name for name in FIELDS if name in chosen]


def main() -> int:
    is_deep = os.environ.get("FAULTLINE_DEEP") == "1"
    sample = list(FIELDS)[: 11 if is_deep else 6]
    source = random.Random(os.environ.get("FAULTLINE_LAW_SEED", "1"))
    drivers = [list(names) for size in range(len(sample) + 1) for names in itertools.combinations(sample, size)]
    drivers += [draw(source) for _ in range(400 if is_deep else 20)]

    Path("case.lua").write_text(SCENARIO)
    statuses: list[int] = []
    wrong_count = sum(not is_right(names, statuses) for names in drivers)
    print(f"{len(drivers)} drivers: {statuses.count(0)} held, {statuses.count(2)} refused, {wrong_count} wrong")
    return int(wrong_count > 0 or statuses.count(0) < 8)


sys.exit(main())
