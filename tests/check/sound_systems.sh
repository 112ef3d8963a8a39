#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# sound_systems.sh PROGRAM: correct scenarios hold alike on the built-in core and on etcd.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../servers/server/common.sh"

gives 0 '4 held' run "$here/sound_systems.lua"
on_etcd 0 '3 held' run "$here/sound_systems.lua" --seeds 1
finish
