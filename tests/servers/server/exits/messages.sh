#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# messages.sh PROGRAM: --known tells apart two exits that differ only at the end of a long message.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../common.sh"

# differ CASE PADDING LINES: an application prints the lines, with that many bytes and a message for the %s, and exits.
differ() {
    echo "case: $1"
    cat >case.lua <<END
for _, message in ipairs { "peer timed out", "entry was lost" } do
  scenario(message) { seeds = 1, run = function(c)
    c:app { "sh", "-c", 'echo "\$0"; exit 1', ('$3'):format(("x"):rep($2) .. message) }
    sleep(1*s)
  end }
end
END
    : >known
    gives 1 'exited unexpectedly' run case.lua --program sh --filter peer --known known
    sed -n '/^new findings/{n;p;}' out >known
    gives 0 ' 1 known' run case.lua --program sh --filter peer --known known
    gives 1 '^new findings' run case.lua --program sh --filter entry --known known
}
differ "a structured line" 300 '{"level":"fatal","msg":"%s"}'
differ "a fatal line before the last one" 300 '{"level": "fatal", "msg": "%s"}\ngoodbye'
differ "a panic" 300 'panic: %s\ngoroutine 1 [running]:\nmain.f()'
differ "a Java exception" 300 'java.io.IOException: %s\n  at app.Main.main(Main.java:3)'
differ "a line that the log cuts" 5000 '%s'

echo "case: the start of a long message accepts nothing"
echo "assertion: N exited unexpectedly: exit status N after: $(printf '%0200d' 0 | tr 0 x)" >known
gives 1 '^new findings' run case.lua --program sh --filter peer --known known

echo "case: a client program's mistake has no place inside Faultline"
cat >driver.lua <<'END'
return { name = "chatty", programs = { "sh", "sleep" }, guarantees = {}, ready = function() return true end,
  start = function() return { "sleep", "1000" } end,
  client = { "sh", "-c", "echo connecting; sleep 9", operations = { "get", "put" } } }
END
echo 'scenario "get" { run = function(c) c:client():get("k") end }' >case.lua
gives 2 'case.lua:1: ./driver.lua: client: reply to get: found "connecting"' run case.lua --server ./driver.lua --seed 1
finish
