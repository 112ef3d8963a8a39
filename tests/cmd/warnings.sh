#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM SANITIZERS
# warnings.sh PROGRAM: a keepalive interval that is raised to gRPC's minimum gets one warning.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../helpers.sh"

runs 0 'case.lua:1: warning: .*least' 'local pings = { every = 1*s + random() } c:client { keepalive = pings }'
gives 0 'warning: .*least' replay case.lua --seed 1
gives 0 warning run case.lua --seeds 20 --jobs 3
[ "$(grep -c ': warning: ' out)" = 1 ] || fail "the warning is repeated"
for options in 'every = 10*s' 'every = 1*s, least = 1*s' 'timeout = 1*s'; do
    runs 0 held "c:client { keepalive = { $options } }"
    ! grep -q ': warning: ' out || fail "$options gets a warning"
done
finish
