#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# draws.sh PROGRAM: even draws, rare states, and --faults on the built-in core.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

cat >even.lua <<'END'
local boot = choose_evenly("boot", { "a", "b", "c" })
scenario "even" {
  seeds_per_boot = 2, cluster = { members = 1 },
  run = function(c)
    c:end_boot()
    local x, y = choose_evenly("x", { 1, 2, 3 }), choose_evenly("y", { 1, 2, 3 })
    for _, name in ipairs { "boot " .. boot, "x " .. x, "pair " .. x .. y, "twice", "twice" } do reached(name) end
    reached("twice", false)
    reached("<missed>", nil)
    c[1]:crash()
  end,
}
END
test_case 'each value has its turn, by boot and by seed'
gives 0 'rare states' run even.lua -v --seeds 7..12 --jobs 1
is 'values with two runs' 6 "$(grep -cE ' 2 runs: (boot|x) ' out)"
test_case 'a run counts once'
has ' 6 runs: twice'
test_case 'a seed draws the same alone'
for seed in 7 8; do "$faultline" run even.lua -v --seed $seed; done | grep ': pair' | sort >alone
is pairs "$(cat alone)" "$("$faultline" run even.lua -v --seeds 7..8 | grep ': pair' | sort)"
test_case 'items come in turn, and the seeds of each cover all values by themselves'
sed '1s/^/local kind = choose_in_turn { "s", "s", "L", "s" } /; s/reached(name)/reached(kind .. " " .. name)/' even.lua >kinds.lua
gives 0 ' 2 runs: L twice' run kinds.lua -v --seeds 5..6 --jobs 1
gives 0 'rare states' run kinds.lua -v --seeds 25..48 --jobs 1
is 'values of the rare item' 6 "$(grep -cE ' 2 runs: L (boot|x) ' out)"
is 'values of the common item' 6 "$(grep -cE ' 6 runs: s (boot|x) ' out)"
runs 2 'choose_in_turn(list): found an empty list' 'choose_in_turn {}'
test_case 'two names meet in every combination'
gives 0 'rare states: 16 of 17 reached' fuzz even.lua --seeds 60 --jobs 1 -v --json r.json
test_case 'a state that no run reached is named, and fails nothing'
has 'never: <missed>'
has '"<missed>": 0' r.json
test_case 'bad arguments'
runs 2 'case.lua:1: .*found an empty list' 'choose_evenly("x", {})'
runs 2 'case.lua:1: .*expected 1 to 200' 'reached("")'

set -- fuzz "$root/scenarios/swarm/everything.lua" --seeds 3 --jobs 1
test_case '--faults replaces the faults of the built-in fuzzer'
gives 0 '^faults injected: [0-9]* pause' "$@" --faults pause
test_case 'a fuzzer refuses a fault that it lacks'
gives 2 'this fuzzer has no fault recreate' "$@" --faults recreate
finish
