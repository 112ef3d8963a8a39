#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# durations.sh PROGRAM: `fuzz` reports its longest fault, and a server's latest expiry.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
requires python3
export XDG_CACHE_HOME="$work/cache"

test_case "the longest fault is the longest that the scenario has seen"
cat >case.lua <<'END'
scenario "case" { run = function(c)
  local app, ticks, longest = c:app { "sleep", "1000" }, 0, 0
  spawn(function()
    for _ = 1, 3000 do
      sleep(10*ms)
      ticks = app.paused and ticks + 1 or 0
      longest = math.max(longest, ticks)
    end
    record("ticks", longest, { unit = "" })
  end)
  sleep(30*s)
end }
END
gives 0 '^longest fault: [0-9.]* s' fuzz case.lua --program sleep --faults pause --seeds 3 --jobs 1
awk '$1 == "ticks" { seen = $NF / 100 } /^longest fault/ { said = $3 } END { exit !(said > 0 && (seen - said)^2 < 0.01) }' out ||
    fail "the figures differ"

cp "$root/tests/script/lock_check/ttl_driver.lua" "$root/tests/script/lock_check/ttl_store.py" .
set -- fuzz --server ttl_driver.lua --param workloads=leases --seeds 2 --jobs 1

test_case "keys that live four times their TTL, and so within the grace period, show in the report"
gives 0 '^a lease with a TTL of [4-8] s expired at least [12][0-9] s late' "$@" --server-args=late
lacks 'leases with keys\|latest expiry'

test_case "punctual ones do not"
gives 0 '^latest expiry: no read saw a lease 1 s after its TTL$' "$@" -v
has '^leases with keys: '
has "note: the driver's grant asks no server"
finish
