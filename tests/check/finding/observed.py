# SPDX-License-Identifier: Apache-2.0
"""observed.py PROGRAM: a timeline says only what its run's trace shows, and includes the evidence for its failure."""

import json
import os
import random
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = Path(sys.argv.pop(1)).resolve()
CASES = Path(__file__).resolve().parent / "cases"
SCENARIOS = CASES.parents[3] / "scenarios"
SCALE = 4 if os.environ.get("FAULTLINE_DEEP") == "1" else 1  # Of the numbers of random scenarios.
MEMBERS = ["m1", "m2", "m3", "m4"]


class Base(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, status, *words):
        done = subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, check=False, cwd=CASES)
        self.assertEqual(status, done.returncode, done.stdout + done.stderr)
        return done.stdout

    def failures(self, *words):
        """The first failure of each scenario, by its name."""
        self.text = self.call(1, "run", *words, "--jobs", 1, "--json", self.work / "r.json")
        self.report = json.loads((self.work / "r.json").read_text())
        return {one["name"]: one["failures"][0] for one in self.report["scenarios"] if one.get("failures")}

    def rows(self, *words):
        (failure,) = self.failures(*words).values()
        return [f"{row['member']} {row['what']}" for row in failure["events"]]

    def write(self, bodies, options=""):
        path = self.work / "s.lua"
        path.write_text("".join(f'scenario "{name}" {{ {options} run = function(c)\n{body}\nexpect(false) end }}\n'
                                for name, body in bodies.items()))
        return path


class Cases(Base):
    def test_a_cut_ends_when_it_is_repaired(self):
        (failure,) = self.failures("overlap.lua", "--seed", 1).values()
        start, end = [row for row in failure["events"] if "cut off" in row["what"]]
        self.assertEqual((f'healed the fault "{start["what"]}"', start["time_ns"] + 10**10), (end["what"], end["time_ns"]))

    def test_a_repeated_fault_keeps_its_start(self):
        path = self.write({"twice": "c:await_healthy() sleep(5 - now()) local m = c:leader()\n"
                                    "m:disk { stall = 10 } sleep(1) m:disk { stall = 1 } sleep(0.1)"})
        (failure,) = self.failures(path, "--seed", 1).values()
        self.assertIn(5 * 10**9, [row["time_ns"] for row in failure["events"] if "stalled" in row["what"]])

    def test_unlabelled_messages_show_no_acknowledgement(self):
        words = ["old-leader.lua", "--core", "exec:python3 raft.py length", "--seed", 1]
        rows = self.rows(*words)
        self.assertIn("m3 commits up to entry 3 in term 2", rows)
        self.assertIn("m1 votes for m2 in term 3, although its log ends in term 2 and m2's in term 1", rows)
        trace = self.call(1, "replay", *words, "-v", "--html", self.work / "run.html", "--perfetto", self.work / "p.json")
        self.assertIn("sends a message to", trace)
        self.assertNotIn("MsgApp", trace)

    def test_a_core_that_dies_shows_its_last_lines_once(self):
        rows = self.rows(SCENARIOS / "cores/raft.lua", "--core", "exec:python3 raft.py index", "--fail-fast")
        lines = [row.split(" log: ")[1] for row in rows if " log: " in row]
        self.assertEqual("IndexError: list index out of range", lines[-1])
        self.assertRegex(lines[0], r"^Traceback|^  ")
        self.assertEqual(1, self.text.count("in term_at"))
        self.assertRegex(self.report["findings"][0]["signature"], r"after: IndexError: list index out of range$")

    def test_the_error_is_found_in_each_layout_of_a_trace(self):
        frames = "".join(f"main.f{n}()\n\t/src/main.go:{n}\n" for n in range(10))
        for error, output in [("panic: no quorum", f"starting\npanic: no quorum\n\ngoroutine 1 [running]:\n{frames}"),
                              ("TypeError: x is null", "TypeError: x is null\n    at f (a.js:1)\n\nNode.js v20\n"),
                              ("KeyError: 7", "retrying after an error\nTraceback:\n  File a.py\nKeyError: 7\n"),
                              ("giving up", "starting\ngiving up")]:
            (self.work / "output").write_text(output)
            done = subprocess.run([PROGRAM, "core", f"exec:sh -c 'cat {self.work}/output >&2; exit 4'"], text=True,
                                  capture_output=True, check=False)
            self.assertIn(f"exit status 4 after: {error}\n", done.stdout + done.stderr)

    def check_gap(self, text):
        self.assertRegex(text, r"(?s)power.off.* writes resume after")
        self.assertRegex(text, r"(?s) writes stop\n.* leads term .* writes resume after")
        self.assertNotIn("note: record write_gap", text)
        stop, resume, length = re.search(r"(?s)([\d.]+)s +writes stop.*?([\d.]+)s +writes resume after (\S+) s",
                                         text).groups()
        self.assertAlmostEqual(float(resume) - float(stop), float(length), delta=0.06)
        return float(length)

    def test_a_replay_shows_the_gap_in_writes(self):
        words = ["replay", SCENARIOS / "servers/claims/modes.lua", "--scenario", "the leader loses power for a while"]
        text = self.call(1, *words, "--cluster", "slow.lua", "--seed", 6)
        self.assertAlmostEqual(float(re.search(r"write_gap .*found ([\d.]+)", text)[1]), self.check_gap(text), delta=0.06)
        self.check_gap(self.call(0, *words, "--seed", 1))


