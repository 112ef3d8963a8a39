#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# first_run.sh PROGRAM: scenarios/run.sh keeps one report per system and applies a server's known findings.
# It runs in a small imitation of the repository, in which building and downloading do nothing.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../servers/server/common.sh"
mkdir -p build scenarios/failures scenarios/servers/claims scenarios/servers/etcd
cp "$root/scenarios/run.sh" scenarios
touch scenarios/build.sh scenarios/servers/download.sh
ln -s "$faultline" build/faultline
echo 'scenario "case" { seeds = 1, claims = { "leader.elected" }, cluster = { members = 1 },
  run = function() expect(param("holds", true), "on purpose") end }' |
    tee scenarios/failures/case.lua >scenarios/servers/claims/case.lua

# The shipped files parse, and accept no unrelated finding.
for known in "$root"/scenarios/servers/*/known.txt; do
    gives 1 'new findings' run scenarios/failures --param holds=false --known "$known"
done

printf '#!/bin/sh\nexec sh scenarios/run.sh "$@"\n' >first-run
chmod +x first-run
faultline=$work/first-run
page=report-etcd-$("$etcd" --version | sed -n 's/^etcd Version: //p').html

# Without a report of the model, the usual name leads to the server's.
on_etcd 0 "^build/$page\$"
is "the target of report.html" "$page" "$(readlink build/report.html)"
gives 0 '^build/report.html$'
has 'held on the built-in core</title>' build/report.html
has 'held on etcd .*</title>' "build/$page"

on_etcd 1 "^build/$page\$" --param holds=false
has 'held on the built-in core</title>' build/report.html
is "the reports" "build/$page build/report.html" "$(echo build/*.html | tr ' ' '\n' | LC_ALL=C sort | xargs)"

echo 'expect: case.lua:*: on purpose' >scenarios/servers/etcd/known.txt
on_etcd 0 '^known finding in 1 run: expect' --param holds=false
gives 1 'violated' --param holds=false
# The user's file replaces the server's.
: >empty.txt
on_etcd 1 'violated' --param holds=false --known empty.txt

# A run that does not start leaves no earlier report behind.
gives 2 'nonsense' --nonsense
for report in build/report.html build/report.json; do
    [ ! -e $report ] || fail "found a stale $report"
done
finish
