#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# incomplete.sh PROGRAM: a campaign that did not run everything never looks green.
# shellcheck source=tests/campaign/harness.sh
. "$(dirname "$0")/harness.sh"

export GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary
faultline run two.lua --seeds 1000000 --jobs 1 --tap --junit x.xml --html x.html --db x.db >x.tap 2>log &
campaign=$!
await has_runs x.db
stop 3
equal 2 "$(grep -c '^not ok' x.tap)"
exits 1 prove --exec cat x.tap
says "0 of 2 scenarios held (incomplete)" summary
says "Incomplete campaign" x.html
equal 1 "$(xmllint --xpath 'count(//testcase[@name="holds"]/error)' x.xml)"
rm summary
exits 3 faultline merge x.db -o all.db
says "0 of 2 scenarios held (incomplete)" summary

exits 1 faultline run two.lua param.lua --seeds 2 --jobs 1 --fail-fast --tap --junit x.xml --db x.db
says "not ok 3 - param.lua"
says "1 of 3 scenarios held (incomplete)" summary
says "stopped by --fail-fast after 3 runs" x.xml
exits 1 faultline report x.db -o x.json
says "did not finish"
unset GITHUB_ACTIONS

# Root reads every folder unless it drops these capabilities.
unprivileged=
[ "$(id -u)" != 0 ] || unprivileged="setpriv --bounding-set -dac_override,-dac_read_search --inh-caps -all"
mkdir -p folder/sub/deeper
cp param.lua folder
cp two.lua folder/sub/deeper
for mode in 0 444; do
    chmod "$mode" folder/sub
    # shellcheck disable=SC2086 # The words of a command, or none.
    exits 2 $unprivileged faultline run folder --seeds 1
    chmod 755 folder/sub
    says "folder/sub"
    says "cannot be read: Permission denied"
done
finish
