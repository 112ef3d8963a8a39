#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# downgrade.sh PROGRAM CC: with downgrade=true the fuzzer enables the downgrade, and then moves every member back.
# Debian has one etcd, without `etcdctl downgrade`, so the new binary is a copy with another patch level,
# and the tool is a stand-in. versions.sh has real downgrades.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
mkdir bin
cp "$etcd" bin/etcd
old=$("$etcd" --version | sed -n 's/^etcd Version: //p')
new=${old%?}$(((${old#"${old%?}"} + 1) % 10))
perl -pe "s/\\Q$old\\E/$new/g" "$etcd" >bin/new
chmod +x bin/new
cc=$2

# tool STATUS: an etcdctl that prints its arguments, and exits with that status.
tool() {
    printf '#include <stdio.h>\nint main(int argc, char **argv) {
        for (int i = 1; i < argc; i++) fprintf(stderr, " %%s", argv[i]);
        return %s; }\n' "$1" | "$cc" -x c -o bin/etcdctl -
}
set -- replay swarm/servers.lua --seed 1 -v --server etcd --server-binary bin/etcd --server-binary new=bin/new \
    --param upgrade=new --param downgrade=true --param members=1 --param faults=skew --param workloads=registers \
    --param features=none --param triggered=false --param ending=none --param duration=4

tool 0
gives 0 '^held' "$@"
is "the versions that the member ran" "$old $new $old" \
    "$(grep ' log ' out | grep -i 'etcd.version' | grep -oF -e "$old" -e "$new" | uniq | xargs)"
tool 1
gives 1 "^expect: .*downgrade enable ${old%.*}" "$@"
finish
