#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# etcd.sh PROGRAM: signals, resets, proxies, dates and certificates on real etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../common.sh"

on_etcd 0 '10 held' run "$here/etcd.lua" --jobs 1 --program date --program sh --program cat --program openssl -v
has 'faults injected: .* reset'
has 'note: c:reset found no connection'

for date in 2026-02-30 26-2-3 1969-12-31 2201-01-01 2026-02-28T24:00:00Z 2026-02-28T10:00:00 '2026-02-28 '; do
    write_case '' "date = '$date'"
    on_etcd 2 "case.lua:1: .*date: found \"$date\", expected a date from 1971" run case.lua
done
write_case 'local function app() return c:app { "etcdctl", "watch", "k" }.name .. ":1" end c:client { endpoints = { app(), app() } }'
on_etcd 2 'more endpoints than members' run case.lua
write_case 'c:client { endpoints = { c[1], c:app { "etcdctl", "watch", "k" }.name .. ":1" } }'
on_etcd 2 'leave m1 out' run case.lua
finish
