#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# failure_modes.sh PROGRAM: the five failure modes on the console, in JSON and on pages.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"

# reports EXPRESSION: it is true in Python of `modes`, the list in report.json, and of `m`, the same by id.
reports() {
    python3 -c "
import json
modes = json.load(open('report.json'))['failure_modes']
m = {mode['id']: mode for mode in modes}
assert $1, modes" || fail "expected $1"
}

# measures STATUS OPTIONS BODY: three seeds of a measurement whose fault is BODY.
measures() {
    echo "scenario 'case' { failure_mode = 'leader', $2 run = function(c)
        local leader = c:await_leader(); c:measure_failure(function() $3 end) end }" >case.lua
    ends "$1" run case.lua --seeds 3 --brief --json report.json --html page.html
}

pictures() { sed -n '/<svg class="activity"/,/^<\/svg>/p' "$1"; }

cp -r "$root/scenarios/servers/claims" .
titles="A follower fails|The leader fails|A majority fails|The network splits|The bootstrap is interrupted"
rows="A follower crashes|A follower loses power|The leader crashes|The leader loses power|A majority loses power"
rows="$rows|The leader is cut off|Bootstrap: late start"

test_case "five sections, in order, before the counts"
ends 0 run claims/modes.lua claims/partition.lua --seeds 3 --claims --brief --json report.json --html page.html --db all.db
is "console" "$rows" "$(grep -oE "^($rows)" said | paste -sd'|')"
is "page" "$titles|What ran" "$(grep -oE "<h2[^>]*>($titles|What ran)" page.html | cut -d'>' -f2 | paste -sd'|')"
[ "$(grep -n 'class="wall"' page.html | cut -d: -f1)" -gt "$(grep -n 'id="bootstrap"' page.html | cut -d: -f1)" ] ||
    fail "the grid of scenarios precedes the answer"
reports "[mode['name'] for mode in modes] == '$titles'.split('|')"
reports "'partition.heal' in m['partition']['claims']"

test_case "the page opens with the console's table, and each row links to a picture"
python3 - <<'PYTHON' || fail "the tables differ"
import re
page = open('page.html').read()
console = [re.split(r'  +', line.strip()) for line in open('said')]
rows = re.findall(r'<th scope="row"><a href="#(\w+)">(.*?)</a></th>(.*)', page.split('</header>')[0])
assert len(rows) == 7
for anchor, title, cells in rows:
    assert [title] + re.findall(r'>([^<]+)</td>', cells) in console, title
    assert '<svg class="activity"' in page.split(f'id="{anchor}"')[1].split('</section>')[0]
PYTHON

test_case "lease holders give up as clientv3's do, although the server ends no lease early"
reports "m['follower']['worst']['holders_gave_up_share'] == 0 < m['leader']['holders_gave_up_share'] < 1"
reports "m['majority']['holders_gave_up_share'] == 1 and m['majority']['worst']['leases_ended_early'] == 0"

test_case "an id keeps its fault, and the role's other fault stands inside its entry"
reports "[f['title'] for id in ('follower', 'leader') for f in (m[id], *m[id]['further_faults'])] == ['A follower crashes', 'A follower loses power', 'The leader loses power', 'The leader crashes']"
reports "m['follower']['further_faults'][0]['balanced_failed_share'] > 0.2 > m['leader']['further_faults'][0]['balanced_failed_share']"

test_case "a failed member's own client sees the whole outage"
reports "m['follower']['client_gap_s'] >= 8"

test_case "the figures follow from the faults"
reports "m['follower']['worst']['write_gap_s'] == 0 and m['follower']['balanced_failed_share'] < 0.05 < m['follower']['pinned_failed_share']"
reports "all(0.9 <= m[id]['write_gap_s'] <= m[id]['worst']['write_gap_s'] < 4.5 for id in ('leader', 'partition'))"
reports "all(8 <= m[id]['write_gap_s'] < 11 for id in ('majority', 'bootstrap'))"
reports "all(mode['worst']['writes_lost'] == 0 and mode['fault_s'] == 8 and mode['recovery_s'] < (2 if mode['id'] in ('follower', 'bootstrap') else 8) for mode in modes)"
reports "m['follower']['lease_overrun_s'] < 1 and m['majority']['lease_overrun_s'] > 8"

