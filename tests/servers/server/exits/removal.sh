#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# removal.sh PROGRAM: only a member list makes an exit a removal, and `tolerance` waives only what it names.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../common.sh"

verdict() {
    want=$1 text=$2 name=$3
    shift 3
    on_etcd "$want" "$text" run "$here/removal.lua" --scenario "$name" --jobs 1 "$@"
}

verdict 1 '^assertion: .*address already in use' 'a fatal error beside an application'
verdict 1 '^assertion: .*address already in use' 'a fatal error after a refused removal'
verdict 1 '^assertion: .*address already in use' 'a fatal error after a refused removal' --param exceeded=true
verdict 0 '1 held' 'a tool removes a member'
verdict 0 '1 held' 'a tool removes a member' --server-args='--logger=zap --log-level=error'
case $("$etcd" --version | head -n 1) in
*' 3.4.23' | *' 3.5.16') verdict 1 '^configuration: member survived a forced restart' 'a learner survives a forced new cluster' ;;
*' 3.5.30') verdict 0 '1 held' 'a learner survives a forced new cluster' ;;
esac
finish
