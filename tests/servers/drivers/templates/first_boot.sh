#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# first_boot.sh PROGRAM COMPILER: the first boot can be replayed, and can end in a finding.
set -eu
# shellcheck source=tests/servers/drivers/templates/common.sh
. "$(dirname "$0")/common.sh"
# shellcheck source=tests/servers/server/raft/common.sh
. "$root/tests/servers/server/raft/common.sh"
export FAULTLINE_BOOT_CACHE=0 # The boot itself is under test.
cp "$root/tests/scenarios/swarm/programs/raft.py" .

test_case "a server that stops serving is a finding, with the request that stopped it"
short './raft.py {name} <all,{name}> strict_delete' ':7000 SET {key} {value}' ':7000 GET {key}' \
    'delete = ":7000 DEL {key}", stale_reads = true, cluster = { members = 2 }'
plays 1 '^progress: the cluster stopped serving in the first boot: .*DEL faultlinekey.*for an absent key' ''
has '[0-9]s  .*DEL faultlinekey.* ← '
gives 1 'first boot: delete on m' replay last -v
gives 1 'stopped serving' server d.lua
lacks 'use another request'
gives 1 'as a repeat of the first boot$' fuzz --server d.lua --seeds 1 --jobs 1
lacks 'needs ten seeds'

test_case "accepting that finding does not let the scenario pass"
echo 'progress: *' >known.txt
plays 3 'in the first boot' '' --known known.txt

test_case "a driver that does not fit remains a mistake, and its boot can be replayed"
short ./web.py 'PUT :8080/wrong/{key} value={value}' 'GET :8080/kv/{key}' 'cluster = { members = 1 }'
plays 2 'faultline replay servers/first-boot.lua --seed 1 -v' ''
gives 3 'first boot: put on m1: .*404' replay servers/first-boot.lua --seed 1 -v --server d.lua

test_case "a flaw that only the first boot shows fails the tests of the whole server, with a line that replays it"
"$2" -o store "$here/store.c"
for flaw in 'drop:history: a read missed a write' 'forget:durability: a restart' 'hang:progress: no recovery' 'abort:assertion: m1 exited'; do
    store "boot-${flaw%%:*}"
    gives 1 "${flaw##*: }" server d.lua
    lacks "get is wrong"
    eval "gives 1 '^${flaw#*:}' $(sed -n 's/^ *replay: [^ ]*//p' out)"
    case $flaw in drop:* | forget:*) is "rows of the write and the read" 2 "$(grep -c 'faultlinekey.* ← .*, from m1$' out)" ;; esac
done

# agrees STATUS SUMMARY ARGUMENT…: a campaign, its reports and the readers of its results file give one verdict.
agrees() {
    verdict=$1 summary=$2
    shift 2
    gives "$verdict" "$summary" "$@" --server d.lua --seeds 1 --json r.json --junit r.xml --html r.html --db r.db
    for report in r.json r.xml r.html; do
        grep -q 'servers/first-boot.lua' $report || fail "$report lacks the first boot"
    done
    grep -q "^ \"status\": $verdict" r.json || fail "r.json has another status"
    [ "$(grep -c '<failure' r.xml)" = $((verdict == 1)) ] || fail "r.xml has another verdict"
    gives "$verdict" "$summary" "$1" --resume --db r.db
    gives "$verdict" "$summary" merge r.db -o merged.db
    gives "$verdict" "$summary" report merged.db -o r.html
    rm merged.db
}

test_case "the status, the summary line and every report agree about that boot"
echo '[scenario: the first boot] assertion: *' >known.txt
agrees 0 '^known findings' fuzz --jobs 1 --known known.txt
agrees 1 '^2 scenarios: 1 held, 1 did not' fuzz --jobs 2
gives 1 '^assertion: m1 exited' replay last
lacks 'warning: the'

test_case "campaigns with other seeds have the same boot, which counts once"
gives 1 'violated  *the first boot' fuzz --server d.lua --seeds 2..2 --jobs 1 --db other.db
gives 1 '^2 scenarios: 1 held, 1 did not (3 runs)' merge r.db other.db -o both.db

