#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# bootstrap.sh PROGRAM: the discovery service, SRV records and initial learners on real etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

on_etcd 0 ' 7 held' run "$root/tests/servers/etcd/bootstrap.lua" --seeds 1 --jobs 1

# bootstraps NAME STATUS PATTERN BODY
bootstraps() {
    echo "scenario '$1' { cluster = { start = 'none' }, run = function(c) $4 end }" >case.lua
    on_etcd "$2" "$3" run case.lua --seeds 1 --jobs 1
}

bootstraps 'a token with a slash' 2 'case.lua:1: c:bootstrap: discovery: found "a/b"' 'c:bootstrap { discovery = "a/b" }'
bootstraps 'two methods' 2 'found both discovery and srv' 'c:bootstrap { discovery = "t", srv = "a.test" }'
bootstraps 'an empty label' 2 'expected a domain name' 'c:bootstrap { srv = "a..test" }'
bootstraps 'a record without a port' 2 'expected a host and a port' 'c:dns("_a._tcp.test", { srv = { "m1" } })'
bootstraps 'records of a host' 2 'expected a name such as' 'c:dns("m1", { srv = {} })'
bootstraps 'records beyond one reply' 2 'too many records' \
    'local r = ("x"):rep(60) .. ":1" c:dns("_a._tcp.test", { srv = { r, r, r, r, r, r, r } })'
bootstraps 'a new token without the service' 2 'case.lua:1: c:bootstrap: the discovery service has not answered' \
    'c:bootstrap { discovery = "t", only = {} } c:discovery():crash() c:bootstrap { discovery = "u" }'
bootstraps 'members that wait for ever' 3 'not judged' 'c:bootstrap { discovery = "t", only = { 1 } }'

bootstraps 'a failure to shrink' 1 'violated' \
    'c:bootstrap { discovery = "t", size = false, only = { 1 } } c:discovery():pause() c:discovery():resume()
    sleep(1) expect(c[1].exit == nil)'
on_etcd 1 'actions' shrink case.lua --seed 1 --jobs 1 -o small.lua
has 'c:bootstrap' small.lua
on_etcd 1 'violated' run small.lua --seeds 1 --jobs 1
finish
