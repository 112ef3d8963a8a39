#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# tears.sh PROGRAM CC: a power loss can end a file inside one write, and --exhaust tries that on purpose.
set -eu
# shellcheck source=tests/campaign/exhaust/common.sh
. "$(dirname "$0")/common.sh"
"$2" -o appender "$here/appender.c"
write_scenario 'c:app { "appender", param("flaw", "none") } sleep(1)'
set -- case.lua --program ./appender --jobs 1

test_case "a program that drops an incomplete record survives"
gives 0 '\([1-9][0-9]*\) of \1 steps survived' run "$@" --exhaust power_off

test_case "each tear leaves its size"
for tear in page:4096 head:8192 tail:16384; do
    gives 0 "found ${tear#*:} bytes" replay case.lua --program ./appender --seed 1 -v --exhaust "power_off/${tear%:*}@a1:after-2"
done
gives 0 'found 24576 bytes' replay case.lua --program ./appender --seed 1 -v --exhaust power_off/head@a1:after-4

test_case "a program that expects whole records fails at each write, and only if the power fails"
gives 1 'the last record is short' run "$@" --param flaw=trusts-size --exhaust power_off --json r.json
is "the windows" "['write', 'write']" "$(steps '[x["from"]["call"] for x in w]')"
gives 0 'steps survived' run "$@" --param flaw=trusts-size --exhaust crash

test_case "a program that trusts the end of a record fails"
gives 1 'an end, but no beginning' run "$@" --param flaw=trusts-end --exhaust power_off
gives 1 'an end, but no beginning' replay case.lua --program ./appender --seed 1 --param flaw=trusts-end \
    --exhaust power_off/tail@a1:after-2

test_case "a plain power loss ends the file at any page of the write, and nowhere else"
write_scenario 'local a = c:app { "appender" }
    a:disk { sync = 1 } sleep(1.5) a:power_off()
    local size = #a:read_file("/data/log")
    expect(size % 4096 == 0 and size >= 16384 and size <= 32768)
    for pages = 4, 8 do sometimes(pages .. " pages", size == pages * 4096) end'
gives 0 '1 held' run "$@" --seeds 100
finish
