#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# evidence.sh PROGRAM: what was not tested does not pass for tested, and a server's text stays text.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"

# plays STATUS PATTERN BODY [OPTIONS [PRELUDE]]: the body begins in line 3.
plays() {
    printf '%s\nscenario "s" { seeds = 8, %s run = function(c)\n%s\nend }\n' "${5:-}" "${4:-}" "$3" >s.lua
    gives "$1" "$2" run s.lua --jobs 1
}

test_case "a strict scenario must run one of its assertions"
guard='if not c:leader() then return end'
plays 3 'no run evaluated any assertion of "s" (line 4)' "$guard
  expect(c:client():put('k', 'v'))"
lacks 'assertions that no seed ran'
plays 3 '(line 1)' "$guard check(c)" '' 'local function check(c) assert(c:client():put("k", "v")) end'
plays 0 '1 held' "$guard expect(c:client():put('k', 'v'))" 'intends = { "skipped_assertion" },'
plays 0 '1 held' "c:await_leader() if not c:client():put('k', 'v') then expect(false, 'no write') end"
lacks assertion

test_case "an assertion counts however the scenario names its function, and only if it does"
cat >lib.lua <<'EOF'
local M = { inner = {} }
local function put(c) expect(c:client():put("k", "v")) end
function M.direct(c) put(c) end
function M.indirect(c) M.direct(c) end
function M:method(c) self.direct(c) end
M.inner.alias = put
function M.wait(c) c:await_leader() end
function M.wrap(check) return function(c) c:await_leader() if param("reach", false) then check(c) end end end
return M
EOF
echo 'return require("lib").direct' >single.lua
prelude='local lib = require "lib" local own = {} local direct = lib.direct function own.f(c) direct(c) end'
for call in 'lib.direct(c)' 'lib.indirect(c)' 'lib:method(c)' 'lib.inner.alias(c)' 'direct(c)' 'own.f(c)' \
    'require("lib").direct(c)' 'require("single")(c)' 'spawn(lib.direct, c)'; do
    plays 3 'any assertion of "s" (the first is at lib.lua:2)' "lib.wait(c) if #c == 9 then $call end" '' "$prelude"
    plays 0 '1 held' "if c:await_leader() == c[1] then $call end" '' "$prelude"
done
plays 0 '1 held' 'lib.wait(c)' '' "$prelude"

