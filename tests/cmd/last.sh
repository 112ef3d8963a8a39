#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# last.sh PROGRAM CC: `last` stands for the last failure of a folder.
set -eu
# shellcheck source=tests/campaign/timeline/common.sh
. "$(dirname "$0")/../campaign/timeline/common.sh"
inputs=$here/inputs
cat >mine.lua <<'END'
local word = param("word", "none")
scenario "holds" { run = function() expect(now() >= 0) end }
scenario "it's odd" { cluster = { members = 3 }, run = function(c)
  c[1]:crash()
  expect(choose_evenly("fails", { false, false, true }) == false or c[1].alive, "word " .. word)
end }
END

test_case "without a failure"
gives 0 '1 held' run mine.lua --scenario holds --seeds 1 --jobs 1
gives 2 'last: found no failure for this folder' replay last

test_case "each command takes the campaign's failure, with its parameters"
gives 1 'word a b' run mine.lua --seeds 3 --jobs 1 --param 'word=a b'
head=$(grep '^scenario "it' out)
gives 1 "^$head\$" replay last
has 'word a b'
lacks warning
gives 1 'param word=a b' replay -v last
gives 1 'needed .*crash of m1' explain last --jobs 1 --runs 2
gives 1 'action' shrink last --jobs 1 -o small.lua
mkdir bin
printf '#!/bin/sh\nprintf "%%s|" "$@"\n' >bin/gdb
chmod +x bin/gdb
PATH=$work/bin:$PATH gives 0 "|--batch|.*|mine.lua|--seed|${head##* }|--scenario|it's odd|--param|word=a b|" \
    debug last -- --batch
# shellcheck disable=SC2016 # The script expands it.
printf '#!/bin/sh\ncat "$3"\n' >bin/gdb
PATH=$work/bin:$PATH gives 0 "^handle SIG$(python3 -c 'import signal; print(int(signal.SIGRTMIN))') nostop" debug last

test_case "further options change the run, but not the record"
gives 1 'word c' replay last --param word=c
gives 0 '^held' replay last --scenario holds
gives 1 'word a b' replay last

test_case "a command that holds keeps it, and another folder has its own"
gives 0 '1 held' run mine.lua --scenario holds --seeds 1 --jobs 1
gives 1 'word a b' replay last
(cd bin && gives 2 'found no failure for this folder' replay last)

test_case "a changed file is named"
echo '-- changed' >>mine.lua
gives 1 'warning: mine.lua has changed since the last failure' replay last

test_case "an option that the command lacks"
gives 1 'word' replay mine.lua --scenario "it's odd" --seed "${head##* }" --without none
gives 2 'needs --without, which shrink does not take' shrink last

test_case "a file named last is a scenario"
echo 'scenario "own" { run = function() expect(now() >= 0) end }' >last
gives 0 '^scenario "own"' replay last --seed 1
rm last

test_case "concurrent commands leave one whole record"
for word in 1 2 3 4 5 6; do "$faultline" run mine.lua --seeds 3 --jobs 1 --param word=w$word >/dev/null & done
wait
gives 1 'word w[1-6]' replay last
is "the records and their modes" 600 "$(stat -c %a cache/faultline/last/*)"

test_case "a damaged record"
record=$(echo cache/faultline/last/*)
cp "$record" whole
for size in $(seq 0 13 $(($(wc -c <whole) - 1))); do
    head -c "$size" whole >"$record"
    # A record that is cut after a whole pair lacks the seed, or only parameters and hashes.
    status=0
    "$faultline" replay last >out 2>&1 || status=$?
    case $status in 1 | 2) ;; *) fail "a record of $size bytes gave the status $status" ;; esac
    [ "$status" = 1 ] || has 'found no failure for this folder\|found no --seed'
done
tr '\0' '\n' <whole | sed '/^--seed$/{n;s/.*/many/}' | tr '\n' '\0' >"$record"
gives 2 'the stored failure is damaged' replay last

test_case "a record of 0.8.0"
cp "$inputs/results.lua" "$inputs/bound.lua" "$inputs/never.lua" "$inputs/app.lua" .
sed "s|^FOLDER\$|$PWD|" "$inputs/last-0.8.0.txt" | tr '\n' '\0' >"$record"
gives 1 'the put a b' replay last
lacks warning

test_case "a missed bound is not reduced, and shrink does not call it held"
gives 1 'max of took' run bound.lua
gives 1 'max of took' replay last
lacks shrink
gives 3 'seed [0-9]* fails, but cannot be reduced: a reduced scenario has no bound' shrink last

