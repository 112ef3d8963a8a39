#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# members.sh PROGRAM CC: logs, signals and single processes of members, and applications on their machines.
# shellcheck disable=SC2016
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../common.sh"
"$2" -O0 -o kv "$root/tests/world/ending/kv.c"
cat >ticker <<'END'
#!/bin/sh
trap 'echo reloaded' HUP
trap 'echo "unrelated failure"; exit 3' USR1
while :; do
    echo "tick $1"
    [ ! -e "/tmp/end-$1" ] || { rm "/tmp/end-$1"; exit 5; }
    [ ! -e "/tmp/abort-$1" ] || { rm "/tmp/abort-$1"; kill -ABRT $$; }
    sleep 1
done
END
chmod +x ticker
cp "$root/tests/world/ending/kv_driver.lua" .
cat >d.lua <<'END'
local d = require "kv_driver"
d.programs = { "./kv", "./ticker", "sh", "sleep", "rm" }
function d.start() return { "kv" }, { "ticker", "sidecar" } end
return d
END

# plays STATUS PATTERN BODY [ARGUMENT…]
plays() {
    echo "scenario 'case' { seeds = 1, run = function(c)
        c:await_healthy(); local m, cli = c[1], c:client { timeout = 1*s }
        local ticks = 0
        m:on('^tick sidecar', function() ticks = ticks + 1 end)
        local function ticks_on() local before = ticks; sleep(2.5*s); return ticks > before end
        local function sidecar(what) c:exec({ 'sh', '-c', ': >/tmp/' .. what .. '-sidecar' }, { on = m }) sleep(2*s) end
        $3 end }" >case.lua
    want=$1 text=$2
    shift 3
    gives "$want" "$text" run case.lua --server d.lua --jobs 1 "$@"
}

# Logs. A second run in the same worker starts without the first one's callbacks.
plays 0 '1 held' 'expect(m:await("^tick (%a+)") == "sidecar") ticks = 0 sleep(3.5*s) expect(ticks == 3)' --seeds 2
plays 1 'm:await: m1 printed no line that matches "absent" within 2' 'm:await("absent", { within = 2*s })'
plays 1 'no tick' 'm:on("tick", function(who) expect(who ~= m, "no tick") end) sleep(2*s)'
echo 'scenario "case" { seeds = 1, run = function(c) c[1]:signal("HUP") end }' >case.lua
gives 3 'needs server processes' run case.lua

# One process ends or stops, and the other runs on.
plays 0 'faults injected: 1 signal' 'expect(cli:put("k", "v")) m:signal("KILL") sleep(1*ms)
    expect(m.alive and cli:get("k") == false and ticks_on())
    m:restart() sleep(1*s) expect(cli:get("k") == "v")' --verify
plays 0 '1 held' 'm:signal("TERM", { process = "ticker" }) sleep(1*ms)
    expect(not ticks_on() and cli:put("k", "v") and m:processes()[1] == "kv" and #m:processes() == 1)
    m:restart() expect(ticks_on())'
plays 0 '1 held' 'm:signal("STOP") expect(not cli:put("k", "v") and ticks_on()) m:signal("CONT") expect(cli:put("k", "w"))
    m:signal("STOP", { process = 2 }) expect(not ticks_on() and cli:get("k") == "w")'
plays 0 '1 held' 'm:signal("HUP", { process = 2 }) m:await("^reloaded")'
# Healing restarts and resumes processes, or the final reads would fail.
for signal in KILL STOP; do plays 0 '1 held' "expect(cli:put('k', 'v')) m:signal('$signal') sleep(1*s)"; done
plays 0 '1 held' 'expect(cli:put("k", "v")) m:signal("KILL") m:signal("KILL", { process = 2 }) sleep(1*ms) expect(not m.alive)'
plays 0 '1 held' 'm:signal("KILL") sleep(1*ms) m:stop() sleep(1*s) expect(m.exit == "stopped")'

# A signal excuses only the exit that it causes, and a declaration only one exit of its process.
plays 1 'm1 exited unexpectedly: exit status 3 after: unrelated failure' 'm:signal("USR1", { process = 2 }) sleep(2*s)'
plays 1 'm1 exited unexpectedly: exit status 5' 'm:signal("TERM") sidecar("end")'
plays 0 '1 held' 'm:may_exit { process = 2 } sidecar("end") expect(not ticks_on() and cli:put("k", "v"))'
plays 0 'which is allowed: the scenario called may_exit' 'm:may_exit { process = 2 } sidecar("abort")'
plays 1 'm1 exited unexpectedly: exit status 5' 'm:may_exit() sidecar("end")'
plays 1 'm1 exited unexpectedly: exit status 5' 'm:may_exit { process = 2 } sidecar("end") m:restart() sidecar("end")'

plays 2 'found no process with "sentinel" on m1, which runs "kv", ".*ticker sidecar"' 'm:signal("KILL", { process = "sentinel" })'
plays 2 'found no process 3 on m1' 'm:signal("KILL", { process = 3 })'
plays 2 'process: found true, expected a part of a command line' 'm:signal("KILL", { process = true })'
plays 2 'found the child process "sleep 1"' 'sleep(0.5*s) m:may_exit { process = "sleep" }'
plays 2 'm1 is running already' 'm:restart()'
plays 2 'injection point of m1.*use spawn' 'at("after:syscall rename", function() m:signal("KILL") end) cli:put("k", "v")'

# An application shares a member's disk, address and fate, but fails by itself too.
app='local a, seen = c:app { "ticker", "app", on = m }, 0
    a:on("^tick app", function() seen = seen + 1 end)
    local function app_ticks() local before = seen; sleep(2.5*s); return seen > before end'
plays 0 '1 held' "$app"' expect(app_ticks() and a.address == "10.0.0.1" and #m:processes() <= 3)
    a:pause() expect(not app_ticks() and ticks_on()) a:resume() expect(app_ticks())
    a:crash() expect(not app_ticks() and cli:put("k", "v"))
    m:crash() m:restart() expect(not a.alive) a:restart() expect(app_ticks())
    m:pause() expect(not app_ticks()) m:resume()
    m:power_off() expect(a.exit == "powered off") m:restart() expect(app_ticks())
    a:stop() sleep(2*s) expect(a.exit == "stopped" and m.alive)' --verify --program ./ticker
plays 0 '1 held' 'expect(cli:put("k", "shared"))
    expect(c:app { "sh", "-c", "read v </data/k; echo got $v", on = m, may_exit = true }:await("^got (.*)") == "shared")'
plays 1 'a1 exited unexpectedly: exit status 5' "$app"' c:exec({ "sh", "-c", ": >/tmp/end-app" }, { on = a }) sleep(2*s)'
plays 2 'a:disk: a1 shares the machine of m1: apply this to m1' "$app"' a:disk { stall = 1*s }'
plays 2 'm1 is ' "$app"' m:crash() a:restart()'

# shrink keeps the callback.
echo 'scenario "case" { seeds = 1, run = function(c)
    c:await_healthy()
    c[1]:on("^reloaded", function() expect(false, "no reload") end)
    c[1]:signal("STOP") sleep(1*s) c[1]:signal("CONT") c:reset(c[1])
    c[1]:signal("HUP", { process = 2 }) sleep(3*s)
end }' >case.lua
gives 1 'actions' shrink case.lua --seed 1 --server d.lua --jobs 1 -o small.lua
gives 1 'no reload' run small.lua --seed 1 --server d.lua
finish
