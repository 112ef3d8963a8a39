#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# reports.sh PROGRAM: each report has the console's diagnosis, and each heading names what was tested.
set -eu
# shellcheck source=tests/world/diagnosis/common.sh
. "$(dirname "$0")/common.sh"
cp "$tests/cases/two.lua" .

test_case "JSON, JUnit, the pages and the results file"
gives 1 '^why: ' run two.lua --seed 1 --json run.json --junit run.xml --html run.html --db run.db
cut_diagnosis
gives 1 '^why: ' replay two.lua --seed 1 --html page.html
gives 1 . merge run.db -o merged.db
gives 1 . report merged.db -o stored.json -o stored.xml -o stored.html
is "links" 4 "$(wc -l <why)"
cut -c6- why | sed 's/"k"/.*k.*/' >links
while read -r link; do
    for report in run.json run.xml run.html page.html stored.json stored.xml stored.html; do
        has "$link" $report
    done
done <links

test_case "stored files keep the clients' numbers, and their events are only events"
python3 - <<'PYTHON' || fail "a report has changed a stored name"
import json, sqlite3
run, stored = (json.load(open(name))["scenarios"][0]["failures"][0] for name in ("run.json", "stored.json"))
assert (run["why"], run["events"]) == (stored["why"], stored["events"])
assert run["why"][-1] == {"text": "m2 was stopped at line 6", "depth": 0, "line": 6}
assert {(event["member"], event["name"]) for event in run["events"] if "←" in event["what"]} == {("c2", "cli")}
rows = sqlite3.connect("run.db").execute("SELECT member, text FROM event ORDER BY place").fetchall()
assert rows == [(event["member"], event["what"]) for event in run["events"]]
PYTHON

test_case "a key stays text"
echo 'scenario "x" { run = function(c) c:await_healthy() expect(c:client():get("<b>&</script>")) end }' >marked.lua
gives 1 'found no key "<b>&</script>"' run marked.lua --seed 1 --junit run.xml --html run.html
lacks '<b>&' run.xml
lacks '<b>&' run.html

test_case "headings name declared quorums"
quorums='elect=3; commit=1'
echo 'scenario "x" { run = function(c) c:await_healthy() expect(false) end }' >plain.lua
gives 1 "^plain.lua on the built-in core with the quorums \"$quorums\"" run plain.lua --seed 1 --quorums "$quorums"
gives 1 "^on the built-in core with the quorums \"$quorums\"" replay plain.lua --seed 1 --quorums "$quorums" --html page.html
has 'with the quorums .*elect=3' page.html
gives 0 "^the built-in core with the quorums \"$quorums\"" run --brief --seeds 1 --jobs 1 --quorums "$quorums"
has '^A follower crashes: 1 of 1 run lost the quorum, as when a majority fails'
lacks 'other than the one that this row names'
finish
