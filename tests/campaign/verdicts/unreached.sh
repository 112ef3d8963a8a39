#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# unreached.sh PROGRAM CC: a check that never ran has not held, and the console says what was done.
# shellcheck disable=SC2016 # The simulated shell expands these.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"

# with STATUS PATTERN BODY [OPTIONS]: `app` prints a few kinds of line.
with() {
    write_case "local app = c:app { 'sh', '-c', 'for i in 1 2 3; do echo start \$i; echo a; echo b; echo c; echo ticket \$i; done; sleep 9' }
$3
sleep(1)" "${4:-}"
    gives "$1" "$2" run case.lua --program sh --program sleep --seeds 2 --jobs 1 --json report.json --junit report.xml
}

test_case "an assertion behind a pattern that never matches is not judged, and the report shows the likeliest lines"
silent='app:on("^Ticket (%d+)", function(_, number) expect(number == "1") end)'
with 3 'no run reached the assertion in the handler at case.lua:3' "$silent"
has 'the pattern at case.lua:3 "^Ticket (%d+)" matched no line in any run; the program printed "ticket 1", "[a-z 1]*", "[a-z 1]*"$'
has 'no run reached the assertion' report.xml
with 1 'expected number' 'app:on("^ticket (%d+)", function(_, number) expect(number == "1") end)'

test_case "a regular expression gets a hint"
with 3 "Lua's patterns have %d" 'app:on([[^ticket (\d+)]], function(_, number) expect(number == "1") end)'

test_case "with idle_trigger, it is a warning"
with 0 '^warning: the pattern at case.lua:3' "$silent" "intends = { 'idle_trigger' },"
with 0 '^warning: the pattern at case.lua:4' 'local function check(_, n) expect(n == "1") end
app:on("^x(.)", check)' "intends = { 'idle_trigger' },"

test_case "the assertion may be conditional, an error, or in a function that the handler calls"
with 3 'handler at case.lua:3' 'app:on("^x(.)", function(_, n) if n == "1" then expect(false, "no first") end end)'
with 3 'handler at case.lua:3' 'app:on("^x(.)", function(_, n) if n == "1" then return end error("no other") end)'
with 3 'handler at case.lua:4' 'local function check(n) assert(n == "1") end
app:on("^x(.)", function(_, n) check(n) end)'
with 3 'handler at case.lua:3' 'local function check(_, n) expect(n == "1") end
app:on("^x(.)", check)'

test_case "a handler that only fails passes without a word"
for handler in 'function() expect(false, "no panic") end' 'function(_, line) note(line); error(line) end' error; do
    with 0 '1 held' "app:on('^panic.*', $handler)"
    lacks 'pattern'
done

test_case "any other idle handler gets a warning"
with 0 '^warning: the pattern at case.lua:4 "^retry"' 'local count = 0
app:on("^retry", function() count = count + 1 end)'

test_case "an assertion that another pattern or seed has reached is enough"
with 0 '^warning: the pattern at case.lua:4 "^x"' 'local function check(a) expect(a == app) end
app:on("^x", check)
app:on("^ticket", check)'
with 0 '1 held' 'app:on("^ticket " .. c:seed() * 3, function(a) expect(a == app) end)'
lacks 'pattern'

test_case "merge decides for shards"
write_case "c:app { 'sh', '-c', 'echo ticket 1; sleep 9' }:on('^Ticket', function(a) expect(a.alive) end); sleep(1)"
for shard in 1 2; do
    gives 0 '' run case.lua --program sh --program sleep --seeds 2 --shard $shard/2 --db $shard.db
done
gives 3 'the program printed "ticket 1"' merge 1.db 2.db -o all.db

# script STATUS PATTERN COMMAND [APP-OPTIONS]
script() {
    write_case "c:app { $3, may_exit = true, ${4:-} }; sleep(1)"
    gives "$1" "$2" run case.lua --program sh --program env --program ./count.sh --program ./probe
}
printf '#!/bin/sh\necho ticket $(expr 1 + 1)\n' >count.sh
chmod +x count.sh
echo '#include <stdlib.h>
int main(int count, char **words) { return system(count > 1 ? words[1] : "expr 1") == -1; }' >probe.c
"$compiler" -o probe probe.c

test_case "a run is not judged if a shell script's command was refused"
script 3 'not allowed to run its command expr. Allow it with --program expr' '"count.sh"'
script 3 'its command expr' '"sh", "-c", "env A=1 expr 1; echo"'

test_case "an optional command and another program's probe are not affected"
script 0 '1 held' '"count.sh"' 'optional_calls = "expr"'
lacks warning
script 0 'warning: an application may not run expr' '"probe"'
script 0 'warning: an application may not run expr' '"sh", "-c", "probe; echo"'

test_case "a shell that another program started is not judged if it goes on after the refusal"
for text in 'echo $(expr 1)' 'expr 1; env false' '(env expr 1); echo' 'for i in 1 2; do expr 1 2>/dev/null; done; echo'; do
    script 3 'its command expr' "'probe', '$text'"
done

test_case "a shell that reports the refusal to its caller, or expects it, is a probe"
for text in 'expr 1 || exit 1' 'echo | expr 1' 'expr 1 2>/dev/null || true' 'exec 2>/dev/null; echo $(expr 1)'; do
    script 0 'warning: an application may not run expr' "'probe', '$text'"
done

test_case "the first line of fuzz says whether it adds faults"
write_case 'c:await_leader():crash(); sleep(5)'
gives 0 '^case.lua on the built-in core, as written (to add random faults, call c:nemesis)$' fuzz case.lua
gives 2 '^case.lua on the built-in core, as written' fuzz case.lua --faults crash
gives 0 'on the built-in core, with random faults$' fuzz "$root/scenarios/swarm/everything.lua" --seed 1
write_case 'c:app { "sleep", "100" }; sleep(20)'
gives 0 ', with random faults$' fuzz case.lua --program sleep --seeds 3 --jobs 1
lacks 'as written'

test_case "a scenario that got none is named, if others did"
echo 'scenario "own" { run = function(c) local a = c:app { "sleep", "100", fuzz = false }; a:crash(); a:restart(); sleep(1) end }' >>case.lua
gives 0 '^"own" ran as written; to add random faults' fuzz case.lua --program sleep --seeds 3 --jobs 1

test_case "the advice names fuzz = false"
write_case 'c:app { "sleep", "100", fuzz = false }; sleep(1)'
gives 3 'what to do: .*without fuzz = false' fuzz case.lua --program sleep --seeds 1

test_case "a test does not resume after a file that it has read has changed"
mkdir project
cd project
echo 'exit 0' >test.sh
set -- test --seeds 2 --jobs 1 --db ../test.db --resume-or-start -- sh test.sh
ends 0 "$@"
echo unread >other.txt
ends 0 "$@"
echo 'exit 1' >test.sh
ends_saying 2 "project/test.sh, which has changed" "$@"
echo 'exit 0' >test.sh
ends 0 "$@"
finish
