#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# machine.sh PROGRAM: the distribution's tools and runtimes work on a simulated machine.
set -eu
here=$(cd "$(dirname "$0")" && pwd)/machine
PATH=$PATH:/usr/sbin:/sbin
for tool in /usr/bin/python3 ss ip; do
    command -v "$tool" >/dev/null || { echo "skipped: $tool is not installed"; exit 77; }
done
# shellcheck source=tests/helpers.sh
. "$here/../../../helpers.sh"
cp "$here"/* .

gives 0 '5 held' run sockets.lua --server driver.lua --seeds 1 --jobs 1
gives 0 '1 held' run starts.lua --server driver.lua --jobs 1 --param count=20 --verify
questions=$([ "${FAULTLINE_DEEP:-}" = 1 ] && echo 200000 || echo 2000)
gives 0 '4 held' run names.lua --server driver.lua --seeds 1 --jobs 1 --param "questions=$questions"

# A request that is not emulated would turn the final failure into "not judged".
fails() {
    echo "scenario 'case' { run = function(c) $1 expect(false, 'the end') end }" >case.lua
    shift
    ends "$@" run case.lua --server driver.lua --seeds 1 --jobs 1
}
fails "c:exec{'python3', '/probe.py', 'with_sockets', 'sh', '-c', 'ss -anp; ip addr; ip route'}" 1
says 'the end'
fails "c:exec{'python3', '/probe.py', 'start_like_servers'}" 1
says 'the end'

fails 'c:dns(c[1], { silent = true, fails = true })' 2
says 'exclude each other'
fails 'c:dns(c[1], { address = "nowhere" })' 2
says 'expected a machine or an IPv4 address'

missing="c:exec{'python3', '/probe.py', 'ask_too_much'}"
fails "$missing" 3
says 'SO_PEEK_OFF (socket option 42 at level 1), UDP_CORK (socket option 1 at level 17), control message SCM_TXTIME'
sed -i 's/guarantees = {}/&, optional_calls = { "SO_PEEK_OFF", "socket option 1 at level 17", "control message SCM_TXTIME" }/' driver.lua
fails "$missing" 1

# Node.js probes for protection keys.
if [ -x /usr/bin/node ]; then
    sed -i 's|"sleep", "/usr/bin/python3"|&, "/usr/bin/node"|' driver.lua
    fails "expect(c:exec{'node', '-e', 'console.log(41)'}.stdout == '41\\\\n')" 1
    says 'the end'
fi
finish
