#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# pods.sh PROGRAM: pods without a server under test.
set -eu
# shellcheck source=tests/compose/common.sh
. "$(dirname "$0")/../compose/common.sh"
mkdir tools
echo 'from tools' >tools/only-in-tools
image box box:test
image tools tools:test --add tools

test_case "the model"
gives 0 '8 held' run "$here/pods.lua" --deployment "$here/pods.yaml" --images images --jobs 1

# broken EDIT PATTERN: pods.yaml with that change never starts, and the cause matches.
broken() {
    sed "$1" "$here/pods.yaml" >pods.yaml
    gives 1 'the bootstrap never ends' fuzz pods.yaml --images images --seeds 1 --jobs 1
    has "^likely cause: $2"
}

test_case "a probe with a wrong path"
broken 's|path: /ready|path: /other|' 'pods.yaml:52: readinessProbe of web-0 has never passed, and ends with HTTP 404'

test_case "an init container that always fails"
broken 's|touch /claim/tried;||' 'pods.yaml:41: initContainers: fail-once of web-0 keeps failing'

test_case "the fuzzer replaces pods, and replays"
gives 0 'faults injected: .*delete' fuzz "$here/pods.yaml" --images images --seeds 1 --jobs 1 --faults delete --verify

test_case "a Compose file has no pods"
echo 'services: {a: {image: "box:test", command: sleep 1000}}' >compose.yaml
echo 'scenario "case" { run = function(c) c:compose().a:delete() end }' >case.lua
"$faultline" run case.lua --compose compose.yaml --images images --seeds 1 -v >out 2>&1 || true
has 'only a Kubernetes manifest'
finish
