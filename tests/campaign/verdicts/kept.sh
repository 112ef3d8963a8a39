#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# kept.sh PROGRAM CC: the inputs of kept.py, and the seeds that --time discards.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"

build_kv base
build_kv new 's/%79s %79s"/%79s %2s"/'
cp base/kv .
echo 'local d = require "kv_driver"; d.guarantees = { "progress" }; return d' >unchecked.lua
mkdir faultline
cp "$root/sim/world/guest/core.h" faultline
"$compiler" -fPIC -shared -DREPORTED -I. -o core.so "$root/tests/world/guest/thesis_raft.c"
printf '%s\n' 'expect: the builds differ: other: *' 'durability: *' >unrelated.txt

cat >compared.lua <<'END'
scenario "compared" { run = function(c)
  c:await_healthy()
  local cli = c:client()
  for step = 1, 20 do
    if begin_step(step) then
      if step % 6 == 0 then cli:put("k" .. step, c:seed() > 1 and "value" or "v") end
      observe("get", "", step == 20 and cli:get("k6") and cli:get("k12") and cli:get("k18"))
    end
  end
end }
END
echo 'scenario "store" { run = function(c)
  c:await_healthy(); c[1]:crash(); c[1]:restart(); c:await_healthy()
  for _ = 1, 20 do c:client():put("k", "v") end
  expect(c:seed() > 1)
end }' >store.lua
echo 'scenario "app" { run = function(c) c:app { "sleep", "1000" }; sleep(20*s); expect(c:seed() > 1) end }' >app.lua

test_case "a failure stays"
python3 -B "$here/kept.py" "$faultline" || fail "see above"

test_case "--time names the seed that it discards"
write_case 'while c:seed() > 1 and now() < 200 do for _ = 1, 1e6 do end sleep(1*ms) end'
gives_in_time 0 'time ended during these runs, which were discarded: seed 2$' run case.lua --jobs 1
finish
