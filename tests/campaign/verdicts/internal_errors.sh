#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# internal_errors.sh PROGRAM CC: a failed assertion of a built-in Lua module is neither a finding nor a pass.
# Each case breaks an invariant by replacing a function of Lua's library, which those modules share with the user's file.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"
internal='internal error, a bug in Faultline: expected that'

test_case "no built-in module uses the assert of scenarios or drivers"
# shrink has a Lua state of its own, in which every error is internal. sim/cmd/bench has ordinary scenarios.
grep -rlE '(^|[^._a-z])assert[(]' --include='*.lua' --exclude-dir=shrink --exclude-dir=cmd --exclude-dir=bench "$root/sim" >modules
while read -r module; do
    has '^local assert = native.assert$' "$module"
done <modules

for call in 'c:audit()' 'expect(c:audit())' 'pcall(c.audit, c)'; do
    test_case "the audit, as $call"
    write_case "c:await_healthy() math.max = function() return 1 end $call"
    gives 3 "$internal a member gets its whole time" run case.lua --seeds 1 --jobs 1
done

test_case "one such run among many"
write_case "c:await_healthy() expect(c:client():put('k', 'v'))
  if random(1, 30) == 1 then math.max = function() return 1 end c:audit() end"
gives 3 "$internal" run case.lua --seeds 100 --jobs 1

test_case "a template, whose other errors reject the request"
"$2" -o store "$root/tests/servers/drivers/templates/store.c"
cat >driver.lua <<'END'
local gsub = string.gsub
function string.gsub(text, ...)
  if text == "not escaped" then return text, 0 end
  return gsub(text, ...)
end
return { start = "./store", put = ":8080 PUT {key} {value}", get = ":8080 GET {key}", cluster = { members = 1 } }
END
write_case 'c:await_healthy() expect(c:client():put("k", "is escaped"))'
gives 0 '1 held' run case.lua --seeds 1 --jobs 1 --server driver.lua
write_case 'c:await_healthy() expect(c:client():put("k", "not escaped"))'
gives 3 "$internal an escaped value is one word" run case.lua --seeds 1 --jobs 1 --server driver.lua
finish