# These newer faults take the rows of a selection, so that its last row has to name those that are still in effect.
CROWD = "for i = 1, 24 do local k = c:client() k:pause() sleep(0.001) if i <= 12 then k:resume() end end"


def omitted_faults(failure):
    labels = re.findall(r"since [\d.]+s, ([^;]*)", failure["events"][-1]["what"])
    return [label for label in labels if not re.fullmatch(r"c\d\d is paused", label)]


class State(Base):
    def test_each_lasting_kind_is_named_until_it_ends(self):
        kinds = {
            "m:crash()": ("m1 is down", "m:restart()"),
            "m:power_off()": ("m1 has no power", "m:restart()"),
            "m:stop() sleep(2)": ("m1 was told to stop", "m:restart()"),
            "m:pause()": ("m1 is paused", "m:resume()"),
            "cli:pause()": ("c2 is paused", "cli:resume()"),
            "m:slow(3) m:slow(2)": ("m1 is slow (CPU 2x)", "m:slow(1)"),
            "m:slow(2, 'apply')": ("m1 is slow (apply 2x)", "m:slow(1, 'apply')"),
            "m:stall { timer = 1 }": ("the timer of m1 stalls", "m:crash() m:restart()"),
            "m:clock { jump = 1 } m:clock { jump = 2 }": ("the wall clock of m1 is off (3 s)", "m:clock { skew = 0 }"),
            "m:clock { drift = 0.05 }": ("the clock of m1 drifts (5%)", "m:clock { drift = 0 }"),
            "m:clock { freeze = 1 }": ("the clock of m1 freezes", "sleep(1)"),
            "c:isolate(m)": ("m1 is cut off", "c:heal()"),
            "c:partition({ 1 }, { 2, 3 })": ("m1 is split from m2 and m3", "c:heal()"),
            "c:cut(1, 2)": ("m1 cannot reach m2", "c:heal()"),
            "c:hold(1, 2)": ("traffic from m1 to m2 is held", "c:release(1, 2)"),
            "c:link(1, 2, { latency = 0.2 })": ("traffic from m1 to m2 is slow (200 ms)", "c:link(1, 2, { latency = 0 })"),
            "c:network { latency = 0.2 }": ("all traffic is slow (200 ms)", "c:network { latency = 0 }"),
            "c:network { loss = 0.1 }": ("all traffic loses packets (10%)", "c:network { loss = 0 }"),
            "c:network { duplicate = 0.1 }": ("all traffic is degraded (duplication 10%)", "c:network { duplicate = 0 }"),
            "c:link(1, 2, { mtu = 900 })": ("traffic from m1 to m2 loses large packets", "c:link(1, 2, { mtu = 1500 })"),
            "m:disk { stall = 1 }": ("the disk of m1 stalls", "sleep(1)"),
            "m:disk { sync = 0.5 }": ("the disk of m1 is slow (sync 500 ms)", "m:disk { sync = 0 }"),
        }
        bodies = {}
        for number, (call, (_, repair)) in enumerate(kinds.items()):
            start = f"c:await_healthy() local m, cli = c[1], c:client() {call} sleep(0.01)"
            bodies |= {f"open {number}": f"{start} {CROWD}", f"ended {number}": f"{start} {repair} sleep(0.01) {CROWD}"}
        failures = self.failures(self.write(bodies, "tags = { 'swarm' },"), "--seed", 1)
        for number, (call, (words, _)) in enumerate(kinds.items()):
            with self.subTest(call):
                self.assertEqual([words], omitted_faults(failures[f"open {number}"]))
                self.assertEqual([], omitted_faults(failures[f"ended {number}"]))

    def test_a_fault_that_may_damage_data_keeps_its_row(self):
        kinds = {"error = { read = 0.5 }": "50 %", "full = 1e9": "is limited to", "misdirect = 0.001": "misdirect",
                 "lie = true": "ignoring syncs"}
        bodies = {setting: f"c:await_healthy() c[1]:disk {{ {setting} }} sleep(0.01) {CROWD}" for setting in kinds}
        for setting, failure in self.failures(self.write(bodies, "tags = { 'swarm' },"), "--seed", 1).items():
            self.assertRegex("\n".join(row["what"] for row in failure["events"] if row["member"] == "m1"), kinds[setting])

    def test_a_full_record_claims_nothing(self):
        body = "for _ = 1, 2100 do c:cut(1, 2) sleep(0.001) c:heal() end c[3]:crash() c:cut(2, 1)"
        rows = self.rows(self.write({"s": body}), "--seed", 1)
        self.assertRegex(rows[-1], "the faults in effect are unknown")
        self.assertIn("m3 crashes", rows)
        self.assertIn("world cut m2 to m1", rows)


