#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# saved.sh PROGRAM: a plain run of a saved file ends as its prompt did, on generated sessions.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"

cat >sized.lua <<'LUA'
local members, word = param("members", 3), param("word", "plain")
scenario "other" { run = function(c) c:await_healthy() end }
scenario "sized" { cluster = { members = members }, run = function(c)
  c:await_healthy()
  note(word)
end }
LUA

cat >statements <<'LUA'
expect(c:leader() ~= c[2])
expect(cli:put("k", unique_value()))
cli:get("k")
table.remove(victims).nmae
table.remove(victims):crahs()
count = count + 1 cli:gte("k")
for _, m in ipairs(victims) do if m.alive then m:crash() end end
expect(count < 2)
count = count + random(0, 1)
sleep(random(1, 3))
c:isolate(victims[1] or c[1])
c:heal()
local function later() sleep(70) expect(count == 0) end spawn(later)
spawn({ background = true }, function() while true do cli:put("b", "v") sleep(1) end end)
spawn(function() while true do sleep(1) end end)
local = 1
undo
LUA

session_count=25
[ "${FAULTLINE_DEEP:-}" != 1 ] || session_count=500
for number in $(seq "$session_count"); do
    seed=$((${FAULTLINE_LAW_SEED:-1} % 100000 + number))
    test_case "session $seed"
    set -- --seed "$seed"
    [ $((number % 2)) = 0 ] || set -- "$@" --strict
    [ $((number % 3)) = 0 ] || set -- "$@" sized.lua --scenario sized --param members=5 --param 'word=a"\b'
    {
        echo 'cli, victims, count = c:client { timeout = 2*s }, c:followers(), 0 expect(cli:put("k", "v"))'
        awk -v seed="$seed" '{ all[NR] = $0 } END { srand(seed); print "count = 0"
            for (i = 0; i < 5; i++) print all[int(rand() * NR) + 1] }' statements
        echo "save $number.lua"
    } >typed

    capture "$PWD/prompt" "$faultline" replay -i "$@" <typed
    expected=$status
    capture "$PWD/out" "$faultline" run "$number.lua" --jobs 1
    if [ "$expected" = 2 ]; then
        has '^error: ' prompt
        expected=$(sed -n 's/^held: .*/0/p; s/^not judged: .*/3/p' prompt)
    fi
    is "the status of the saved file" "$expected" "$status"

    if [ "$expected" = 0 ]; then
        gives 0 "$(sed -n 's/^held: .*digest //p' prompt)" replay "$number.lua" --seed "$seed"
    fi
done

test_case "an error in a pipe gives 2, and the statement has no effect"
printf '%s\n' 'list = { 1, 2 }' 'table.remove(list).name.x = 1' '#list' >typed
gives 2 '^2$' replay -i <typed

test_case "a failed save keeps the earlier file"
printf 'c[1]:crash()\nsave kept.lua\nnote("%02000d")\nsave kept.lua\n' 0 >typed
(trap '' XFSZ && ulimit -f 1 && "$faultline" replay -i <typed >/dev/null) || :
gives 0 '1 held' run kept.lua
is "the files" kept.lua "$(echo kept.lua*)"

test_case "a function of an early statement keeps its text"
{
    echo 'function check(x) expect(x == 1) end'
    seq 300 | sed 's/.*/value = & -- This comment makes the text move./'
    echo 'check(value)'
} >typed
gives 1 'expected x == 1 (found x = 300' replay -i <typed

test_case "help WORD"
"$faultline" help put >expected
echo 'help put' >typed
gives 0 '^held' replay -i <typed
is "the lines of help put that are missing" '' "$(grep -vxFf out expected || :)"
finish
