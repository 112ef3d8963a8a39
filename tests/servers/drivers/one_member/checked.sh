#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# checked.sh PROGRAM: neither a restore nor a known bug leaves more unchecked than it has to.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../../helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
cp "$here"/*.lua "$here/kv.py" .

# plays STATUS PATTERN FLAGS BODY [ARGUMENT…]
plays() {
    echo "scenario 'case' { run = function(c) c:await_healthy() local cli = c:client() $4 end }" >case.lua
    wanted=$1 text=$2 flags=$3
    shift 4
    gives "$wanted" "$text" run case.lua --seed 1 --server driver.lua --server-args="$flags" "$@"
}

restore='for i = 1, 5 do expect(cli:put("key" .. i, "value" .. i)) end
  local backup = c:backup(c[1])
  expect(cli:put("key1", "later"))
  c[1]:crash()
  local after = c:client { endpoints = c:restore(backup) }
  for i = 1, 5 do print(after:get("key" .. i)) end
  expect(after:put("later", "value"))'

test_case "a restore may lose the writes after its backup, but none before"
plays 0 '1 held' --sound "$restore"
plays 1 'acknowledged write lost' --short-backup "$restore"

test_case "a client learns of a crash at once, but of a power loss only from its timeout"
# next_put FAULT CONDITION: the condition is about `err`, the error of a put 1 s after the fault.
next_put() {
    plays 0 '1 held' --sound "cli = c:client { timeout = 4*s }
      expect(cli:put('k', 'first'))
      c[1]:$1()
      sleep(1*s)
      local ok, err = cli:put('k', 'unanswered')
      expect(not ok and $2)
      c[1]:restart()
      c:await_healthy()
      eventually(function() return cli:put('k', 'again') end)"
}
next_put crash 'err.code ~= "no leader"'
next_put power_off 'err.code == "no leader"' # The client has tried m1, and its connection has timed out.

two_keys='for _, key in ipairs { "cached", "other" } do
    expect(cli:put(key, "first-" .. key) and cli:put(key, "second-" .. key))
    print(cli:get(key))
    sleep(5*s)
  end'

test_case "damage to one key leaves the others checked"
plays 0 KV-1 '--stale cached' "$two_keys" --known shipped
plays 1 garbage '--stale cached --invent other' "$two_keys" --known shipped

test_case "a damaged member excuses only what depends on the cluster"
sed -i 's/{ "key" }/{ "member" }/; s/key = hit.text:match([^)]*)"),/member = "m1",/' known_bugs.lua
plays 0 KV-1 '--stale cached' "$two_keys expect(cli:get('cached') == 'second-cached')" --known shipped
plays 2 'nil value' '--stale cached' "$two_keys local absent = nil print(absent.field)" --known shipped
plays 1 'expect: ' '--stale cached' "$two_keys expect(#c:members() == 5)" --known shipped
finish
