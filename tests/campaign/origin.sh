#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# origin.sh PROGRAM: whoever finds a table, a figure, a page or a results file can tell what made it; and
# the same program under another commit goes on with what it began.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
requires gnuplot

# of FILE PATH: a value in a JSON file.
of() {
    sqlite3 :memory: "SELECT json_extract(CAST(readfile('$1') AS TEXT), '$2')"
}

printf 'return 7\n' >later.lua
cat >own.lua <<'LUA'
param("a", "")
experiment "it's = one" {
  seeds = 2,
  cluster = { members = 1 },
  run = function() record("seven", require("later") + random(5)) end,
  figure = { kind = "cdf", x = "seven" },
}
LUA
"$program" sweep own.lua -o out --param "a=b c" --html page.html --json report.json >said
made=out/it-s-one.origin.json
is "command" '["faultline","sweep","own.lua","--param","a=b c"]' "$(of $made '$.made[0].command')"
grep -q "faultline sweep own.lua --param &#39;a=b c&#39;" page.html || is "the page" "the command" "none"
is "seeds" 1..2 "$(of $made '$.seeds')"
is "a script" "$(sha256sum <own.lua | cut -c 1-64)" "$(of $made '$.made[0].scripts."own.lua"')"
is "one that is required later" "$(sha256sum <later.lua | cut -c 1-64)" "$(of $made '$.made[0].scripts."later.lua"')"
xmllint --xpath '//*[local-name()="metadata"]/text()' out/it-s-one.svg | sed 's/&amp;/\&/g' >figure.json
is "the figure's" "$(of $made '$.made')" "$(of figure.json '$.made')"
is "the scripts, in the report" "$(of $made '$.made[0].scripts')" "$(of report.json '$.made[0].scripts')"
is "the results file's" "$(of $made '$.made')" "[$(sqlite3 out/results.db 'SELECT text FROM origin')]"
is "the script in it" "$(cat own.lua)" "$(sqlite3 out/results.db "SELECT CAST(text AS TEXT) FROM script WHERE file = 'own.lua'")"
commit=$(of $made '$.made[0].commit')
grep -q "commit ${commit:-unknown} (" page.html || is "the page" "its commit" "none"
"$program" version -v | grep -q "commit ${commit:-unknown}" || is "version -v" "$commit" "$("$program" version -v)"

# Another commit of the same source.
{ printf "0123456789abcdef clean"; head -c 58 /dev/zero | tr '\0' '\n'; } >section
objcopy --update-section .faultline_commit=section "$program" other
./other version -v | grep -q "commit 0123456789abcdef (clean)" || is "another commit" "its name" "$(./other version -v)"
./other sweep own.lua -o out --param "a=b c" --seeds 3 >said 2>&1
[ ! -e out/earlier ] || is "the same program" "more runs" "$(cat said)"
is "what made them" 2 "$(sqlite3 out/results.db 'SELECT count(*) FROM origin')"
./other sweep -o out --resume >said 2>&1 || is "resumed" "it goes on" "$(cat said)"

# stamped WANTED: what the build would say of the source in this folder.
stamped() {
    cp "$program" stamp
    cmake -D SOURCE="$work/source" -D PROGRAM="$work/stamp" -D OBJCOPY=objcopy -D FILE="$work/last" \
        -P "$here/../../sim/cmd/commit.cmake"
    ./stamp version -v | grep -qF "$1" || is "a build" "$1" "$(./stamp version -v)"
}
mkdir -p source/sim/cmd
cp "$here/../../sim/cmd/archived" source/sim/cmd
stamped "commit unknown: built outside of git"
echo 00112233445566778899aabbccddeeff00112233 >source/sim/cmd/archived
stamped "commit 00112233445566778899aabbccddeeff00112233 (archive)"
finish
