#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# engine.sh PROGRAM CC: --base-binary on two builds of kv.c, of which the new one keeps only 7 bytes of a value.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
export XDG_CACHE_HOME="$work/cache"

mkdir base new
"$2" -O0 -o base/kv "$root/tests/world/ending/kv.c"
sed 's/%79s %79s"/%79s %7s"/' "$root/tests/world/ending/kv.c" >short.c
"$2" -O0 -o new/kv short.c
cp "$root/tests/world/ending/kv_driver.lua" base/kv .
# Without `history`, no checker notices the change.
echo 'local d = require "kv_driver"; d.guarantees = { "progress" }; return d' >d.lua

# write BODY [OPTIONS]: pick(a, b) returns a on the base, and b on the new build.
write() {
    printf '%s\n' "scenario 'case' { seeds = 1, ${2:-} run = function(c)
        c:await_healthy()
        local cli = c:client()
        cli:put('probe', '123456789')
        local is_base = cli:get('probe') == '123456789'
        local function pick(a, b) if is_base then return a else return b end end
        $1 end }" >case.lua
}

# on_both STATUS PATTERN ARGUMENT…
on_both() { gives "$@" --server d.lua --server-binary new/kv --base-binary base/kv; }

# compares STATUS PATTERN BODY [ARGUMENT…]
compares() {
    want=$1 text=$2
    write "$3"
    shift 3
    on_both "$want" "$text" run case.lua --jobs 1 --json report.json "$@"
}

cached() { find cache/faultline/answers -type f | wc -l; }

test_case "equal answers hold"
compares 0 held 'observe("get", "k", { list = { 1, 2.0, "\xff" } })'
has '^observations compared with the base: 1$'
has "\"base\": *\".*sha256:$(sha256sum base/kv | cut -c 1-12)" report.json
lacks 'same bytes'

test_case "one build twice gets a warning"
gives 0 'both builds have the same bytes' run case.lua --jobs 1 --server d.lua --server-binary kv --base-binary base/kv

test_case "the default layout gives the line that accepts a difference, and only commands that help"
in_default_layout() (
    on_both 1 '^  .scenario: .*] expect: the builds differ: get: outcome$' run case.lua --jobs 1
)
write 'if begin_step(1) then observe("get", "k", pick(1, 2)) end'
in_default_layout
has '; the base is '
has 'shrink last'
lacks 'explain\|debug\|--native'
on_both 1 'faultline shrink finds its steps' explain case.lua --seed 1 --runs 1 --time 1us

test_case "nothing suggests shrink for a difference without steps"
write 'observe("get", "k", pick(1, 2))'
in_default_layout
lacks 'shrink\|explain\|debug\|--native'
on_both 1 'the builds differ: get: outcome' explain case.lua --seed 1 --runs 1 --time 1us
lacks 'faultline shrink'

test_case "the command for a checker's shrunk finding has no base"
gives 1 '^--   faultline run .*new/kv' shrink case.lua --seed 1 --jobs 1 --server kv_driver.lua \
    --server-binary new/kv --base-binary base/kv
lacks '^--.*base-binary' # The original seed's command still has it.

test_case "a difference has a signature by call and field, and shows both values"
compares 1 'the builds differ: get: items.value was "a", and is now "b", for k' \
    'observe("get", "k", { items = { { value = 1 }, { value = pick("a", "b") } } })'
has '"expect: the builds differ: get: items.value"' report.json

test_case "a value that is no table"
compares 1 'get: outcome was "123456789", and is now "1234567"' 'observe("get", "probe", (cli:get("probe")))'

test_case "bytes differ from their own escape"
compares 1 'get: outcome' 'observe("get", "", pick("\xff", "\\xff"))'

test_case "a list of another length is one difference"
compares 1 'get: items was \[1\], and is now \[2,3\] (its length was 1, and is now 2)' 'observe("get", "", { items = pick({ 1 }, { 2, 3 }) })'