def random_body(chance):
    """Overlapping faults, with repairs of single ones and of all. Each repair of links leaves a note."""
    lines = ["c:await_healthy() local faults = {}"]
    for _ in range(chance.randint(2, 9)):
        a, b, x, y = (f"c[{n}]" for n in chance.sample(range(1, 5), 4))
        lines.append(chance.choice([
            f"if {a}.alive then {a}:crash() else {a}:restart() end",
            f"if {a}.alive then {a}:power_off() else {a}:restart() end",
            f"if {a}.alive and not pcall({a}.pause, {a}) then {a}:resume() end",
            "for _, m in ipairs(c:members()) do if not m.alive then m:restart() else pcall(m.resume, m) end end",
            f"{a}:slow({chance.choice([1, 2, 3])})",
            f"c:isolate({a})",
            f"c:cut({a}, {b})",
            f"c:hold({a}, {b})",
            f"note('repair') c:partition({{ {a}, {b} }}, {{ {x}, {y} }})",
            "note('repair') c:heal()",
            f"table.insert(faults, c:inject('isolate', {{ on = {a} }}))",
            f"table.insert(faults, c:inject('cut', {{ on = {a}, to = {b} }}))",
            *["if #faults > 0 then note('repair') table.remove(faults, random(1, #faults)):undo() end"] * 2,
        ]))
        lines.append(f"sleep({chance.choice([0, 0.1, 0.7, 2])})" if chance.random() < 0.8 else "")
    return "\n".join(lines)


class Trace:
    """The state that the events alone give."""

    def __init__(self, text):
        rows = re.findall(r"^ +(\d+)\.(\d{9})s  (\S+) +(\S+(?: \S+)?)  +(.*)$", text, re.M)
        self.events = [(int(whole + part), member, kind, what) for whole, part, member, kind, what in rows]

    def state(self, time_ns):
        facts = set()
        for _, member, kind, what in (event for event in self.events if event[0] <= time_ns):
            if kind in ("crash", "power off", "stopped", "restart"):
                facts = {fact for fact in facts if fact[:2] not in [(k, member) for k in ("down", "paused", "leads")]}
                facts |= set() if kind == "restart" else {("down", member)}
            elif kind in ("pause", "resume"):
                (facts.add if kind == "pause" else facts.discard)(("paused", member))
            elif kind in ("cut", "heal", "hold", "release"):
                link = ("cut" if kind in ("cut", "heal") else "held", *re.findall(r"m\d", what))
                (facts.add if kind in ("cut", "hold") else facts.discard)(link)
            elif kind == "role":
                facts = {fact for fact in facts if fact[:2] != ("leads", member)}
                facts |= {("leads", member, what.split()[-1])} if what.startswith("leads") else set()
            elif kind == "fault":
                factor = re.search(r"at (\d)", what)[1]
                facts = {fact for fact in facts if fact[:2] != ("slow", member)}
                facts |= {("slow", member, factor)} if factor != "1" else set()
        return facts

    def times(self, member, kinds, since_ns):
        return [time for time, who, kind, _ in self.events if who == member and kind in kinds and time >= since_ns]


def facts_of(clause):
    """What a clause of a timeline claims, as in Trace.state. An unknown clause raises an error."""
    sides = [re.findall(r"m\d", side) for side in re.split(r" cannot reach | split from | to (?=m)", clause)]
    pairs = [(a, b) for a in sides[0] for b in sides[-1]]
    if clause.endswith("cut off"):
        pairs = [(a, b) for a in sides[0] for b in MEMBERS if a != b]
    if clause.endswith("cut off") or "split from" in clause:
        return {("cut", *link) for a, b in pairs for link in [(a, b), (b, a)]}
    if "cannot reach" in clause or clause.endswith("is held"):
        return {("held" if clause.endswith("held") else "cut", *link) for link in pairs}
    if slow := re.search(r"slow \(CPU (\d)x\)$", clause):
        return {("slow", member, slow[1]) for member in sides[0]}
    kind = {"down": "down", "power": "down", "paused": "paused"}[clause.split()[-1]]
    return {(kind, member) for member in sides[0]}


