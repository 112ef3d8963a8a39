# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
"""stored_results.py PROGRAM: reports from results files that are partial, damaged, foreign or compared."""
import json
import os
import re
import shutil

from harness import execute, faultline, has, junit, main, read, run, same, scenario, write


def test_stored_results_use_their_known_findings_while_the_file_exists():
    write("a.lua", scenario("a", body="expect(c:seed() == 1)"))
    run(1, "a.lua", "--json", "a.json")
    write("known", json.loads(read("a.json"))["findings"][0]["signature"] + "\n")
    run(0, "a.lua", "--known", "known", "--db", "a.db")
    faultline(0, "report", "a.db", "-o", "a.xml")
    os.remove("known")
    faultline(1, "report", "a.db", "-o", "a.xml")
    os.mkfifo("known")  # Reading it would never end.
    faultline(1, "report", "a.db", "-o", "a.xml")


def test_a_foreign_file_is_neither_read_nor_replaced():
    write("a.lua", scenario("a"))
    run(0, "a.lua", "--db", "a.db")
    for damage in "DELETE FROM about", "UPDATE about SET value = 99 WHERE name = 'schema'":
        shutil.copy("a.db", "b.db")
        execute("b.db", damage)
        run(2, "a.lua", "--db", "b.db")
        run(2, "--db", "b.db", "--resume")
        faultline(2, "report", "b.db", "-o", "b.xml")

    os.mkdir("folder.db")
    run(2, "a.lua", "--db", "folder.db")
    run(2, "--db", "folder.db", "--resume")


def test_damaged_details_keep_the_verdicts():
    write("a.lua", scenario("a", body="c:client():put('k', 'v') expect(c:seed() == 1)"))
    run(1, "a.lua", "--db", "a.db")
    for damage in ["UPDATE coverage SET counts = x'80'; DELETE FROM finding", "UPDATE coverage SET counts = x'01'; DELETE FROM event",
                   "UPDATE coverage SET counts = x'ffffff7f01'; UPDATE activity SET json = '{}'"]:
        shutil.copy("a.db", "b.db")
        execute("b.db", damage)
        faultline(1, "report", "b.db", "-o", "b.xml", "-o", "b.json", "-o", "b.html")
        same(junit("b.xml"), {"a": "failure"}, damage)
        same(json.loads(read("b.json"))["scenarios"][0].get("coverage", {}).get("passed", {}), {}, damage)


def test_the_options_of_a_trend_have_bounds():
    for options in ["--against", "a.db"] * 1001, ["--max-regression", "9" * 400]:
        has(faultline(2, "report", "a.db", "-o", "a.html", *options), options[0] + ": found")


def test_a_shard_skips_what_others_run_and_a_merge_misses_it():
    write("a.lua", "".join(scenario(f"s{i}") for i in range(20)))
    tap = run(0, "a.lua", "--seeds", 1, "--shard", "1/2", "--tap", "--db", "a.db")
    skipped = re.findall(r"^ok \d+ - a.lua: (s\d+) # SKIP not run", tap, re.M)
    same(len(skipped), 10)

    printed = " ".join(faultline(3, "merge", "a.db", "-o", "all.db").split())
    named = set(re.findall(r'of "(s\d+)"', printed))
    assert named < set(skipped), named
    has(printed, f"and of {10 - len(named)} more scenarios")


def test_a_merge_keeps_a_violation_whatever_it_has_lost():
    write("a.lua", scenario("a", body="expect(false)"))
    run(1, "a.lua", "--db", "a.db")
    for number, damage in enumerate(["judge = judge", "judge = NULL", "sentence = NULL"]):
        shutil.copy("a.db", "b.db")
        execute("b.db", f"DELETE FROM finding; UPDATE run SET {damage}")
        faultline(1, "merge", "b.db", "-o", f"{number}.db", "--junit", "b.xml")
        same(junit("b.xml"), {"a": "failure"}, damage)


def test_only_a_file_with_runs_is_kept_when_it_is_replaced():
    write("a.lua", scenario("a"))
    execute("a.db", "CREATE TABLE t(a); DROP TABLE t")
    run(0, "a.lua", "--db", "a.db")
    execute("a.db", "DELETE FROM run")
    for seed, kept in (7, []), (8, ["a.db.earlier-1"]):
        run(0, "a.lua", "--db", "a.db", "--seed", seed)
        same([name for name in os.listdir() if "earlier" in name], kept)


def test_a_trend_tells_scenarios_of_one_name_apart():
    for path in "a.lua", "b.lua":
        write(path, scenario("twin", body="expect(param('holds', true))"))
    run(0, ".", "--db", "a.db")
    printed = run(1, ".", "--param", "holds=false", "--against", "a.db")
    same(printed.count("now failing  twin"), 2, printed)


def test_a_comparison_adds_other_runs_and_counts_the_same_ones_once():
    for name, claim in ("a", "first"), ("b", "second"):
        write(f"{name}.lua", scenario("twin", f"claims = {{ '{claim}' }},", f"note('{name}') expect(false, 'in {name}')"))
        run(1, f"{name}.lua", "--db", f"{name}.db")
    shutil.copy("a.db", "copy.db")
    faultline(1, "report", "a.db", "b.db", "copy.db", "-o", "all.html")
    same(re.findall(r"expected false: in (\w)", read("all.html")), ["a", "b"])


def test_a_comparison_has_a_row_for_each_explored_fault_and_scenario():
    body = "local cli = c:client() cli:put('k', 'v') c:explore() cli:put('k', 'w') c:explore(false) c:await_leader()"
    write("a.lua", scenario("a", body=body) + scenario("b", body=body + " expect(c[1].term == 2)"))
    run(3, "a.lua", "--exhaust", "crash", "--seed", 1, "--db", "crash.db")
    run(0, "a.lua", "--exhaust", "power_off", "--seed", 1, "--scenario", "a", "--db", "power.db")
    printed = faultline(3, "report", "crash.db", "power.db", "-o", "all.html")
    same(re.findall(r"\| (\w \(\w+\))", printed.replace("\\", "")), ["a (crash)", "b (crash)", "a (power_off)"])
    same(read("all.html").count("steps survived"), 1)


main(globals())
