#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# moved_lines.sh PROGRAM: an annotation points at the failed line, and a signature follows that line when it moves.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"

# write_twins STATEMENT: it stands on lines 3 and 5, and --param fails= chooses the one that fails.
write_twins() {
    cat >case.lua <<END
scenario "case" { seeds = 1, cluster = { members = 1 }, run = function()
  local ok = param("fails", 1) ~= 1
  $1
  ok = param("fails", 1) ~= 2
  $1
end }
END
}

annotates() { command_gives "$1" "^::error file=$2,line=$3," env GITHUB_ACTIONS=true "$faultline" run case.lua; }

for statement in 'expect(ok, "it is so")' 'eventually(function() return ok end, { within = 1*s })'; do
    test_case "$statement"
    write_twins "$statement"
    annotates 1 case.lua 3
    gives 1 '^new findings' run case.lua -v
    sed -n '/^new findings/{n;p;}' out >known.txt
    sed 's/@[0-9a-f]*:/:3:/' known.txt >released.txt
    gives 0 '^known findings' run case.lua --known released.txt

    sed -i '3s/.*/-- A comment.\n    & -- Another./' case.lua
    gives 0 '^known findings' run case.lua --known known.txt --db moved.db
    lacks 'matched no finding'
    gives 0 'known' report moved.db -o moved.json
    rm moved.db
    gives 1 '^new findings' run case.lua --known known.txt --param fails=2
done

test_case "a script error and a module are annotated too"
write_twins 'error("wrong")'
annotates 2 case.lua 3
printf '\nreturn function(ok) expect(ok) end\n' >checks.lua
write_twins 'require "checks"(ok)'
annotates 1 '[./]*checks.lua' 2
finish
