#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# timelines.sh PROGRAM CC: a timeline has the cause of a server's failure.
set -eu
# shellcheck source=tests/campaign/timeline/common.sh
. "$(dirname "$0")/common.sh"

# Each distinct error of the driver, although many calls follow.
write_case 'local client = c:client { timeout = 1*s }
client:put("full", "v")
for i = 1, 6 do client:put("k" .. i, "v") end
expect(false)'
on_member 1 violated run case.lua
has 'put "full" = "v" ← .*; error on m1: disk I/O error$'
has 'put "k6" = "v" ← .*; error on m1: database is locked$'

# A triggered fault, although many other faults follow.
write_case 'at("after:syscall write state", { nth = 1 }, function(m) m:crash() end)
c:exec({ "member", "write", "/data/state", "1" }, { on = c[1] })
for _ = 1, 8 do c[1]:restart(); sleep(1); c[1]:crash() end
expect(false)'
on_member 1 violated run case.lua
has ' m1  *crashes, triggered by "after:syscall write state" on m1'
is "triggered faults" 1 "$(grep -c 'triggered by' out)"

# Lost data is named by its path, also in a stored trace.
write_case 'for i = 1, 6 do c:exec({ "member", "write", "/data/file" .. i, ("x"):rep(5000) }, { on = c[1] }) end
c:exec({ "member", "sync-names" }, { on = c[1] })
c[1]:power_off()
expect(false, "m1 lost data")'
on_member 1 'disk lost [0-9]* bytes of /data/file[1-6] at .*and data of /data/file' replay case.lua --seed 1 --trace lost.trace
gives 0 'disk lost [0-9]* bytes of /data/file[1-6] at' trace lost.trace
lacks 'of file [0-9]'

# print shows all of its text, in lines.
write_case 'local lines = {}
for i = 1, 1000 do lines[i] = "goroutine " .. i end
print(13, table.concat(lines, "\n"), "END\1")
expect(param("ok", true))'
for words in '' -v '--param ok=false'; do
    # shellcheck disable=SC2086 # Separate words.
    "$faultline" replay case.lua --seed 1 --server ./driver.lua $words >out || true
    has "note: 13$(printf '\t')goroutine 1\$"
    has "^  *goroutine 1000$(printf '\t')END\\\\x01\$"
    is "printed lines" 999 "$(grep -c '^  *goroutine [0-9]' out)"
done
finish
