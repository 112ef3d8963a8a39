#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# help.sh PROGRAM: each command's example is valid, and each option has a task and is in every form of the help.
set -euf
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"

for topic in man bash zsh fish options; do
    ends 0 help "$topic"
    mv said "$topic"
done
commands=$("$faultline" help | sed -n 's/^  \([a-z][a-z]*\) .*/\1/p' | grep -vx -e help -e version)
is "commands with options" 20 "$(echo "$commands" | wc -l)"

for command in $commands; do
    "$faultline" help "$command" >full
    "$faultline" help "$command" --brief >brief
    ! grep -q '^Other:' full || fail "$command has an option without a task; give its row one in sim/campaign/options.def"
    example=$(sed -n "s/^example: faultline $command //p" full)
    [ -n "$example" ] || fail "$command has no example"
    # shellcheck disable=SC2086 # The options before --help are parsed.
    gives 0 "^usage: faultline $command" "$command" $example --help

    bash -c '. ./bash; COMP_WORDS=(faultline "$0" -); COMP_CWORD=2; _faultline; printf "%s\n" "${COMPREPLY[@]}"' \
        "$command" | grep -vx -- --help | sort >completed
    sed -n 's/^  \(-[a-z-]*\) .*/\1/p' full | sort >listed
    cmp -s listed completed || fail "$command: bash completes other options than the help lists"
    is "options of $command in the manual page" "$(wc -l <listed)" \
        "$(awk -v name="$command" '/^\.S[SH]/ { is_in = $2 == name } is_in && /^\.TP/' man | wc -l)"
    is "options of $command for fish" "$(wc -l <listed)" "$(grep -c "_from $command'" fish)"
    is "options of $command for zsh" "$(wc -l <listed)" "$(sed -n "/^$command) /,/;;\$/p" zsh | grep -c "^    '\*")"

    cat brief options | tr -s ' ' >documented
    ! grep '^  -' full | tr -s ' ' | grep -vxFf documented || fail "$command: neither --brief nor help options has that"
done
finish
