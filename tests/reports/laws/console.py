# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
"""console.py PROGRAM: the console's layouts leave out only what they show elsewhere."""
import os
import pty
import re
import subprocess

from harness import PROGRAM, has, lacks, main, run, same, scenario, write


def test_repeated_failures_are_printed_only_on_request():
    write("a.lua", scenario("a", body="expect(false, 'number ' .. c:seed() // 2)"))
    for options, seeds in ([], ["1"]), (["-v"], ["1", "2"]):
        same(re.findall(r'^scenario "a", seed (\d)', run(1, "a.lua", "--seeds", 3, *options), re.M), seeds)


def test_the_brief_layout_cuts_names_between_characters():
    write("a.lua", scenario("é" * 110) + scenario("b", body="expect(false)") + scenario("unfit", "needs = { 'processes' },"))
    printed = run(1, "a.lua", "--brief")
    assert re.search(r"held +é{60,109}…", printed)
    assert re.search(r"did not run.*\n  unfit", printed), printed


def test_claims_name_the_common_folder_of_their_scenarios():
    claimed = "claims = { 'minority.progress' },", "c:client():put('k', 'v')"
    for path in "set/one.lua", "set/other.lua", "second/one.lua":
        write(path, scenario(path, *claimed) + scenario(path + " again", *claimed))
    for paths, source in (["set/one.lua"], "those of set/one.lua"), (["set"], "those of set/"), (["set", "second"], "from several files"):
        has(run(0, *paths, "--claims", "--brief", "--seeds", 1), f"which are {source}\n")


def test_only_a_value_of_no_color_turns_colours_off():
    write("a.lua", scenario("a"))
    for value in "", "1":
        screen, terminal = pty.openpty()
        subprocess.run([PROGRAM, "run", "a.lua", "--jobs", "1"], stdout=terminal, env={**os.environ, "NO_COLOR": value}, check=True)
        os.write(terminal, b"\0")
        shown = b""
        while not shown.endswith(b"\0"):
            shown += os.read(screen, 4096)
        has(shown, b"\033[32mheld", value == "")


MEASURES = "c:await_healthy() c:measure_failure(function() c[1]:crash() sleep(1) c[1]:restart() end) record('own_metric', 2)"


def test_the_table_of_failures_hides_no_other_result():
    mode = "failure_mode = 'leader', "
    write("a.lua", scenario("plain", mode, MEASURES)
          + scenario("bounded", mode + "expect = { { stat = 'max', of = 'own_metric', max = 3 } },", MEASURES))
    printed = run(0, "a.lua", "--brief", "--seeds", 1)
    same(re.findall(r"held +(plain|bounded)", printed), ["bounded"])
    has(run(0, "a.lua", "--filter", "plain", "--seeds", 1), "own_metric")

    write("b.lua", scenario("broken", "claims = { 'minority.progress' },", "expect(false)")
          + scenario("claimed", "claims = { 'leader.elected', 'my.own' },", "c:client():put('k', 'v')"))
    printed = run(1, "a.lua", "b.lua", "--brief", "--claims", "--seeds", 1)
    assert re.search(r"held +my.own", printed) and re.search(r"violated +requests succeed while", printed), printed
    lacks(printed, "a failed leader is replaced")


def test_only_a_missed_objective_is_left_to_the_answer():
    write("cluster.lua", "return { objectives = { write_gap = 1*ms } }")
    mode, bound = "failure_mode = 'leader', ", "expect = { { stat = 'max', of = 'own_metric', max = 1 } },"
    write("a.lua", scenario("objective", mode, MEASURES) + scenario("both", mode + bound, MEASURES)
          + scenario("bound", bound, "record('own_metric', 2)") + scenario("fails", mode, MEASURES + " expect(c:seed() == 1)"))
    printed = run(1, "a.lua", "--cluster", "cluster.lua", "--brief")
    same(re.findall(r"violated +(\w+)  \(", printed), ["both", "bound", "fails"], printed)


def test_faults_for_applications_name_the_scenarios_without_any():
    os.mkdir("files")
    write("a.lua", scenario("a") + scenario("b"))
    for option in ["--mount", "/files=files"], ["--workspace", "files"]:
        has(run(2, "a.lua", "--faults", "crash", *option).splitlines()[0], "random faults")


main(globals())
