#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# cases.sh PROGRAM: single cases of the job's memory, gates, log and set-up. nights.py tests their law on generated nights.
set -eu
# shellcheck source=tests/cmd/ci/common.sh
. "$(dirname "$0")/common.sh"
requires sqlite3

# write FILE NAME BODY [OPTIONS]
write() {
    printf 'scenario "%s" { seeds = 10, cluster = { members = 1 }, %s run = function(c)\n%s\nend }\n' \
        "$2" "${4:-}" "$3" >"scenarios/$1.lua"
}
remembered() { sed 1d faultline-night/nightly.memory | cut -f 1 | xargs; }

test_case "the night after a fix holds no other scenario's demands against the remembered run"
project retry
write rare 'a rare bug' 'expect(c:seed() ~= 10007)'
write other other 'sometimes("even", c:seed() % 2 == 0) if c:seed() % 2 == 0 then record("size", 1) end' \
    'expect = { { of = "size", stat = "mean", max = 3 } },'
night 1 1 '^nightly: failed with status 1'
is "the memory" 10007 "$(remembered)"
cp -r . ../typo
sed -i 's/~= 10007/~= 0/' scenarios/rare.lua
night 2 0 '^2 scenarios: 2 held, 0 did not (201 runs)'
lacks again
is "the memory" '' "$(remembered)"

test_case "a night with a typo forgets nothing, and its log ends with the typo"
cd ../typo
echo 'scenario "typo" {' >scenarios/typo.lua
night 2 2 '^nightly: failed with status 2'
tail -n 3 out >ending
has 'scenarios/typo.lua:2:' ending
repeats 2 'scenarios/typo.lua:2:'
FAULTLINE_NIGHT=2 sharded 2 2 'scenarios/typo.lua:2:'
is "the shards" '2 2' "$(xargs <statuses)"
rm scenarios/typo.lua
night 3 1 'seed 10007'

test_case "a red log ends with the failure, its command and the line that accepts it"
tail -n 6 out >ending
has '^violated: scenario "a rare bug", seed 10007$' ending
tail -n 1 out >accepting
repeats 1 'expected c:seed() ~= 10007'

test_case "a push repeats the remembered runs, and leaves the memory to the night"
job 1 'seed 10007'
mv accepting known.txt
job 0 '0 did not (21 runs, 1 with known findings)'
is "the memory" 10007 "$(remembered)"

test_case "an accepted run stays remembered, and fails again without its line"
night 4 0 '1 with known findings'
FAULTLINE_NIGHT=4 sharded 2 0 'known finding'
rm known.txt
job 1 'seed 10007'

test_case "a renamed scenario keeps its runs, also in a renamed file and under a selection"
cp -r . ../renamed
cd ../renamed
sed -i 's/a rare bug/a renamed bug/' scenarios/rare.lua
job 1 '"a renamed bug", seed 10007'
job 1 '"a renamed bug", seed 10007' --tag -slow
FAULTLINE_NIGHT=5 sharded 2 1 '"a renamed bug", seed 10007'
is "the memory" 'a renamed bug' "$(sed 1d faultline-night/nightly.memory | cut -f 4)"
sed 's/a renamed bug/a third name/' scenarios/rare.lua >scenarios/third.lua
rm scenarios/rare.lua
night 6 1 '"a third name", seed 10007'
sed -i 's/a third name/a fixed bug/; s/~= 10007/~= 0/' scenarios/third.lua
night 7 0 '^nightly: passed'
is "the memory" '' "$(remembered)"

test_case "two commands keep each other's entries"
write rare rare 'expect(c:seed() ~= 5007)'
mkfifo gate.lua # The first command has read the memory when it opens its scenario.
"$faultline" run gate.lua --memory shared.memory --seeds 6001..6003 --jobs 1 >first.out &
exec 3>gate.lua
gives 1 'seed 5007' run scenarios/rare.lua --memory shared.memory --seeds 5001..5010 3>&-
echo 'scenario "gate" { run = function(c) expect(c:seed() ~= 6002) end }' >&3
exec 3>&-
wait $! || :
is "the memory" '5007 6002' "$(sed 1d shared.memory | cut -f 1 | sort | xargs)"
cd ../typo

test_case "a scenario keeps its runs if a filter omits it or it moves, and loses them when it is gone"
night 4 0 '^nightly: passed' --filter other
mv scenarios/rare.lua scenarios/moved.lua
night 5 1 'moved.lua --seed 10007'
rm scenarios/moved.lua
night 6 0 '^nightly: passed'
is "the memory" '' "$(remembered)"

test_case "a damaged memory is refused, and stays"
echo 'seven' >>faultline-night/nightly.memory
night 7 2 'nightly.memory:2: found a damaged line'
is "the memory" seven "$(remembered)"
cp scenarios/other.lua copy.lua
gives 2 'copy.lua:1: found another kind of file' run scenarios --memory copy.lua
cmp -s scenarios/other.lua copy.lua || fail "--memory has replaced another file"

test_case "a name with a tab, a percent sign and a line break is remembered"
project names
write odd 'a\tb %41\nc' 'expect(c:seed() ~= 10007)'
night 1 1 'seed 10007'
night 2 1 'seed 10007'

