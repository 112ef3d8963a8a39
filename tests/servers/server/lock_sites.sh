#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# lock_sites.sh PROGRAM: holds at locks and channels expose a race in a stripped Go program, and change nothing else.
set -eu
command -v go >/dev/null || { echo "skipped: needs go" && exit 77; }
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"
mkdir racy base
cp "$here/lock_sites/cases.lua" "$here/drivers/memory_driver.lua" .
cp "$here/lock_sites/server.go" racy
sed '/after-read\|before-write/d; /before-read/s/RLock/Lock/' racy/server.go >base/server.go
for name in racy base; do go_build -ldflags=-s -o $name/server $name/server.go; done
awk 'BEGIN { print "return {" } / \/\/ [a-z-]*$/ { printf "[\"%s\"] = \"racy/server.go:%d\",\n", $NF, NR } END { print "}" }' \
    racy/server.go >lines.lua
cat >d.lua <<'END'
local driver = require "memory_driver"
driver.programs = { "./racy/server" }
function driver.start() return { "server" } end
return driver
END
on() { gives "$@" --server d.lua; }

test_case "the sites that a process has passed, and those of changed functions"
on 0 '1 held' run cases.lua --scenario sites
on 0 '1 held' run cases.lua --scenario sites --server-binary base=base/server --param changed=true

test_case "a hold inside the race loses an increment, also at an inlined unlock"
for site in after-read before-write; do
    on 1 'an increment was lost' run cases.lua --scenario hold --param site=$site
done

test_case "a shorter hold, or one elsewhere, is harmless and replays"
on 0 '1 held' run cases.lua --scenario hold --param site=after-read --param hold=0.03
for site in before-read after-write send; do
    on 0 '^faults injected: 2 lock_hold' run cases.lua --scenario hold --param site=$site --verify --coverage all.info
done

test_case "a long hold is printed in seconds"
"$faultline" replay cases.lua --scenario hold --param site=after-read --param hold=10.04 --server d.lua --seed 1 -v >out || true
has 'is held for 10.04 s at'

test_case "a site that is never reached, or does not exist"
on 3 'lock_hold' run cases.lua --scenario hold --param site=unreached
on 2 'cases.lua:[0-9]*: m:hold_at: found "racy/server.go:1", expected' run cases.lua --scenario hold --param site=racy/server.go:1

test_case "a lasting hold outlives a restart, beside a plain one and a share of all sites"
on 1 'an increment was lost' run cases.lua --scenario lasting --param site=after-read
on 0 '^faults injected: [0-9]* .*lock_hold' run cases.lua --scenario lasting --param site=after-write --verify

test_case "explain names the line"
line=racy/server.go:$(grep -n after-read racy/server.go | cut -d : -f 1)
on 1 "s  needed .*hold of m1 at $line" explain cases.lua --scenario several --seed 1 --jobs 1

test_case "a point holds a goroutine until the script releases it"
on 1 'an increment was lost' run cases.lua --scenario release --param site=after-read
on 0 '1 held' run cases.lua --scenario release --param site=after-read --param hold=0.03 --verify
"$faultline" replay cases.lua --scenario release --param site=send --server d.lua --seed 1 -v >out
has 'a goroutine is held at racy/server.go:[0-9]*, in repeat, for up to'
has 'the goroutine at racy/server.go:[0-9]* is released after 70 ms'

test_case "a parked goroutine survives collections, and its process takes signals, crashes and restarts"
for name in collection after restart signal crash function; do
    on 0 '1 held' run cases.lua --scenario $name --verify
done

test_case "explain can leave out a hold at a point, and shrink keeps it"
on 1 "s  needed .*hold of m1 at $line" explain cases.lua --scenario release --param site=after-read --seed 1 --jobs 1
on 1 "before:site $line" shrink cases.lua --scenario release --param site=after-read --seed 1 --jobs 1

test_case "a point at a site is refused with its cause"
on 2 'at: found the site "server.go:2", expected .*; the nearest such line is 22' \
    run cases.lua --scenario misuse --param 'point=site server.go:2'
on 2 "at: found the site 'main', expected a name from m:lock_sites" run cases.lua --scenario misuse --param 'point=site main'
on 2 'expected before:site, since that is no channel receive' run cases.lua --scenario after --param site=send
on 2 'm:release: found the site "sever.go:22", expected' run cases.lua --scenario misspelt
on 2 'm:release(site): found an injection point of m1, .*use spawn' run cases.lua --scenario misuse

test_case "the fuzzer finds the race, and passes the program without it"
set -- fuzz --faults lock_hold --param members=1 --param duration=8 --param workloads=inserts --jobs 1
on 1 'an increment was lost' "$@" --seed 1 --fail-fast
on 0 '1 held' "$@" --seeds 4 --server-binary base/server

test_case "damaged tables do not crash the reader"
for seed in 1 2 3 4; do
    python3 "$here/lock_sites/damage.py" $seed <base/server >damaged
    chmod +x damaged
    write_case 'c:await_healthy() expect(c[1]:lock_sites())'
    on 0 '1 held' run case.lua --server-binary base=./damaged
done
finish
