# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
"""campaign_formats.py PROGRAM: each report of a generated campaign agrees with what its scenarios were written to do."""
import json
import random
import re
import xml.etree.ElementTree as xml

from harness import SEED, faultline, has, junit, lacks, main, read, run, same, scenario, write

# By outcome: a scenario's options and body, and its element in JUnit.
OUTCOMES = {
    "holds": ("", "c:client():put('k', 'v')", None),
    "fails": ("", r"expect(false, 'a \\ b')", "failure"),
    "flaky": ("", "expect(c:seed() == 1)", "failure"),
    "shows": ("shows = { 'expect' },", "expect(false, 'as intended')", None),
    "misses": ("expect = { { stat = 'max', of = 'x', max = 1 } },", "record('x', 2)", "failure"),
    "never": ("", "sometimes('rare', false)", "failure"),
    "unfit": ("needs = { 'processes' },", "", "skipped"),
}


def test_all_formats_agree_with_the_truth():
    outcomes = list(OUTCOMES) * 2
    random.Random(SEED).shuffle(outcomes)
    names = [f"{outcome} #{i} \\ <&>" for i, outcome in enumerate(outcomes)]
    truth = {name: OUTCOMES[outcome][2] for name, outcome in zip(names, outcomes)}
    write("a.lua", "".join(scenario(name, *OUTCOMES[outcome][:2]) for name, outcome in zip(names, outcomes)))

    tap = run(1, "a.lua", "--tap", "--junit", "live.xml", "--db", "a.db", "--html", "live.html")
    results = re.findall(r"^(ok|not ok) \d+ - a.lua: ((?:\\.|[^\\#\n])*?)( # SKIP.*)?$", tap, re.M)
    same({re.sub(r"\\(.)", r"\1", name): "skipped" if skip else {"ok": None, "not ok": "failure"}[word] for word, name, skip in results}, truth)
    assert any("a \\ b" in json.loads(text) for text in re.findall(r'^  \w+: (".*")$', tap, re.M))

    faultline(1, "report", "a.db", "-o", "stored.xml")
    same(junit("live.xml"), truth)
    same(junit("stored.xml"), truth)

    printed = run(1, "a.lua", "-v", GITHUB_ACTIONS="true", GITHUB_STEP_SUMMARY="")
    same([names[int(line) - 1] for line in re.findall(r"^::error file=a.lua,line=(\d+)", printed, re.M)],
         [name for name in names if truth[name] == "failure"])
    same(printed.count("\nseeds: 1 2"), outcomes.count("fails"))
    has(printed, "as intended")


def test_an_intended_violation_is_never_the_reason_of_a_failure():
    write("a.lua", scenario("a", "shows = { 'expect' },", "sometimes('rare', false) expect(false, 'as intended')"))
    tap = run(1, "a.lua", "--tap", "--junit", "a.xml")
    has(tap, "rare")
    lacks(tap, "as intended")
    lacks(xml.tostring(xml.parse("a.xml").find(".//failure"), "unicode"), "as intended")


def test_unfinished_work_does_not_pass():
    write("a.lua", scenario("a", body="expect(false)") + scenario("b"))
    tap = run(1, "a.lua", "--tap", "--fail-fast", "--junit", "a.xml", GITHUB_ACTIONS="false")
    has(tap, "not ok 2 - a.lua: b")
    lacks(tap, "::error")
    assert junit("a.xml")["a"] == "failure" and junit("a.xml")["b"] is not None


def test_the_first_error_is_reported_unless_there_is_a_violation():
    write("a.lua", "\n" + scenario("a", body="\n expect(c:seed() ~= 2) error('mistake ' .. c:seed())"))
    has(run(2, "a.lua", "--seeds", "3..4", GITHUB_ACTIONS="true"), "file=a.lua,line=3,title=a::wrong: a.lua:3: mistake 3")

    printed = run(1, "a.lua", "--junit", "a.xml")
    same(junit("a.xml"), {"a": "failure"})
    same(sorted(re.findall(r'^scenario "a", seed (\d)', printed, re.M)), ["1", "2"])


def test_a_map_of_steps_has_only_the_first_fault_of_applicable_scenarios():
    write("a.lua", """scenario 'a' { cluster = { members = 1 }, run = function(c)
        local cli = c:client() cli:put('k', 'v') c:explore() local term = c[1].term cli:put('k', 'w') c:explore(false)
        c:await_leader() expect(c[1].term == term) end }""" + scenario("unfit", "needs = { 'processes' },"))
    run(3, "a.lua", "--exhaust", "crash,twice", "--seed", 1, "--html", "a.html")
    steps = read("a.html").split('<h2 id="steps">')[1].split("<h2")[0]
    same(re.findall(r'class="strip"><b>(\w+)', steps), ["m1"])
    same(re.findall(r"<h3>(\w+)", steps), ["a"])
    same(steps.count("faultline replay"), int(re.search(r"<summary>(\d+) window", steps)[1]))


main(globals())