def facts_begun_by(row):
    """The lasting faults that a row shows. A row that gives the fault's end shows none."""
    members, what = row["member"].split(), re.sub(r" \(\d+ times\)$", "", row["what"])
    if re.search(r"(cut off|split from .*\d|cannot reach .*\d|is held)$", what) and not what.startswith(("healed", "also: ")):
        return facts_of(what)
    if slow := re.fullmatch(r"processor at (\d)\.000 times its usual cost", what):
        return {("slow", member, slow[1]) for member in members}
    kind = {"crashes": "down", "power off": "down", "paused": "paused"}.get(what)
    return {(kind, member) for member in members if kind}


class Property(Base):
    def check_end(self, trace, row, words, end_ms):
        start, member = row["time_ns"], row["member"]
        kinds = {"restarted at": ["restart"], "resumed at": ["resume"], "until": ["crash", "power off", "note"]}[words]
        ends = [time for time in trace.times(member, kinds, start) if time // 10**6 == end_ms]
        self.assertTrue(ends, "the trace has no such end")
        what = row["what"].rsplit(" (", 1)[0]
        facts = facts_of(what) if member == "world" else {("paused" if what == "paused" else "down", member)}
        for time in {event[0] for event in trace.events if event[2] in kinds + ["heal", "release", "restart", "resume"]}:
            if start <= time < ends[0]:
                self.assertLessEqual(facts, trace.state(time), "it ended earlier")

    def check_row(self, trace, row, end_ns):
        """Returns whether the row gives an end."""
        end = re.search(r" \((restarted at|resumed at|until) (\d+)\.(\d+)s\)$", row["what"])
        if end:
            for member in row["member"].split():
                self.check_end(trace, {**row, "member": member}, end[1], int(end[2] + end[3]))
        what = re.sub(r" \((\d+ times|\D+ [\d.]+s)\)", "", row["what"])
        if row["member"] != "world" or re.match(r"note|4 members", what):
            for member in re.findall(r"world|m\d", row["member"]):
                # A row of several members has the time of the first.
                times = [time for time, who, _, text in trace.events if who == member and text in what]
                self.assertTrue(times and (row["time_ns"] in times or " " in row["member"]), "no such event")
        elif not end:
            self.assertLessEqual(facts_of(what), trace.state(row["time_ns"]) & trace.state(end_ns))
        return bool(end)

    def test_the_view_of_a_script_has_each_fault_of_the_trace_and_no_other(self):
        bodies = {f"s{seed}": random_body(random.Random(seed)) for seed in range(10 * SCALE)}
        path = self.write(bodies, "cluster = { members = 4 },")
        for name, failure in self.failures(path, "--seed", 1).items():
            trace = Trace(self.call(1, "replay", path, "--scenario", name, "--seed", 1, "-v"))
            rows = failure["events"]
            with self.subTest(body=bodies[name]):
                shown = {(row["time_ns"], member, row["what"]) for row in rows for member in row["member"].split()}
                faults = {(time, member, what) for time, member, kind, what in trace.events
                          if kind in ("crash", "power off", "restart", "pause", "resume", "fault")}
                self.assertLessEqual(faults, shown)

                of_links = [row for row in rows if row["member"] == "world" and not row["what"].startswith("note")]
                starts = {row["time_ns"] for row in of_links if not row["what"].startswith("healed")}
                ends = {row["time_ns"] for row in of_links if row["what"].startswith("healed")}
                self.assertLessEqual({event[0] for event in trace.events if event[2] in ("cut", "hold")}, starts)
                self.assertLessEqual(ends, {event[0] for event in trace.events if event[2] in ("heal", "release")})

    def test_each_time_and_state_of_a_selection_agrees_with_the_trace(self):
        bodies = {f"s{seed}": random_body(random.Random(seed)) for seed in range(25 * SCALE)}
        options = "cluster = { members = 4 }, tags = { 'swarm' },"
        failures = self.failures(self.write(bodies, options), "--seed", 1)
        self.assertEqual(len(bodies), len(failures))
        crowded = self.failures(self.write({name: f"{body}\n{CROWD}" for name, body in bodies.items()}, options), "--seed", 1)
        path = self.write(bodies, options)
        end_count = 0
        for name, failure in failures.items():
            trace = Trace(self.call(1, "replay", path, "--scenario", name, "--seed", 1, "-v"))
            rows = [row for row in failure["events"] if not row["what"].startswith("also: ")]
            with self.subTest(body=bodies[name]):
                state = {fact for fact in trace.state(failure["time_ns"]) if fact[0] != "leads"}
                named = set().union(*map(facts_of, omitted_faults(crowded[name])))
                self.assertLessEqual(named, state)
                self.assertLessEqual(state - named, set().union(*map(facts_begun_by, crowded[name]["events"])))
            for row in rows:
                with self.subTest(body=bodies[name], row=row):
                    end_count += self.check_row(trace, row, failure["time_ns"])
        self.assertGreater(end_count, 9 * SCALE)


unittest.main()
