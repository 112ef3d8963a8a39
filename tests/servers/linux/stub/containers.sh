#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# containers.sh PROGRAM: the stub's answers change no run of containers.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../../compose/common.sh"
# shellcheck source=tests/servers/linux/stub/common.sh
. "$root/tests/servers/linux/stub/common.sh"
image redis redis:debian --packages redis-server,busybox
cat >compose.yaml <<'END'
services:
  server: {image: "redis:debian", command: redis-server --protected-mode no}
  client:
    image: redis:debian
    depends_on: [server]
    command: sh -c 'sleep 5; redis-benchmark -h server -q -k 0 -c 3 -n 300 -t ping_mbulk && echo done; sleep 1000'
END

test_case "Redis and its benchmark"
agrees_without_stub containers.lua --images images --seeds 1
finish
