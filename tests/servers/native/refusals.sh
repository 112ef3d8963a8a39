#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# refusals.sh PROGRAM: what --native cannot do is refused, with the reason.
set -eu
# shellcheck source=tests/servers/native/common.sh
. "$(dirname "$0")/common.sh"

test_case 'targets other than servers'
gives 2 'found no --server' run cases.lua --native
echo 'services: {a: {image: a}}' >compose.yaml
gives 2 'Compose files and Kubernetes manifests' fuzz compose.yaml --native
gives 2 'container images' run cases.lua --server etcd --image etcd.tar --native

test_case 'commands and options that need exact replay'
for command in explain shrink debug; do
    on_etcd 2 'exact replay' "$command" cases.lua --seed 1 --native
done
on_etcd 2 'exact replay' run cases.lua --native --verify
on_etcd 2 'exact replay' run cases.lua --native --exhaust crash
on_etcd 2 'exact replay' replay cases.lua --seed 1 --native --until 1s
on_etcd 2 'exact replay' replay cases.lua --seed 1 --native --without 1
on_etcd 2 'needs one scenario' replay cases.lua --seed 1 --native

on_etcd 2 'persisted needs the simulation' run cases.lua --native --checks +persisted

test_case 'a simulated failure offers the command only where it applies'
on_etcd 1 '^confirm it on real Linux.* --native$' run cases.lua --scenario fails -v
on_etcd 1 'the key is absent' run cases.lua --scenario 'fails after a clock jump' -v
lacks --native
gives 1 'the run is native' run cases.lua --scenario 'fails differently' -v
lacks --native

skip_unless_allowed

test_case 'a scenario that needs the simulation says why'
on_native_etcd 3 ' 0 held, 0 did not' run refused.lua --jobs 1 -v
sed -n 's/^case("\([^"]*\)".*/\1/p' refused.lua | while read -r name; do
    has "needs .*$name.*, which a native run lacks"
done
lacks 'unused input'

test_case 'a host without user namespaces gets the remedy'
status=0
unshare --user "$faultline" run cases.lua --server etcd --server-binary "$etcd" --native >out 2>&1 || status=$?
is 'the status of an unmapped user, who cannot create a namespace' 2 "$status"
has 'cannot create a user namespace.*user.max_user_namespaces'
finish
