#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# signatures.sh PROGRAM CC: a crash's signature has its error, and the signatures of 0.3.0 still match.
set -eu
# shellcheck source=tests/results/common.sh
. "$(dirname "$0")/common.sh"

# exits LUA: the member prints these lines, the last of which ends it.
exits() {
    write_case "c:exec({ 'member', 'write', '/data/script', $1 .. '\\n' }, { on = c[1] }); sleep(10)"
    on_member 1 violated run case.lua --json r.json
}
# accepts SIGNATURE
accepts() {
    echo "$1" >known.txt
    on_member 0 ' 1 known' run case.lua --known known.txt
}
exits '"ERROR: cannot open raft.db: invalid database\nshutting down\ngoodbye\nexit"'
has '^  assertion: mN exited unexpectedly: exit status N after: ERROR: cannot open raft.db: invalid database$'
accepts 'assertion: mN exited unexpectedly: exit status N after: goodbye'
exits '"ERROR: a peer is unreachable\nwait\ngoodbye\nexit"'
has '^  assertion: mN exited unexpectedly: exit status N after: goodbye$'

# A long crash report follows the error, as in Valkey.
exits '"loading\n# Unrecoverable error: corrupted nodes.conf \"" .. ("x"):rep(200) .. "\"\n$ objdump core\n" .. ("total_error_replies:0\n"):rep(200) .. "the end\nabort"'
has '^  assertion: mN exited unexpectedly: signal 6 after: # Unrecoverable error: corrupted nodes.conf \[at follow_script'
has ' m1  *log: # Unrecoverable error: corrupted nodes.conf '
for line in 's loading"' 's # Unrecoverable error' '"… lines left out: 1[0-9][0-9]"' 's the end"'; do
    has "$line" r.json
done
accepts "assertion: mN exited unexpectedly: signal 6 $(sed -n 's/^  assertion: .* \(\[at .*\)/\1/p' out)"
accepts 'assertion: mN exited unexpectedly: signal 6 after: the end'
finish
