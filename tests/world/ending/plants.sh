#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# plants.sh PROGRAM CC: --plant is detected where a checker looks, and missed where none does.
set -eu
# shellcheck source=tests/world/ending/on_kv.sh
. "$(dirname "$0")/on_kv.sh"

# detected KIND…: each was planted, and never missed.
detected() { for kind; do has "^$kind: \([1-9][0-9]*\) planted, \1 detected$"; done; }

cat >work.lua <<'END'
scenario "work" { seeds = 12, cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  local cli = c:client()
  if offers "revisions" then cli:watch("k") end
  local lease = offers "leases" and cli:grant(60*s)
  for i = 1, 3 do
    cli:put("k", i)
    cli:get("k")
    if lease then lease:keepalive() end
    sleep(0.2*s)
  end
  sometimes("the run is complete", true)
end }
END
gives 0 '1 held' run work.lua --server d.lua --plant all --jobs 1 --json r.json --db one.db
detected exit lost-write stale-read
has '"planted": {' r.json
gives 0 '1 held' run work.lua --server d.lua --plant all --jobs 2 --db two.db
for db in one two; do sqlite3 $db.db 'SELECT seed, digest FROM run' | cksum; done | uniq | wc -l | grep -qx 1 ||
    fail "the plants depend on the workers"
gives 0 '^detected by assertion: m1 exited' replay work.lua --server d.lua --plant exit --seed 1
on_etcd 0 '1 held' run work.lua --plant lost-event,early-expiry --seeds 6 --jobs 1
detected lost-event early-expiry
gives 0 '1 held' run work.lua --checks +client --plant all --seeds 40
detected lost-write stale-read lost-event early-expiry

sed /await_healthy/d work.lua >blind.lua
gives 1 '^exit: 2 planted, 0 detected' run blind.lua --server d.lua --plant exit --checks expect,-assertion --seeds 2
has 'the test did not notice a planted exit: m1 dies'
sed -n 's/^ *[^ ]* \(replay blind.lua .*\)/\1/p' out | head -n 1 >line
eval "gives 1 'did not notice' $(cat line)"
! grep -q differ out || fail "the replay differs"
gives 1 '^stale-read: 2 planted, 0 detected' run work.lua --server d.lua --plant stale-read --checks assertion --seeds 2
gives 1 'did not notice a planted lost-event' run work.lua --plant lost-event --checks -watch --seeds 2

# Nothing planted is no pass, and a run that fails by itself is reported as it is.
write_case 'sleep(1)'
gives 3 '^not judged: no run offered a place' run case.lua --plant lost-event
write_case 'c:client():put("k", 1) expect(false, "its own failure")'
gives 1 'its own failure' run case.lua --server d.lua --plant exit
has '^exit: 0 planted'
gives 2 'exit cannot occur on the built-in core' run work.lua --plant exit
gives 2 'lost-event cannot occur on kv' run work.lua --server d.lua --plant lost-event
gives 2 'plant: found "exit,"' run work.lua --plant exit,

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then set -- --seeds 40; else set -- --seeds 4 --param duration=10 --param sequence=none --param ending=none; fi
on_etcd 0 ' detected$' fuzz --plant all "$@" --param features=none --param faults=crash,partition --param members=3 \
    --param workloads=registers,sessions,watches --known shipped
finish
