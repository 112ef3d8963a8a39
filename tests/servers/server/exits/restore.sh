#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# restore.sh PROGRAM CC: a failed restore is excused only as the tool's refusal of something that the scenario did.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../common.sh"
"$2" -o tool "$here/restore_tool.c"

# stands_in STATUS PATTERN OPTIONS: a restore with these options fails.
stands_in() {
    write_case "c:await_healthy() local backup = c:backup(1) c[1]:crash()
        expect(not c:restore(backup, { within = 1*s, $3 }))" '' 'intends = { "no_quorum" }'
    on_etcd "$1" "$2" run case.lua --jobs 1 --server-binary etcdutl=./tool
}

stands_in 0 'which is allowed: .*only one of bump_revision and mark_compacted' 'token = "options", bump_revision = 5'
stands_in 0 'which is allowed: .*does not have' 'token = "flag", bump_revision = 5, mark_compacted = true'

# The refusal without its cause, the cause with another error, and both with a crash.
stands_in 1 'm1 .*mark-compacted required' 'token = "options", bump_revision = 5, mark_compacted = true'
stands_in 1 'm1 .*unknown flag' 'token = "flag"'
stands_in 1 'm1 .*not empty' 'token = "directory"'
stands_in 1 'm1 .*expected sha256' 'token = "other", bump_revision = 5'
stands_in 1 'm1 .*\(SIGABRT\|signal 6\)' 'token = "options-abort", bump_revision = 5'
stands_in 1 'm1 .*panic: invalid page' 'token = "options-panic", bump_revision = 5'

# The real tool. c:restore wipes only a machine that has started.
write_case 'c:bootstrap { only = { 1 }, member = { { peers = { 1 } } } } c:await_healthy()
    local backup = c:backup(1)
    expect(c:exec({ "mkdir", "-p", "/data/etcd/left" }, { on = c[2] }).status == 0)
    expect(not c:restore(backup, { members = { 2 }, within = 2*s }))' 'members = 2, start = "none"' 'intends = { "no_quorum" }'
on_etcd 0 'which is allowed: .*data directory' run case.lua --jobs 1 --program mkdir

test_case "an etcdctl that cannot restore for this server is the user's error, and no finding"
mkdir bin
cp "$etcd" bin/etcd
"$2" -o bin/new "$here/other_version.c"
write_case 'c:await_healthy() local backup = c:backup(1) c[1]:crash() c[1]:restart { binary = "new" } c[1]:crash()
    local _ = c:restore(backup, { within = 1*s }) expect(false, "the tool was started")'
while read -r version expected pattern; do
    "$2" -o bin/etcdctl "-DETCDCTL=\"$version\"" "$here/other_version.c"
    gives "$expected" "$pattern" run case.lua --jobs 1 --server etcd --server-binary bin/etcd --server-binary new=bin/new
done <<'VERSIONS'
3.4.23 2 found only etcdctl 3.4.23, which cannot restore for etcd 3.6.0
3.6.0 2 found only etcdctl 3.6.0
3.5.0 1 the tool was started
VERSIONS
finish
