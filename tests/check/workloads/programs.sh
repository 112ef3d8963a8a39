#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# programs.sh PROGRAM COMPILER: the protocol of client programs.
set -eu
[ -x /usr/bin/python3 ] || { echo "skipped: needs /usr/bin/python3"; exit 77; }
# shellcheck source=tests/check/workloads/helpers.sh
. "$(dirname "$0")/helpers.sh"
mkdir app
cp "$root/tests/check/workloads/client.py" app/

program='d.programs[2], d.mounts, d.guarantees = "/usr/bin/python3", { ["/app"] = "./app" }, {}
    d.client = { "python3", "-IS", "/app/client.py",
      operations = { "get", "put", "cas", "transact", "append", "read_log", "enqueue", "dequeue", "act" } }'
variant "$program"
act='cli = c:client { endpoints = c[1], timeout = 2*s }; local function act(what) return select(2, cli:invoke("act", what)) end'

plays 0 '1 held' "$act"'
    expect(cli:get("k") == nil and cli:put("k", "v") and cli:get("k") == "v")
    expect(cli:txn { compare = { { "k", "value", "=", "v" } }, success = { { "put", "k", "w" } } }.succeeded)
    expect(not cli:txn { compare = { { "k", "version", "=", 0 } }, success = { { "put", "k", "x" } } }.succeeded)
    expect(json.encode(cli:transact { { "append", 1, 5 }, { "read", 1 } }) == "[[5]]")
    expect(cli:append(1, 8) == 0 and cli:append(1, 9) == 1 and json.encode(cli:read_log(1, 1)) == "[[1,9]]")
    expect(cli:enqueue(1, 4) and cli:dequeue(1) == 4 and cli:dequeue(1) == nil)
    expect(cli:add(1, 1), "operations that the program lacks stay with the driver")
    expect(act("move").member == "m2" and #act().big == 100000)' --verify

# It outlives its member and its own errors. An exit or a timeout replaces it.
plays 0 '1 held' "$act"'
    local pid = act().pid
    c[1]:crash(); sleep(2*s); c[1]:restart()
    expect(act("fail").code == "aborted" and not act("fail").unknown and act("fail").reason == "as asked")
    expect(act("info").unknown and act().pid == pid)
    local err = act("exit")
    expect(err.unknown and err.reason:find("status 3") and act().count == 1)
    expect(act("hang").unknown)
    sleep(1*ms)
    expect(act().count == 1)'

plays 2 'reply to act: found "hello", expected a JSON object' "$act; act('chatter')"
plays 2 'reply to act: type: found "maybe"' "$act; act('maybe')"

# The checkers see its operations: each process has its own data, so the final reads miss everything.
variant "$program d.guarantees, d.cluster = { 'isolation' }, { members = 1 }"
plays 1 'isolation: lost-write' 'cli:transact { { "append", 1, 1 } }'
variant "$program d.guarantees, d.cluster = { 'history' }, { members = 1 }"
plays 1 'not linearizable' 'cli:put("k", "v"); c:client {}:get("k")'

variant 'd.client = { "python3", operations = { "get", "put" } }'
plays 2 'the program must be listed in' ''
variant 'd.client = { "idle" }'
plays 2 'client.operations: found nothing' ''
finish