test_case "a status stands for the whole outcome, and both are in the signature"
compares 1 'put: status: ok → full' 'observe("put", "", pick({ status = "ok", revision = 2 }, { status = "full" }))'
lacks 'put: revision'

test_case "a tolerance covers its distance in its own field"
compares 0 held 'observe("ttl", "", { lease = { left = pick(10, 12) } }, { tolerance = { ["lease.left"] = 2 } })'
compares 1 'ttl: left' 'observe("ttl", "", { left = pick(10, 12.5) }, { tolerance = { left = 2 } })'
compares 1 'ttl: granted' 'observe("ttl", "", { granted = pick(10, 11) }, { tolerance = { left = 2 } })'

test_case "an answer that the base does not repeat is not confirmed"
compares 0 'other timings did not confirm: expect: the builds differ: clock: outcome' \
    'observe("clock", "", now() + pick(0, 1))'

test_case "a new build that varies still differs"
compares 1 'clock: outcome was 0' 'observe("clock", "", pick(0, now()))'

test_case "an answer that the new build gives only under one timing is not confirmed"
write 'note("at " .. now()); observe("clock", "", 0)'
on_both 0 'note: at ' replay case.lua --seed 1 -v
moment=$(sed -n 's/.*note: at //p' out | head -n 1)
compares 0 'did not confirm' "observe('clock', '', not is_base and tostring(now()) == '$moment')"

three='for i = 1, 3 do observe("get", "", { size = pick(1, 2), rare = i == 3 and pick(1, 2) }) end
       observe("list", "", pick(1, 2))'
test_case "a frequent difference hides no other"
compares 1 'get: size' "$three"
has 'a further new finding: expect: the builds differ: get: rare'
has 'a further new finding: expect: the builds differ: list: outcome'

test_case "the comparison continues after an accepted difference"
echo 'expect: the builds differ: get: size' >known.txt
compares 1 'get: rare was 1' "$three" --known known.txt
printf 'expect: the builds differ: %s\n' 'get: rare' 'list: *' >>known.txt
compares 0 'checking continued after a known finding: expect: the builds differ: list: outcome' "$three" --known known.txt
lacks 'matched no finding'

diverging='local total = 0
    for step = 1, 9 do if begin_step(step) then
        local amount = step == 2 and pick(1, 5) or 1
        total = total + amount
        observe("add", "", { amount = amount }, { effect = amount })
        observe("sum", "", { total = total, late = step == 8 and param("late", false) and pick(1, 2) })
    end end'
echo 'expect: the builds differ: add: amount' >known.txt
test_case "the consequences of an accepted write are no findings"
compares 0 'diverged at add, so the comparison continued without that step' "$diverging" --known known.txt

test_case "a later difference is found all the same"
compares 1 'sum: late .*only_steps=8$' "$diverging" --known known.txt --param late=true

test_case "without steps, the comparison ends at a divergence, and says so"
compares 0 'nothing later was compared' \
    'observe("add", "", { amount = pick(1, 2) }, { effect = pick(1, 2) }); observe("sum", "", pick(1, 2))' --known known.txt

test_case "another effect, input or number of observations is a difference"
compares 1 'add: effect was 1' 'observe("add", "", true, { effect = pick(1, 2) })'
compares 1 'get: input was get a, and is now get b' 'observe("get", pick("a", "b"), true)'
compares 1 'more: input was more x, and is now nothing' 'observe("get", "", 1); if is_base then observe("more", "x", 1) end'

test_case "a failure of the base is not the change's, and one of the new build is its own"
compares 0 'ended where the base build failed' 'observe("get", "", 1); expect(not is_base); observe("get", "", 2)'
compares 1 'expected is_base' 'observe("get", "", pick(1, 2)); expect(is_base)'

test_case "a run without the base's answers is not judged"
compares 3 'could not be compared' 'expect(not is_base); observe("get", "", 1)'
compares 3 'could not be compared.*too old' 'observe("get", "", 1); if is_base then error("too old") end'

test_case "a campaign that observes nothing is an error"
compares 2 'no run called observe' ''

