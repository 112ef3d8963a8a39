#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, sanitized): PROGRAM
# services.sh PROGRAM: what a container sees of Kubernetes.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../compose/common.sh"
image box box:test

test_case "Services, policies and files"
gives 0 '8 held' run "$here/services.lua" --deployment "$here/services.yaml" --images images --jobs 1

test_case "signals and the first probe"
gives 0 '3 held' run "$here/inside.lua" --deployment "$here/inside.yaml" --images images --jobs 1

test_case "an image's exact name wins over the end of another's"
python3 "$here/archives.py" twins images/box.tar twins.tar
gives 0 '3 held' run "$here/inside.lua" --deployment "$here/inside.yaml" --images twins.tar --jobs 1 --seeds 1

test_case "a pinned image was pulled for another architecture"
digest=$(python3 "$here/archives.py" foreign foreign.tar)
sed "s/box:test/&@$digest/" "$here/inside.yaml" >pinned.yaml
gives 2 'another architecture.*arm64' fuzz pinned.yaml --images foreign.tar

test_case "init keeps the server beside the manifest"
cp "$here/cases/sound.yaml" .
gives 0 'fuzzes sound.yaml with --server etcd' init --server etcd --deployment sound.yaml
grep -q 'job-script)" fuzz sound.yaml.* --server etcd' .github/workflows/*.yml || fail "the workflow lacks --server"
finish
