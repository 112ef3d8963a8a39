# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

# verdict STATUS PATTERN SCENARIO [ARGUMENT…]: a scenario of the Lua file that is named like the test.
verdict() {
    want=$1 text=$2 name=$3
    shift 3
    on_etcd "$want" "$text" run "$here/$(basename "$0" .sh).lua" --scenario "$name" --jobs 1 "$@"
}

# strict SCENARIO [ARGUMENT…]: it holds, and no checker was exempted.
strict() {
    verdict 0 '1 held' "$@"
    lacks 'exempted\|could not fully check'
}
