#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# fixed.sh PROGRAM: the steps of a reproduction never show its bug's cause in a release of etcd that has the fix.
# Each gets one seed, or five with FAULTLINE_DEEP=1. fixed.lua looks for the cause, regardless of the version.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
seeds=1
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=5

"$faultline" list --bugs --server etcd --server-binary "$etcd" |
    sed -n '/^known bugs that do not/,$s/^  \([^:]*\): .*(\(fixed in\|not seen on\) .*/\1/p' >fixed
"$faultline" list --bug-table --server etcd --server-binary "$etcd" >table
if ! grep -qvx '#14370' fixed; then # That bug has no cause.
    echo "skipped: this etcd has no fix for a bug with a cause; set FAULTLINE_ETCD to a later one"
    exit 77
fi

# A copy of the program takes this folder for its shipped catalogue.
folder=scenarios/servers/etcd
mkdir -p bin scenarios/servers
cp "$faultline" bin/faultline
faultline=$work/bin/faultline
cp -r "$root/$folder" scenarios/servers
mv $folder/known_bugs.lua $folder/shipped_bugs.lua
cp "$here/fixed.lua" $folder/known_bugs.lua

# ask FILE SEEDS: every run fails at its end, so that the catalogue is asked. Leaves the matches in `seen`.
ask() {
    {
        echo 'local declare = scenario; local function scenario(name) return function(own) local run = own.run'
        echo 'own.run = function(c) run(c); sleep(2*s); expect(false, "the end") end; declare(name)(own) end end'
        cat "$folder/$1"
    } >$folder/case.lua
    on_etcd 1 'violated' run $folder/case.lua --seeds "$2" --jobs 1 --json report.json
    lacks 'the catalogue failed'
    python3 -c 'import json
for finding in json.load(open("report.json"))["findings"]: print(finding.get("bug", {}).get("id"))' >seen
}

test_case "the probe sees the cause of a bug that this release has"
ask 22340-lost-snapshot-file.lua 4
has '^#22340$' seen

while read -r bug; do
    test_case "$bug"
    files=$(grep -F -e "| [$bug](" -e "| $bug |" table | grep -o '[a-z0-9-]*\.lua' || true)
    for file in $files; do
        ask "$file" $seeds
        ! grep -qxF "$bug" seen || fail "$file shows the cause of $bug in a release that has the fix"
    done
done <fixed
finish
