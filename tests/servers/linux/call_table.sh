#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test:
# call_table.sh: the manual's tables of system calls and socket options are what sim/servers/linux/calls.def and
# sim/servers/linux/net/options.def say. REWRITE=1 updates them.
# shellcheck disable=SC2129
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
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
}' "$root/sim/servers/linux/calls.def" >>"$made"

printf '\n%s\n' "$(sed -n '/^## Control messages/,/^<!-- Generated/p' "$page")" >>"$made"
LC_ALL=C awk '
/^LINUX_[A-Z]+\(/ {
    split($0, words, /[(,] */)
    support = match($0, /\/\* .* \*\/$/) ? substr($0, RSTART + 3, RLENGTH - 6) : ""
    if (support !~ /^(full|stored|missing|(partial|refused): .*)$/ ||
        (words[1] == "LINUX_MISSING" && support != "missing") || (words[1] == "LINUX_REFUSED") != (support ~ /^refused/)) {
        printf "options.def:%d: found \"%s\", expected the level of support of such an entry\n", NR, support >"/dev/stderr"
        exit 1
    }
    if (!(support in names)) order[++count] = support
    names[support] = names[support] (names[support] == "" ? "" : ", ") "`" words[3] "`"
}
END {
    print "\n| Options | Support | Note |\n|---|---|---|"
    split("full partial stored refused missing", levels, " ")
    for (level = 1; level <= 5; level++) {
        for (i = 1; i <= count; i++) {
            note = substr(order[i], length(levels[level]) + 3)
            if (index(order[i], levels[level]) == 1) {
                print "| " names[order[i]] " | " levels[level] " | " toupper(substr(note, 1, 1)) substr(note, 2) " |"
            }
        }
    }
}' "$root/sim/servers/linux/net/options.def" >>"$made"

if [ "${REWRITE:-}" = 1 ]; then
    cat "$made" >"$page"
elif ! diff "$page" "$made"; then
    echo "scenarios/manual/system-calls.md is outdated: REWRITE=1 sh tests/servers/linux/call_table.sh"
    exit 1
fi
