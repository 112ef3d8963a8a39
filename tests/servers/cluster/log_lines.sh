# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests that write logs of etcd, and read the diagnosis.
# shellcheck source=tests/servers/cluster/common.sh
. "$(dirname "$0")/common.sh"
echo 'scenario "idle" { seeds = 1, run = function() end }' >idle.lua

# reads STATUS PATTERN ARGUMENT…: the output has the pattern, wherever its lines break.
reads() {
    wanted=$1 text=$2
    shift 2
    gives "$wanted" '' run idle.lua --brief --jobs 1 --cluster "$@"
    cp out said
    tr -s ' \n' ' ' <said >out
    has "$text"
}

# line SECOND LEVEL MESSAGE [FIELDS]
line() { printf '{"level":"%s","ts":%d,"msg":"%s"%s}\n' "$2" $((1700000000 + $1)) "$3" "${4:+,$4}"; }

# started NAME ID
started() {
    line 0 info 'starting an etcd server' "\"name\":\"$1\""
    line 0 info 'starting local member' "\"local-member-id\":\"$2\""
}

# serves NAME ID
serves() {
    started "$@"
    line 1 info "raft.node: $2 elected leader a1 at term 2"
    line 1 info 'published local member to cluster through raft'
}
