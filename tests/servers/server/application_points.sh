#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (sanitized): PROGRAM
# application_points.sh PROGRAM: `at` on applications, and the point `print`.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: applications need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# plays STATUS PATTERN BODY: `a` prints each line "step N" with two writes, and `steps` counts those lines.
plays() {
    cat >case.lua <<END
scenario "case" { seeds = 1, run = function(c)
  local a = c:app { "sh", "-c", [[for i in 1 2 3 4 5 6; do sleep 1; echo other; printf "step "; echo \$i; done; sleep 99]] }
  local steps = 0
  a:on("^step %d", function() steps = steps + 1 end)
  $3
end }
END
    gives "$1" "$2" run case.lua --program sh --program sleep
}

test_case "a pause at print comes before the line, which appears at the resumption"
plays 0 '1 held' 'local line
at("print step", { member = a, nth = 2 }, function(app, event) line = event.line; app:pause() end)
sleep(10); expect(line == "step 2" and steps == 1); a:resume(); sleep(0.1); expect(steps == 2)'

test_case "a crash at print loses the line, and the timeline names the application"
plays 1 'triggered by "print step 3" on a1' 'at("print step 3", { member = { a } }, function(app) app:crash() end)
sleep(10); expect(steps == 3)'
has 'found steps = 2'

test_case "an application passes its system calls once each, and only to an at that names it"
plays 0 '1 held' 'local named, unnamed = 0, 0
at("syscall", { member = a }, function(_, event)
  if event.call == "write" or event.call == "print" then named = named + 1 end
end)
at("syscall write", function() unnamed = unnamed + 1 end)
sleep(10); expect(named == 18 and unnamed == 0)'

test_case "shrink keeps a fault at an application's point"
plays 1 'expected a.alive' 'at("print step 3", { member = a }, function(app) app:crash() end); sleep(10); expect(a.alive)'
gives 1 ':crash()' shrink case.lua --seed 1 --program sh --program sleep --jobs 1

test_case "points that an application lacks are refused"
plays 2 "case.lua:5: at: found 'sync' for an application" 'at("sync", { member = a }, print)'
plays 2 'found after:print' 'at("after:print", { member = a }, print)'
finish
