#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# others.sh PROGRAM: tools, applications, HTTP requests and proxies are checked clients of real etcd.
set -eu
# shellcheck source=tests/check/client/common.sh
. "$(dirname "$0")/common.sh"

strict 'programs that change nothing' --program sleep
strict 'etcdctl is a checked workload'
strict 'etcdctl is a checked workload' --param tls=true --param auth=true
for tls in false true; do
    verdict 1 '^durability: acknowledged write lost' 'a write of etcdctl is lost' --param tls=$tls
done
verdict 1 '^durability: acknowledged write lost' 'a write through the gateway is lost'
strict 'a member loses power during a login'
strict 'etcdctl changes members and users' -v
has '3 decisions on access'
for flags in --http1.1,--curves,X25519 --http2,--curves,P-256 --http1.1,--curves,P-384; do
    strict 'curl writes under TLS' --program curl --param flags=$flags
done
verdict 0 'any key, lease or member: curl used TLS other than' 'curl writes under TLS' --program curl --param flags=--tls-max,1.2
early='etcdctl asks for progress before its watch has caught up'
case $("$etcd" --version) in
*'Version: 3.4.'*) verdict 1 "^watch: progress notification overtook an event: a1's watch" "$early" --program sh --program sleep ;;
*) strict "$early" --program sh --program sleep ;;
esac

verdict 0 "may have changed any key.*: sh changed a member's files" "a tool changes a member's files" --program sh
strict "a tool changes a member's files" --program sh --param path=/data/note
verdict 0 "an HTTP request wrote to a member's peer port" 'a tool writes to the peer port'

verdict 1 'one successor' "a waiter's lease expires during an election"
strict 'the lock and election services are checked clients'
verdict 0 'may have changed the keys under "job/": the JSON gateway called Lock/Lock' 'the lock service grants a lease'
case $("$etcd" --version) in
*'Version: 3.7.'*) ;; # The recipe's keys-only read shows etcd #22209 there.
*) strict "a waiter's lease expires during an election" --param service=false ;;
esac

strict 'a second watcher behind the proxy' --param wait=1
case $("$etcd" --version) in
*'Version: 3.4.23'* | *'Version: 3.5.16'*) verdict 3 'the watch may have stalled' 'a second watcher behind the proxy' ;;
esac
strict 'a proxy caches a key that does not change'
verdict 1 '^monotone: stale value from a proxy: .* through the proxy on m1:23790' "a proxy's cache never learns of a write"
write_case 'c:app { "etcd", "grpc-proxy", "start", "--endpoints=m1:2379", "--listen-addr=0.0.0.0:23790", "--data-dir=/tmp/p" }
    expect(not c:client { endpoints = "a1:23790", reconnect = 1*s }:put("k", "v"))'
on_etcd 1 'put "k" = "v" .* from a1:23790' run case.lua

test_case "the retention on a command line needs no exemption"
strict 'etcd compacts by itself' --server-args '--auto-compaction-retention=1 -auto-compaction-retention 2s'
finish