test_case "the replay line gives the median run, whose history has the reported gap"
python3 -c "import json; print(json.load(open('report.json'))['failure_modes'][1]['median_run']['replay'].split(' ', 1)[1])" >line
eval "ends 0 $(cat line) --export run.csv"
gap=$(python3 -c "
import csv
rows = list(csv.DictReader(open('run.csv')))
puts = {row['value_1'] for row in rows if row['kind'] == 'invoke' and 'put' in row['what'] and 'measure/' in row['what']}
times = [float(row['time_s']) for row in rows if row['kind'] == 'return' and row['value_1'] in puts and row['value_2'] == '0']
print(max(b - a for a, b in zip(times, times[1:])))")
reports "abs(m['leader']['write_gap_s'] - $gap) < 1e-6"

test_case "shards merge into the same pictures, without the scripts"
for shard in 1 2; do ends 0 run claims/modes.lua --seeds 3 --shard $shard/2 --db $shard.db; done
mv claims elsewhere
ends 0 merge 1.db 2.db -o merged.db --html merged.html
mv elsewhere claims
pictures page.html >whole.svg
pictures merged.html | cmp - whole.svg || fail "the merged pictures differ"
has a-failed whole.svg

test_case "a CI job's summary has the table"
GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary.txt "$faultline" merge 1.db 2.db -o again.db
is "summary" "$rows" "$(sed -n 's/^| \([ABT][^|]*\) | .* s.*/\1/p' summary.txt | paste -sd'|')"

test_case "two files are compared on equal axes"
ends 0 run claims/modes.lua --seeds 3 --param election=3 --db slow.db --against all.db --html against.html
ends 0 report all.db slow.db -o compared.html
for page in against.html compared.html; do
    python3 - $page <<'PYTHON' || fail "$page has unequal axes"
import re, sys
sections = re.findall(r'<section class="card mode".*?</section>', open(sys.argv[1]).read(), re.S)
assert len(sections) == 5
measurements = [re.findall(r'<svg class="activity".*?</svg>', part, re.S) for section in sections
                for part in re.split(r'(?<!</summary>)<div class="sides">', section)]
assert len([pictures for pictures in measurements if pictures]) == 7
for pictures in filter(None, measurements):
    assert len(set(pictures[:2])) == 2
    assert len({tuple(re.findall(r'a-tick" x="([\d.]+)"[^>]*>([^<]*)', picture)) for picture in pictures}) == 1
    assert len({frozenset(re.findall(r'"end">(\d+ m?s)<', picture)) for picture in pictures}) == 1
PYTHON
done

test_case "lost writes are counted"
measures 0 'tolerance = "lossy", checks = { durability = false },' '
    local backup = c:backup(leader); sleep(1*s)
    for _, m in ipairs(c:members()) do m:crash() end
    c:restore(backup)'
reports "m['leader']['writes_lost'] >= 12"
reports "'acknowledged writes were lost in 3 of 3 runs' in m['leader']['sentence']"

test_case "the scenario gets the figures"
outage='local m = c:await_leader(); local f = c:measure_failure(function() m:crash(); sleep(5); m:restart() end)'
runs 0 'writes stop for  *[0-9.]* s$' "$outage; expect(f.write_gap < 5 and f.recovery_time < 2 and f.writes_lost == 0)"
! grep -q faults_of_other_mode out || fail "internal metrics are printed without -v"
runs 1 'write_gap' "$outage; expect(f.write_gap < 0.5)"

test_case "a member that stays down is not called recovered"
measures 0 '' 'leader:crash(); sleep(3*s)'
reports "m['leader']['recovery_s'] is None and m['leader']['members_not_serving'] == 1"

test_case "an outage that never ends is not given a length"
measures 0 '' 'for _, m in ipairs(c:followers()) do m:crash() end'
reports "m['leader']['writes_not_resumed'] == 1 and 'had not resumed' in m['leader']['sentence']"

test_case "learners and removed members need not serve"
measures 0 'cluster = { members = 5, learners = 1 },' 'local m = c:followers()[1]; m:crash(); c:remove_member(m)'
reports "m['leader']['worst']['members_not_serving'] == 0"
has '>learner<' page.html

test_case "a stall is repaired when it ends"
measures 0 '' 'for _, m in ipairs(c:members()) do m:disk { stall = 10*s } end'
reports "m['leader']['fault_s'] == 10 and m['leader']['recovery_s'] < 4 and m['leader']['pinned_failed_share'] > 0.3"

test_case "the fault is timed, not the function"
measures 0 '' 'sleep(5); leader:crash(); sleep(4); leader:restart(); sleep(5)'
reports "m['leader']['fault_s'] == 4 and m['leader']['sentence'].startswith('Writes stopped')"
says 'each fault lasts 4 s'
measures 0 'cluster = { members = 1 },' 'leader:crash(); sleep(4); leader:restart()'
reports "m['leader']['sentence'].startswith('Writes stopped')"
runs 2 'began before the call' 'local m = c:await_leader(); m:crash(); c:measure_failure(function() m:restart() end)'

test_case "the sentence says if the fault is of another kind, lasts or recurs"
measures 0 '' 'c:followers()[1]:slow(2); sleep(3)'
reports "all(words in m['leader']['sentence'] for words in ('other than the one', 'still in effect'))"
measures 0 '' 'for _ = 1, 3 do local m = c:await_leader(); m:crash(); sleep(5); m:restart(); sleep(3) end'
reports "'writes stopped 3 times' in m['leader']['sentence']"

test_case "a measurement without a fault is not judged"
measures 3 '' 'sleep(2*s)'
reports "m['leader']['sentence'].startswith('3 of 3 runs had no fault')"

test_case "a failed measurement says so, and draws the failed run"
measures 1 '' 'leader:crash(); expect(false)'
reports "m['leader']['write_gap_s'] is None and m['leader']['sentence'].startswith('3 of 3 runs violated')"
has 'The first run that failed' page.html

test_case "the runs that held do not speak for those that failed"
cat >mixed.lua <<'LUA'
scenario "sometimes" { failure_mode = "leader", seeds = 8, run = function(c)
  c:await_healthy()
  c:measure_failure(function() c:await_leader():crash(); expect(random() < 0.5) end)
end }
scenario "no fault" { seeds = 1, run = function(c)
  c:await_healthy()
  c:measure_failure(function() sleep(2*s) end)
end }
LUA
ends 1 run mixed.lua --json report.json --junit mixed.xml
reports "'cover only' in m['leader']['sentence'] and 'no acknowledged' not in m['leader']['sentence']"

test_case "another scenario's failure does not excuse a measurement without a fault"
has 'injected no fault' mixed.xml

test_case "a run with a known finding is drawn too"
echo '[file: case.lua] expect: *' >known.txt
ends 0 run case.lua --seeds 2 --known known.txt --html page.html
has '2 of 2 runs met a known bug' page.html
has 'class="a-write"' page.html

test_case "neither a demotion nor the configured network is a member's failure to recover"
measures 0 '' 'c:change_members { demote = { c:followers()[1] } }'
measures 0 'network = { mtu = 1400 },' 'leader:power_off(); sleep(8); leader:restart()'
measures 0 'network = { bandwidth = 4*KiB },' 'c:isolate(leader); sleep(30); c:heal()'
has 'a link between members was saturated' page.html

test_case "a results file of 0.5.0 has its claims in their mode, without figures"
cp "$root/tests/reports/old/results-9f69681d.db" old.db
ends 1 report old.db -o report.json -o page.html --against all.db
reports "[(mode['name'], mode['claims'], mode['write_gap_s']) for mode in modes] == [('The leader fails', ['leader.elected'], None)]"
has 'failure timeline' page.html
ends 1 merge old.db -o upgraded.db

test_case "a measurement of version 0.6.0 has no lease holders"
cp "$root/tests/reports/old/results-30f22bc2.db" old.db
ends 0 report old.db -o page.html
has 'writes stop for">1.1 s<.*gave up">-<' page.html

test_case "a described cluster's table and advice of version 0.7.0 keep their figures"
cp "$root/tests/reports/old/results-f3097260.db" old.db
ends 0 report old.db -o page.html
has 'writes stop for">2.9 s<' page.html
cp "$root/tests/reports/old/sweep-f3097260.db" old.db
ends 0 report old.db -o page.html
has 'an election timeout of 700 ms, with a heartbeat of 70 ms' page.html
has '700 ms  *70 ms .* 0 needless elections a minute' page.html

test_case "a described cluster of version 0.8.0 keeps its figures, and the objective that no run checked"
cp "$root/tests/reports/old/results-f43382a7.db" old.db
ends 0 report old.db -o page.html
has 'writes stop for">1.8 s<' page.html
has 'needless' page.html
ends 0 merge old.db -o upgraded-0.8.db

test_case "a cluster that is out of space still has its writes read back"
measures 0 'cluster = { quota = 256*KiB }, tolerance = "exceeded",' '
    c:followers()[1]:slow(2)
    local client = c:client(); for i = 1, 40 do client:put("big" .. i, ("x"):rep(10000)) end'
reports "m['leader']['writes_not_resumed'] == 1 and m['leader']['read_gap_s'] == 0 and m['leader']['writes_lost'] == 0"

test_case "a failure mode needs one complete measurement"
crash='function() c[1]:crash() end'
runs 3 'no run completed a measurement' 'c:await_leader():crash()' 'failure_mode = "leader",'
runs 2 'case.lua:1: c:measure_failure: found a second' "c:await_leader(); for _ = 1, 2 do c:measure_failure($crash) end"

test_case "a scenario that does not apply hides no other verdict of its claim"
cat >hidden.lua <<'LUA'
scenario "wrong" { claims = { "leader.elected" }, run = function() error("a mistake") end }
scenario "needs more" { claims = { "leader.elected" }, needs = { "tls" }, run = function() end }
LUA
ends 2 run hidden.lua --seeds 1 --claims --json report.json
reports "[claim['verdict'] for claim in json.load(open('report.json'))['claims']] == ['wrong']"

test_case "mistakes are refused"
runs 2 'failure_mode.*"follower"' '' 'failure_mode = "followers",'
runs 2 'c:measure_failure(fn).*a function' 'c:measure_failure(5)'
finish
