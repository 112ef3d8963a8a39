#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# windows.sh PROGRAM CC: each fault finds the flaw that needs it, at the right steps, and nothing in a sound server.
set -eu
# shellcheck source=tests/campaign/exhaust/common.sh
. "$(dirname "$0")/common.sh"

explores 0 sound all
shows "a sound server survives every step" 's["total"] == s["survived"] == 17 and not w'
has '17 of 17 steps survived'
explores 0 sound crash
shows "a sync leaves what a crash before it would" 's["merged"] >= 5 and s["tried"] + s["merged"] == s["total"]'
if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    explores 0 sound crash,disk_error,twice
    shows "it survives every step of each recovery" 's["recoveries"]["total"] == s["recoveries"]["survived"] > 100'
fi

for name in refuses hangs; do
    explores 1 $name crash
    is "the window of a bootstrap that $name" "[('/data/new to id', '/data/new to peers', 5)]" \
        "$(steps '[(x["from"]["subject"], x["to"]["subject"], x["steps"]) for x in w]')"
    shows "a cluster that stays down is violated" 's["failed"] == 5 and s["not_judged"] == 0'
    is "the calling functions" 'save < bootstrap < main' "$(steps 'w[0]["from"]["caller"]')"
done

explores 1 early-reply crash
is "a reply before the first change opens the window" "fsync rename" "$(steps 'w[0]["from"]["call"] + " " + w[0]["to"]["call"]')"

explores 0 elsewhere crash
has '[1-9][0-9]* steps survived'
explores 3 in-memory crash
has 'found no step'

# From here on, only the steps of one write are explored. The flaw `rewrites` needs the write before it.
one_write='c:await_healthy(); local cli = c:client(); cli:put("first1", "1"); c:explore(); cli:put("k", "v"); c:explore(false)'
write_scenario "$one_write"
explores 0 sound crash,disk_error,twice
shows "it survives every step of the recoveries from one write" 's["recoveries"]["total"] == s["recoveries"]["survived"] > 0'

# needs FLAW HARMLESS FATAL
needs() {
    [ -z "$2" ] || explores 0 "$1" "$2"
    explores 1 "$1" "$3"
    shows "$1 loses an acknowledged write" 'w and all(x["signature"].startswith(("durability", "history")) for x in w)'
}
needs no-sync crash power_off
needs no-sync disk_full blackout
needs ignores-write crash,power_off disk_full
needs ignores-sync crash,disk_full disk_error
needs ignores-write '' disk_error
needs ignores-directory crash disk_error
needs rewrites crash,power_off crash,twice

# A documented wipe is the remedy for a failed bootstrap, and for nothing else.
sed -i 's/^  name = "store",/& tolerates = { interrupted_bootstrap = false },/' driver.lua
explores 1 early-reply crash
scenario=$root/scenarios/procedures/first-start.lua
explores 0 refuses crash
shows "the steps that need a wipe" 's["needed_wipe"] == 5 and w[0]["result"] == "needed a wipe"'
has 'wiped and repeated'
write_scenario 'c:await_healthy(); expect(c:client():put("k", "v")); c[1]:crash(); c[1]:disk { file = "/id", remove = true }
    c[1]:disk { file = "/peers", remove = true }; c:explore(); c[1]:restart(); c:await_healthy()'
explores 1 hangs crash
shows "a wipe would lose an acknowledged write" 's["needed_wipe"] == 0'
cp "$here/store_driver.lua" driver.lua

write_scenario 'c:await_healthy(); local cli = c:client { timeout = 1 }; expect(cli:put("k", "v")); expect(cli:get("k") == "v")'
explores 0 sound crash,power_off
has "could not fully check the scenario's own assertions: the script failed after the fault, and ended at case.lua:1"
explores 1 no-sync power_off --fail-fast
explores 1 dies-later crash
shows "a failure some seconds after a script that ended early" 'any("new to k" in x["to"]["subject"] for x in w)'
sed -i 's/ run = /checks = { expect = true }, &/' case.lua
explores 1 sound crash
shows "expectations that the scenario insists on" 'all(x["signature"].startswith("expect") for x in w)'
write_scenario 'c:await_healthy(); local count = c:client():put("k", "v") and 1; sleep(count + 1)' 'limit = 3,'
explores 0 sound crash
write_scenario 'c:await_healthy(); expect(false)'
explores 1 sound crash
shows "a run that fails as it is has no trials" 's["unexplored_seeds"] == s["trials"] == 1'
write_scenario ''
explores 1 refuses crash
shows "steps after the end of the script count" 's["failed"] == 5'

write_scenario 'c:await_healthy(); local cli = c:client(); c:explore(c[1]); cli:put("a", "1"); c:explore(false); cli:put("b", "2")'
explores 0 refuses crash
shows "only the marked part is explored" 's["total"] == 6'
gives 0 held run case.lua --server driver.lua --seeds 1
for argument in '{}' 'c:client()' '"nowhere"'; do runs 2 'case.lua:1: c:explore' "c:explore($argument)"; done

# job STATUS FINAL SCRIPT: an application that does its work after 20 s of a scenario of 22 s.
job() {
    write_scenario "local a = c:app { 'sh', '-c', 'sleep 20; $3', cwd = '/data', exits = { final = '$2' } }
        a:on('^BAD', function() expect(false, 'corrupt') end); sleep(22)" 'limit = 23,'
    gives "$1" 'steps survived' run case.lua --program sh --program sleep --exhaust crash
}
job 0 completed 'echo x >f'
job 1 running '[ -e f ] && [ ! -s f ] && echo BAD; echo x >f; sleep 999'
finish
