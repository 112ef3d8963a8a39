#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# consumers.sh PROGRAM: what reads our reports agrees with them: Perl's prove on --tap,
# xmllint on --junit with what Jenkins allows. The scenarios have names that both would
# like to take for something else.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"

cat >good.lua <<'LUA'
scenario "plain" { cluster = { members = 1 }, run = function(c) c:await_leader() end }
scenario "is it # TODO yet, \\# SKIP \\" { cluster = { members = 1 }, run = function(c) c:await_leader() end }
scenario "1..7\nnot ok 5\n\27[31m]]> <b>&amp;\r\0" { cluster = { members = 1 }, run = function(c) c:await_leader() end }
LUA
cat >bad.lua <<'LUA'
scenario "held" { cluster = { members = 1 }, run = function(c) c:await_leader() end }
scenario "violated # TODO" { run = function() expect(false, "'\"\\ \n  ...\nok 9 \27 ]]> &\t:") end }
scenario "wrong" { run = function() error("<wrong>") end }
scenario "unmet" { run = function() sometimes("\"never\"\\", false) end, seeds = 1 }
LUA

# judge FILE STATUS: run it once, with both reports.
judge() {
    status=0
    "$program" run "$1.lua" --seeds 1 --jobs 1 --tap --junit "$1.xml" >"$1.tap" || status=$?
    [ "$status" = "$2" ] || fail "$1.lua: found exit status $status, expected $2"
    xmllint --noout --relaxng "$here/junit.rng" "$1.xml" 2>said || { cat said; fail "$1.xml: xmllint refuses it"; }
}
judge good 0
judge bad 1

prove --exec cat good.tap >said 2>&1 || { cat said good.tap; fail "good.tap: prove does not agree"; }
grep -q '^Files=1, Tests=3,' said || { cat said; fail "good.tap: found this, expected 3 tests"; }
grep -qi 'skipped\|todo' said && fail "good.tap: a name is taken for a directive"

prove --exec cat bad.tap >said 2>&1 && fail "bad.tap: found no failure"
grep -q 'Failed tests: *2-4$' said || { cat said bad.tap; fail "bad.tap: found this, expected tests 2-4 to fail"; }
grep -q 'Parse errors' said && { cat said; fail "bad.tap: prove cannot read it"; }

# As people run it: prove starts the program, whose status counts as well.
prove --exec "$program run --seeds 1 --jobs 1 --tap" good.lua >said 2>&1 || { cat said; fail "prove --exec fails"; }

# GitHub takes a line for a command, and a file for the job's page: names and messages stay what they are.
status=0
GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=page "$program" run good.lua bad.lua --seeds 1 --jobs 1 -q \
    >/dev/null 2>marks || status=$?
[ "$status" = 1 ] || fail "found exit status $status where GitHub reads, expected 1"
grep -v '^::error file=bad.lua,line=[234],title=[^:]*::.' marks && fail "marks: found this, expected a mark a line"
[ "$(grep -c '^::error' marks)" = 3 ] || { cat marks; fail "found this, expected 3 marks"; }
grep -qx '### Faultline: 4 of 7 scenarios held' page || { cat page; fail "page: found this, expected a heading"; }
grep -q '^| violated \\# TODO | violated | 0 of 1 | expect: ' page || { cat page; fail "page: found no row"; }
GITHUB_STEP_SUMMARY=page "$program" run good.lua --seeds 1 --jobs 1 >/dev/null 2>marks
[ ! -s marks ] || { cat marks; fail "found marks, expected none outside GitHub's actions"; }

# Seeds that are not judged hide no violation, and an unused parameter is named.
echo 'scenario "rare" { seeds = 100, run = function(c)
  expect(random(40) > 1, "the violation"); c:await_leader(); c:client():put("k", ("x"):rep(2*MiB)) end }' >rare.lua
GITHUB_ACTIONS=true "$program" run rare.lua --tap >rare.tap 2>marks || true
grep -q '^::error.*the violation' marks || fail "the annotation hides the violation"
grep -q 'message: .*the violation' rare.tap || fail "TAP hides the violation"
GITHUB_ACTIONS=true "$program" run good.lua --seeds 1 --param typo=1 >/dev/null 2>marks || true
grep -q '^::error.*typo' marks || fail "the annotation does not name the parameter"

# What is missing of a campaign is an error there, too.
"$program" run good.lua --seeds 2 --shard 1/2 --db 1.db >/dev/null
"$program" merge 1.db -o all.db 2>/dev/null && fail "found status 0 of half a campaign, expected 3"
"$program" report all.db -o half.xml 2>/dev/null || true
xmllint --noout --relaxng "$here/junit.rng" half.xml 2>said || { cat said; fail "half.xml: xmllint refuses it"; }
xmllint --xpath 'string(//testcase[@name="all seeds have run"]/error/@message)' half.xml >said
grep -q '^shard 2 of 2 is missing' said || { cat half.xml; fail "half.xml: found no error, expected one for shard 2"; }

test_case "seeds that are not judged hide no violation"
cat >mixed.lua <<'LUA'
scenario "mixed" { seeds = 120, cluster = { members = 1 }, run = function()
  if random(30) > 1 then error("a mistake") end
  expect(false, "the violation")
end }
LUA
"$program" run mixed.lua --jobs 1 --junit mixed.xml >out 2>&1 && fail "found status 0"
is "the case" true "$(xmllint --xpath 'not(//error) and contains(//failure[1], "the violation") and
    contains(//system-out, "a mistake")' mixed.xml)"

# The schema refuses something.
sed 's/<testcase /<testcase assertions="1" /' good.xml >more.xml
xmllint --noout --relaxng "$here/junit.rng" more.xml 2>/dev/null && fail "junit.rng: an attribute too many is let through"
finish
