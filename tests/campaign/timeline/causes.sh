#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM CC
# causes.sh PROGRAM CC: a failure gives its rule, then its likely cause with file and line, and unrelated notes last.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

# Like Nomad, it makes a call that is not supported, and exits with 1 after SIGTERM.
"$2" -x c -o server - <<'END'
#include <netinet/in.h>
#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>
static void stop(int signal) { _exit(1); }
int main(int argc, char **argv) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (argc > 1) syscall(SYS_msgget, 1, 0);
    signal(SIGTERM, stop);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 8)) return 2;
    for (;;) {
        char request[64];
        int client = accept(listener, 0, 0);
        if (read(client, request, sizeof request) > 0 && write(client, "OK\n", 3)) close(client);
    }
}
END

# driver LINE: LINE is the fifth of d.lua.
driver() {
    cat >d.lua <<END
local values, d = {}, { name = "tiny", programs = { "./server" }, guarantees = { "progress" }, cluster = { members = 1 } }
function d.start() return { "server" } end
function d.get(m, key) return tcp(m, 7000):send("GET\\n"):read_line() and values[key] end
function d.put(m, key, value) values[key] = value; return tcp(m, 7000):send("PUT\\n"):read_line() == "OK" end
$1
return d
END
}

# starts RULE CAUSE: a line of `out` names that rule, and the next one that cause.
starts() {
    has "^ *$1"
    grep -m 1 -A 1 "^ *$1" out | tail -n 1 >next
    has "^ *likely cause: $2" next
}

test_case 'an undeclared status'
driver 'd.ready = 7000; d.exits = { stop = 2 }'
write_case 'c:await_healthy(); c[1]:stop(); sleep(1)'
rule='assertion: m1 exited unexpectedly: exit status 1$'
cause='d.lua:5: it was asked to stop, but exits.stop does not declare this status'
gives 1 '' run case.lua --server d.lua
starts "$rule" "$cause"

test_case 'an unsupported call comes last'
set -- --server d.lua --server-args unsupported
gives 3 '' run case.lua "$@" --db r.db --junit r.xml --html r.html
starts "unconfirmed failure: $rule" "$cause"
has '^not judged: .*msgget'
gives 3 '' replay case.lua --seed 1 "$@"
starts "unconfirmed failure: $rule" "$cause"
gives 3 '' report r.db -o stored.html
for file in r.xml r.html stored.html; do
    has "exit status 1; likely cause: $cause; .*msgget" $file
done

test_case 'server gives the cause in place of its general hint'
driver 'd.ready = 7000; d.exits = { stop = 2 }'
gives 1 '' server d.lua --server-args unsupported
starts "unconfirmed failure: $rule" "$cause"
! grep -q 'hint:' out || fail 'the hint misleads'

test_case 'a wrong port'
driver 'd.ready = 4999'
gives 3 '' run case.lua --server d.lua
starts 'unconfirmed failure: expect: ' 'd.lua:5: ready: nothing listens on port 4999'

test_case 'a leader function that names nobody'
driver 'd.ready = 7000; function d.leader() return nil end'
gives 1 '' run case.lua --server d.lua
starts 'expect: case.lua:1: c:await_healthy' 'd.lua:5: this function never said that a member leads'
finish
