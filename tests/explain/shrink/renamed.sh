#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# renamed.sh PROGRAM COMPILER: however its assertion is written, a shrunk test fails on the flawed build and holds on the sound
# one. On a flawed build with another name for a file or a line, it never holds.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/../../campaign/verdicts/common.sh"
build() { "$compiler" "$here/cases/counter.c" -o "$@"; }
build flawed -DIN_PLACE=2
build sound
build other-file -DIN_PLACE=2 -DNAME='"/data/sequence"'
build other-step -DIN_PLACE=3 -DNAME='"/data/sequence"'
build other-line -DIN_PLACE=2 -DPREFIX='"INFO "'
echo 'return function(n, last) expect(n > last) end' >rises.lua

# shrinks CODE: it checks each number `n` against `last`. Other assertions run too, one of them with the same text.
shrinks() {
    test_case "$1"
    write_case 'local app, last, n = c:app { "counter" }, 0, 1
        function fail() expect(false) end
        require("rises")(1, 0)
        expect(n > last)
        app:on("^'"${2:-issued (%d+)}"'", function(_, text)
          n = tonumber(text)
          '"$1"'
          last = n
        end)
        sleep(1.2)'
    gives 1 violated run case.lua --program counter=./flawed --exhaust crash --fail-fast --jobs 1
    gives 1 '10 of 10 other seeds' shrink last --jobs 1 --time 10min -o small.lua
    on flawed 1 violated
    on sound 0 'lacks the step'
    on other-file 1 violated
}

# on BUILD STATUS PATTERN
on() { gives "$2" "$3" run small.lua --program "counter=./$1" --seeds 1 --jobs 1; }

for code in 'require("rises")(n, last)' 'if n <= last then fail() end' 'if n <= last then assert(false) end' 'expect(n > last)'; do
    shrinks "$code"
    on other-line 3 'no run reached .*once failed'
done

test_case "the failure at another step replays, and shrinks again"
on other-step 1 'lacks the step'
gives 1 '/data/sequence' replay last
gives 1 'other seeds' shrink last --jobs 1 --time 10min -o again.lua
gives 1 violated run again.lua --program counter=./other-file --seeds 1

test_case "the test works again once its pattern is adapted"
sed -i 's/"^issued/"issued/; s/^scenario/\n\n&/' small.lua
on other-line 1 violated
on sound 0 '1 held'

test_case "it is not judged without its assertion"
sed -i 's/^ *expect(n > last)$//' small.lua
on sound 3 'no run reached expect(n > last) #3'
sed -i 's/^  assertion = .*/assertion = 7,/' small.lua
on sound 2 'small.lua:.*assertion: found a number'

shrinks 'expect(false, "the state survives")' 'state lost'

test_case "a file of 0.11.0 names no assertion, but one must run"
write_case 'c:app { "counter" }:on("^issued (%d+)", function(_, n) expect(tonumber(n) > 0) end) sleep(1)'
echo 'regression { seeds = 3 }' | cat - case.lua >small.lua
on sound 0 '1 held'
on other-line 3 'no run reached the assertion'
finish