test_case "the five failures have that boot too, but it cannot pass in their place"
gives 1 'violated  *the first boot  (1 seed' run --brief --server d.lua --jobs 1 --time 60s --fail-fast
lacks 'metric  *median'
agrees 3 'no scenario applies' run --brief --jobs 1 --known known.txt

test_case "a user's files may have the names of shipped ones"
mkdir -p scenarios/servers/claims
echo 'scenario "own" { seeds = 1, run = function(c) c:await_healthy(); expect(c:client():put("k", "v")) end }' |
    tee scenarios/servers/first-boot.lua scenarios/servers/claims/own.lua >scenarios/servers/claims/modes.lua
for own in first-boot.lua claims claims/modes.lua claims/own.lua; do
    gives 0 ' held, 0 did not' run scenarios/servers/$own --server d.lua --jobs 1
done
echo 'scenario "other" { seeds = 1, needs = { "leases" }, run = function() end }' >other.lua
gives 0 ' 1 held' run scenarios/servers/first-boot.lua other.lua --server d.lua --jobs 1 --db own.db
"$faultline" report own.db -o r.html >out 2>&1 || fail "the results file has another verdict"

test_case "a copy of the shipped files is as good as they are"
rm -r scenarios/servers/*
cp -r "$root/scenarios/servers/claims" "$root/scenarios/servers/first-boot.lua" scenarios/servers
gives 1 '^assertion: m1 exited' replay servers/first-boot.lua --seed 1 --server d.lua
gives 1 'violated  *the first boot' run servers/claims --seeds 1 --server d.lua --jobs 1
rm -r scenarios

test_case "a crash in a join is a finding, and a plain exit is a mistake, whenever the first member is found ready"
for pace in '' late; do
    joins() { short "./store $pace {join}" ':8080 PUT {key} {value}' ':8080 GET {key}' "join = '$1'"; }
    joins quit
    plays 2 'exited with status 1 before it had joined' ''
    for crash in abort 'panic quit'; do
        joins "$crash"
        plays 1 '^assertion: m[23] exited' ''
    done
done

test_case "a user's scenario keeps its own verdict"
store boot-drop
plays 0 '^  suspect  *a read missed a write' 'expect(cli:put("k", "v"))'

test_case "a campaign's suspect boot is the run that a replay gives"
gives 1 'violated  *the first boot' fuzz --server d.lua --filter 'the first boot' --jobs 1 --db boot.db
digest=$(sqlite3 boot.db 'SELECT lower(digest) FROM run')
gives 1 "digest ${digest:?}" replay servers/first-boot.lua --seed 1 --server d.lua -v

test_case "a declared election time extends the boot's patience, and declared stale reads are no flaw"
store boot-hang 'election = 20'
gives 1 'none stored a value for 200 s' replay servers/first-boot.lua --seed 1 --server d.lua
store boot-drop 'stale_reads = true'
gives 0 '^ok' server d.lua
lacks suspect

test_case "a healthy boot holds"
build_raft "$2"
gives 0 '^held' replay servers/first-boot.lua --seed 1 --server driver.lua --server-args stop=3

test_case "only a terminal shows how far the boot is, on a line that is then erased"
lacks 'learning from'
python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' "$faultline" list case.lua --server driver.lua </dev/null | tr '\r' '\n' >out
has 'learning from a boot: 2 simulated s$'
lacks 'simulated s.'

test_case "a failover that never ends is told, tried again, and a finding of the replay"
cp driver.lua d.lua
plays 0 'election  *writes never resumed in the 60 s after m. was cut off' 'expect(cli:put("k", "v"))' --server-args flaw=elects-once
has 'retried  *on a fresh cluster'
gives 1 '^progress: no failover' replay servers/first-boot.lua --seed 1 --server d.lua --server-args flaw=elects-once

test_case "a fresh cluster shows the failover that an earlier cut has prevented"
echo 'return require "packaging" { followers = "forward", election = 2000, flaw = "evicts" }' >d.lua
plays 0 'retried  *on a fresh cluster' 'expect(E > 1.5); expect(cli:put("k", "v"))'
has 'election  *writes resumed'
finish
