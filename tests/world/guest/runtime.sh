#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC CXX
# runtime.sh PROGRAM CC CXX: thread-local data and memory belong to an incarnation, an endless step is a
# finding, and a binary built for contract 1 works.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/common.sh"

build -I"$here/contract1" "$here/runtime.c"
core 0 held "$here/idle.lua" --verify
core 1 '^assertion: .*keeps requesting effects' "$here/idle.lua" --seed 1 --core-options flood
core 1 '^assertion: .*does not terminate' "$here/idle.lua" --seed 1 --core-options spin --seed-time 200ms

compiler=$3
build "$here/runtime.cpp"
core 0 held "$here/idle.lua" --verify
gives 0 held replay "$here/idle.lua" --seed 1 --core ./core.so
finish
