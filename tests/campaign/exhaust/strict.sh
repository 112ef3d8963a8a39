#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# strict.sh PROGRAM: --param strict_names=true, and what its findings say about file systems.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: server binaries need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# renames STATUS COMMAND ARGUMENT…: a program renames a file, runs the command, and loses power.
renames() {
    cat >case.lua <<END
scenario "case" { seeds = 8, run = function(c)
  local app = c:app { "sleep", "1000" }
  local function sh(line) return c:exec({ "sh", "-ec", "cd /data; " .. line }, { on = app }).status == 0 end
  expect(sh("echo 1 >old; sync; mv old new; $2"))
  app:power_off()
  app:restart()
  expect(sh("test -e new"), "the new name survives")
end }
END
    renames_status=$1
    shift 2
    ends "$renames_status" run case.lua --program sh --program sleep --program mv --program sync --jobs 1 --fail-fast \
        --json report.json "$@"
}

cause() {
    python3 -c 'import json
operands = json.load(open("report.json"))["findings"][0]["finding"]["operands"]
print(*(operand["value"].split(": ", 1)[1] for operand in operands if operand["name"] == "likely_cause"))'
}

test_case "by default, fdatasync protects a rename"
renames 0 "sync -d new"

test_case "with strict names, it does not"
renames 1 "sync -d new" --param strict_names=true
is "the cause" 'a power loss undid the rename of "old"; ext4 permits that, but not XFS or btrfs' "$(cause)"

test_case "nor does fsync"
renames 1 "sync new" --param strict_names=true
is "the cause" 'a power loss undid the rename of "old"; POSIX permits that, but not ext4, XFS or btrfs' "$(cause)"

test_case "a sync of the directory does"
renames 0 "sync ." --param strict_names=true

test_case "a failure without a lost name is not blamed on the disk"
renames 1 "mv new other; sync ." --param strict_names=true
is "the cause" "" "$(cause)"

test_case "--exhaust finds what ext4 permits, although losing all names is harmless"
cat >case.lua <<'END'
scenario "case" { checks = { expect = true }, run = function(c)
  local app = c:app { "sh", "-c", [[cd /data
    if [ ! -e ran ]; then : >ran; sync; echo 0 >a; sync a; mv a b; echo 1 1<>b; sync -d b
    elif [ -e a ]; then read -r value <a; [ "$value" != 1 ] || exit 1; fi
    exec sleep 1000]] }
  sleep(1*s)
  expect(app.alive)
end }
END
ends 1 run case.lua --program sh --program sleep --program mv --program sync --jobs 1 --param strict_names=true \
    --exhaust power_off --json report.json
python3 -c 'import json; print(json.load(open("report.json"))["scenarios"][0]["steps"])' >out
has power_off/mix3

test_case "the value is a flag"
renames 2 true --param strict_names=yes

test_case "without real programs, the parameter is unused"
ends_saying 2 strict_names run "$root/scenarios/procedures/first-start.lua" --param strict_names=true
finish
