#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# server.sh PROGRAM: the services of a Compose file beside the members of --server.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
etcd=${FAULTLINE_ETCD:-$root/build/servers/etcd/usr/bin/etcd}
[ -x "$etcd" ] || flock "$root/scenarios/servers" sh "$root/scenarios/servers/download.sh" etcd
image base base:1 --config '{"Cmd":["sleep","infinity"]}'
cat >compose.yaml <<'END'
services:
  one: {image: "base:1", healthcheck: {test: wget -q -O - http://m1:2379/health | grep true, interval: 5s}}
  two: {image: "base:1"}
networks: {default: {ipam: {config: [{subnet: 10.0.0.0/24}]}}} # The members must give way.
END
cat >case.lua <<'END'
scenario "a service reads what a client wrote" { run = function(c)
  local services = c:compose "compose.yaml"
  expect(c:client():put("key", "value"))
  local result = c:exec({ "wget", "-q", "-O", "-", "--post-data", '{"key":"a2V5"}', "http://m2:2379/v3/kv/range" },
    { on = services.two })
  expect(result.stdout:find '"value":"dmFsdWU="', result.stdout .. result.stderr)
end }
END
set -- --images images --server etcd --server-binary "$etcd" --seeds 1 --jobs 1
gives 0 '1  health check of one' run case.lua "$@" -v
gives 0 '^faults injected: .*partition' fuzz compose.yaml "$@" --faults partition --param duration=10s -v
has '^checkers: .* ran black-box'
has 'no service runs etcd, so Faultline started its own members'

# The members' checkers say nothing about services that never meet them, or that never start.
echo 'services: {one: {image: "base:1"}}' >apart.yaml
gives 2 'no service or client used its members' fuzz apart.yaml "$@" --param duration=5s
gives 2 '^bootstrap.all .* not judged' run "$root/scenarios/servers/claims" --claim bootstrap.all --claims --compose apart.yaml "$@"
finish
