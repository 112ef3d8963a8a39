#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# drivers.sh PROGRAM COMPILER: shrink removes whole kinds of requests, follows an entry of the catalogue to another
# symptom, and prints a command that passes on a fixed server.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
cp "$root/tests/servers/server/drivers/memory_driver.lua" .
"$2" -o echo "$root/tests/servers/server/drivers/echo.c"

# The store forgets one write. That violates `durability`, or `history` once a deletion has left a stray value in its key.
echo 'local d = require "memory_driver"
local put = d.put
function d.put(m, key, value) return put(m, value == "v" and "elsewhere" or key, value) end
function d.delete(m, key) return put(m, key, "stray") end
return d' >driver.lua
cat >known_bugs.lua <<'END'
return { {
  id = "#1", title = "One key is lost", symptoms = { "history: *", "durability: *" },
  cause = function(run) return run.finding.key == "lost" end,
} }
END
write_case 'c:await_healthy()
    if requested_faults() then c[1]:pause() sleep(10*ms) c[1]:resume() end
    c[1]:may_exit()
    local cli = c:client()
    cli:put("lost", "v")
    for i = 1, 100 do cli:put("k" .. i % 5, i) cli:get("k" .. i % 3) end
    cli:delete("lost")
    cli:get("lost")
    cli:put("lost", "w")'

test_case "the same entry counts as the same failure"
set -- --server driver.lua --seed 1 --jobs 1 --faults pause
gives 1 '^history: .*known bug #1' run case.lua "$@"
gives 1 '^20. actions → 4,.*; [1-5][0-9] runs' shrink case.lua "$@" -o small.lua
has '^-- Violates "durability"' small.lua
has ':may_exit()' small.lua
gives 1 '^durability: .*known bug #1' run small.lua --server driver.lua --jobs 1

test_case "the command in the header passes once the bug is fixed"
cp memory_driver.lua driver.lua
# shellcheck disable=SC2046 # The command has several words.
gives 0 '1 held' $(sed -n 's/^--   faultline //p' small.lua)
finish
