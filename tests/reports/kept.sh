#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# kept.sh PROGRAM CC: a results file keeps coverage, a server's run diagram and the end of its log.
set -eu
# shellcheck source=tests/campaign/timeline/common.sh
. "$(dirname "$0")/../campaign/timeline/common.sh"
query() { python3 -c 'import sqlite3, sys; d = sqlite3.connect(sys.argv[1]); print(*(r[0] for r in d.execute(sys.argv[2]))); d.commit()' "$@"; }

# Only the first scenario reaches mode_early, and only the second mode_late.
cat >two.lua <<'END'
scenario "early" { seeds = 1, run = function() sleep(1) end }
scenario "late" { seeds = 1, cluster = { args = "late" }, run = function() sleep(1) end }
END
both() {
    has '^FNDA:1,mode_early$' "$1"
    has '^FNDA:1,mode_late$' "$1"
}
# Many seeds, so that the first campaign cannot finish.
sed 's/"late" { seeds = 1/"late" { seeds = 1000000/' two.lua >long.lua
# interrupt SIGNAL QUERY: starts or resumes the campaign, and sends the signal once the query gives 1.
interrupt() {
    "$faultline" run long.lua --server ./driver.lua --jobs 1 --db killed.db --coverage killed.info --resume-or-start >out 2>&1 &
    campaign=$!
    until [ -s killed.db ] && [ "$(query killed.db "$2" 2>/dev/null)" = 1 ]; do
        kill -0 $campaign || abort "the campaign ended"
        sleep 0.2
    done
    kill -s "$1" $campaign
    wait $campaign || campaign=
}
interrupt KILL 'SELECT count(*) > 0 FROM run'
interrupt TERM "SELECT count(*) > $(query killed.db 'SELECT count(*) FROM run') FROM run"
both killed.info
lacks 'without --coverage'

mkdir small
if unshare -rm mount -t tmpfs none small 2>/dev/null; then
    # shellcheck disable=SC2016 # The inner shell expands it.
    unshare -rm sh -c 'mount -t tmpfs -o size=1m none small
        "$1" run long.lua --server ./driver.lua --jobs 1 --db small/full.db --coverage full.info &
        until [ "$(python3 -c "$2" 2>/dev/null)" = 1 ]; do kill -0 $! || exit; sleep 0.2; done
        cat /dev/zero >small/filler; wait; cp small/full.db* .' sh "$faultline" \
        'import sqlite3; print(sqlite3.connect("file:small/full.db?mode=ro", uri=True).execute("SELECT count(*) > 0 FROM run").fetchone()[0])' >out 2>&1
    has 'full.db: cannot be written'
    gives 3 '^coverage: ' report full.db --coverage full.info
    has '^FNDA:1,mode_early$' full.info
else
    echo "skipped: the full disk, which needs a mount namespace"
fi

# This server stores nothing, which is accepted only because its driver guarantees nothing.
echo 'local driver = require "driver"; driver.guarantees = { "durability" }; return driver' >durable.lua
gives 3 'no write has succeeded' run two.lua --filter early --server ./durable.lua

# Runs without --coverage are counted.
on_member 0 held run two.lua --shard 1/2 --db 1.db --coverage 1.info
on_member 0 held run two.lua --shard 2/2 --db 2.db
gives 0 'coverage of 1 of 2 runs' merge 1.db 2.db -o both.db --coverage both.info --html both.html
has 'coverage of 1 of 2 runs' both.html
on_member 0 'coverage of 0 of 1 runs' run --db 2.db --resume --coverage 2.info
on_member 0 held run two.lua --shard 2/2 --db 2.db --coverage 2.info
gives 0 '^coverage: ' merge 1.db 2.db -o both.db --coverage both.info
lacks 'without --coverage'
both both.info

# A rare failure keeps its timeline behind many common ones.
cat >rare.lua <<'END'
scenario "rare" { seeds = 60, run = function()
  local is_rare = random(1, 30) == 1
  print(is_rare and "the rare path" or "the usual path")
  expect(not is_rare, "rare")
  expect(false, "common")
end }
END
gives 1 'note: the rare path' run rare.lua --db rare.db
[ "$(query rare.db "SELECT min(seed) FROM run WHERE sentence LIKE '%: rare%'")" -gt 8 ] || fail "the rare failure is among the first"
gives 1 'note: the rare path' merge rare.db -o all.db

# The merging machine has neither the scenario nor the server.
diagram() { sed -n '/id="about-1"/,/^<\/script>/p' "$1"; }
write_case 'sleep(1); expect(false, "</script> on purpose")'
on_member 1 violated run case.lua --html direct.html
on_member 1 violated run case.lua --db fails.db
mkdir elsewhere
cd elsewhere
gives 1 violated merge ../fails.db -o merged.db --html merged.html --json merged.json
has 'show run diagram' merged.html
[ -n "$(diagram merged.html)" ] || fail "the merged page has no events"
is "the merged page's diagram" "$(diagram ../direct.html | cksum)" "$(diagram merged.html | cksum)"
has '"m1 0.[0-9]*s early"' merged.json
has 'end of the log</summary><pre[^>]*>m1 0.000s \$ member' merged.html
query merged.db "UPDATE diagram SET json = json_set(json, '$.events', '</script><b>', '$.about.failure.anomaly', 'forged')" >/dev/null
gives 1 violated report merged.db -o changed.html
lacks '</script><b>\|forged' changed.html
query merged.db 'DROP TABLE diagram' >/dev/null
gives 1 violated report merged.db -o old.html
has 'No run diagram: the results file has none' old.html
finish
