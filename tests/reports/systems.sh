#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# systems.sh PROGRAM: `report` on several results files compares their systems.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"

cat >claims.lua <<'LUA'
local delay, label = param("delay", 1), param("label", "")
scenario "failover" { claims = { "leader.election-time", "<b>own|claim" }, seeds = 2, run = function(c)
  c:await_healthy()
  record("election_time", delay)
  expect(delay < 9, "too <b>slow" .. label)
end }
scenario "backup" { claims = { "backup.always" }, needs = { "processes" }, seeds = 1, run = function() end }
scenario "start" { seeds = 1, cluster = { members = 1 }, run = function(c)
  c:client():put("k", "v")
  expect(delay ~= 7)
end }
LUA

# results STATUS NAME OPTION…
results() {
    wanted=$1 name=$2
    shift 2
    ends "$wanted" run claims.lua --jobs 1 --db "$name.db" "$@"
}

# row LABEL: its cells in the printed table, separated by semicolons.
row() { grep -F "| $1 " out | sed -e 's/ *| */;/g' -e 's/^;[^;]*;//' -e 's/;$//'; }

results 0 fast
results 0 slow --param delay=4 --scenario failover
results 0 steps --scenario start --exhaust crash
results 0 plain --scenario start
results 0 shard --shard 1/2
results 1 broken --param delay=9 --param 'label=<b>|'
results 1 unclaimed --param delay=7

gives 0 'the built-in core (2)' report fast.db slow.db steps.db -o page.html
is 'settings separate columns' 'default;delay=4' "$(row settings)"
is 'runs that do not apply are not counted' '3;2' "$(row runs)"
is 'each column has its own figure' '1 s;4 s' "$(row 'a new leader is seen after')"
is 'an absent claim is not shown as held' 'does not apply;–' "$(row 'a backup taken at any time')"
is 'steps join the column of their system' 'all;–' "$(row 'start (crash)' | sed 's/^\([1-9][0-9]*\) of \1;/all;/')"
has 'width:25%' page.html
has 'needs server processes' page.html

test_case "an expected violation is not listed under its claim"
echo 'scenario "hazard" { claims = { "own" }, shows = { "expect" }, seeds = 1, run = function() expect(false, "as foreseen") end }' >hazard.lua
gives 0 '' run hazard.lua --jobs 1 --db hazard.db
gives 0 'own' report hazard.db slow.db -o page.html
lacks 'as foreseen' page.html
test_case ""

cp fast.db copy.db
gives 0 runs report fast.db fast.db copy.db steps.db steps.db
is 'repeated runs count once' 3 "$(row runs)"
is 'repeated steps count once' 1 "$(row 'start (crash)' | wc -l)"
results 0 more --scenario failover --seeds 3
gives 2 'more.db: .*faultline merge' report fast.db more.db
ends 0 merge fast.db more.db -o both.db
gives 0 runs report both.db slow.db
is 'merged runs count once' '4;2' "$(row runs)"

gives 1 'broken.db: not everything held' report fast.db broken.db -o page.html
is 'a violation stays in its column' 'held;violated' "$(row 'failover lasts roughly')"
has 'too &lt;b&gt;slow' page.html
has '&lt;b&gt;own|claim' page.html
has 'label=&lt;b&gt;|' page.html
is 'a bar in a text adds no column' 1 "$(grep '^|' out | sed -e 's/\\|//g' -e 's/[^|]//g' | sort -u | wc -l)"

gives 1 '1 scenario failed' report fast.db unclaimed.db
ends 3 merge shard.db -o half.db
gives 3 ', incomplete' report half.db slow.db
gives 2 'plain.db: cannot be compared' report fast.db plain.db
head -c 9000 slow.db >cut.db
gives 2 'cut.db: found a damaged or truncated' report fast.db cut.db
gives 2 'missing.db' report fast.db missing.db
gives 2 'takes only --known and -o F.html' report fast.db slow.db -o out.json
gives 2 'is a database' report -o steps.db fast.db slow.db
gives 2 'nowhere/page.html' report fast.db slow.db -o nowhere/page.html
finish