test_case "a bound remembers the runs that broke it"
project forgotten
write gap 'a rare outage' 'record("outage_time", (c:seed() == 10007 or c:seed() == 10050) and 9*s or 1*s)' \
    'expect = { { of = "outage_time", stat = "max", max = 3*s } },'
night 1 1 'worst: seed 10007'
gives 0 '^10050$' report faultline-report/nightly.db --failed-seeds
night 2 1 'worst: seed 10007'
repeats 1 'max of outage_time'
is "the memory" '10007 10050' "$(remembered)"

test_case "if only the whole sample broke it, the sample is remembered, and fresh seeds do not hide it"
project sample
write mean mean 'record("size", c:seed() // 10000 == 1 and c:seed() % 4 == 0 and 10 or 1)' \
    'expect = { { of = "size", stat = "mean", max = 3 } },'
night 1 1 'mean of size: found 3.25'
is "the memory" 10001..10100 "$(remembered)"
FAULTLINE_NIGHT=2 sharded 3 1 'found 3.25, expected at most 3 on seeds 10001..10100'
repeats 1 'mean of size: found 3.25'
sed -i 's/and 10 or/and 8 or/' scenarios/mean.lua
night 3 0 '(200 runs)'
is "the memory" '' "$(remembered)"

test_case "a missing shard is named with its remembered runs, and its command completes the merge"
printf 'faultline memory 1\n7001\t-\tscenarios/mean.lua\tmean\n' >old.memory
gives 0 held run scenarios --seeds 1 --retry old.memory --shard 1/2 --db 1.db
gives 3 'shard 2 of 2 is missing: seeds 7001 ' merge 1.db -o all.db
command_gives 0 '(1 run)' sh -c "$(sed -n 's/.*run it again: //p' out | head -n 1)"
gives 0 '' merge 1.db again-2.db -o all.db

test_case "a campaign that ends before its remembered runs has not passed, and resumes with them"
gives 3 'stopped by --time' run scenarios --seeds 3 --memory old.memory --time 1us --db late.db
has '^7001' old.memory
gives 0 '(4 runs)' run --db late.db --resume --time 10min
lacks '^7001' old.memory

test_case "seeds without an end do not stand in for a remembered run"
write rare rare 'expect(c:seed() ~= 90000007)'
printf 'faultline memory 1\n90000007\t-\tscenarios/rare.lua\trare\n' >old.memory
gives 1 'seed 90000007' run scenarios/rare.lua --retry old.memory --time 10min --fail-fast --jobs 1

