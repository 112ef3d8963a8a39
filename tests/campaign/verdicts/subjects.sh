#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# subjects.sh PROGRAM CC: a command does not pass in silence if it left its subject untested.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"

test_case "a metric beyond the limit with too few runs is not judged, and one within the limit passes"
cat >gate.lua <<'END'
scenario "many" { seeds = 8, cluster = { members = 1 }, run = function() record("size", 1) end }
scenario "few" { seeds = 2, cluster = { members = 1 }, run = function() record("wait_time", param("wait", 3*s)) end }
END
gives 0 '2 held' run gate.lua --db base.db
gives 3 '^not judged: a metric is worse' run gate.lua --param wait=1m --against base.db --max-regression 20 --junit r.xml
has 'too few runs .*wait_time: median 3 s → 60 s'
has 'name="--max-regression".* errors="1"' r.xml
gives 0 'too few runs' run gate.lua --param wait=3.5s --against base.db --max-regression 20

test_case "a value that is no duration is not called unused"
gives 2 'found "1x", expected a number' run gate.lua --param wait=1x
lacks 'no script uses'

# grid STATUS PATTERN OPTIONS BODY: an experiment whose axis `a` is read, and whose axis `members` may not be.
grid() {
    cat >grid.lua <<END
local function first(point) return point.a end
local function second(point) return point.members end
experiment "e" { seeds = 1, grid = { a = { 1 }, members = { 1, 2 } }, $3
  run = function(c, p) record("a", p.a) $4 end }
END
    gives "$1" "$2" sweep grid.lua --jobs 1
}

test_case "an axis that nothing reads"
for body in '' 'first(p)' 'local q = p; first(q)' 'c:members()'; do
    grid 3 'nothing reads the axis "members" of "e"' '' "$body"
done
grid 0 '2 held' 'intends = { "ignored_option" },' ''

test_case "each way to read an axis"
for body in 'second(p)' 'local q = p; second(q)' 'for _ in pairs(p) do end' 'record("m", p["mem" .. "bers"])' 'second(({ p })[1])'; do
    grid 0 '2 held' '' "$body"
done
grid 0 '2 held' 'cluster = function(point) return { members = point.members } end,' ''

test_case "a member of the built-in core that never joins is an exemption"
write_case 'c:bootstrap { token = "prod", member = { [3] = { token = param("token", "prod") } } }
    expect(c:client { endpoints = c:await_leader() }:put("k", "v"))' 'cluster = { start = "none" },'
gives 0 'could not fully check .*: the final reads left out a member that was not in a serving cluster .*m3 in' run case.lua --param token=other
gives 0 '1 held' run case.lua
lacks 'could not fully check'

test_case "a power loss reaches files outside /data, unless they are synced or written back"
# shellcheck disable=SC2016 # The simulated shell expands them.
write_case 'local app = c:app { "sh", "-c", "read old <$0; echo found $old; echo text >$0; $1; sleep 999", param("file"), param("then") }
    local last; app:on("^found(.*)", function(_, text) last = text end)
    sleep(param("wait", 1*s)); app:power_off(); app:restart(); sleep(1*s)
    expect(last == " text", "the file survives")'
set -- run case.lua --program sh --program sleep --program sync --seeds 6
gives 1 'the file survives' "$@" --param file=/counter --param then=:
gives 1 'the file survives' "$@" --param file=/var/tmp/counter --param then=:
for step in 'sync /counter /' 'sync -f /' sync; do
    gives 0 '1 held' "$@" --param file=/counter --param "then=$step"
done
gives 0 '1 held' "$@" --param file=/counter --param then=: --param wait=61s

test_case "a driver's leases are unchecked without that guarantee"
cp "$root/tests/servers/server/drivers/memory_driver.lua" .
"$compiler" -o echo "$root/tests/servers/server/drivers/echo.c"
sed 's/"lease", //' memory_driver.lua >template.lua
write_case 'c:await_healthy(); expect(c:client():put("k", "v"))'
gives 0 "^warning: the driver's leases are unchecked" run case.lua --server template.lua
gives 0 '1 held' run case.lua --server memory_driver.lua
lacks unchecked

test_case "a comparison sends each lease request"
mkdir base changed
echo 'int main(void) { return STATUS; }' >build.c
"$compiler" -DSTATUS=0 -o base/build build.c
"$compiler" -DSTATUS=1 -o changed/build build.c
cp base/build .
# The store lives in the driver, so it asks a program which build it is.
for operation in grant renew revoke none; do
    cat >changed.lua <<END
local driver = require "template"
driver.programs, driver.cluster = { "./echo", "./build" }, { members = 1 }
local original = driver["$operation"]
driver["$operation"] = original and function(m, ...)
  if exec({ "build" }).status ~= 0 then reject("lease not found") end
  return original(m, ...)
end
return driver
END
    set -- fuzz --server changed.lua --server-binary build=changed/build --base-binary build=base/build --seeds 1 --param steps=40
    if [ $operation = none ]; then
        gives 0 '1 held' "$@"
    else
        gives 1 "the builds differ: $operation" "$@"
    fi
done

test_case "verify runs the binary that its user names"
build_kv .
build_kv other 's/"OK\\n"/"ERROR\\n"/'
echo 'experiment "e" { seeds = 1, run = function(c) c:await_healthy(); expect(c:client():put("k", "v")); record("t", now()) end }' >e.lua
gives 0 '1 held' sweep e.lua --server kv_driver.lua -o results --tables
gives 0 '' bundle results
set -- verify results.tar.gz --server kv_driver.lua
gives 1 '0 matched' "$@" --server-binary other/kv
gives 3 missing "$@" --server-binary missing
gives 3 missing.tar "$@" --image missing.tar
mv kv other/kv
gives 0 '1 matched' "$@" --server-binary other/kv
finish
