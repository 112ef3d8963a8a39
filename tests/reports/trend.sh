#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# trend.sh PROGRAM: what a later campaign is told of earlier ones: what changed is named, what only
# looks like it is not, and the page draws it.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"

cat >kinds.lua <<'LUA'
local function try(name, run) scenario(name) { seeds = 60, cluster = { members = 1 }, run = run } end
try("steady", function() record("took", 1 + random(100) / 1000) end)
try("dear", function() for _ = 1, param("steps", 10) do sleep(1*s) end end)
try("longer", function() record("took", param("took", 1) + random(100) / 1000) end)
try("red <now>", function() expect(random(20) > param("red", 0), "not any more") end)
try("flaky", function() expect(random(100) > param("share", 5), "now and then") end)
try("mended", function() expect(random(20) > param("broken", 5), "not yet") end)
if param("more", 0) == 1 then try("late", function() end) else try("early", function() end) end
try("undecided", function() if param("more", 0) == 1 then error("no") else expect(false, "never") end end)
LUA

# run NAME [--param …]: exit 1 it always is, something fails.
run() {
    name=$1
    shift
    status=0
    "$program" run kinds.lua --db "$name.db" -q "$@" >said 2>&1 || status=$?
    [ "$status" = 1 ] || { cat said; fail "found status $status of $name, expected 1"; }
}
run first
run second --seeds 61..120
later="--param steps=20 --param took=2 --param red=2 --param share=40 --param broken=0 --param more=1"
# Words.
# shellcheck disable=SC2086
run third $later

# Other seeds, the same scenarios: chance is no change.
status=0
"$program" report second.db --against first.db >said 2>/dev/null || status=$?
[ "$status" = 1 ] || fail "found status $status, expected that of the campaign"
cat >expected <<'TEXT'
since first.db
  no significant changes
TEXT
diff expected said || fail "found this of two alike, expected nothing"

status=0
"$program" report third.db --against first.db --against second.db -o trend.html >said 2>/dev/null || status=$?
sed -E -e 's/-?[0-9]+(\.[0-9]+)?/#/g' -e 's/expect: .*/…/' said >shape
cat >expected <<'TEXT'
since second.db
  now failing  red <now>
               failed seeds: #%, #% → #%
               seed #: …
  fixed        mended
               failed seeds: #%, #% → #%
  flakier      flaky
               failed seeds: #%, #% → #%
  slower       dear
               simulated time per run: # s, # s → # s
               events per run: #, # → #
  higher       longer
               took: #, # → #
  verdict      undecided
               violated → wrong
  new          late
  gone         early
TEXT
diff expected shape || { cat said; fail "found this, expected what changed"; }
[ "$(grep -c '<path class="trend" d="M0.0 [0-9.]*L90.0 [0-9.]*L180.0' trend.html)" -gt 10 ] || fail "found no lines through three points"
for change in slower flakier 'now failing'; do has "<td class=\"bad\">$change<" trend.html; done
grep -q 'red &lt;now&gt;' trend.html || fail "found a name that is not escaped"
for cell in '"good">held</td><td class="bad">violated, ' '"bad">violated, 100%</td><td class="bad">wrong, 100%' \
    '"open">absent</td><td class="good">held' '"good">held</td><td class="open">absent'; do
    grep -q "$cell" trend.html || fail "found no verdicts in the page as: $cell"
done

# The campaign itself says the same as a report of it, with a page or without.
grep -v '^since' said >same
# shellcheck disable=SC2086
"$program" run kinds.lua -q $later --against first.db --against second.db --html run.html >said 2>/dev/null || true
sed '1,/^since second.db/d; /^[^ ]/,$d' said | diff same - || fail "found this of run --against, expected what report says"
[ "$(grep -c 'class="trend"' run.html)" = "$(grep -c 'class="trend"' trend.html)" ] ||
    fail "found other lines in the page of run --against than in that of report"
"$program" run kinds.lua --filter steady --seeds 2 --tap --against first.db >said || fail "found a failure of --tap"
! grep -q since said || fail "found changes in TAP's stream"

status=0
"$program" report third.db --against nowhere.db >said 2>&1 || status=$?
[ "$status" = 2 ] || fail "found status $status of a file that is not there, expected 2"
finish