test_case "an unmet sometimes replaces an older failure"
gives 1 'never true' run never.lua
gives 0 '^scenario "never true"' replay last

test_case "a failure without a run to show leaves none"
echo 'scenario "unarmed" { seeds = 30, arms = { "lease" }, cluster = { members = 1 }, run = function() end }' >unarmed.lua
gives 1 unarmed run unarmed.lua
gives 2 'found no failure for this folder' replay last

test_case "a named value replaces the stored one of its name, and keeps the others"
cp /bin/false app
gives 1 'exit status 1' run app.lua --program ./app --program other=/bin/false
gives 0 '^held' replay last --program app=/bin/true
gives 1 ' --program ./app --program other=/bin/true' replay last --program other=/bin/true
lacks 'never ran'

test_case "a program under a new name gets a warning if it never runs"
gives 1 'warning: the added program true never ran; .* give --program app=/bin/true$' replay last --program /bin/true
printf '#!/bin/sh\nhelper\nexit 1\n' >caller
printf '#!/bin/sh\n' >helper
chmod +x caller helper
gives 1 'exit status 1' replay last --program app=./caller --program ./helper
lacks 'never ran'

test_case "debug stops on the first application of a run without members"
echo 'scenario "alone" { seeds = 1, run = function(c) c:app { "sleep", "9" }; sleep(1*s); expect(false) end }' >alone.lua
gives 1 'replay last' run alone.lua --program sleep
if command -v gdb >/dev/null; then
    gives 0 '^a1:' debug last -- -batch -ex 'monitor processes'
else
    echo "skipped: debug needs gdb"
fi

test_case "the example of help debug works, and no error of gdb follows a refusal"
gives 2 '^faultline debug: .*--at takes only a time' debug mine.lua --seed 7 --at m2@8s -- -batch
is "the lines of the refusal" 1 "$(wc -l <out)"
if command -v gdb >/dev/null; then
    gives 2 'absent.lua' debug absent.lua --seed 7 -- -batch
    lacks 'not being run'
    mkdir example
    echo 'scenario "long" { run = function(c) sleep(9*s); expect(c:await_leader()) end }' >example/mine.lua
    example=$("$faultline" help debug | sed -n 's/.*faultline \(debug mine.lua.*\)/\1/p')
    cd example
    # shellcheck disable=SC2086 # The example has several words.
    gives 0 'This is the step' $example -- -batch
    cd ..
fi

test_case "the main binary keeps a named one"
write_case 'expect(false)'
on_member 1 'replay last' run case.lua --server-binary ./member --server-binary old=./member
cp member fixed
gives 1 ' --server-binary old=./member --server-binary ./fixed ' replay last --server-binary ./fixed

test_case "a file of --cluster replaces those of its kind"
cp "$here"/../../scenarios/examples/metrics/m[123].txt .
echo 'return { objectives = { write_gap = 600*ms } }' | tee tight.lua >other.lua
gives 1 'missed' run --cluster tight.lua m1.txt m2.txt m3.txt --filter 'leader loses' --seeds 1 --jobs 1
gives 1 ' --cluster m1.txt --cluster m2.txt --cluster m3.txt --cluster other.lua$' replay last --cluster other.lua
lacks warning
gives 1 ' --cluster tight.lua --cluster m2.txt$' replay last --cluster m2.txt
is "the pages that were dropped" "m1.txt m3.txt" "$(sed -n 's/.*warning: --cluster \(.*\) no longer applies.*/\1/p' out | xargs)"

test_case "a missed objective has its worst run"
echo 'return { objectives = { write_latency = 0.1*ms } }' >fast.lua
gives 1 'missed' run --cluster fast.lua --filter 'no fault' --seeds 2 --jobs 1
gives 1 'seed [12]$' replay last
has write_latency

test_case "a server's failure keeps its digest, unless the run is changed"
write_case 'sleep(1*s) expect(param("passes", false))'
on_member 1 'replay last' run case.lua
gives 1 'expected param' replay last
lacks 'differs'
gives 0 '^held' replay last --param passes=true
write_case 'sleep(2*s) expect(now() > 0)'
gives 3 'on its own, add --seed 1; see faultline help campaigns#when-a-replay-differs$' replay last
has '^not judged: the replay differs'
has 'case.lua has changed'

test_case "without a cache, a failure is still reported"
XDG_CACHE_HOME=$work/mine.lua gives 1 'replay it with' run mine.lua --seeds 3 --jobs 1
finish
