#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# proxy_lifetime.sh PROGRAM: etcd's proxy lives through the final checks, and no member is blamed for what the proxy does.
set -eu
# shellcheck source=tests/check/client/common.sh
. "$(dirname "$0")/common.sh"
proxy='"etcd", "grpc-proxy", "start", "--endpoints=m1:2379", "--listen-addr=0.0.0.0:23790", "--data-dir=/tmp/p"'

test_case "a client behind a namespace is refused"
write_case "c:await_healthy()
    c:app { $proxy, '--namespace=team/' }
    sleep(2*s)
    expect(c:client { endpoints = 'a1:23790', reconnect = 1*s }:put('k', 'v'))"
on_etcd 2 'has a --namespace' run case.lua

test_case "a proxy on a member's machine delivers a watch's last event during the final checks"
write_case "c:await_healthy()
    c:app { $proxy, on = c[1] }
    sleep(2*s)
    expect(c:client { endpoints = 'm1:23790', reconnect = 1*s }:watch('', { ['end'] = 'z' }))
    expect(c:client():put('k', 'v'))"
on_etcd 0 '1 held' run case.lua
lacks 'could not fully check'

# The proxy then retries without a pause (etcd#19296), which costs 30 CPU-seconds.
test_case "a proxy on a member's machine shows its stalled watch"
write_case "c:await_healthy()
    c:app { $proxy, on = c[2] }
    sleep(2*s)
    expect(c:client { endpoints = 'm2:23790', reconnect = 1*s }:watch('k'))
    sleep(5*s)
    c[1]:crash()
    c[1]:restart()
    c:await_healthy()
    sleep(5*s)
    expect(c:client():put('k', 'v'))" 'members = 3, auth = true, auth_token = "jwt", auth_ttl = 3*s'
[ "${FAULTLINE_DEEP:-}" != 1 ] || on_etcd 1 '^watch: ' run case.lua

test_case "a proxy that the script has ended blames no member"
write_case "c:await_healthy()
    spawn(function() local _ = c:exec({ $proxy }, { on = c[2], within = 10*s }) end)
    sleep(2*s)
    local cli = c:client { endpoints = 'm2:23790', reconnect = 1*s }
    expect(cli:watch('k') and cli:put('k', 'v'))
    sleep(12*s)
    expect(c:client { endpoints = c[2] }:put('k', 'w'))" 'members = 3'
on_etcd 0 '1 held' run case.lua
finish
