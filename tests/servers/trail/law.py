# SPDX-License-Identifier: Apache-2.0
"""law.py PROGRAM: a trail says only what the server's own output confirms, and all of that if the value is plain.

Each case has a transport, and draws a storage, a value and the members' parts. Asking for details changes no digest.
"""
import json
import os
import random
import re
import subprocess
import sys
from pathlib import Path

PROGRAM = sys.argv[1]
TRANSPORTS = ["tcp", "split", "udp", "base64", "zlib", "tls"]
STATES = {"synced": "synced on", "elsewhere": "synced on", "unsynced": "written but not synced on",
          "renamed": "synced, but not its file's name, on"}
DRIVER = """local function call(m, line) return tcp(m, 7000):send(line, "\\n"):read_line() end
return { name = "copier", programs = { "./copier.py" }, ready = 7000, guarantees = { "history" }, leader = function() return "m1" end,
  start = function(m) return { "copier.py", "%s", "%s", "m" .. m.id %% 3 + 1, "m" .. (m.id + 1) %% 3 + 1 } end,
  put = function(m, key, value) return call(m, "SET " .. key .. " " .. value) == "OK" end,
  get = function(m, key) return call(m, "GET " .. key):match "^VALUE (.*)" end }"""
SCENARIO = """scenario "stale" { run = function(c)
  local writer, reached, cut = c[%s], c[%s], c[%s]
  sleep(1) c:isolate(cut)
  expect(c:client { endpoints = writer }:put("k", "%s"))
  sleep(1) c:client { endpoints = cut }:get("k") end }"""


def call(*words):
    done = subprocess.run([PROGRAM, *words, "case.lua", "--server", "driver.lua", "--seed", "1"], capture_output=True, text=True)
    assert done.returncode == 1, done.stdout + done.stderr
    return done.stdout


def check(transport, storage, value, writer, reached, cut):
    Path("driver.lua").write_text(DRIVER % (transport, storage))
    Path("case.lua").write_text(SCENARIO % (writer[1], reached[1], cut[1], value))
    digest = re.search(r"--digest (\w+)", call("run", "--json", "r.json", "--jobs", "1"))[1]
    rows = json.loads(Path("r.json").read_text())["scenarios"][0]["failures"][0]["events"]
    trace = call("replay", "-v")
    print(*(f"  {row['member']}: {row['what']}" for row in rows), sep="\n")
    assert f"--digest {digest}" in trace

    def members(pattern):
        return {member for row in rows if re.search(pattern, row["what"]) for member in row["member"].split()}

    stored = set(re.findall(rf"(m\d) +log +stored {value}", trace))
    assert stored == {writer, reached}
    assert members(rf"^receives? .* from {writer}") == (set() if transport in ("zlib", "tls") else {reached})
    assert members(r"(writes?|syncs?) \S+ to /") == (set() if transport == "zlib" else stored)
    assert members(r"syncs? \S+ to /") == (set() if transport == "zlib" or storage == "unsynced" else stored)
    assert members(f"to {cut}, but .* not arrive") == members("not arrive") == ({writer} if transport == "udp" else set())
    assert not members("never|last copy|power loss|too common")

    if transport == "zlib":
        assert members("^acknowledges .*: no plain copy found") == {writer}
    else:
        holders = writer if transport == "udp" else " ".join(sorted(stored))
        assert members(f"^acknowledges .*: {STATES[storage]} {holders}; no copy found") == {writer}

    sent = re.findall(rf"{writer} +send data +sends (.*) to {reached}", trace)
    assert sent and sent == re.findall(rf"{reached} +receive data +receives (.*) from {writer}", trace)
    assert not re.search(f"{cut} +receive data", trace)


first = int(os.environ.get("FAULTLINE_LAW_SEED", "1"))
for seed in range(first, first + len(TRANSPORTS) * (10 if os.environ.get("FAULTLINE_DEEP") else 1)):
    draw = random.Random(seed)
    case = (TRANSPORTS[seed % len(TRANSPORTS)], list(STATES)[(seed + seed // 12) % len(STATES)],
            "".join(draw.choices("abcxyz0189", k=draw.choice([6, 8, 20, 90]))), *draw.sample(["m1", "m2", "m3"], 3))
    print("seed", seed, *case)
    check(*case)
