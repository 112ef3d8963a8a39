# SPDX-License-Identifier: Apache-2.0
"""explain.py PROGRAM: faultline explain, replay --branch and replay --without."""

import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = Path(sys.argv.pop(1)).resolve()
HERE = Path(__file__).resolve().parent
SCENARIOS = HERE.parent.parent / "scenarios"
LIBRAFT = SCENARIOS / "cores/libraft/libraft.so"


class Explain(unittest.TestCase):
    def setUp(self):
        self.work = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, status, *words):
        done = subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, check=False)
        if "--server: " in done.stderr:
            self.skipTest(done.stderr)
        self.assertEqual(status, done.returncode, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def write(self, body, options=""):
        path = self.work / "s.lua"
        path.write_text(f'scenario "s" {{ {options} run = function(c)\n{body}\nend }}')
        return path

    def explain(self, path, *options, target=(), seed=1):
        """Runs the command that the seed's failure suggests."""
        failure = self.call(1, "run", path, "--seed", seed, "--fail-fast", "--jobs", 1, "-v", *target)
        self.words = shlex.split(re.search(r"^  \S+ explain (.*)", failure, re.M)[1])
        self.text = self.call(1, "explain", *self.words, "--json", self.work / "e.json", *options)
        return json.loads((self.work / "e.json").read_text())

    def check_comments(self, path, result):
        lines = enumerate(path.read_text().splitlines(), 1)
        expected = {n: "-- needed" in line for n, line in lines if re.search("-- (needed|harmless)", line)}
        self.assertEqual(expected, {fault["line"]: fault["needed"] for fault in result["faults"]})

    def test_drift_and_partition(self):
        result = self.explain(HERE / "drift.lua", "--runs", 10, "--jobs", 1)
        self.check_comments(HERE / "drift.lua", result)
        self.assertTrue(result["certain"])
        self.assertRegex(self.text, r"without the clock drift on m. \(line 15\): 0 of 10 fail")
        why = "\n".join(reason["text"] for reason in result["why"])
        self.assertRegex(why, r"(?s)m. was cut off at line 16\n.*the clock of m. drifts \(-80%\), since line 15")
        self.assertNotIn("stall", why)
        self.assertEqual(result, self.explain(HERE / "drift.lua", "--runs", 10, "--jobs", 3, "--md"))
        self.assertIn("| needed | without the partition", self.text)
        self.call(0, "replay", *self.words, "--without", 3)
        self.assertIn("stale", self.call(1, "replay", *self.words, "--without", "1,2,5"))

    def test_rare_revocation(self):
        result = self.explain(HERE / "stuck.lua", "--runs", 10, seed=53)
        self.check_comments(HERE / "stuck.lua", result)
        old = re.search(r"on (m.)", result["faults"][1]["text"])[1]
        self.assertRegex(self.text, old + r" .*proposes to revoke it as leader in term \d, although")

    def test_rise_is_at_the_random_choice(self):
        path = self.write('sleep(3) note("toss") local x = random() sleep(2) expect(x > 0.3)')
        result = self.explain(path, "--runs", 20, "--html", self.work / "e.html")
        decisive = result["decisive"]
        self.assertTrue(2.998e9 <= decisive["from_ns"] <= 3e9 < decisive["to_ns"] <= 3.002e9, decisive)
        self.assertIn("note: toss", [event["what"] for event in decisive["events"]])
        self.assertIn(result["summary"], (self.work / "e.html").read_text())
        point = result["probability"][1]
        self.call(0, "replay", *self.words, "--branch", point["holding_branch"])
        self.call(1, "replay", *self.words, "--branch", point["failing_branch"])

    def test_branch_keeps_the_past(self):
        words = ["replay", self.write("c:load { rate = 5 } sleep(5)"), "--seed", 1, "-v"]
        plain = self.call(0, *words)
        branch = self.call(0, *words, "--branch", "4s:1")
        self.assertRegex(os.path.commonprefix([plain, branch]).splitlines()[-1], r"^ +4\.")
        self.assertEqual(branch, self.call(0, *words, "--branch", "4s:1"))
        self.assertNotEqual(branch, self.call(0, *words, "--branch", "4s:2"))
        self.assertEqual(plain, self.call(0, *words, "--branch", "1hour:1"))

    def test_redundant_faults(self):
        path = self.write("c[1]:crash()\nc[2]:crash()\nexpect(c[1].alive and c[2].alive)")
        result = self.explain(path, "--runs", 8)
        self.assertEqual([False, False], [fault["needed"] for fault in result["faults"]])
        self.assertEqual([True, False], [fault["spare"] for fault in result["faults"]])
        self.assertIn("substitute", self.text)

    def test_long_run(self):
        path = self.write('''c:await_leader()
          local load = c:load { clients = 4, rate = 100 }
          for i = 1, 40 do c[i % 3 + 1]:clock { jump = 1*ms } sleep(0.5*s) end
          load:stop()
          local old = c:await_leader()
          c:client():put("color", "red")
          c:isolate(old)
          c[1]:clock { jump = 1*ms }
          sleep(1*ms)
          c[2]:clock { jump = 1*ms }
          c:client { endpoints = c:await_leader { other_than = old } }:put("color", "blue")
          expect(c:client { endpoints = old }:get("color", { serializable = true }) == "blue")''')
        result = self.explain(path, "--jobs", 1)
        self.assertEqual([number == 41 for number in range(1, 44)], [fault["needed"] for fault in result["faults"]])
        self.assertIn("1 of the run's 43 faults suffices", self.text)
        self.assertRegex(self.text, "needs none of the (39|40) earliest")
        self.assertTrue(result["certain"])
        self.assertEqual(result, self.explain(path, "--jobs", 2, "--no-checkpoints"))

    def test_triggered_and_configured_faults(self):
        path = self.write(
            'at("commit", function() if c[1].alive then c[1]:crash() end end)\n'
            "sleep(6) expect(c[1].alive)",
            "network = { duplicate = 0.01 },",
        )
        faults = self.explain(path, "--runs", 8)["faults"]
        self.assertEqual([(1, False), (2, True)], [(fault["line"], fault["needed"]) for fault in faults])

    def test_a_fault_is_not_needed_if_runs_without_it_fail_differently(self):
        path = self.write("c[1]:crash()\nif c[1].alive then error('unprepared') end\nsleep(1) expect(false)")
        (fault,) = self.explain(path, "--runs", 8)["faults"]
        self.assertEqual((None, 0, 8), (fault["needed"], fault["failed"], fault["other"]))
        self.assertIn("1 undecided: every run without the fault fails differently", self.text)

    def test_time_limit(self):
        result = self.explain(HERE / "drift.lua", "--time", "1us")
        self.assertEqual({None}, {fault["needed"] for fault in result["faults"]})
        self.assertFalse(result["complete"])
        self.assertIn("Left open", self.text)

    def test_bad_input(self):
        words = [self.write(""), "--seed", 1]
        self.assertIn("nothing to explain", self.call(0, "explain", *words))
        self.call(2, "explain", words[0])
        self.call(2, "explain", *words, "--json", self.work / "no/e.json")
        for value in ["", "1", ":", "1s:", ":1", "1s:1:1", "-1s:1", "1s:" + "9" * 30, "0", "1,"]:
            self.call(2, "replay", *words, "--branch", value)
            self.call(2, "replay", *words, "--without", value)

    def test_lost_write_names_its_acknowledgement(self):
        path = self.write(
            """c:await_healthy()
            local leader, liar, away = c:leader(), table.unpack(c:followers())
            away:crash() liar:disk { lie = true }
            c:client { endpoints = leader }:put("k", "v")
            leader:crash() liar:power_off() liar:restart() away:restart() sleep(10)"""
        )
        text = self.call(1, "run", path, "--seeds", 10, "--fail-fast", "--checks", "completeness")
        self.assertRegex(text, r"(?s)acknowledged by (m.) \(index \d+\)\n.*the disk of \1 ignores syncs")

    @unittest.skipUnless(LIBRAFT.exists(), "the libraft adapter is not built")
    def test_libraft(self):
        name = "what a client was told stays, though an old leader comes back"
        target = ["--core", LIBRAFT, "--scenario", name]
        probe = subprocess.run([PROGRAM, "run", SCENARIOS / "cores/raft.lua", *target], capture_output=True)
        if probe.returncode == 0:
            self.skipTest("this libraft has the fix")
        self.assertTrue(self.explain(SCENARIOS / "cores/raft.lua", "--runs", 8, target=target)["faults"][0]["needed"])
        self.assertRegex(self.text, r"(?s)world +m[^\n]* (cut off|split from|cannot reach).*acknowledged by m. \(index \d+, but its log ended in term")

    @unittest.skipUnless(os.environ.get("FAULTLINE_DEEP") == "1", "needs FAULTLINE_DEEP=1")
    def test_etcd(self):
        source = (SCENARIOS / "servers/etcd/20418-stale-read.lua").read_text()
        path = self.work / "etcd.lua"
        path.write_text(source.replace("old:pause()", "old:pause() far:slow(2)"))
        result = self.explain(path, target=["--server", "etcd"])
        self.assertEqual({"link": True, "pause": True, "CPU": False},
                         {fault["text"].split()[0]: fault["needed"] for fault in result["faults"]})


unittest.main()
