#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# console.sh PROGRAM: what the console says agrees with itself.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"

test_case "a reason is printed once, and so is its remedy"
gives 3 'not judged' run "$here/cases/unused.lua" --seeds 1
is "lines with the reason" 1 "$(grep -c 'never fired in any run' out)"
is "lines with the remedy" 1 "$(grep -c 'run more seeds' out)"
has 'faultline help verdicts#an-input-was-not-used'

test_case "the first command names its invariants, and the claims that it has corrected"
gives 0 "^checked: Raft's safety, linearizability, " run --brief "$here/../../../scenarios/failures/modes.lua" \
    "$here/../../../scenarios/failures/bootstrap.lua" "$here/../../../scenarios/failures/leader.lua" --claims --seeds 1 --param quick=true
has '^2 claims hold only in a corrected form, which we tested instead: only a member'
has '^checked: .*leases'

test_case "an objective that is met says which rows count from the repair"
gives 0 . init project
has 'count from the repair' project/cluster.lua
sed -i 's/^  data = .*//; /^  sites = /d; /^  network = /d' project/cluster.lua
gives 0 'writes stop for (at most 6.0 s): met; counted from the repair in "A majority loses power" and' \
    run --cluster project/cluster.lua --seeds 1

test_case "a long campaign reports its progress in a pipe"
echo 'scenario "x" { run = function(c) c:await_leader() end }' >x.lua
FAULTLINE_PROGRESS=0.2 "$faultline" fuzz x.lua --time 1s --jobs 1 >stdout 2>stderr || true
has '^progress: [0-9]* .* violations' stderr
lacks progress: stdout
FAULTLINE_PROGRESS=0.2 "$faultline" fuzz x.lua --time 0.5s --jobs 1 -q >stdout 2>stderr || true
lacks progress: stderr

test_case "a slowdown that no request notices has a warning"
runs 0 'm:slow multiplies CPU times' 'c:await_leader():slow(10)'
runs 0 held 'c:await_leader():slow(20) c:load { clients = 64, mix = { put = 1 } } sleep(300*ms)'
lacks 'm:slow multiplies'
runs 0 held 'c:await_leader():slow(1000) c:nemesis { kinds = { "slow" }, during = 20*s } sleep(20*s)'
lacks 'm:slow multiplies'

test_case "the examples come with an editor's definitions"
gives 0 'Next' init --example failures examples
has faultline.d.lua examples/.luarc.json
has '^function member:crash' examples/faultline.d.lua
gives 0 '^5 scenarios: 5 held' run examples --seeds 1
finish
