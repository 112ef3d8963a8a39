#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# inject.sh PROGRAM: c:inject takes the names of the pods' faults, and each takes effect.
set -eu
# shellcheck source=tests/servers/kubernetes/common.sh
. "$(dirname "$0")/common.sh"

manifest sound
cat >inject.lua <<'LUA'
scenario "pods" { seeds = 1, limit = 1*hour, run = function(c)
  c:await_healthy()
  local kind = param("kind", "delete")
  c:inject(kind, kind == "rollout" and {} or { on = c:followers()[1] })
  sleep(5*s)
end }
LUA
set -- run inject.lua --deployment "${file:?}" --server etcd --images images --param
gives 0 '^faults injected: 1 delete' "$@" kind=delete
gives 0 '^faults injected: 1 evict' "$@" kind=evict
gives 0 '^faults injected: 3 rollout' "$@" kind=rollout
gives 1 'has lost its claims, and nothing adds it again' "$@" kind=volume_loss
finish
