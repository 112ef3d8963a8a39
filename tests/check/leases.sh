#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# leases.sh PROGRAM CC: what counts as evidence for `lease`, and which other leases lengthen its grace period.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: programs need x86-64"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$here/../helpers.sh"
export XDG_CACHE_HOME="$work/cache"
CC=$2 sh "$here/../flaws/leases/prepare.sh"

for target in '' '--server driver.lua'; do
    # shellcheck disable=SC2086 # The target is several words, or none.
    examines() { gives "$1" '' run case.lua --checks lease --seeds 1 $target; }
    test_case "a renewed lease whose key outlives its first TTL is evidence, with '$target'"
    cp "$here/leases/renewed.lua" .
    [ -z "$target" ] || sed -i 's/, renew = "turn"//; s/endpoints = c:followers()//' renewed.lua
    cp renewed.lua case.lua
    examines 0

    test_case "a read within the first TTL is none, and neither is a lease that no read follows"
    sed 's/grant(20\*s)/grant(200*s)/' renewed.lua >case.lua
    examines 3
    sed '/owner:get/d' renewed.lua >case.lua
    [ -n "$target" ] || examines 3 # The final reads of a server find the key.
done
test_case "arms counts that evidence"
sed 's/power loss" {/& seeds = 2, arms = { "lease" },/' "$here/leases/renewed.lua" >case.lua
gives 0 held run case.lua

late() { gives 1 '^lease: lease did not expire' run "$1" --server driver.lua --server-args=--ttl-in-minutes --param earlier=1900; }
test_case "revoked leases delay no expiry"
late "$here/leases/churn.lua"

test_case "neither do leases that are due much later"
sed 's/expect(assert(cli:grant(2\*s)):revoke())/expect(cli:grant(3600*s))/' "$here/leases/churn.lua" >later.lua
late later.lua

test_case "neither do leases that were due long before"
sed 's/expect(assert(cli:grant(2\*s)):revoke()) end/expect(cli:grant(2*s)) end sleep(150*s)/' "$here/leases/churn.lua" >before.lua
late before.lua

test_case "a correct server holds"
gives 0 held run "$here/leases/churn.lua" --server driver.lua --param earlier=200
finish
