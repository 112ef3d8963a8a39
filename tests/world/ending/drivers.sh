#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# drivers.sh PROGRAM CC: exits, missing evidence and crash signatures on a server with a Lua driver.
set -eu
# shellcheck source=tests/world/ending/on_kv.sh
. "$(dirname "$0")/on_kv.sh"

# Damage that was not delivered, or that cannot explain the exit, excuses nothing.
unexpected='^assertion: m1 exited unexpectedly'
on_kv 1 "$unexpected: signal 11" 'm:crash(); m:wipe(); m:restart(); c:await_healthy(); cli:get("null")'
on_kv 1 "$unexpected" 'm:crash(); m:wipe(); m:restart(); c:await_healthy(); cli:get("exit")'
on_kv 1 "$unexpected" 'm:disk { error = { write = 1 }, full = 1024*MiB }; cli:get("exit")'
failed_put='m:disk { error = { write = 1 } }; expect(not cli:put("k", "v")); m:disk { error = { write = 0 } }'
on_kv 1 "$unexpected: signal 11" "$failed_put; cli:get('null')"
on_kv 1 "$unexpected" "$failed_put; sleep(60); cli:get('exit')"
rot='expect(cli:put("k", "v")); m:disk { rot = 1 }'
on_kv 1 "$unexpected" "$rot; cli:get('exit')"

# Delivered damage does, and every report counts the exit.
on_kv 0 'm1 exited, which is allowed: its disk returned an error' "$failed_put; m:restart()" --server-args=--die-on-error \
    --json r.json --html r.html --junit r.xml --db r.db
has '"excused_exits": 1' r.json
"$faultline" report r.db -o stored.html
for report in r.html r.xml stored.html; do has '1 excused exit' $report; done
on_kv 0 'm1 exited, which is allowed: its disk lost or corrupted' "$rot; cli:get('k'); m:restart()" --server-args=--check-values \
    --checks assertion
on_kv 1 'note: bits were flipped on m1, in k at byte 0' "$rot; cli:get('k')"
has 'bits rot in k at byte 0'

test_case "a request may arrive in pieces"
variant 'function d.put(m, key, value)
  local socket = tcp(m, 7000):send("PUT " .. key .. " ")
  sleep(0.1)
  return socket:send(value .. "\n"):read_line() == "OK"
end'
on_kv 0 '1 held' 'expect(cli:put("k", "v")); expect(cli:get("k") == "v")'

test_case "each write of the final checks has a value of its own, which a report follows"
variant 'local get, first = d.get, {}
function d.get(m, key) local value = get(m, key); first[key] = first[key] or value; return first[key] end'
on_kv 1 'acknowledges "957' 'm:crash()'
lacks 'too common'
gives 1 '"631' server d.lua
variant ''

test_case "missing evidence, and crashes"
on_kv 3 'no quorum was alive after healing' "expect(cli:put('a', 'v')); $failed_put" --server-args=--die-on-error
on_kv 3 'impossible after healing' 'cli:put("k", "v")' --server-args=--fail-puts --checks safety
variant 'd.guarantees = { "history" }'
on_kv 3 'no write succeeded' 'cli:put("k", "v")' --server-args=--fail-puts
write_case 'c:client():put("k", "v")'
gives 3 'ever became ready' run case.lua --server d.lua --server-args=--hang
variant 'local v = {}; function d.get(_, k) return v[k] end; function d.put(_, k, x) v[k] = x; return true end'
gives 1 'succeeded without network traffic' server d.lua
on_kv 0 'could not fully check .*without network traffic' ''
variant ''
on_kv 0 'examined: history [1-9][0-9]* replies' 'cli:put("k", "v")' -v

# Crashes that differ only in their place have different signatures.
for key in null null2 abort handled; do
    on_kv 1 'exited unexpectedly: signal [0-9]* \[at serve (kv+0x[0-9a-f]*)\]' "cli:get('$key')" -v
    grep '^  .scenario: .*] assertion: ' out >>signatures
done
[ "$(sort -u signatures | wc -l)" = 4 ] || fail "expected four signatures: $(cat signatures)"

on_kv 1 'after: ERROR key ' 'cli:get("exit")'
gives 1 '' replay case.lua --seed 1 --server d.lua --md
iconv -f UTF-8 -t UTF-8 out >/dev/null || fail "the report is not UTF-8"

# Without the write, the restart fails in another way.
on_kv 1 'value is odd' 'cli:put("k", "v"); m:crash(); m:restart(); sleep(1)' --server-args=--two-crashes
gives 1 'actions' shrink case.lua --seed 1 --server d.lua --server-args=--two-crashes -o small.lua --jobs 1
gives 1 'value is odd' run small.lua --server d.lua --server-args=--two-crashes
finish
