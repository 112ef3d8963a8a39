#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# proxy.sh PROGRAM: the final checks blame a watch through etcd's proxy only if the proxy could have delivered its events.
set -eu
# shellcheck source=tests/check/client/common.sh
. "$(dirname "$0")/common.sh"

# watch_through ENDPOINTS FAULT: the fault strikes under a watch, and then a write is due.
watch_through() {
    write_case 'c:await_healthy()
        local proxy = c:app { "etcd", "grpc-proxy", "start", "--endpoints='"$1"'", "--listen-addr=0.0.0.0:23790",
            "--data-dir=/tmp/p" }
        local cli = c:client { endpoints = "a1:23790", timeout = 3*s, reconnect = 1*s }
        eventually(function() return cli:put("k", "0") end)
        expect(cli:watch("", { ["end"] = "\0" }))
        sleep(6*s)
        '"$2"'
        eventually(function() return c:client { endpoints = { c[2], c[3] } }:put("k", "1") end)' 'members = 3'
}
all=m1:2379,m2:2379,m3:2379

test_case "a proxy that can recover is checked without an exemption"
for fault in '' 'proxy:pause()' 'c[1]:crash() sleep(200*s)' \
    'for _, m in ipairs(c:members()) do c:cut(proxy, m) c:cut(m, proxy) end
     eventually(function() return c:client():put("k", "2") end) sleep(130*s)'; do
    for endpoints in m1:2379 $all; do
        # Only the crash treats the two lists differently.
        case "${FAULTLINE_DEEP:-}$endpoints $fault" in "$all "*crash*) ;; "$all "*) continue ;; esac
        watch_through "$endpoints" "$fault"
        on_etcd 0 ' 1 held' run case.lua
        lacks 'could not fully check[^:]* watches'
    done
done

test_case "a proxy without power is exempt, although no reset reaches its client"
watch_through $all 'proxy:power_off()'
on_etcd 0 'a watch lost its connection' run case.lua

test_case "a proxy whose only member was removed is exempt, but one that has another is checked"
watch_through m1:2379 'eventually(function() return c:remove_member(c[1]) end)'
on_etcd 0 "a watch's proxy used only members that are gone" run case.lua
watch_through $all 'eventually(function() return c:remove_member(c[1]) end)'
on_etcd 0 ' 1 held' run case.lua
lacks 'could not fully check[^:]* watches'

# Each stall is etcd#19296: the member refuses the proxy's expired token.
# stalls_after FAULT LAST: LAST runs once the write is due.
stalls_after() {
    cat >case.lua <<END
-- The proxy retries without a pause, as often as the network allows.
scenario "stall" { seeds = 1, cluster = { auth = true, auth_token = "jwt", auth_ttl = 3*s }, network = { latency = 40*ms },
  run = function(c)
  c:await_healthy()
  local proxy = c:app { "etcd", "grpc-proxy", "start", "--endpoints=m1:2379", "--listen-addr=0.0.0.0:23790",
    "--data-dir=/tmp/p" }
  sleep(2*s)
  c:client { endpoints = "a1:23790", reconnect = 1*s }:watch("k")
  sleep(6*s)
  $1
  c[1]:crash()
  c[1]:restart()
  c:await_healthy()
  expect(c:client():put("k", "v"))
  $2
end }
END
}

case $("$etcd" --version) in
*'Version: 3.4.23'* | *'Version: 3.5.16'*)
    test_case "the removal of another member excuses no stall"
    stalls_after 'eventually(function() return c:remove_member(c[2]) end)' ''
    on_etcd 1 '^watch: watch stalled' run case.lua

    test_case "nor does a loss of power after the event was overdue"
    stalls_after '' 'sleep(31*s) proxy:power_off()'
    on_etcd 3 'the watch may have stalled' run case.lua
    ;;
esac
finish
