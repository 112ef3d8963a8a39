#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# signatures.sh PROGRAM CC: a crash's signature has its error, and no other line of the log.
set -eu
# shellcheck source=tests/campaign/timeline/common.sh
. "$(dirname "$0")/common.sh"

# member_follows: runs a member that follows the script on standard input, and expects a violation.
# The line "wait" sleeps for 6 s, "exit" and "abort" end the member, and any other line goes to its log.
member_follows() {
    write_case "local script = [[
$(cat)
]]
c:exec({ 'member', 'write', '/data/script', script }, { on = c[1] })
sleep(10)"
    on_member 1 violated run case.lua --json report.json -v
}

# is_accepted_by SIGNATURE: with this line in --known, the last run is a known finding.
is_accepted_by() {
    echo "$1" >known.txt
    on_member 0 ' 1 known' run case.lua --known known.txt
}

exited='assertion: mN exited unexpectedly:'

test_case "the signature has the error, not the last line of the log"
member_follows <<END
ERROR: cannot open raft.db: invalid database
shutting down
goodbye
exit
END
has "^  .scenario: .*] $exited exit status N after: ERROR: cannot open raft.db: invalid database\$"

is_accepted_by "$exited exit status N after: ERROR: cannot open raft.db: invalid database"

test_case "a signature with the last line accepts nothing"
echo "$exited exit status N after: goodbye" >known.txt
on_member 1 '^new findings' run case.lua --known known.txt

test_case "an error that the server survived is not its exit's message"
member_follows <<END
ERROR: a peer is unreachable
wait
goodbye
exit
END
has "^  .scenario: .*] $exited exit status N after: goodbye\$"

test_case "the error is found before a long crash report, such as Valkey's"
long_operand=$(printf '%200s' '' | tr ' ' x)
statistics=$(seq 200 | sed 's/.*/total_error_replies:0/')
member_follows <<END
loading
# Unrecoverable error: corrupted nodes.conf "$long_operand"
\$ objdump core
$statistics
the end
abort
END
has "^  .scenario: .*] $exited signal 6 after: # Unrecoverable error: corrupted nodes.conf \\[at follow_script"
has ' m1  *log: # Unrecoverable error: corrupted nodes.conf '

test_case "the report keeps the log around the error and at its end"
has 's loading"' report.json
has 's # Unrecoverable error' report.json
has '"… lines left out: 1[0-9][0-9]"' report.json
has 's the end"' report.json

test_case "the message of a stack trace is quoted, and not its last address"
member_follows <<END
E0101 00:00:05.000000 peer.cc:7] error: a peer is unreachable
F0101 00:00:06.141000 log.cc:12] slot 7 has another command
*** Check failure stack trace: ***
$(seq 20 | sed 's/.*/    @           0x42aa&  (unknown)/')
abort
END
has "^  .scenario: .*] $exited signal 6 after: F.* log.cc:N] slot N has another command"
has ' m1  *log: F0101 .* slot 7 has another command'

test_case "so is a plain line before the frames of backtrace_symbols"
member_follows <<END
two leaders in one term
Backtrace:
./server(elect+0x12)[0x42aaa4]
./server(main+0x9)[0x42abb5]
exit
END
has "^  .scenario: .*] $exited exit status N after: two leaders in one term\$"
finish