test_case "mistakes"
compares 2 'case.lua:7: observe: outcome: expected only' 'observe("get", "", { c[1] })'
compares 2 'nested at most' 'local t = {}; t.t = t; observe("get", "", t)'
compares 2 'tolerance: expected' 'observe("get", "", 1, { tolerance = { a = "1" } })'
compares 2 'expected increasing' 'begin_step(2); begin_step(2)'
for list in '' 0 1,,2 '1,' 3..2 1.. -1 1x 99999999999999999999; do
    compares 2 'only_steps' 'begin_step(1)' --param "only_steps=$list"
done
compares 2 'base-binary: --exhaust' '' --exhaust crash
gives 2 'base-binary: found no file absent/kv' run case.lua --server d.lua --base-binary absent/kv
gives 2 'base-binary: it needs --server' run case.lua --base-binary base/kv

write 'local seen = {}
    for step = 1, 40 do if begin_step(step) then
        seen[step] = random(1000000)
        observe("get", "number " .. seen[step], step == 33 and seen[7] ~= nil and seen[20] ~= nil and pick(1, 2))
    end end'
test_case "shrink finds the steps that a difference needs, and each keeps its random choices"
on_both 1 'has 3 steps: --param only_steps=7,20,33' shrink case.lua --seed 1
choice=$(sed -n 's/.*step 33: get //p' out)
on_both 1 "for ${choice:-?}" replay case.lua --seed 1 --param only_steps=7,20,33
on_both 0 held replay case.lua --seed 1 --param only_steps=1..19,21..40

test_case "shards, results files and reports"
write 'c:end_boot(); if begin_step(1) then observe("get", "<k>" .. random(1000000), pick(1, 2)) end' 'seeds_per_boot = 2,'
on_both 1 'get: outcome' run case.lua --seeds 4 --jobs 1 --shard 1/2 --db 1.db
on_both 1 'get: outcome' run case.lua --seeds 4 --jobs 1 --shard 2/2 --db 2.db
gives 1 '4 violated' merge 1.db 2.db -o all.db --html r.html --junit r.xml --json r.json
on_both 1 'get: outcome' run case.lua --seeds 4 --jobs 1
lacks 'get: input'
for report in r.html r.xml r.json; do has 'the builds differ' "$report"; done
has 'base-binary base/kv' r.json
lacks '<k>' r.html

test_case "the cache supplies the base's answers"
rm -r cache/faultline/answers
compares 0 held 'observe("get", "", "first")'
is "cached runs" 1 "$(cached)"
sed -i 's/"first"/"other"/' cache/faultline/answers/*
compares 0 'did not confirm' 'observe("get", "", "first")'

test_case "a damaged entry is replaced"
for damage in '' '{"observations":[{' '[]' '{"observations":1,"steps":[],"is_complete":true}'; do
    for entry in cache/faultline/answers/*; do printf '%s' "$damage" >"$entry"; done
    compares 0 held 'observe("get", "", "first")'
    lacks 'did not confirm'
done

test_case "other arguments or another base do not use an entry"
count=$(cached)
compares 0 held 'observe("get", "", "first")' --server-args=--unused
gives 0 held run case.lua --jobs 1 --server d.lua --server-binary new/kv --base-binary new/kv
is "cached runs" $((count + 2)) "$(cached)"

test_case "fuzz compares any driver"
on_both 1 'the builds differ: get: result .*has 2 steps' fuzz --seeds 2 --jobs 1
gives 0 '1 held' fuzz --seeds 2 --jobs 1 --server d.lua --server-binary base/kv --base-binary base/kv

test_case "a drawn sequence without a fault is judged only if it compared something"
gives 0 '1 held' fuzz --seeds 1 --jobs 1 --param steps=1 --server d.lua --server-binary base/kv --base-binary base/kv
has '^observations compared'
write 'observe("get", "", 1)'
gives 3 'no fault took effect' fuzz case.lua --jobs 1 --server d.lua --server-binary base/kv

finish
