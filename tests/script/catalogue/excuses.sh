#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# excuses.sh PROGRAM: a known bug excuses the failures that depend on its key, and no others.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

cat >checks.lua <<'END'
local checks = {}
function checks.is_one(cli, key)
  local value = cli:get(key)
  return function() expect(value == "1") end
end
return checks
END
awk '/^== / { file = sprintf("%02d.case", ++count) } file { print >file }' "$here/excuses.txt"
for file in *.case; do
    read -r _ wanted name <"$file"
    test_case "$name: $wanted"
    cat >case.lua <<END
scenario "case" { strict = $wanted == 3, seeds = 1, limit = 30*s, cluster = { members = 1 }, run = function(c)
local cli = c:client()
local revision = cli:txn { success = { { "put", "k", 1 }, { "delete", "k", "\0" } } }.revision
cli:put("k", 2); cli:compact(revision); sleep(300*ms)
local w = cli:watch("k", { rev = revision }); sleep(1*s)
$(sed 1d "$file")
end }
END
    case $wanted in
    0) pattern='excused this failure' ;;
    1) pattern='this follows a known finding' ;;
    2) pattern='script error: case.lua' ;;
    *) pattern='verdicts#an-input-was-not-used' ;;
    esac
    ends_saying "$wanted" "$pattern" run case.lua --known shipped --server etcd --server-binary "$etcd"
done

test_case "a seed that shares its boot is traced as itself"
cat >shared.lua <<'END'
scenario "shared" { seeds_per_boot = 3, cluster = { members = 1 }, run = function(c)
  local cli = c:client()
  local revision = cli:txn { success = { { "put", "k", 1 }, { "delete", "k", "\0" } } }.revision
  c:end_boot()
  cli:put("k", 2); cli:compact(revision); sleep(300*ms)
  cli:watch("k", { rev = revision }); sleep(1*s)
  expect(cli:get(choose_evenly("key", { "k", "k", "a" })) == "x")
end }
END
ends_saying 1 '3 seeds, 1 violated' run shared.lua --seeds 3 --jobs 1 --known shipped --server etcd --server-binary "$etcd"
says 'excused this failure'

# after_stale_read STATUS PATTERN KEY
after_stale_read() {
    sed "s/reader:get(\"door\")/if & == 'open' then expect(reader:get('$3') == 'ajar') end/" \
        "$root/scenarios/servers/etcd/20418-stale-read.lua" >stale.lua
    on_etcd "$1" "$2" run stale.lua --known stale.txt --seeds 1
}
test_case "a stale read concerns its own key"
printf 'history: stale read\nmonotone: *\n' >stale.txt
after_stale_read 0 'excused this failure' door
after_stale_read 1 'expected reader:get' window
finish
