#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# exports.sh PROGRAM: a run as other tools read it is read back by readers that are not the
# program's own: Perl's JSON, SQLite's CSV, the forms that ShiViz and Mermaid document. A
# history is also judged again, as one of Jepsen's.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"

cat >case.lua <<'LUA'
scenario "quotes \"and\" more" { cluster = { members = 3 }, run = function(c)
  local cli, other = c:client(), c:client()
  cli:put("a,\"b\"", "one\ntwo")
  expect(cli:get("a,\"b\"") == "one\ntwo", "what was written")
  spawn(function() other:put("k", "1") end)
  c:leader():crash()
  cli:put("k", "2")
  sleep(5*s)
end }
LUA
"$program" replay case.lua --seed 1 --export run.csv --export run.edn --export run.mmd --export run.ndjson \
    --export run.shiviz --trace run.trace >said || fail "$(cat said)"
events=$("$program" trace run.trace | sed -n 's/^\([0-9]*\) events, digest.*/\1/p')

perl "$here/exports.pl" run.csv run.edn run.mmd run.ndjson run.shiviz "$events" || fail "not what its readers expect"
"$program" check run.edn --model kv >judged 2>&1 || fail "the history does not hold: $(cat judged)"

# Calls that are none of a register's are no reason to call it broken.
cat >aside.lua <<'LUA'
scenario "aside" { cluster = { members = 3 }, run = function(c)
  local cli = c:client()
  cli:put("b", "1")
  cli:compact(cli:put("b", "2") - 1)
  cli:range("a", "z")
  cli:get("b", { rev = 2 })
  cli:get("b", { serializable = true })
  cli:put("b", "", { ignore_value = true })
  cli:members()
  expect(cli:get("b") == "2")
end }
LUA
"$program" replay aside.lua --seed 1 --export aside.edn >said || fail "$(cat said)"
"$program" check aside.edn --model kv >judged 2>&1 || fail "calls aside: $(cat judged)"

sort -c -t: -k3 run.ndjson || fail "etcd's validate.sh would reorder the trace"
cat >binary.lua <<'LUA'
scenario "binary keys" { run = function(c)
  local cli, keys = c:client(), { "k\0", "k\1", "k\r", "k\254", "k\255", "k\u{FF}", "k\u{FFFD}", "k\u{DCFF}", "k\\u0001" }
  for i, key in ipairs(keys) do cli:put(key, "v" .. i) end
  for _, key in ipairs(keys) do cli:get(key) end
end }
LUA
"$program" replay binary.lua --seed 1 --export binary.edn >said || fail "$(cat said)"
"$program" check binary.edn --model kv >judged 2>&1 || fail "binary keys were merged: $(cat judged)"
"$program" replay "$root/scenarios/examples/04-lease.lua" --seed 1 --export lease.edn >said 2>&1
for file in said lease.edn; do
    grep -q "checkers cannot check this history" $file || fail "found no warning about leases in $file"
done
status=0
"$program" replay "$root/tests/campaign/held.lua" --seed 1 --export run.txt 2>said || status=$?
if [ "$status" != 2 ] || ! grep -q "expected a name that ends in .csv" said; then
    fail "a name without a form: $(cat said)"
fi
finish
