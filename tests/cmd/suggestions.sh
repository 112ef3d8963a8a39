#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# suggestions.sh PROGRAM CC [RESULT…]: prepare the inputs of suggestions.py, and run it.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../servers/server/common.sh"
export XDG_CACHE_HOME="$work/cache" GOCACHE="$root/build/go-cache" CGO_ENABLED=0 GOFLAGS=-buildvcs=false
PATH=$PATH:$(dirname "$etcd")
compiler=$2
shift 2

cp -r "$root/tests/cmd/inputs" .
"$compiler" -g -o inputs/base inputs/echo.c
"$compiler" -g -o inputs/new -DCHANGED inputs/echo.c
"$compiler" -g -o inputs/slow_sync inputs/slow_sync.c
echo 'return { objectives = { write_gap = 600*ms } }' >inputs/tight.lua
echo 'expect: another failure' >inputs/known.txt

python3 -B "$root/tests/cmd/suggestions.py" "$faultline" "$@" || fail "a suggested command does not work"
finish
