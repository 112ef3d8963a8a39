#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# memory.sh PROGRAM COMPILER: the limits of a machine's memory and processes.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
"$2" -o greedy "$here/memory/greedy.c"
cat >driver.lua <<'END'
return {
  name = "greedy", programs = { "./greedy" }, guarantees = {}, cluster = { members = 1 },
  start = function() return { "greedy" } end,
  ready = function() return true end,
  get = function() reject("no store") end,
  put = function() reject("no store") end,
}
END

# uses STATUS PATTERN BODY [OPTION…], on machines with 64 MiB
uses() {
    echo "scenario 'case' { cluster = { memory = 64*MiB }, run = function(c) $3 sleep(5*s) end }" >case.lua
    status=$1 pattern=$2
    shift 3
    gives "$status" "$pattern" run case.lua --server driver.lua --seeds 1 --jobs 1 --verify "$@"
}
app() { echo "c:app { 'greedy', '$1', '$2', keys = {}, ${3:-} }"; }

killed="out of memory: greedy was killed for using more than the machine's 64 MiB"
uses 0 '1 held' "$(app leak 62)"
uses 1 "^assertion: a1.*$killed" "$(app leak 70)" -v
has '^at 0.63' # With its stack, the 64th block is too much.
uses 1 "^assertion: m1.*$killed" '' --server-args 'leak 70'
uses 1 "$killed" "$(app child 70 'may_exit = true')"
uses 1 "$killed" "c:exec { 'greedy', 'leak', '70' }"
uses 0 '1 held' "$(app reserved 62)"
uses 1 "$killed" "$(app reserved 80)"
uses 0 '1 held' "$(app reused 200)"
# The second is cut short to protect the host, and dies at the same time.
uses 1 "$killed" "$(app once 70)" -v
when=$(grep '^at ' out)
uses 1 "$killed" "$(app once 16384)" -v
has "$when"
uses 3 'running out of the machine.s 64 MiB of memory, but too many of its pages hold only zeros' "$(app zeros 16384)"

uses 3 'more than 256 processes including unreaped children' "$(app zombies 0)"
uses 0 '1 held' "expect($(app zombies 0 'may_exit = true'):await('(%d+) forks') == '255')"
finish
