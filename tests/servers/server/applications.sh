#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# applications.sh PROGRAM COMPILER: c:app and the commands around it, beside a driver that costs little.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp "$root/tests/servers/server/drivers/memory_driver.lua" "$root/tests/servers/server/applications/api.lua" .
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"
mkdir src
"$2" -o src/app "$root/tests/servers/server/applications/app.c"

# with_app STATUS PATTERN ARGUMENT…
with_app() { gives "$@" --server memory_driver.lua --program src/app --mount /mounted=src; }
write_case() { printf 'scenario "case" { seeds = 1, run = function(c)\n%s\nend }\n' "$1" >case.lua; }
# plays STATUS PATTERN BODY
plays() { write_case "$3" && with_app "$1" "$2" run case.lua; }

with_app 0 '12 held' run api.lua --jobs 1 --verify

# Findings.
plays 1 'a1 exited unexpectedly: exit status 0 after: bye' 'c:app { "app", "exit", "0", "bye" }; sleep(1)'
plays 1 'a1 exited unexpectedly: .*signal 6' 'c:app { "app", "abort" }; sleep(1)'
plays 1 'KeyError: 7 \[at ' 'c:app { "app", "exit", "1", [[Traceback (most recent call last):
  File "w.py", line 3, in work
KeyError: 7
]] }; sleep(1)'
plays 1 'case.lua:2: a:await: a1 printed no line that matches "^tock" within 1s' \
    'c:app { "app", "tick" }:await("^tock", { within = 1 })'
plays 1 'a1  *note: tick 3' 'c:app { "app", "tick" }:on("^tick (%d)", function(_, n) expect(n ~= "3") end); sleep(1)'

# asserts STATUS PATTERN TYPE MUST_HIT HIT CONDITION: one line of an Antithesis SDK.
asserts() {
    plays "$1" "$2" "c:app { 'app', 'report', '{\"antithesis_setup\": {}}', '{\"antithesis_assert\": {\"message\": \"M\", \
\"assert_type\": \"$3\", \"must_hit\": $4, \"hit\": $5, \"condition\": $6, \"details\": {\"id\": 18446744073709551615}, \
\"location\": {\"file\": \"/src/w.go\", \"begin_line\": 12}}}' }; sleep(1)"
}
asserts 0 '1 held' always true true true
asserts 1 'w.go:12: expected a1 to keep its assertion: M (found {"id"' always true true false
asserts 0 '1 held' always false false false
asserts 1 'expected a1 never to reach: M' reachability false true false
asserts 0 '1 held' reachability false false false
asserts 0 '1 held' sometimes true true true
for unmet in 'sometimes true true false' 'reachability true false false' 'always true false false'; do
    # shellcheck disable=SC2086 # These are four arguments.
    asserts 1 '"M"' $unmet
done
asserts 3 'cannot be read (unknown assert_type)' often true true true
plays 3 'wrote an assertion that cannot be read' 'c:app { "app", "report", "{\"antithesis_assert" }; sleep(1)'

# Mistakes.
plays 2 'case.lua:2: c:app: found "python3", expected one of: .*app. Add one with --program' 'c:app { "python3" }'
plays 2 'found "/usr/bin/env", expected .* --program NAME or --mount' 'c:app { "/usr/bin/env" }; sleep(1)'
plays 2 'found "/mounted/../../etc/passwd"\|must come from --program' 'c:app { "/mounted/../../etc/passwd" }; sleep(1)'
plays 2 'starts with the command line' 'c:app { env = {} }'
plays 2 'found nothing, expected a string' 'c:app { "app", nil, "x" }'
plays 2 'did you mean "env"' 'c:app { "app", enw = {} }'
plays 2 'env: found a table' 'c:app { "app", env = { A = {} } }'
plays 2 'files: found "x", expected an absolute path' 'c:app { "app", files = { x = "" } }'
plays 2 'cannot write /etc on a1' 'c:app { "app", files = { ["/etc"] = "" } }; sleep(1)'
plays 2 'more than 64 applications' 'for _ = 1, 65 do c:app { "app" } end'
plays 2 'a1 is running already' 'c:app { "app" }:restart()'
plays 2 'case.lua:2: .*malformed pattern' 'c:app { "app", "tick" }:on("tick [", print); sleep(1)'
plays 2 'of an application, did you mean "crash"' 'c:app { "app" }:kill()'
plays 2 'expected an http URL of a simulated machine' 'c:http("GET", "http://a9/")'
plays 2 'expected a member, an application or the cluster' 'c:nemesis { on = c:client(), during = 1 }'
write_case 'c:app { "app" }'
gives 3 'needs server processes' run case.lua
gives 2 'without --server' run case.lua --server-args --verbose
gives 3 'needs server processes' run case.lua --faults crash
with_app 2 '--program: cannot find "absent"' run case.lua --program absent
with_app 2 'outside /data' run case.lua --mount /data/x=src
with_app 2 'plain absolute PATH' run case.lua --mount /x/../data=src
with_app 2 'No such file' run case.lua --mount /x=absent
with_app 2 'server --get absent' run case.lua --mount absent
with_app 2 'found "crash,", expected all, none or' run case.lua --faults crash,

