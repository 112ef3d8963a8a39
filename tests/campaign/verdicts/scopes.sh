#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# scopes.sh PROGRAM COMPILER: a line that a campaign prints for --known accepts the failure of its scenario, and of no other.
set -eu
# shellcheck source=tests/campaign/verdicts/common.sh
. "$(dirname "$0")/common.sh"
echo 'return function(c, value) local cli = c:client() cli:put("k", "1") expect(cli:get("k") == value) end' >shared.lua

# is_scoped COMMAND FIRST SECOND: two declarations, up to their first option, share an assertion.
is_scoped() {
    test_case "$2 and $3"
    printf '%s seeds = 1, run = function(c) require("shared")(c, "2") end }\n' "$2" >a.lua
    printf '%s seeds = 1, run = function(c) require("shared")(c, param("b", "1")) end }\n' "$3" >b.lua
    set -- "$1" a.lua b.lua --jobs 1 -v
    gives 1 '^new findings' "$@"
    sed -n '/^new findings/{n;p;}' out >known
    gives 0 '^known findings' "$@" --known known
    gives 1 '^new findings' "$@" --known known --param b=x

    gives 1 '^new findings' "$@" --param b=x
    grep '^  \[scenario: ' out >known
    is "the lines" 2 "$(wc -l <known)"
    gives 0 '^known findings' "$@" --known known --param b=x
}

is_scoped run 'scenario "old" {' 'scenario "new" {'
is_scoped run 'scenario "old" {' 'scenario "older" {'
is_scoped run 'scenario "same" {' 'scenario "same" {'
is_scoped run 'scenario " m[1]: é\n" {' 'scenario "m[2]" {'
is_scoped sweep 'experiment "old" { grid = { x = { 1, 2 } },' 'experiment "older" {'
finish
