#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# call_table.sh: the manual's table of system calls is what sim/linux/calls.def says. REWRITE=1 updates it.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
page=$root/scenarios/manual/system-calls.md
made=$(mktemp)
trap 'rm -f "$made"' EXIT

sed '/^<!-- Generated/q' "$page" >"$made"
LC_ALL=C awk '
/^LINUX_(CALL|LIKE|FIXED)\(/ {
    split($0, words, /[(,]/)
    support = match($0, /\/\* .* \*\/$/) ? substr($0, RSTART + 3, RLENGTH - 6) : words[1] == "LINUX_FIXED" ? "" : "full"
    if (support !~ /^(full|(partial|ignored|refused): .*)$/) {
        printf "calls.def:%d: found \"%s\", expected a level of support and a note\n", NR, support >"/dev/stderr"
        exit 1
    }
    if (!(support in names)) order[++count] = support
    names[support] = names[support] (names[support] == "" ? "" : ", ") "`" words[2] "`"
}
END {
    print "\n| Calls | Support | Note |\n|---|---|---|"
    split("partial ignored refused", levels, " ")
    for (level = 1; level <= 3; level++) {
        for (i = 1; i <= count; i++) {
            note = substr(order[i], length(levels[level]) + 3)
            if (index(order[i], levels[level]) == 1) {
                print "| " names[order[i]] " | " levels[level] " | " toupper(substr(note, 1, 1)) substr(note, 2) " |"
            }
        }
    }
    print "| " names["full"] " | full | |"
}' "$root/sim/linux/calls.def" >>"$made"

if [ "${REWRITE:-}" = 1 ]; then
    cat "$made" >"$page"
elif ! diff "$page" "$made"; then
    echo "scenarios/manual/system-calls.md is outdated: REWRITE=1 sh tests/linux/call_table.sh"
    exit 1
fi