# A script brings its interpreter.
printf '#!/bin/sh\necho hello\n' >hello && chmod +x hello
write_case 'c:app { "hello", may_exit = true }:await("^hello")'
with_app 0 '1 held' run case.lua --program ./hello

test_case "a program of a conda environment brings its libraries"
mkdir -p conda/bin conda/lib conda/conda-meta
echo 'int puts(const char *); int greet(void) { return puts("hello") < 0; }' | "$2" -shared -fPIC -o conda/lib/libgreet.so -x c -
echo 'int greet(void); int main(void) { return greet(); }' >greeter.c
"$2" -o conda/bin/greeter greeter.c -Lconda/lib -lgreet -Wl,-rpath,"\$ORIGIN/../lib"
sed 's/{ "hello"/{ "greeter"/' case.lua >greeter.lua
with_app 0 '1 held' run greeter.lua --program conda/bin/greeter
with_app 0 '1 held' run greeter.lua --mount /env/bin=conda/bin --program conda/bin/greeter
rmdir conda/conda-meta
with_app 1 'libgreet.so: cannot open' run greeter.lua --program conda/bin/greeter

# An image of their own hides the host from applications, but not from members.
mkdir -p root/usr/bin root/etc && echo inside >root/etc/note
"$2" -static -o root/usr/bin/own "$root/tests/servers/server/applications/app.c" 2>/dev/null
write_case 'c:await_healthy(); c:app { "own", "describe", "/etc/note" }:await("^file inside")
c:app { "/usr/bin/own", "describe", "/usr/bin/env" }:await("^file missing")'
with_app 0 '1 held' run case.lua --app-image root
with_app 2 '--app-image: absent' run case.lua --app-image absent
write_case 'c:app { "hello", may_exit = true }:await("^hello")'
with_app 2 'expected a program in the --app-image' run case.lua --app-image root

# The mounted files are part of a campaign's identity, but results in the current folder are not.
with_app 0 '1 held' run case.lua --program ./hello --mount /here=. --db first.db
with_app 0 '1 held' run case.lua --program ./hello --mount /here=. --db second.db --seed 2
"$faultline" merge first.db second.db -o merged.db || fail "expected the two campaigns to merge"
echo changed >src/settings
with_app 0 '1 held' run case.lua --program ./hello --mount /here=. --db third.db --seed 3
gives 2 'server-build' merge first.db third.db -o refused.db

# fuzz finds what only a fault shows, and each later command reproduces it.
cat >gap.lua <<'END'
scenario "no long gap" {
  seeds = 10,
  run = function(c)
    local last, longest = {}, 1*s
    local function check(app)
      expect(now() - (last[app.name] or now()) < longest, "it ticks on")
      last[app.name] = now()
    end
    for _ = 1, 2 do c:app { "app", "tick" }:on("^tick", check) end
    sleep(10*s)
  end,
}
END
with_app 0 '1 held' run gap.lua --seeds 2 --jobs 1
with_app 0 '1 held' fuzz gap.lua --seeds 2 --jobs 1 --faults none
export CI=true # The console then has the whole replay line.
with_app 1 'replay gap.lua .* --faults all' fuzz gap.lua --seed 3 --jobs 1 --fail-fast
unset CI
seed=$(sed -n 's/.* replay gap.lua --seed \([0-9]*\).*/\1/p' out | head -n 1)
with_app 1 'it ticks on' replay gap.lua --seed "$seed" --faults all --trace gap.trace --html gap.html --disks disks \
    --perfetto gap.json --export gap.shiviz --export gap.mmd --export gap.csv --export gap.edn
[ -d disks/a2 ] || fail "expected --disks to write disks/a2"
gives 0 'a2 .*tick 1 ' trace gap.trace --member a2
for file in gap.json gap.shiviz; do has '"a2' "$file"; done
with_app 1 '\(pause\|crash\|power-off\) of a[12]' explain gap.lua --seed "$seed" --faults all --jobs 1 --runs 6
with_app 1 'actions' shrink gap.lua --seed "$seed" --faults all --jobs 1 -o small.lua
has '^  keep = { [0-9]* },$' small.lua
with_app 1 'it ticks on' run small.lua --seed "$seed"

# The faults' earlier names give the same run.
write_case 'c:app { "app", "tick" } sleep(20*s)'
with_app 0 'disk stalled' replay case.lua --seed 1 --faults disk_stall,skew --trace now.trace
with_app 0 'wall clock jumps' replay case.lua --seed 1 --faults disk,clock --trace earlier.trace
gives 0 'identical' trace now.trace earlier.trace
plays 0 'faults injected:.* skew' 'c:nemesis { kinds = { "disk_stall", "skew" }, every = 0.1, during = 2*s } sleep(8*s)'

# Without a sleep, fuzz extends the run. It heals its faults before the scenario goes on.
write_case 'c:app { "app", "tick" }:on("^tick 1 ", function() expect(now() < 1, "it restarted") end)'
with_app 1 'it restarted' fuzz case.lua --faults crash --jobs 1
write_case 'local a = c:app { "app", "tick" }
for _ = 1, 3 do sleep(3); expect(a.alive and not a.paused); a:pause(); sleep(2); a:resume() end
for _, m in ipairs(c:members()) do expect(m.alive and not m.paused) end'
with_app 0 '1 held' fuzz case.lua --seeds 8 --jobs 1
finish
