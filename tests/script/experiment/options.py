# SPDX-License-Identifier: Apache-2.0
"""options.py PROGRAM TARGET ARGUMENT…: a target does with each option what option_support.def says.

Each option is set in a plain experiment, and in one that intends to have it ignored. An ignored option must also leave the run unchanged.
The target "builtin" checks that the table is complete.
"""
import json
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
TARGETS = ["builtin", "core", "etcd", "driver", "programs", "deployment", "native"]
UNDERLYING = {"deployment": "etcd", "native": "programs"}

VALUES = dict(item.split("=") for item in """
    members=2 learners=1 heartbeat=50*ms election=2*s tick=10*ms election_spread=3*s candidate_timeout=3*s backoff=2
    vote_resets='granted' first_timeout='full' pre_vote=false check_quorum=false strict_timing=true snapshot_entries=5 catchup_entries=2
    quorums='2' max_inflight=1 max_message=64 max_request=64*KiB segment=4*KiB preallocate=4*KiB async_storage=true commit_interval=50*ms
    max_learners=2 quota=64*MiB corrupt_check=1*s initial_corrupt_check=true compact_hash_check=1*s compact_period=1*s
    compact_revisions=5 progress_notify=1*s lease_checkpoint=true lease_checkpoint_interval=1*s watch_batch=1 apply_batch=1
    lease_fencing=false strict_reconfig=false read='lease'
    token='other' binary='other' args='--enable-pprof' thread_delay=1*ms tcp_split=0.5 socket_buffer=64*KiB
    ordered_names=true strict_names=true linux_names=true
    compaction_batch=5 tls=true client_tls=true peer_tls=true auth=true
    auth_token='jwt' auth_ttl=1*min start='none' date='2026-02-28' memory=1*GiB
    network.latency=3*ms network.loss=0.01 network.duplicate=0.3 network.reorder=0.3 network.corrupt=0.001
    network.bandwidth=1*MiB network.queue=100 network.window=100 network.mtu=1500 network.tcp=false network.read_timeout=1*s
    disk.write=1*ms disk.sync=5*ms disk.bandwidth=10*MiB disk.log_apart=true clock.drift=0.001
    cpu=2 cpu.message=1*ms cpu.entry=1*ms cpu.request=1*ms data=64*KiB""".split())

# The targets of this test lack the capability of each conditional cell. Older versions of etcd lack these flags.
NEWER_FLAGS = {"catchup_entries", "max_learners", "compact_hash_check", "compaction_batch", "progress_notify", "lease_checkpoint"}
# Faultline's own waits follow these, even if the target does not.
SET_WAITS = {"election", "heartbeat"}

RUN = """
local function run(c)
  if %s then expect(c:app { "sleep", "9" }) return sleep(10*ms) end
  if not c[1].alive then c:bootstrap() end
  c:await_healthy()
  local cli = c:client()
  for i = 1, 8 do expect(cli:put("k", tostring(i))) end
  expect(cli:get("k") == "8")
  if offers("internals") then
    cli:compact(5)
    c:leader():crash()
    sleep(5*s)
  end
end
"""


def read_table():
    rows = re.findall(r'^SUPPORT\("(.*?)",(.*)', (ROOT / "sim/world/option_support.def").read_text(), re.M)
    return {name: dict(zip(TARGETS, re.findall(r"\w+", cells))) for name, cells in rows}


def check_completeness(table):
    names = set(re.findall(r"^\w+_OPTION\((\w+),", (ROOT / "sim/world/options.def").read_text(), re.M))
    api = (ROOT / "sim/script/api.def").read_text()
    names |= {".".join(pair) for pair in re.findall(r"^API_OPTION\((network|disk|clock|cpu), (\w+),", api, re.M)}
    names -= {"network.rtt", "disk.member"}  # Other ways to write a latency or a disk.
    assert names | {"cpu", "data"} == set(table), names ^ set(table)


def options_text(name, target):
    tables = {"cluster": ["members = 1"] if target == "etcd" and name != "members" else []}
    if name.startswith("auth_") and target == "etcd":
        tables["cluster"].append("auth = true")
    if name == "lease_checkpoint" and target == "etcd":
        tables["cluster"].append("args = '--logger=zap'")  # etcd 3.4 panics without it.

    text = ""
    if name in ("cpu", "data"):
        text = f"{name} = {VALUES[name]}, "
    elif name != "nothing":
        group, _, key = name.rpartition(".")
        tables.setdefault(group or "cluster", []).append(f"{key} = {VALUES[name]}")
    return text + "".join(f"{group} = {{ {', '.join(fields)} }}, " for group, fields in tables.items())


def support_of(row, target):
    cell = row[UNDERLYING[target]] if row[target] == "SAME" else row[target]
    return {"PASSES": "TAKES", "ALWAYS": "TAKES", "IF_READ": "IGNORES", "IF_ABLE": "IGNORES", "NEEDS": "REFUSES"}.get(cell, cell)


def sweep(command, target, names, declaration=""):
    text = RUN % str(target in ("programs", "native")).lower()
    for name in names:
        text += f'experiment "{name}" {{ seeds = 1, {declaration}{options_text(name, target)}run = run }}\n'
    Path("all.lua").write_text(text)
    done = subprocess.run([*command, "all.lua", "--jobs", "1", "--json", "all.json"], capture_output=True, text=True)
    assert done.returncode in (0, 1, 3), done.stdout + done.stderr
    return {one["name"]: one for one in json.loads(Path("all.json").read_text())["scenarios"]}


def outcome_of(result, name):
    if result["verdict"] == "not judged" and f'option \\"{name}\\"' in json.dumps(result):
        return "unused"
    return result["verdict"]


def main(program, target, *arguments):
    table = read_table()
    if target == "builtin":
        check_completeness(table)

    if target in ("etcd", "deployment", "native"):
        del table["quorums"]  # A declaration that etcd cannot follow is an error; tests/check/quorums has that case.
    if target == "deployment":
        VALUES["pre_vote"] = "true"  # The Compose file turns it off.
    command = [program, "sweep", *arguments]
    supports = {name: support_of(row, target) for name, row in table.items()}
    ignored = [name for name in table if supports[name] in ("IGNORES", "UNJUDGED")]
    plain = sweep(command, target, table)
    intended = sweep(command, target, ["nothing", *ignored], 'intends = { "ignored_option" }, ')

    wrong = []
    for name, support in supports.items():
        found = outcome_of(plain[name], name)
        allowed = [{"TAKES": "held", "REFUSES": "does not apply"}.get(support, "unused")]
        if target == "etcd" and name in NEWER_FLAGS:
            allowed.append("does not apply")
        if found not in allowed:
            wrong.append(f"{name}: {support}, but a plain experiment is {found}")

    for name in ignored:
        found = outcome_of(intended[name], name)
        if found != "held":
            wrong.append(f"{name}: {supports[name]}, but an experiment with the intent is {found}")
        if target != "native" and name not in SET_WAITS and intended[name]["digest"] != intended["nothing"]["digest"]:
            wrong.append(f"{name}: {supports[name]}, but it changes the run")

    print("\n".join(wrong) or f"{len(table)} options agree")
    return bool(wrong)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
