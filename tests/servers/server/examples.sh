#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# examples.sh PROGRAM: applications on real etcd. FAULTLINE_DEEP=1 adds the examples that download packages.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"

# An application's writes are checked, whatever `keys` says.
overwrite='c:await_healthy(); local cli = c:client(); expect(cli:put("b/k", "1"))
c:app { "etcdctl", "put", "b/k", "2", keys = KEYS, may_exit = true }:await("OK"); cli:get("b/k")'
for keys in "'a/'" "{ 'a/', 'b/' }" nil; do
    write_case "local KEYS = $keys; $overwrite"
    on_etcd 0 '1 held' run case.lua
    ! grep -q 'could not fully check' out || fail "keys = $keys: a checker was exempted"
done

write_case 'c:await_healthy(); expect(c:endpoints() == "http://m1:2379")
expect(c:http("GET", c:endpoints() .. "/health").json.health == "true")
expect(c:http("POST", "http://m1:2379/v3/kv/put", { json = { key = "aw==", value = "dg==" } }).status == 200)
expect(c:client():get("k") == "v")'
on_etcd 0 '1 held' run case.lua

[ -n "${FAULTLINE_DEEP:-}" ] || { finish; exit; }
# example STATUS PATTERN NAME ARGUMENT…
example() {
    expected=$1 pattern=$2 status=0
    shift 2
    FAULTLINE=$faultline sh "$root/scenarios/applications/run.sh" "$@" --server-binary "$etcd" >out 2>&1 || status=$?
    [ "$status" = "$expected" ] || fail "run.sh $*: status $status, expected $expected"
    has "$pattern"
}
example 1 'issued once' tutorial fuzz --scenario 'steady work' --seeds 100 --fail-fast
example 0 '2 held' tutorial fuzz --param lock=fenced --seeds 5
example 0 '6 held' clients --seeds 1
example 0 '1 held' patroni --scenario 'synchronous: crash'
example 0 'showed the hazard' patroni --filter killed
if command -v micromamba >/dev/null; then example 0 '6 held' kubernetes --seeds 1; fi
finish
