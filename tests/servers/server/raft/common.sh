# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh

# build_raft COMPILER: puts ./raft, driver.lua, packaging.lua and failures.lua into the current folder.
# The caller sets $root to the source tree.
build_raft() {
    "$1" -O1 -o raft "${root:?}"/tests/servers/server/raft/*.c
    cp "$root"/tests/servers/server/raft/*.lua .
}
