#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# syncs.sh PROGRAM COMPILER: missing syncs are notes, or violations if the driver guarantees them.
set -eu
root=$(cd "$(dirname "$0")/../../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
"$2" -o store "$root/tests/servers/server/rules/store.c"
cat >case.lua <<'END'
scenario "one write" { seeds = 1, cluster = { members = 1 }, run = function(c)
  local client = c:client()
  sleep(1*s)
  c[1]:disk { lie = param("lie", false) }
  expect(client:put("k", "v"))
end }
END

# stores STATUS PATTERN STEPS GUARANTEES [ARGUMENT…]: the steps are open, write, sync, rename and acknowledge.
stores() {
    cat >driver.lua <<END
local stored = {}
return {
  name = "store", programs = { "./store" }, ready = 80, guarantees = { "history", $4 },
  start = function() return { "store", "$3" } end,
  put = function(m, key, value) stored[key] = value return tcp(m, 80):send("p"):read_line() == "OK" end,
  get = function(m, key) tcp(m, 80) return stored[key] end,
}
END
    status=$1 pattern=$2
    shift 4
    gives "$status" "$pattern" run case.lua --server driver.lua -v "$@"
}
both='"synced_writes", "synced_renames"'

test_case "only a power loss parts a write with O_DSYNC from its sync"
cat >killed.lua <<'END'
scenario "killed in a write" { seeds = 12, cluster = { members = 1 }, run = function(c)
  local m, client = c[1], c:client { timeout = 1*s }
  sleep(1*s)
  assert(client:put("k", "v"))
  m:disk { stall = 2*s }
  client:put("k", "v")
  if param("end", "crash") == "crash" then m:crash() end
  m:power_off()
  m:restart()
  expect(m:read_file("/data/new/tmp") == "xy", "the second write survives")
end }
END
stores 0 '1 held' OWa ''
gives 0 '1 held' run killed.lua --server driver.lua --jobs 1
gives 1 'the second write survives' run killed.lua --server driver.lua --jobs 1 --param end=power_off

test_case "every way to sync counts, even on a disk that ignores it"
for steps in owsra Owra owSra owsRa; do
    stores 0 '1 held' "$steps" "$both"
    ! grep 'synced' out || fail "$steps has a note"
done
stores 0 '1 held' owsra "$both" --param lie=true

test_case "without guarantees, notes name the functions"
stores 0 'note: a file with unsynced data was renamed to /data/state.N, in publish < perform' owra ''
has 'note: a write was acknowledged before any member had synced, in acknowledge < perform'

test_case "a note has no UUID, which would differ in each run"
sed 's|/data/state|/data/beef0a1c-face-4bad-a0ff-deadbeef0001|' "$root/tests/servers/server/rules/store.c" >uuid.c
mv store plain
"$2" -o store uuid.c
stores 0 'was renamed to /data/N.N, in publish' owra ''
mv plain store

test_case "a sync after the reply is too late"
stores 1 '^persisted: write acknowledged before any sync: .*, in acknowledge' owasr "$both" --json report.json
has '"caller"' report.json

test_case "a sync must lie between the last write and the rename"
stores 1 '^persisted: unsynced file renamed: .*/data/state.1 .*, in publish' owrsa "$both"
stores 1 '^persisted: unsynced file renamed' owswra "$both"

test_case "a folder takes its files along"
stores 1 '^persisted: unsynced file renamed: .*/data/folder.1/tmp ' owRsa "$both"

test_case "a file that is moved aside is only a note"
stores 0 'note: a file with unsynced data' owmsa "$both"

test_case "each guarantee covers its own rule"
stores 0 'note: a file with unsynced data' owrsa '"synced_writes"'
stores 0 'note: a write was acknowledged' owasr '"synced_renames"'
finish
