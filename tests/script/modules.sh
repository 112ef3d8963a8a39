#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# modules.sh PROGRAM: running a folder tolerates modules in subfolders, without hiding broken files.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
cp -R "$root/scenarios/swarm" .

gives 0 swarm list "$work"

echo 'require "absent"' >"$work/swarm/sequences/unused.lua"
gives 2 'unused.lua:1.*absent' list "$work"
finish
