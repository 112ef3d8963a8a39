#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# go_retry.sh PROGRAM: time passes for goroutines that retry until another one has run, without a mark.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "programs need x86-64"
requires go
go_build -o retry "$root/tests/servers/linux/retry.go"

echo 'scenario "case" { seeds = 2, run = function(c)
  local result = c:exec { "retry", param("mode", "") }
  expect(result.status == 0 and tonumber(result.stdout) < 1000, result.stdout)
end }' >case.lua

for mode in plain clock yield; do
    test_case "attempts of the kind $mode"
    gives 0 '1 held' run case.lua --server none --program ./retry --param mode=$mode --jobs 1 --verify
    lacks 'kept computing\|was marked'
done
finish
