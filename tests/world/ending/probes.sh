#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# probes.sh PROGRAM CC: on a driver, Faultline's own requests are no evidence for the scenario's.
set -eu
# shellcheck source=tests/world/ending/on_kv.sh
. "$(dirname "$0")/on_kv.sh"

# The driver's client fails for every key but that of the final write.
variant 'local put = d.put
function d.put(connection, key, ...)
  if key ~= "faultline-probe" then fail "the key is too short" end
  return put(connection, key, ...)
end'
on_kv 3 'no write succeeded' 'cli:put("k", "v") cli:get("k")'
on_kv 3 'no write succeeded' 'cli:put("k", "v") m:crash()'
on_kv 3 'no write succeeded' 'm:crash() cli:put("k", "v")'
on_kv 0 'no write succeeded, and the scenario asserts that failure' 'expect(not cli:put("k", "v"))'

# A stale read is planted only in the scenario's reads, and only if the driver forbids it.
variant ''
on_kv 0 '^stale-read: 1 planted, 1 detected' 'cli:put("k", "v") cli:get("k")' --plant stale-read
on_kv 3 '^stale-read: 0 planted' 'cli:put("k", "v")' --plant stale-read
variant 'd.guarantees = { "durability" }'
on_kv 3 '^stale-read: 0 planted' 'cli:put("k", "v") cli:get("k")' --plant stale-read
finish