test_case "idle_trigger excuses the assertions behind an idle trigger, and no other"
intent='intends = { "idle_trigger" },'
helpers="$prelude
function top(c) expect(#c == 9) end
local function later(f) return function(...) return f(...) end end"
locals="c:await_leader()
  local function inner() expect(#c == 9) end
  local box = {}
  function box.check() expect(#c == 9) end"
for trigger in 'at("before:sync", { nth = 1000 },' 'when(function() return false end,'; do
    for callback in top lib.direct 'later(top)' 'later(lib.direct)' 'function() expect(#c == 9) end' \
        'function() lib.indirect(c) end' 'function() spawn(top, c) end'; do
        idle="c:await_leader()
          $trigger $callback)"
        plays 0 '1 held' "$idle" "$intent" "$helpers"
        plays 3 'any assertion' "$idle
          spawn(function() if #c == 9 then expect(c:leader()) end end)" "$intent" "$helpers"
        plays 3 'any assertion' "$idle if #c == 9 then top(c) end" "$intent" "$helpers"
        plays 3 'any assertion' "if #c == 9 then $idle end c:await_leader()" "$intent" "$helpers"
    done
    plays 0 '^note: assertions that no seed ran' "$locals
      $trigger function() inner() box.check() end)" "$intent"
done
plays 3 'any assertion' 'at("role:leader", function() if #c == 9 then expect(c:leader()) end end)
  c:await_leader()' "$intent"

test_case "a wrapper's assertion counts"
echo 'scenario "s" { seeds = 2, run = require("lib").wrap(function(c) expect(c:leader()) end) }' >s.lua
gives 3 '(the first is at s.lua:1)' run s.lua
gives 0 '1 held' run s.lua --param reach=true

test_case "one seed is enough, and a note names the assertions that none ran"
plays 0 '^note: assertions that no seed ran: s.lua:5$' "local ok, err = c:client():put('k', 'v')
  if c:leader() == c[1] or c:leader() == c[2] then expect(ok) end
  if not ok then expect(err.unknown) end"

test_case "load.failed without load.unknown"
outage='local load = c:load { rate = 20, mix = { put = 1 }, endpoints = c:await_leader() } sleep(1)
  for _, m in ipairs(c:followers()) do m:power_off() end sleep(3) load:stop()'
plays 2 'load.failed leaves out requests' "$outage expect(load.failed == 0)"
plays 0 '1 held' "$outage expect(load.failed == 0) expect(load.unknown > 0)"
plays 0 '1 held' 'c:await_leader() local load = c:load { rate = 20 } sleep(1) load:stop() expect(load.failed == 0)'

test_case "the core refuses its options before the run"
for options in 'read = "lease", check_quorum = false' 'read = "lease", member = { { check_quorum = false } }'; do
    plays 2 'read = "lease" with check_quorum = false' 'c:await_leader()' "cluster = { $options },"
done
plays 2 'election: found .* ticks' 'c:await_leader()' 'cluster = { tick = 1*us, election = 2*hour },'

cat >open.lua <<'END'
experiment "e" { seeds = 1, run = function() record("x", 3) end, expect = { { of = "x", stat = "mean", max = 1 } } }
END
echo 'scenario "s" { seeds = 2, run = function(c) c:await_leader() not_tested("it", "why") end }' >untested.lua
for layout in "" -v; do
    test_case "no row says held without a decision, in the layout ${layout:-by default}"
    gives 0 '^  undecided  *e ' sweep open.lua --jobs 1 $layout
    has 'to decide the undecided points'
    gives 0 '^  not tested  *s ' run untested.lua --jobs 1 $layout
done
gives 1 violated sweep open.lua --jobs 1 --seeds 20

test_case "the console passes on no control sequence of a name"
cat >names.lua <<'END'
local function odd(name) return "\27[2J" .. name .. "\27]0;title\7\r\b\194\155" end
local function body(c)
  c:await_leader()
  record(odd "metric", 1) sometimes(odd "sometimes", true) note(odd "note") not_tested(odd "subject", odd "reason")
  expect(not param("fails", false), odd "message")
end
scenario(odd "scenario") { seeds = 1, tags = { odd "tag" }, run = body }
experiment(odd "experiment") { seeds = 1, grid = { [odd "axis"] = { odd "a", odd "b" } }, run = body,
  expect = { { of = odd "metric", stat = "mean", max = 0.5 } } }
END
for command in 'run names.lua -v' 'run names.lua --param fails=true' 'replay last' 'sweep names.lua' 'list names.lua'; do
    # shellcheck disable=SC2086 # The command is several words.
    "$faultline" $command >out 2>&1 || true
    has 'x1b\[2J\|033\[2J\|e\[2J'
    lacks "$(printf '[\033\007\r\b]')"
    lacks "$(printf '\302\233')"
done

test_case "an exported line is no formula, and an endless reply meets a limit"
requires python3
cat >store.py <<'END'
import socket
listener = socket.create_server(("", 8080))
while True:
    try:
        with listener.accept()[0] as client:
            request = client.recv(4096)
            print("=1+2", flush=True)
            while b"endless" in request:
                client.sendall(b"x" * 1000000)
            client.sendall(b"OK\n")
    except OSError:
        pass
END
cat >driver.lua <<'END'
return { start = "python3 store.py", cluster = { members = 1 }, guarantees = {}, ready = 8080,
  put = function(m, key) return tcp(m, 8080):send(key):read_line() == "OK" end, get = function() end }
END
echo 'scenario "s" { seeds = 1, run = function(c) c:await_healthy() local cli = c:client { timeout = 1*min }
  expect(cli:put("k", "v")) local _, err = cli:put("endless", "v") expect(err.unknown) end }' >s.lua
gives 0 'a reply is longer than the limit of 16 MiB' replay s.lua --seed 1 --server driver.lua --export run.csv
has "\"'=1+2\"" run.csv
finish
