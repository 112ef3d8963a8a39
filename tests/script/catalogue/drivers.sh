#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# drivers.sh PROGRAM CC: a catalogue of known bugs beside a Lua driver, in every report.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
"$2" -O0 -o kv "$here/../../world/ending/kv.c"
cp "$here/../../world/ending/kv_driver.lua" .

# version VERSION: the driver d.lua reports it.
version() {
    echo "local d = require 'kv_driver'; d.programs[2] = 'echo'; d.version = { 'echo', '$1' }; return d" >d.lua
}
# catalogue FIELDS [ENTRY]: of a crash whose cause is an earlier put of the key "cause".
catalogue() {
    echo "return {
        { id = 'KV-1', title = 'A <b> crash', symptoms = { 'assertion: *signal 11*' },
          cause = function(run) return run:select('invoke', '^put .cause')[1] end, $1 }, ${2:-} }" >known_bugs.lua
}
# on_kv STATUS PATTERN KEYS [ARGUMENT…]: each scenario puts one of the keys, and then crashes the server.
on_kv() {
    for key in $3; do
        echo "scenario '$key' { seeds = 1, run = function(c)
            c:await_healthy(); c:client():put('$key', 'v'); c:client { timeout = 1*s }:get('null') end }"
    done >case.lua
    want=$1 text=$2
    shift 3
    gives "$want" "$text" run case.lua --server d.lua --jobs 1 "$@"
}

version 1.4.2
on_kv 2 'has no catalogue' cause --known shipped
gives 2 'has no catalogue' list --bugs --server d.lua
gives 2 'add --server' list --bugs

test_case "each cause has its own budget of instructions"
slow="title = 'Slow', symptoms = { 'assertion: *' }, cause = function() for _ = 1, 60000000 do end return false end"
catalogue '' "{ id = 'KV-2', $slow }, { id = 'KV-3', $slow }"
on_kv 1 '^  KV-1: ' cause
catalogue '' "{ id = 'KV-2', title = 'Endless', symptoms = { 'assertion: *' }, cause = function() while true do end end }"
on_kv 1 'the catalogue failed: .*endless loop' cause

test_case "a cause tells two failures apart"
# Two failures with one signature, of which one has the cause.
catalogue 'since = { "1.2.0" }, fixed = { "1.4.3", "1.5.1" }'
match='KV-1: A .*b.* crash (fixed in 1.4.3, 1.5.1)'
on_kv 1 "^  $match" 'cause other' --json r.json --html r.html --junit r.xml --db r.db
has '^known bugs'
has '^new findings'
has '^    resembles KV-1 (cause not seen)'
"$faultline" report r.db -o stored.html >out 2>&1 || true
for report in r.html r.xml stored.html; do
    has "known bug: $match" $report
    has 'new finding: .*resembles KV-1' $report
    ! grep -q 'A <b> crash' $report || fail "$report has the title as markup"
done
is 'the findings in JSON' "None KV-1 (cause not seen)|KV-1 None" "$(python3 -c 'import json
print(*("%s %s" % (f.get("bug", {}).get("id"), f.get("resembles")) for f in json.load(open("r.json"))["findings"]), sep="|")')"

# Only a match is accepted, also later and from a file. A file named `shipped` keeps its meaning.
on_kv 1 '^new findings' 'cause other' --known shipped
on_kv 0 '1 known' cause --known shipped --db accepted.db
gives 0 'known findings' report accepted.db -o stored.html
gives 1 '1 known' report r.db --known shipped -o stored.html
printf 'shipped\n[scenario: other] assertion: *signal 11*\n' >both.txt
on_kv 0 '2 known' 'cause other' --known both.txt
echo 'lease: lease ended early' >shipped
on_kv 1 '^known bugs' cause --known shipped
rm shipped

# Versions on both sides of each bound.
for pair in '1.1.9:only since 1.2.0' '1.4.3:fixed in 1.4.3' '1.4.10:fixed in 1.4.3' '1.5.1:fixed in 1.5.1' \
    '2.0:fixed in 1.5.1'; do
    version "${pair%%:*}"
    on_kv 1 "^    resembles KV-1 (${pair#*:})" cause --known shipped
    gives 0 '^known bugs that affect kv .*: 0' list --bugs --server d.lua
done
for affected in 1.2.0 1.3.7 1.5.0; do
    version $affected
    gives 0 "^known bugs that affect kv $affected: 1" list --bugs --server d.lua
done

# A release that was only tried is not called the fix.
catalogue 'not_seen = { "1.6.0" }'
on_kv 1 'crash (not seen on 1.6.0)' cause
version 1.6.0
on_kv 1 'resembles KV-1 (not seen on 1.6.0)' cause --known shipped
echo 'return require "kv_driver"' >d.lua
on_kv 1 'resembles KV-1 (version unknown)' cause --known shipped

test_case "a repeated selection is a new list, of its own kind and machine"
catalogue 'cause = function(run) local put = table.remove(run:select("invoke", "^put .cause"))
    return put and run:select("invoke", "^put .cause", put.machine)[1] == put
        and not (run:select("invoke", "^put .cause", "m1")[1] or run:select("log", "^put .cause")[1]) end'
on_kv 0 '1 known' cause --known shipped

test_case "a finding that matches two bugs is known, and names both"
catalogue '' '{ id = "KV-2", title = "t", symptoms = { "assertion: *" },
    cause = function(run) return run:select("invoke", "^put .cause")[1] end }'
on_kv 1 'also shows the cause of KV-2; note: known bug KV-1' cause
on_kv 0 '1 known' cause --known shipped
test_case "a new bug beside them still fails"
on_kv 1 '^    resembles KV-1 (cause not seen), KV-2 (cause not seen)' 'cause other' --known shipped

# Whatever leaves a doubt stays new.
catalogue 'cause = nil'
on_kv 1 'resembles KV-1 (symptom only)' cause --known shipped
catalogue 'cause = function(run) return run.missing.field end'
on_kv 1 'the catalogue failed: known_bugs.lua:3: ' cause --known shipped
catalogue 'cause = function() while true do end end'
on_kv 1 'the catalogue failed: known_bugs.lua:3: ' cause --known shipped

# Bad catalogues.
for pair in 'fixed = "1.2"|:2: fixed: found "1.2", expected a table' 'fixd = {}|:2: field: found "fixd"' \
    'fixed = { "soon" }|expected a version' 'symptoms = { "stale read" }|expected a signature' '(|known_bugs.lua:3: '; do
    catalogue "${pair%%|*}"
    gives 2 "${pair#*|}" list --bugs --server d.lua
done
catalogue '' '{ id = "KV-1", title = "t", symptoms = { "assertion: *" } }'
on_kv 2 'expected one that no other entry has' cause
: >known_bugs.lua
on_kv 2 'expected the file to return a list of bugs' cause

for name in dqlite galera hashicorp mariadb nats ovsdb redis zookeeper; do
    cp "$root/scenarios/servers/$name/known_bugs.lua" "${name}_bugs.lua"
done
cp "$here/driver_conditions.lua" "$here/made_up.lua" "$root/sim/script/catalogue/queries.lua" .
gives 0 ' held, 0 did not' run driver_conditions.lua
finish
