#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# cases.sh PROGRAM COMPILER: a campaign on a small C server does no needless work.
set -eu
# shellcheck source=tests/turns/common.sh
. "$(dirname "$0")/../turns/common.sh"
# shellcheck source=tests/speed/common.sh
. "$root/tests/speed/common.sh"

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

test_case "a driver with a function keeps the limit on its instructions"
variant endless 'function driver.ready() while true do end end'
on rpc 2 'endless.lua:2: endless loop' run keys.lua --seeds 1
finish
