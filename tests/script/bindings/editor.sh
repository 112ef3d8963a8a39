#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# editor.sh PROGRAM: lua-language-server has no warning on what init writes or on a suite, and still finds a guessed name.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
command -v lua-language-server >/dev/null || skip "needs lua-language-server, which conda-forge has"

gives 0 '' init project
gives 0 '' init project/failures --example failures
gives 0 '' init server --server etcd
cp server/scenarios/first.lua project/server.lua
cp "$here"/../../../scenarios/research/counterexamples/*.lua project
mkdir -p project/suite/zones
printf '%s\n' 'local keys = {}' '---@param n integer' 'function keys.nth(n) return "k" .. n end' 'return keys' >project/suite/keys.lua
echo 'local keys = require "keys"
scenario "shared" { run = function(c) spawn(function() expect(c:client():put(keys.nth(1), "v")) end) end }' >project/suite/zones/shared.lua
set -- lua-language-server --check=project --logpath="$work/log" --metapath="$work/meta"
command_gives 0 'no problems found' "$@"

echo 'scenario "guess" { run = function(c) c:await_leader():kill() end }' >project/guess.lua
command_gives 1 'Undefined field .kill' "$@"

test_case "the editor knows a module of a folder above"
echo 'require("keys").nth("first")' >project/suite/zones/wrong.lua
command_gives 1 'Cannot assign .string. to parameter .integer' "$@"
finish
