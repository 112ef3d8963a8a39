#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# hosts.sh PROGRAM COMPILER: a seed gives one digest here and on imitated hosts that cannot trap cpuid.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"
"$2" -shared -fPIC -o host.so "$here/other_host.c"
env LD_PRELOAD="$work/host.so" true || { echo "skipped: this host cannot trap cpuid" && exit 77; }

# digests ARGUMENT…: prints how many distinct digests case.lua has.
digests() {
    for cpu in "" same westmere no-aes other-vendor; do
        env ${cpu:+LD_PRELOAD="$work/host.so" HOST_CPU="$cpu"} "$faultline" replay case.lua --seed 1 "$@" >out 2>&1 || true
        grep '^held' out || echo "not held on $cpu"
    done | sort -u | wc -l
}

write_case 'local cli = c:client() for i = 1, 20 do expect(cli:put("k" .. i, i)) end'
[ "$(digests --server etcd --server-binary "$etcd")" = 1 ] || fail "etcd depends on the processor"

cp "$here/drivers/memory_driver.lua" .
"$2" -o show "$here/drivers/show.c"
# agrees COUNT PROGRAM ARGUMENTS
agrees() {
    echo "local d = require 'memory_driver'; d.programs = { './show', '$2' }; d.mounts = { ['/work'] = '.' }
function d.start() return { 'show' } end
return d" >d.lua
    write_case "expect(c:exec({ '${2#./}', $3 }, { within = 60*s }).status == 0)"
    [ "$(digests --server d.lua)" = "$1" ] || fail "expected $1 digests of $2"
}

# The control: a program that asks cpuid itself shows that the imitation works.
echo '#include <cpuid.h>
#include <stdio.h>
int main(void) { unsigned a, b, c, d; __cpuid(0x80000002, a, b, c, d); return printf("%x", a) < 0; }' >name.c
"$2" -o name name.c
agrees 2 ./name ''
[ ! -x /usr/bin/openssl ] || agrees 1 openssl '"genpkey", "-algorithm", "ed25519"'
if [ "${FAULTLINE_DEEP:-}" = 1 ] && [ -x /usr/bin/java ]; then
    agrees 1 java '"-XX:-UsePerfData", "--list-modules"'
fi
finish
