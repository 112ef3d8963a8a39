#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# operations.sh PROGRAM: TLS, authentication and operators' faults on real etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

seeds=1
[ "${FAULTLINE_DEEP:-}" != 1 ] || seeds=5
on_etcd 0 ' 15 held' run "$root/scenarios/servers/operations" --seeds "$seeds" --jobs 1
! grep -q 'encrypted or unreadable' out || fail "peer TLS blinded the Raft checkers"

test_case "another client's failed transfer delays an expiry, and the report says so"
write_case 'c:await_healthy()
    local leader, target = c:leader(), c:followers()[1]
    local cli = c:client { endpoints = leader }
    target:crash()
    cli:put("k", "v", { lease = assert(cli:grant(3*s)) })
    sleep(2.7*s)
    c:exec { "etcdctl", "--endpoints", c:endpoints { leader }, "move-leader", target.member_id }
    expect(cli:get("k") == "v")
    sleep(5*s)
    expect(cli:get("k") == nil)' 'members = 3'
on_etcd 0 'it fell due during a failed transfer' run case.lua

# The second run of a process, and a run in another process, repeat the first.
write_case 'expect(c:client():put("k", "v"))' 'tls = true, auth = true'
on_etcd 0 'digest' replay case.lua --seed 1
grep -o 'digest [0-9a-f]*' out >first
on_etcd 0 "$(cat first)" replay case.lua --seed 1
write_case 'expect(not c:client():put("k", "v"))' 'tls = true, auth = true'
on_etcd 1 'expect: ' run case.lua

echo 'scenario "case" { seeds = 1, cluster = { client_tls = true }, run = function(c)
    local client = c:client()
    c:await_healthy()
    expect(client:get("valid") == "passed")
    c[1]:certificate { expires = -2*s }
    expect(client:get("expired") == "passed")
    c:dns(c[1], false)
    expect(client:get("unnamed") == "passed")
end }' >case.lua
gives 0 ' 1 held' run case.lua --server "$here/../server/drivers/tls_driver.lua" --server-binary "$etcd"
gives 3 'needs TLS' run case.lua
on_etcd 0 ' 1 held' run "$here/renewals.lua" --seeds "$seeds" --jobs 1

# TLS and authentication that the scenario sets up by itself.
secure='--listen-client-urls=https://0.0.0.0:2379 --advertise-client-urls=https://m1:2379'
write_case 'expect(c:client():put("k", "v"))' "args = '--auto-tls $secure'"
on_etcd 0 ' 1 held' run case.lua
write_case 'c:await_healthy() for _, words in ipairs { { "user", "add", "root:x" }, { "user", "grant-role", "root", "root" },
    { "auth", "enable" } } do c:exec { "etcdctl", table.unpack(words) } end' 'args = "--bcrypt-cost=4"'
on_etcd 3 'auth = true' run case.lua

write_case 'c:await_healthy() c[1]:crash() c[1]:disk { file = "/nowhere/", remove = true }'
on_etcd 2 'found no path with "/nowhere/" on m1, which has: /etcd/member' run case.lua
runs 2 'is running' 'c[1]:disk { file = "/wal/", truncate = 0 }'
runs 2 'part of a path' 'c[1]:disk { file = "wal", rot = 1 }'
runs 2 'part of a path' 'c[1]:crash() c[1]:disk { remove = true }'
runs 2 'auth = true' 'c:client { user = "a", password = "b" }'
runs 2 'member and a port' 'c:client { endpoints = "m1:x" }'

test_case "templates call gRPC over mutual TLS"
cp "$etcd" secure
cat >secure.lua <<'END'
return {
  tls = true, cluster = { members = 1 },
  start = "./secure --listen-client-urls https://0.0.0.0:2379 --advertise-client-urls https://{name}:2379 --client-cert-auth"
    .. " --cert-file /etc/tls/cert.pem --key-file /etc/tls/key.pem --trusted-ca-file /etc/tls/ca.pem",
  put = 'GRPCS :2379/etcdserverpb.KV/Put {"1":"{key}","2":"{value}"}',
  get = 'GRPCS :2379/etcdserverpb.KV/Range {"1":"{key}"}',
}
END
write_case 'c:await_healthy() expect(c:client():put("k", "v")) expect(c:client():get("k") == "v")'
gives 0 ' 1 held' run case.lua --server secure.lua
sed s/GRPCS/GRPC/ secure.lua >plain.lua
gives 2 'TLS needs GRPCS' run case.lua --server plain.lua
sed 's/https:/http:/g; s/ --client-cert-auth//' secure.lua >plain.lua
gives 2 'hint: .*must serve TLS .*/etc/tls/cert.pem' run case.lua --server plain.lua
sed 's/tls = true,//' secure.lua >plain.lua
gives 2 'only with tls = true' run case.lua --server plain.lua
finish
