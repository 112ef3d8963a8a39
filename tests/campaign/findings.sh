#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# findings.sh PROGRAM: grouping by signature, and --known.
# shellcheck source=tests/campaign/harness.sh
. "$(dirname "$0")/harness.sh"

field() {
    sqlite3 :memory: "SELECT json_extract(CAST(readfile('r.json') AS TEXT), '\$.$1')"
}

cat >bugs.lua <<'LUA'
scenario "bugs" { cluster = { members = 1 }, run = function()
  local draw = random()
  sleep(draw)
  expect(draw < 0.998, "rare")
  expect(draw < 0, "frequent [" .. draw .. "]")
end }
LUA
exits 1 faultline run bugs.lua --seeds 2000 --jobs 2 --json r.json --junit r.xml --db all.db
equal 2000 $(($(field 'findings[0].count') + $(field 'findings[1].count')))
equal "$(sqlite3 all.db 'SELECT seed FROM run ORDER BY time_ns LIMIT 1')" "$(field 'findings[0].seed')"
# The rare one first occurs after the list of failures is full.
field 'scenarios[0].failures[64].signature' | grep -q rare || abort "the rare failure was dropped"
grep -q '<failure.*rare' r.xml || abort "JUnit lacks the rare failure"
grep '^  .scenario: .*] expect: ' "$work/said" >both.txt
grep frequent both.txt >frequent.txt

exits 1 faultline run bugs.lua --seeds 2000 --jobs 1 --known frequent.txt --fail-fast --json r.json
equal "1 0 1" "$(field 'findings[0].count') $(field 'findings[0].known') $(field 'findings[1].known')"
exits 1 sh -c "$(field 'findings[0].replay')"
says rare

exits 0 faultline run bugs.lua --seeds 20 --jobs 1 --known both.txt --junit r.xml --db known.db
says "20 known"
says "known finding" r.xml
equal 0 "$(xmllint --xpath 'count(//failure)' r.xml)"
exits 0 faultline merge known.db -o merged.db
says "known findings"
exits 1 faultline report all.db -o r.html --known frequent.txt
exits 0 faultline report all.db -o r.html --known both.txt
grep -q 'checking stopped at a finding' r.html || fail "the report hides that the runs ended early"
says "known finding" r.html

printf '# accepted\r\n\r\nexpect: bugs.lua:*frequent*\r\n' | iconv -t UTF-16 >windows.txt
exits 0 faultline run bugs.lua --seed 1 --known windows.txt
printf '\nleese: x\n' >typo.txt
exits 2 faultline run bugs.lua --known typo.txt
says "typo.txt:2:"
for file in missing.txt . /dev/zero; do
    exits 2 faultline run bugs.lua --known "$file"
done
for seed in $(seq 30); do
    LC_ALL=C awk -v seed="$seed" 'BEGIN { srand(seed); printf "%s", seed % 2 ? "lease:" : "\377\376"
        for (i = 0; i < seed * 3; i++) printf "%c", rand() < 0.2 ? 42 : int(rand() * 256) }' >noise.txt
    faultline run param.lua --seed 1 --known noise.txt >"$work/said" 2>&1 || equal 2 $?
done

# A run continues past a known violation, and reports an unrelated one.
cat >both.lua <<'LUA'
scenario "both" { cluster = { read = "lease" }, run = function(c)
  c:await_healthy()
  local old = c:leader()
  local a, b = c:client { endpoints = { old } }, c:client { endpoints = c:followers() }
  a:put("k", "old")
  old:clock { drift = -0.8 }
  c:isolate(old)
  local new = c:await_leader { other_than = old, within = 20*s }
  b:put("k", "new")
  a:get("k")
  if param("lie", false) then
    new:disk { lie = true }
    b:put("k", "lost")
    new:power_off()
    new:restart()
  end
end }
LUA
echo "history: stale result" >stale.txt
exits 0 faultline run both.lua --seeds 3 --jobs 1 --known stale.txt
says "3 known"
exits 1 faultline run both.lua --seeds 3 --jobs 1 --known stale.txt --param lie=true
says "follows a known finding"
finish
