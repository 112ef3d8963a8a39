#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# audits.sh PROGRAM CC: a strict scenario does not pass on an audit that it has neither completed nor read.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"

# audits STATUS PATTERN BODY [OPTIONS]
audits() {
    write_case "expect(c:client():put('audit', 'on'))
$3" "${4:-}"
    gives "$1" "$2" run case.lua --seeds 2 --jobs 1
}
cut='c:isolate(c:followers()[1]) expect(c:client { endpoints = c:leader() }:put("k", "v"))'
helper='local function check() return c:audit() end
'

for call in 'c:audit()' 'local _ = c:audit()' "$helper check()" 'pcall(c.audit, c)'; do
    test_case "an abandoned audit is ignored by $call"
    audits 3 'case.lua:.*: no run completed the audit' "$cut
$call"
done
has '^optional final checks that did not run (use more seeds): catch_up'

for call in 'expect(not c:audit())' 'local _, why = c:audit() expect(why == "abandoned")' 'if c:audit() then error("no") end' \
    "$helper expect(not check())" 'local t = {} t.ok = c:audit()'; do
    test_case "an abandoned audit is read by $call"
    audits 0 'not audited' "$cut $call"
done
audits 1 '^expect: ' "$cut expect(c:audit())"

test_case "one complete run is enough, but not another audit"
audits 0 'not audited' "$cut if c:seed() == 2 then c:heal() end c:audit()"
audits 3 'case.lua:4: no run completed' "c:audit()
$cut c:audit()"

test_case "a scenario may intend that"
audits 0 'not audited' "$cut c:audit()" 'intends = { "skipped_assertion" },'

test_case "a voter that is down leaves an audit incomplete, and a small cluster only a named step"
audits 3 'because a voter is down' 'c:followers()[1]:crash() c:audit()'
audits 0 'fewer than three' 'c:audit()' 'cluster = { members = 1 },'
audits 3 'fewer than three' 'c:audit { steps = { "serve", "minority" } }' 'cluster = { members = 1 },'

test_case "without progress or a quorum, no step runs"
audits 3 'not audited: any step' 'c:audit()' 'checks = { progress = false },'
audits 3 'not audited: any step' 'c:audit()' 'tolerance = "exceeded",'
audits 3 'had no quorum' 'for _, m in ipairs(c:followers()) do m:crash() end c:audit()'

test_case "only the named victims fail, and only the named steps are missed"
audits 0 '^faults injected: 2 isolate$' 'c:audit { steps = { "minority" }, victims = c[2] }'
lacks 'no seed ran'

test_case "the newest configuration counts, whichever member has an older one"
for id in 1 4; do
    audits 0 '1 held' "c:isolate(c[$id]) sleep(10) expect(c:remove_member(c[$id])) sleep(1)
        expect(c:audit { steps = { 'serve' } })" 'cluster = { members = 4 },'
done

test_case "the audit leaves the scenario's keys alone"
audits 0 '1 held' 'c:audit() expect(c:client():get("audit") == "on")'

test_case "what a run has skipped is evidence"
write_case "c:await_leader() $cut expect(not c:audit())"
gives 0 '' run case.lua --db runs.db
command_gives 0 '^skipped audit: catch_up and later' sqlite3 runs.db "SELECT text FROM limitation WHERE kind = 'count'"
finish
