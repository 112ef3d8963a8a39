#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# lasting.sh PROGRAM: a client's health must last and depend on the store, and a finding shows what happened.
set -eu
# shellcheck source=tests/script/lock_check/service.sh
. "$(dirname "$0")/service.sh"
small='cluster = { members = 1 }, outage = 12'
brief='outage = 12'
follower='the store loses a follower'
cut='the program is cut off'

within=8 # A partial failover is watched for that long.
serves 1 ' [3-7][0-9] %  .*partial failover' work rotating "$follower" "$brief"
has 'accept = "partial failover"'
serves 0 ' [3-7][0-9] %  .*held; partial failover accepted' work rotating "$follower" \
    "$brief, accept = 'partial failover'"
serves 0 ' \(9[0-9]\|100\) %  .*held$' work sound "$follower" "$brief"
within=20

serves 1 'no recovery' work resigned "$cut" "$small"
has 'did not use the store again'
serves 0 'held; worked without the store' work caching "$cut" "$small"
has 'does not measure the store'
serves 1 'no recovery' work spinning "$cut" 'cluster = { members = 1 }, outage = 30'

serves 1 'stale value' watch stale 'the store is partitioned' "$brief"
serves 1 'missed change' watch skipping "$cut" "$small"
has 'a burst of changes'
serves 1 'missed change' watch orphaned "$cut" "$small"
has 'a deletion and a write'

test_case "a silent watch and a compacted one get different reports"
serves 1 'no failover' watch patient "$follower" "$brief"
has 'is connected to m[123]:2379 since .*last received'
lacks 'holds without the check'
serves 1 'no recovery' watch resuming "$cut" "$small"
has "the check compacts the store's history"
has 'log: error: the watch was canceled'
has "the row holds without the check's compaction"

test_case "a function can ask the program, and its failures are counted"
cat >src/proxy.py <<'END'
import os, socket
hosts = [url[7:].split(":")[0] for url in os.environ["HOSTS"].split(",")]
listener = socket.create_server(("", 80))
while True:
    with listener.accept()[0] as link:
        link.recv(4096)
        hosts.append(hosts.pop(0))
        try:
            socket.create_connection((hosts[0], 2379), 0.5).close()
            link.sendall(b"HTTP/1.0 200 OK\r\n\r\n")
        except OSError:
            link.sendall(b"HTTP/1.0 502 Bad Gateway\r\n\r\n")
END
cat >case.lua <<'END'
client_check { "python3", "-IS", "/app/proxy.py", within = 8, outage = 12, working = function(c, app)
  local reply = c:http("GET", "http://" .. app.name .. "/")
  return reply and reply.status == 200, reply and reply.status
end }
END
checks 1 '^expect: partial failover: .* [1-9][0-9]* of [0-9]* probes failed' --filter "$follower"
has 'fails the probe .working.: 502 ([0-9]* times'
lacks 'never fired'

test_case "a store that is down at the start is no error of the script"
cat >case.lua <<'END'
client_check { "python3", "-IS", "/app/service.py", "watch", watches = "/config", shows = "^config is (.*)", within = 5,
  cluster = { members = 1 }, setup = function(c) c[1]:crash() end }
END
checks 3 'the store itself did not take a write' --filter "$cut"

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    within=300
    serves 0 held watch polling the
    for trait in pausing bursting caching; do
        serves 0 held work $trait the
    done
fi
finish
