#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test core: PROGRAM core
# test etcd (slow, unsanitized): PROGRAM etcd
# exits.sh PROGRAM core|etcd: a wait for all members does not pass over one that has ended by itself.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
if [ "$2" = etcd ]; then
    # shellcheck source=tests/servers/server/common.sh
    . "$here/../../servers/server/common.sh"
else
    # shellcheck source=tests/helpers.sh
    . "$here/../../helpers.sh"
fi
export XDG_CACHE_HOME="$work/cache"
words='commit is out of range'
if [ "$2" = etcd ]; then
    words='tocommit(.*) is out of range'
    set -- --server etcd --server-binary "$etcd"
else
    set --
fi
target=$*

# verdict STATUS NAME STATEMENTS [OPTIONS]: `rewind()` restarts the follower `f` from an old copy, which ends it.
verdict() {
    test_case "$2"
    cat >case.lua <<LUA
scenario "case" { ${4:-} run = function(c)
  c:await_healthy()
  local f, cli = c:followers()[1], c:client { endpoints = c:leader() }
  local copy = f:image()
  for i = 1, 10 do expect(cli:put("k", tostring(i))) end
  local function rewind() if f.alive then f:crash() end f:restart { image = copy } end
  $3
end }
LUA
    # shellcheck disable=SC2086 # The target is several words, or none.
    gives "$1" '' run case.lua --seeds 1 $target
    [ "$1" = 0 ] || has "left out m[1-3], which had ended by itself .*$words"
}

test_case "a follower panics during the wait"
gives 3 "^not judged: a wait for all members left out m[1-3], which had ended by itself .*$words" \
    run "$here/exits/old-folder.lua" --seeds 1 "$@"
has 'verdicts#a-member-ended-by-itself'

verdict 0 "without a wait, the report has the last words" 'rewind() sleep(10)'
has "exited, which is allowed: .*$words"
verdict 0 "the script has awaited the exit" 'rewind() eventually(function() return not f.alive end) c:await_healthy()'
verdict 0 "the script has declared the exit" 'rewind() c:await_healthy()' "intends = { 'refused_start' },"
rot='f:crash() f:disk { file = "/wal/", rot = 20 } f:restart() sleep(6) c:await_healthy()'
verdict 0 "the script has corrupted the member, and replaced it" "$rot expect(c:replace_member(f))" 'tolerance = "lossy",'
has 'exited, which is allowed'
(words='' && verdict 3 "the corrupted member stays" "$rot" 'tolerance = "lossy",')
verdict 0 "an error of its disk explains the exit" 'f:disk { error = { sync = 1 } } cli:put("k", "v") sleep(10) c:await_healthy()'
has 'its disk returned an error'
verdict 3 "an error of an earlier process does not" \
    'f:disk { error = { sync = 1 } } cli:put("k", "v") sleep(10) f:disk { error = { sync = 0 } } rewind() c:await_healthy()'

if [ -n "$target" ]; then
    verdict 0 "the script has allowed the exit" 'rewind() f:may_exit() c:await_healthy()'
    verdict 0 "the script has awaited the last words" 'rewind() f:await("tocommit") c:await_healthy()'
    verdict 3 "the script has awaited another line" 'rewind() f:await("etcd") c:await_healthy()'
    finish
    exit
fi

verdict 3 "the exit precedes the wait" 'rewind() sleep(10) c:await_healthy()'
verdict 3 "a wait for convergence" 'rewind() c:await_converged()'
verdict 3 "a wait for an index" 'rewind() c:await_applied(c:leader().applied)'
verdict 3 "a later replacement" 'rewind() c:await_healthy() expect(c:replace_member(f))'
verdict 3 "an unrelated assertion" 'rewind() c:await_healthy() expect(cli:get("k") == "10")'
verdict 3 "a loop over all members" \
    'rewind() sleep(10) for _, m in ipairs(c:members()) do if m.alive then expect(m.term > 0) end end c:await_healthy()'
verdict 3 "a monitor" \
    'spawn({ background = true }, function() while true do local _ = f.alive sleep(0.01) end end) rewind() c:await_healthy()'
verdict 3 "an earlier exit was awaited" 'rewind() eventually(function() return f.exit end) rewind() c:await_healthy()'
verdict 0 "a loop has awaited the exit" 'rewind() while f.alive do sleep(0.1) end c:await_healthy()'
verdict 0 "the script asserts the exit afterwards" 'rewind() c:await_healthy() expect(f.exit:find("log"))'
verdict 0 "the script has replaced the member" 'rewind() sleep(10) expect(c:replace_member(f)) c:await_healthy()'
verdict 0 "the script has removed the member after its exit" 'rewind() sleep(10) expect(c:remove_member(f)) c:await_healthy()'
verdict 0 "the script has stopped the member" 'f:stop() c:await_healthy()'
verdict 0 "the script has removed the member" 'expect(c:remove_member(f)) sleep(5) c:await_healthy()'
verdict 0 "the scenario exceeds the tolerance" 'rewind() c:await_healthy()' "tolerance = 'exceeded',"

test_case "an assertion after the loss does not waive the rule, even with strict = false"
sed 's/{ run = /{ strict = false, run = /; $i expect(cli:get("k") == "10")' "$here/exits/old-folder.lua" >lenient.lua
has 'strict = false' lenient.lua
gives 3 'ended by itself' run lenient.lua --seeds 1
finish
