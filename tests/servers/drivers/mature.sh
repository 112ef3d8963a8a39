#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test mongodb (unsanitized): PROGRAM mongodb
# test vault (unsanitized): PROGRAM vault
# mature.sh PROGRAM vault|mongodb: the shipped drivers of conda-forge's large servers. They run only in the simulation.
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
[ "$(uname -m)" = x86_64 ] || skip "server binaries need x86-64"
[ "${FAULTLINE_DEEP:-}" = 1 ] || skip "needs FAULTLINE_DEEP=1"
[ -d "$root/build/servers/$2/usr" ] || requires micromamba
ln -s "$root/scenarios" "$root/build" .
flock "$root/scenarios/servers" sh "$root/scenarios/servers/download.sh" "$2"
unset FAULTLINE_BOOT_CACHE
export XDG_CACHE_HOME="$work/cache"

test_case "the driver passes its test"
gives 0 '^ok *a member is added' server "$2"
has 'nondeterminism: none'
lacks '^warning'

test_case "a later command has no first boot"
echo 'scenario "short" { seeds = 1, run = function(c) c:await_healthy(); expect(c:client {}:put("a", "1")) end }' >short.lua
FAULTLINE_PROGRESS=0.001 gives 0 '1 held' run short.lua --jobs 1 --server "$2"
lacks 'learning from a boot'

if [ "$2" = vault ]; then
    test_case "a forwarded request delays the failover"
    gives 1 'found failover = [23][0-9]\.' run scenarios/servers/vault/forwarded-request.lua --jobs 1 --server vault
    has '^  held  *failover without one'
fi
finish
