#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# unjudged.sh PROGRAM CC: a run that is not judged shows its failure, or its true reason.
set -eu
# shellcheck source=tests/campaign/timeline/common.sh
. "$(dirname "$0")/common.sh"

shows_failure() {
    has '^not judged: .*unsupported system call (msgget).*emulation.s$'
    has '^unconfirmed failure: expect: case.lua:2: .*the answer is 42'
    has 'print("about to check")'
}
write_case 'c:exec({ "member", "unsupported" }, { on = c[1] }); sleep(2); print("about to check"); expect(41 == 42, "the answer is 42")'
on_member 3 'not judged' run case.lua --db 1.db --json 1.json --junit 1.xml --html 1.html -v
shows_failure
has '^at 2\.[0-9]*s of simulated time'
for file in 1.json 1.xml 1.html; do
    has 'unconfirmed failure: expect: case.lua:2' $file
    has 'note: about to check' $file
done
on_member 3 'not judged' replay case.lua --seed 1
shows_failure
on_member 3 'not judged' run --db 1.db --resume
shows_failure
gives 3 'not judged' merge 1.db -o 2.db
shows_failure
echo 'expect: *' >known.txt
gives 3 'not judged' report 1.db --known known.txt -o 1.html

# The member never becomes ready, which together with the request would be a reason of its own.
sed -i 's/ready = function() return true/ready = function() return false/' driver.lua
write_case 'c:exec({ "member", "unsupported" }, { on = c[1] }); while true do c:exec({ "member", "tool" }, { on = c[1] }) end' 'limit = 100*hour,'
on_member 3 '^not judged: case.lua:1: the run exceeded 500ms of CPU time' run case.lua --seed-time 500ms
lacks 'unconfirmed'
finish
