#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM BUILD/tests/linux_guest
# preemption.sh PROGRAM GUEST: a run that meets a busy loop starts again, and its replay line carries the mark.
set -eu
guest=$(realpath -e "$2")
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"
export CI=true # The console then has the whole replay line.
[ "${FAULTLINE_DEEP:-}" = 1 ] || export FAULTLINE_COMPUTE_MS=500
cp "$guest" guest
cat >driver.lua <<'END'
return { name = "guest", programs = { "./guest" }, guarantees = {}, cluster = { members = 2 },
  start = function() return { "guest", "idle" } end, ready = function() return true end,
  get = function() end, put = function() return true end }
END
cat >case.lua <<'END'
scenario "case" { seeds = 1, run = function(c)
  sleep(1)
  for _, m in ipairs(c:members()) do print(c:exec({ "guest", param("case", "busy"), param("wait", "1") }, { on = m }).stdout) end
  expect(false, "the end")
end }
END

# On a busy host, the machines get marks too.
gives 1 'replay .* --preempt guest:0x[0-9a-f]*@[0-9]*[^ ]* --digest' run case.lua --server driver.lua --jobs 1 --db runs.db
sed -n 's/^ *[^ ]* \(replay case.lua .*\)/\1/p' out | head -n 1 >line
eval "gives 1 'the end' $(cat line) -v"
! grep -q differ out || fail "the replay differs"
"$faultline" report runs.db -o report.json >out 2>&1 || true
grep -q ' --preempt guest:0x' report.json || fail "the results file has lost the mark"
gives 2 'preempt: found "guest:12"' replay case.lua --seed 1 --server driver.lua --preempt guest:12
gives 3 '(fanotify_init, system call 9999, /proc/PID/pagemap, /sys/class/block/vda/size)' \
    run case.lua --server driver.lua --seeds 1 --param case=unsupported

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    eval "gives 1 'the end' $(cat line) --trace marked"
    eval "gives 1 'the end' $(sed 's/ --preempt [^ ]*//' line) --trace searched"
    gives 0 '' trace marked searched
    gives 3 'thread "poller" .* poll_and_count < work' run case.lua --server driver.lua --seeds 1 --param wait=forever
fi
finish
