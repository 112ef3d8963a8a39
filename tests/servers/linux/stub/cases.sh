#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# cases.sh PROGRAM COMPILER: a campaign on a small C server does no needless work.
set -eu
# shellcheck source=tests/scenarios/swarm/programs/common.sh
. "$(dirname "$0")/../../../scenarios/swarm/programs/common.sh"
# shellcheck source=tests/servers/linux/stub/common.sh
. "$root/tests/servers/linux/stub/common.sh"

test_case "the stub answers the calls of glibc, also beside a point on the disk"
counts_stops 0 '1 held' run reads.lua --server driver.lua --seeds 1 --jobs 1
if has_fast_path && [ "$stops" -ge 18000 ]; then fail "found $stops stops, expected fewer than 18000"; fi

test_case "the final reads ask the leader for each key, and each follower for one"
on rpc 0 'operations: 206 recorded' run keys.lua --seeds 1 -v

test_case "they still find a write that all members have lost"
cat >lost.lua <<'END'
scenario "lost" { run = function(c)
  local client = c:client { endpoints = c:await_leader() }
  for number = 1, 5 do client:put("key" .. number, "v" .. number) end
end }
END
variant forgetful 'function driver.put(m, key, value)
  return key == "key4" or tcp(m, 7000):send("PUT ", key, " ", value, "\n"):read_line() == "OK" or reject "no"
end'
on rpc 1 'key4' run lost.lua --seeds 1
driver=driver.lua

# long_seeds ARGUMENT…: prints the seeds whose runs take 10 simulated seconds or more.
long_seeds() {
    rm -f runs.db
    on rpc 0 '1 held' run "$@" --jobs 1 --db runs.db >&2
    sqlite3 runs.db 'SELECT group_concat(seed, " ") FROM (SELECT seed FROM runs WHERE simulated_s > 10 ORDER BY seed)'
}

test_case "most seeds of a fuzzer end after two clean rounds of probes"
is 'the long seeds' '1 8 15' "$(long_seeds tail.lua --seeds 16)"
is 'whether all take under 100 s' 1 "$(sqlite3 runs.db 'SELECT sum(simulated_s) < 100 FROM runs')"
on rpc 0 'ends after two rounds' replay tail.lua --seed 2 -v

test_case "the seed decides that, and not the boot that it shares"
sed 's/tags =/seeds_per_boot = 4, &/; s/  sleep(/  c:end_boot() &/' tail.lua >shared.lua
is 'the long seeds' '1 8' "$(long_seeds shared.lua --seeds 9)"

test_case "other scenarios, regression tests and crash runs keep the whole period"
sed 's/tags = { "swarm" },//' tail.lua >own.lua
is 'the long seeds of a scenario' '2 3' "$(long_seeds own.lua --seeds 2..3)"
{ echo 'regression {}' && cat tail.lua; } >regression.lua
is 'the long seeds of a regression test' '2 3' "$(long_seeds regression.lua --seeds 2..3)"
on rpc 0 '^held' replay tail.lua --seed 2 --exhaust crash@m1:before-2 -v
lacks 'ends after two rounds'

test_case "a driver with a function keeps the limit on its instructions"
variant endless 'function driver.ready() while true do end end'
on rpc 2 'endless.lua:2: endless loop' run keys.lua --seeds 1
finish
