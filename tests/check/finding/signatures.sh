#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# signatures.sh PROGRAM: accepting a finding accepts no other message, wherever the two differ.
set -eu
# shellcheck source=tests/check/finding/common.sh
. "$(dirname "$0")/common.sh"

# with_message MESSAGE STATUS PATTERN [OPTION…]: like `gives`, for the scenario $kind.
with_message() {
    message=$1 status=$2 pattern=$3
    shift 3
    gives "$status" "$pattern" run "$here/messages.lua" --program sh --jobs 1 --filter "$kind" --param "message=$message" "$@"
}

long=$(printf '%0700d' 0 | tr 0 z)
for kind in expect assertion exit; do
    for prefix in "after recovery;" "failed; note:" "failed [at" "$long"; do
        test_case "$kind: messages that differ after $(printf %.20s "$prefix")"
        with_message "$prefix peer 1 timed out" 1 '^new findings' -v
        sed -n '/^new findings/{n;p;}' out >known
        with_message "$prefix peer 22 timed out" 0 ' 1 known' --known known
        with_message "$prefix an entry was lost" 1 '^new findings' --known known --db other.db
        gives 1 '^new findings' merge other.db -o merged.db --known known
        rm merged.db
    done
done

test_case "a line that ends early accepts no longer message, and the run prints its replacement"
kind=expect
echo 'expect: messages.lua:4: expected false: slow start' >known
with_message "slow start" 0 ' 1 known' --known known
with_message "slow start; and a write was lost" 1 'line 1: expect: .*slow start$' --known known
sed -n '/^new findings/{n;p;}' out >known
with_message "slow start; and a write was lost" 0 ' 1 known' --known known

test_case "the line for one crash accepts no graver one with the same last words"
cat >worker.lua <<'END'
scenario "worker" { run = function(c)
  c:app { "sh", "-c", ("echo '%s' >&2; echo 'shutting down' >&2; exit 1"):format(param("before", "")) }
  sleep(2*s)
end }
END
set -- run worker.lua --program sh --seed 1
gives 1 '^new findings' "$@" -v
sed -n '/^new findings/{n;p;}' out >known
gives 0 ' 1 known' "$@" --known known
gives 1 '^new findings' "$@" --known known --param 'before=FATAL: checksum mismatch in the ledger'

test_case "a blank line does not replace an exit's last words"
for blank in ' ' '\r' '\t \r'; do
    printf '%s\n' 'scenario "blank" { run = function(c)' \
        "c:app { 'sh', '-c', 'echo out of luck; echo \"$blank\"; exit 1' } sleep(2*s) end }" >blank.lua
    gives 1 'exit status 1 after: out of luck' run blank.lua --program sh --seed 1
done
finish
