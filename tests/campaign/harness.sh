# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Sourced by tests whose first argument is the program. Moves to an empty folder that holds three
# small scenario files, and puts the program on PATH.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
mkdir bin
ln -s "$program" bin/faultline
PATH=$work/bin:$PATH
unset GITHUB_ACTIONS

# equal EXPECTED FOUND
equal() {
    [ "$1" = "$2" ] || abort "found \"$2\", expected \"$1\""
}

# await COMMAND…: polls until it succeeds.
await() {
    tries=0
    until "$@" >/dev/null 2>&1; do
        tries=$((tries + 1))
        [ "$tries" -lt 600 ] || abort "timed out waiting for: $*"
        sleep 0.1
    done
}

has_runs() {
    [ "$(sqlite3 -readonly "$1" 'SELECT count(*) FROM run')" -gt 0 ]
}

# stop STATUS: terminates the background process $campaign.
stop() {
    kill "$campaign"
    exits "$1" wait "$campaign"
    campaign=
}

cat >param.lua <<'LUA'
scenario "param" { cluster = { members = 1 }, run = function() expect(param("good", 1) == 1) end }
LUA
cat >two.lua <<'LUA'
scenario "holds" { run = function(c) c:await_leader(); sleep(1*min) end }
scenario "fails" { run = function() expect(false, "always fails") end }
LUA
cat >experiment.lua <<'LUA'
experiment "e" { grid = { n = { 1 } }, seeds = 2, cluster = { members = 1 },
  run = function() record("v", random()) end, figure = { kind = "cdf", x = "v" } }
LUA
