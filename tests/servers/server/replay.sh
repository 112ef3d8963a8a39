#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# replay.sh PROGRAM COMPILER: a replay line carries its run's digest, and a different replay names the cause.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
export CI=true # The console then has the whole replay line.
cp "$root/tests/servers/server/drivers/memory_driver.lua" .
mkdir -p root/usr/bin root/etc
"$2" -o root/usr/bin/show "$root/tests/servers/server/drivers/show.c"
ldd root/usr/bin/show | grep -o '/[^ ]*' | xargs cp -L --parents -t root
libc=$(cd root && find . -name libc.so.6 | cut -c 2-)
echo bad >root/etc/setting
echo "local d = require 'memory_driver'; d.programs = { 'show' }; d.version = { 'show', '.' }
function d.start() return { 'show' } end
return d" >d.lua
echo 'scenario "case" { seeds = 2, run = function(c)
  c:await_healthy()
  expect(c:exec { "show", "/etc/setting" }.stdout:find("good"))
end }' >case.lua
set -- --server d.lua --image root

gives 1 'replay .* --digest [0-9a-f]\{32\} --inputs [0-9A-Za-z]*$' run case.lua "$@" --db runs.db --json runs.json
line=$(sed -n 's/^ .*faultline\( replay .*\)/\1/p' out | head -n 1)
grep -qF -- "$line" runs.json || fail "another replay line in the report"
grep -q 'host files ld-linux-x86-64.so.2 libc.so.6 sha256:' runs.json || fail "the report does not name the libraries"
"$faultline" merge runs.db -o merged.db --json merged.json >out 2>&1 || true
grep -qF -- "$line" merged.json || fail "the results file lost the replay line"
# replays STATUS PATTERN [ARGUMENT…]
replays() {
    status=$1 pattern=$2
    shift 2
    eval "gives $status \"\$pattern\" $line \"\$@\""
}

replays 1 'replay it with'
! grep -q 'differs\|warning' out || fail "a complaint about the same run"
grep -qF -- "$line" out || fail "the replay prints another line"
replays 0 '^stopped early' --until 1ms
for command in explain shrink; do
    eval "gives 1 '' $command ${line# replay} --jobs 1"
done

echo good >root/etc/setting
replays 3 '^not judged: .*differs'
grep -q '^ */etc/setting' out || fail "the changed file is not named"
! grep -q "^held\|^ *$libc" out || fail "held, or a file that did not change"
replays 3 'differs' --md
gives 0 '^held' replay case.lua --seed 1 "$@"
echo worse >root/etc/setting
replays 1 '^ */etc/setting'
rm root/etc/setting
replays 1 'recorded run had 1 input'
echo bad >root/etc/setting

echo >>"root$libc"
replays 1 "$libc"
grep -q 'other libraries' out || fail "no warning about the libraries"
gives 2 'server-build' run case.lua "$@" --db runs.db --resume
sed -i 's/c:await_healthy()/sleep(1)/' case.lua
replays 1 '^ *the scenario'

gives 2 'expected 32 hexadecimal digits' replay case.lua --seed 1 --digest 12
gives 2 'expected the word' replay case.lua --seed 1 --inputs 'a b'
echo 'scenario "model" { run = function() expect(false) end }' >model.lua
gives 1 "replay model.lua --seed 1 --scenario model$" run model.lua --seeds 1
finish