test_case "shards store --max-regression and its baseline"
project gate
write latency latency 'record("put_latency", 7*ms)'
gives 0 held run scenarios --db base.db
sed -i 's/7\*ms/181*ms/' scenarios/latency.lua
set -- --against base.db --max-regression 20
job 1 'put_latency of "latency" went from 0.007 to 0.181' "$@"
sharded 2 1 'put_latency of "latency" went from 0.007 to 0.181' "$@"
is "the shards" '0 0' "$(xargs <statuses)"
repeats 1 'regressed'
mv base.db away.db
gives 1 '1 of 2 compared metrics regressed by more than 20 %' merge faultline-parts/*.db -o all.db --junit all.xml
has '<failure' all.xml
gives 1 regressed report all.db -o all.json
is "the version" 3 "$(sqlite3 all.db "SELECT value FROM about WHERE name = 'schema'")"

test_case "the options of merge replace a stored gate, and a resumed campaign keeps it"
gives 0 '0 of 2 compared' merge all.db -o lenient.db --against away.db --max-regression 5000
gives 0 'more than 5000 %' report lenient.db -o lenient.json
gives 1 'regressed' merge all.db -o strict.db --against away.db
gives 3 '' run scenarios --seeds 10 --against away.db --max-regression 20 --db stopped.db --time 1us
gives 1 regressed run --db stopped.db --resume --time 10min

test_case "a gate covers only its own scenarios, and a damaged baseline passes nothing"
write second second 'record("size", 1)'
gives 0 held run scenarios --db both.db
write second second 'record("size", 9)'
gives 0 held run scenarios/latency.lua --against both.db --max-regression 20 --db gated.db
gives 0 held run scenarios/second.lua --db free.db
gives 0 '' merge gated.db free.db -o mixed.db
sqlite3 gated.db "UPDATE gate SET baseline = x'00'"
gives 2 'the stored copy of both.db: the results file is damaged' report gated.db -o gated.json

test_case "a baseline does not contain the earlier ones"
for _ in 1 2 3; do
    gives 0 held run scenarios/latency.lua --against mixed.db --max-regression 20 --db mixed.db
    sqlite3 mixed.db 'SELECT length(baseline) FROM gate' >>sizes
done
is "the last two sizes" 1 "$(tail -n 2 sizes | uniq | wc -l)"

test_case "a campaign that the baseline lacks is not compared"
mkdir regressions
mv scenarios/second.lua regressions
gives 0 held run scenarios --db base.db
job 0 '^regressions: passed' --against base.db --max-regression 20

test_case "a baseline that repeats a night's sample accepts its regression, and no later one"
project accepted
write cost cost 'record("cost", 1, { better = "lower" })'
gives 0 held run scenarios --db base.db
write cost cost 'record("cost", c:seed() // 10000 == 1 and 5 or 1, { better = "lower" })'
set -- --against base.db --max-regression 20
FAULTLINE_NIGHT=1 sharded 2 1 'went from 1 to 5' "$@"
is "the last line" 'to accept it, record the baseline again with --retry faultline-report/nightly.db' "$(tail -n 1 out)"
gives 0 '(110 runs)' run scenarios --db base.db --retry faultline-report/nightly.db
job 0 '(110 runs)' "$@"

write cost cost 'record("cost", c:seed() // 10000 == 1 and 9 or 1, { better = "lower" })'
job 1 'went from 5 to 9' "$@"
write cost cost 'record("cost", c:seed() // 10000 == 1 and 5 or 1, { better = "lower" })'
night 2 0 '(200 runs)' "$@"
is "the memory" '' "$(remembered)"
write cost cost 'record("cost", 5, { better = "lower" })'
night 3 1 '^nightly: failed with status 1' "$@"

test_case "a link to a folder is followed, and one to nothing is an error"
project linked
mkdir ../elsewhere
write bad bad 'expect(c:seed() ~= 1)'
mv scenarios/bad.lua ../elsewhere
ln -s ../elsewhere regressions
job 1 '^regressions: failed with status 1'
mv ../elsewhere ../moved
job 2 '^regressions: failed with status 2'

test_case "a failed preparation gives a sharded job the same status"
echo 'echo no compiler; false' >faultline-prepare.sh
job 2 '^no compiler'
sharded 2 2 '^no compiler'

test_case "the merge accepts what a shard's preparation has accepted"
project prepared
write bad bad 'expect(c:seed() ~= 1, "old")'
echo 'echo "expect: *old" >known.txt' >faultline-prepare.sh
job 0 '1 with known findings' --shard=1/1
rm known.txt
job 0 '1 with known findings' --merge

test_case "a green log fits one screen"
project green
for number in $(seq 30); do write "s$number" "s$number" 'record("size", 1)'; done
echo 'seq 100' >faultline-prepare.sh
job 0 '^30 scenarios: 30 held' --seeds 1
[ "$(wc -l <out)" -le 24 ] || fail "the log has $(wc -l <out) lines"
has '^checked: ' faultline-report/scenarios.log
has 'name="s30"' faultline-report/scenarios.xml

test_case "a scenario is labelled known whether all of its runs are accepted or some"
project labels
write all all 'expect(c:seed() < 0, "old")'
write some some 'expect(c:seed() ~= 2, "old")'
echo 'expect: *old' >known.txt
gives 0 '^2 scenarios: 1 held, 0 did not, 1 known' run scenarios --known known.txt --json labels.json
has '^  known  *all '
has '^  known  *some '
is "the verdicts that programs read, as in 0.14.0" 1 "$(grep -c '"verdict": *"known"' labels.json)"

test_case "a job for a released server leaves out the fuzzer, and says how to turn it on"
cd "$work"
for system in github gitlab; do
    gives 0 '' init $system --ci $system --server etcd@3.5.30 --shards 2
    file=$(find $system -name '*.yml')
    has 'job-script)" .*--without fuzz --server' "$file"
    has '# The fuzzer .* To turn it on' "$file"
    is "places with the release" 1 "$(grep -c 3.5.30 "$file")"
done
FAULTLINE_BUILD_SERVER='make all' gives 0 '' init built --server etcd
lacks 'without fuzz' built/.github/workflows/faultline.yml
job 2 'expected names of campaigns' --without --server etcd
job 2 'found "fuz", expected' --without failures,fuz

test_case "the workflow has Faultline's version in one place"
FAULTLINE_URL=https://example.org/faultline.git FAULTLINE_REF=v1 gives 0 '' init source
is "the places" 1 "$(grep -c v1 source/.github/workflows/faultline.yml)"
has 'workflow_dispatch: {}' source/.github/workflows/faultline.yml
FAULTLINE_URL=https://example.org/v1.tar.gz FAULTLINE_REF=v1 gives 0 '' init archive
is "the places" 1 "$(grep -c v1 archive/.github/workflows/faultline.yml)"
cd source
GITHUB_EVENT_NAME=workflow_dispatch GITHUB_RUN_NUMBER=4 gives 0 'nightly run scenarios --seeds 40001..40100' list --job

test_case "init adds the job's folders to .gitignore, once"
printf 'mine\nfaultline-report' >.gitignore
gives 0 '' init
gives 0 '' init
is ".gitignore" 'mine faultline-report /faultline-cache/ /faultline-night/ /faultline-parts/' "$(xargs <.gitignore)"

if command -v actionlint >/dev/null; then
    test_case "actionlint accepts the workflows"
    command_gives 0 accepted sh -c 'actionlint "$@" && echo accepted' sh "$work"/*/.github/workflows/faultline.yml
fi
finish
